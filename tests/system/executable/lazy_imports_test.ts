import assert from "node:assert/strict";
import { bundledProgram } from "../../support/system/bundled_program.ts";

// Deno reads the whole module graph at startup. Lazy imports in the graph cost every command time, and the agent memory.
Deno.test("the module graph of the bundle's entry point contains no lazy imports", async () => {
  const args = ["info", "--json", "--no-config", "--no-lock", bundledProgram.at(-1)!];
  const { success, stdout } = await new Deno.Command(Deno.execPath(), { args }).output();
  assert.ok(success);
  const { modules } = JSON.parse(new TextDecoder().decode(stdout)) as {
    modules: { dependencies?: { specifier: string; isDynamic?: boolean }[] }[];
  };
  const chunks = modules.flatMap(({ dependencies = [] }) => dependencies)
    .filter(({ specifier }) => specifier.startsWith("."));
  assert.ok(chunks.length > 0, "main.js imports no chunk");
  assert.deepEqual(chunks.filter(({ isDynamic }) => isDynamic).map((each) => each.specifier), []);
});
