/** Tests the kits of `plugin new`: the example of every kit must pass the same golden cases. */
import assert from "node:assert/strict";
import { ExtismRuntime } from "../../../core/platform/extism/mod.ts";
import { partsOfKit } from "../../../scripts/build/kits.ts";
import { testWith } from "../../support/needs.ts";
import {
  assemblyscriptModule,
  javascriptModule,
  loadExamplePlugin,
  readKitFile,
  runCases,
  runGoldenCases,
} from "../../plugin/golden.ts";
import { kitExample } from "./kit_examples.ts";

const root = new URL("../../..", import.meta.url);
const manual = "../docs/plugins.md";

Deno.test("the AssemblyScript kit's example passes the golden cases", async () => {
  await runGoldenCases(manual, "`assemblyscript`", await assemblyscriptModule());
});
testWith(["goKit"], "the Go kit's example passes the golden cases", async () => {
  await runGoldenCases(manual, "`go`", kitExample("go"));
});
testWith(["javascriptEngine"], "the JavaScript kit's example passes the golden cases", async () => {
  await runGoldenCases(manual, "`javascript`", javascriptModule());
});
testWith(["rustKit"], "the Rust kit's example passes the golden cases", async () => {
  await runGoldenCases(manual, "`rust`", kitExample("rust"));
});

/** A case in which each of two items adds the same command twice, with the same reason. */
const twice = `
items: [{ id: a-0 }, { id: b-0 }]
calls:
  - verb: reconcile
    host:
      "stat -c %a -- {data}/khutulun.test.a-0": { stdout: "700" }
      "stat -c %a -- {data}/khutulun.test.b-0": { stdout: "700" }
    steps:
      - { item: a-0, key: "a-0: set it", needs: [] }
      - { item: a-0, key: "a-0: set it again", needs: ["a-0: set it"] }
      - { item: b-0, key: "b-0: set it", needs: [] }
      - { item: b-0, key: "b-0: set it again", needs: ["b-0: set it"] }
`;

function withStepTwice(example: string): string {
  return readKitFile(example).replace("`set the mode of ${path}`", '"set it"')
    .replace(/.*"set it".*\n/, "$&$&");
}

Deno.test("the AssemblyScript kit gives duplicate steps unique keys and orders them per item", async () => {
  const code = await assemblyscriptModule(withStepTwice("assemblyscript/example/plugin.ts"));
  await runCases(loadExamplePlugin(code), [twice]);
});
testWith(
  ["javascriptEngine"],
  "the JavaScript kit gives duplicate steps unique keys and orders them per item",
  async () => {
    const code = javascriptModule(withStepTwice("javascript/example/plugin.js"));
    await runCases(loadExamplePlugin(code), [twice]);
  },
);

testWith(
  ["javascriptEngine"],
  "the JavaScript kit's type declarations accept the example and catch a misspelt property",
  async () => {
    const folder = await Deno.makeTempDir();
    const check = async (change: (source: string) => string) => {
      const source = change(readKitFile("javascript/example/plugin.js"));
      await Deno.writeTextFile(`${folder}/plugin.js`, `// @ts-check\n${source}`);
      const args = ["check", "--quiet", "--no-config", "plugin.js"];
      const { stderr } = await new Deno.Command(Deno.execPath(), { args, cwd: folder }).output();
      return new TextDecoder().decode(stderr);
    };
    try {
      await Deno.mkdir(`${folder}/pdk`);
      for (const [path, name] of partsOfKit("javascript")) {
        await Deno.copyFile(new URL(path, root), `${folder}/${name}`);
      }
      assert.equal(await check((source) => source), "");
      assert.match(await check((source) => source.replace(".stdout", ".stout")), /'stout'/);
    } finally {
      await Deno.remove(folder, { recursive: true });
    }
  },
);

/** Sends a malformed request to a plugin, and returns the plugin's panic message. */
async function panicOf(code: Uint8Array): Promise<string> {
  const runtime = new ExtismRuntime();
  let said = "";
  const host = (name: string, input: Uint8Array) => {
    if (name === "panic") said = JSON.parse(new TextDecoder().decode(input)).message;
    return Promise.reject(new Error("the call has ended"));
  };
  const limits = { deadlineMs: 60_000, memoryBytesMax: 64 * 1024 * 1024, outputBytesMax: 1024 };
  const input = new TextEncoder().encode("{no request");
  await assert.rejects(runtime.call(loadExamplePlugin(code).module, input, host, limits));
  await runtime.close();
  return said;
}

testWith(["goKit"], "the Go kit reports the message and source location of a panic", async () => {
  assert.match(await panicOf(kitExample("go")), /^invalid character 'n' .*\(plugin\.go:\d+\)$/);
});
testWith(
  ["rustKit"],
  "the Rust kit reports the message and source location of a panic",
  async () => {
    const said = await panicOf(kitExample("rust"));
    for (const part of [/^panicked at /, /\.rs:\d+/, /key must be a string/]) {
      assert.match(said, part);
    }
  },
);
