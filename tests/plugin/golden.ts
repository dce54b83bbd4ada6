/**
 * Helpers that run the golden test cases against each kit's example plugin, and build the JavaScript and AssemblyScript
 * examples.
 */
import assert from "node:assert/strict";
import { parse, stringify } from "yaml";
import { CaseRunner, loadPlugin, readCases } from "../../core/author/mod.ts";
import { fillEngine } from "../../core/platform/extism/mod.ts";
import { workbench } from "../../core/wiring/workbench.ts";
import { compileGuest } from "../support/plugins/plugins.ts";

const root = new URL("../..", import.meta.url);
const golden = new URL("plugin-pdk/contract/golden/", root);

export const readKitFile = (path: string) =>
  Deno.readTextFileSync(new URL(`plugin-pdk/${path}`, root));

/** Builds a JavaScript plugin module. The source defaults to the kit's example. */
export function javascriptModule(source = readKitFile("javascript/example/plugin.js")): Uint8Array {
  const engine = Deno.readFileSync(new URL("build/engine/quickjs.wasm", root));
  return fillEngine(engine, [readKitFile("javascript/kit.js"), source]);
}

/** Builds an AssemblyScript plugin module. The source defaults to the kit's example. */
export function assemblyscriptModule(
  source = readKitFile("assemblyscript/example/plugin.ts"),
): Promise<Uint8Array> {
  return compileGuest(source.replace("./pdk/", "../kit/"));
}

/**
 * Loads a module with the manifest that `plugin new` generates. The deadline is a minute, so that a busy machine does
 * not fail tests.
 */
export function loadExamplePlugin(code: Uint8Array, memory = "64 MiB") {
  const manifest = parse(readKitFile("contract/project/plugin.yaml"));
  const text = stringify({ ...manifest, limits: { deadline: "60 s", memory } });
  const files = new Map([["plugin.yaml", new TextEncoder().encode(text)], ["plugin.wasm", code]]);
  return loadPlugin(files, "folder");
}

/** Runs the test cases in these YAML texts, and returns the number of cases and conformance checks. */
export async function runCases(
  plugin: ReturnType<typeof loadExamplePlugin>,
  texts: readonly string[],
): Promise<number> {
  const bench = await workbench(root);
  let played = 0;
  try {
    for (const text of texts) {
      const results = await new CaseRunner(plugin, bench).run(readCases(text, "cases"));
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

/** Runs all golden cases, with the memory limit that the documentation's table lists for the language. */
export async function runGoldenCases(page: string, row: string, code: Uint8Array): Promise<void> {
  const line = readKitFile(page).split("\n").find((each) => each.startsWith(`| ${row} `));
  const memory = line?.match(/\d+ MiB/)?.[0];
  assert.ok(memory, `${page} says how much memory ${row} needs`);
  const names = [...Deno.readDirSync(golden)].map(({ name }) => name).sort();
  assert.deepEqual(names, ["folder-1.test.yaml", "folder-2.test.yaml"]);
  const texts = names.map((name) => readKitFile(`contract/golden/${name}`));
  assert.ok(await runCases(loadExamplePlugin(code, memory), texts) > 10);
}
