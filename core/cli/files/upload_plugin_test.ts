import { deepEqual, equal, match } from "node:assert/strict";
import { fakeAgent, serveInMemory } from "../../../tests/support/fake_agent.ts";
import { runInMemory } from "../../../tests/support/cli/fake_environment.ts";
import type { Upload } from "../../api/mod.ts";

const built = { "notes/plugin.yaml": "name: notes\n", "notes/plugin.wasm": "code" };
const sources = { "notes/plugin.rs": "fn main() {}", "notes/target/release/notes.rlib": "large" };

/** Registers a plugin, and returns the names of the uploaded files. */
async function register(path: string, files: Record<string, string>) {
  const agent = fakeAgent();
  const connection = serveInMemory(agent);
  const run = await runInMemory(["plugin", "register", path], { files, connection });
  const call = agent.calls.find(([name]) => name === "packages.register");
  return { ...run, sent: call && Object.keys((call[2] as Upload).files).sort() };
}

Deno.test("plugin register uploads only plugin.yaml and plugin.wasm", async () => {
  for (const path of ["notes", "notes/plugin.yaml", "notes/plugin.wasm"]) {
    const { code, stderr, sent } = await register(path, { ...built, ...sources });
    equal(code, 0, stderr);
    deepEqual(sent, ["plugin.wasm", "plugin.yaml"], path);
  }
});

Deno.test("plugin register names the two required files if the folder has neither", async () => {
  const { code, stderr, sent } = await register("notes", sources);
  deepEqual([code, sent], [3, undefined], stderr);
  match(stderr, /neither a file "plugin\.yaml" nor "plugin\.wasm"\n {2}fix: {2}Give the folder/);
});
