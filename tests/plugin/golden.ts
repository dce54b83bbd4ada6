/** The cases that the example of each language passes, and the examples that need no compiler of the machine. */
import assert from "node:assert/strict";
import { parse, stringify } from "yaml";
import { Bench, loadPlugin, readCases } from "../../core/author/mod.ts";
import { fillEngine } from "../../core/platform/extism/mod.ts";
import { workbench } from "../../core/wiring/workbench.ts";
import { compileGuest } from "../support/plugins.ts";

const root = new URL("../..", import.meta.url);
const golden = new URL("plugin-pdk/contract/golden/", root);

export const readOfKits = (path: string) =>
  Deno.readTextFileSync(new URL(`plugin-pdk/${path}`, root));

/** Returns the module of a plugin in JavaScript; the example's unless another is given. */
export function javascriptModule(source = readOfKits("javascript/example/plugin.js")): Uint8Array {
  const engine = Deno.readFileSync(new URL("build/engine/quickjs.wasm", root));
  return fillEngine(engine, [readOfKits("javascript/kit.js"), source]);
}

/** Returns the module of a plugin in AssemblyScript; the example's unless another is given. */
export function assemblyscriptModule(
  source = readOfKits("assemblyscript/example/plugin.ts"),
): Promise<Uint8Array> {
  return compileGuest(source.replace("./pdk/", "../kit/"));
}

/** Returns a module as the plugin that `plugin new` begins with. A busy machine is no fault of a kit: it has a minute. */
export function asFolder(code: Uint8Array, memory = "64 MiB") {
  const manifest = parse(readOfKits("contract/project/plugin.yaml"));
  const text = stringify({ ...manifest, limits: { deadline: "60 s", memory } });
  const files = new Map([["plugin.yaml", new TextEncoder().encode(text)], ["plugin.wasm", code]]);
  return loadPlugin(files, "folder");
}

/** Plays files of cases, given as texts; returns how many cases and habits there were. */
export async function playCases(
  plugin: ReturnType<typeof asFolder>,
  texts: readonly string[],
): Promise<number> {
  const bench = await workbench(root);
  let played = 0;
  try {
    for (const text of texts) {
      const results = await new Bench(plugin, bench).play(readCases(text, "cases"));
      for (const { name, differences, problem } of results) {
        assert.deepEqual({ name, differences, problem }, {
          name,
          differences: [],
          problem: undefined,
        });
      }
      played += results.length;
    }
  } finally {
    await bench.runtime.close();
  }
  return played;
}

/** Plays all golden cases, with no more memory than the row of a page's table has for the language. */
export async function playGolden(page: string, row: string, code: Uint8Array): Promise<void> {
  const line = readOfKits(page).split("\n").find((each) => each.startsWith(`| ${row} `));
  const memory = line?.match(/\d+ MiB/)?.[0];
  assert.ok(memory, `${page} says how much memory ${row} needs`);
  const names = [...Deno.readDirSync(golden)].map(({ name }) => name).sort();
  assert.deepEqual(names, ["folder-1.test.yaml", "folder-2.test.yaml"]);
  const texts = names.map((name) => readOfKits(`contract/golden/${name}`));
  assert.ok(await playCases(asFolder(code, memory), texts) > 10);
}
