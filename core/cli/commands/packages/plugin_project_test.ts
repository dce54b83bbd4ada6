import assert from "node:assert/strict";
import { runInMemory } from "../../../../tests/support/cli/fake_environment.ts";
import type { AuthorEnvironment, ToolCommand } from "../../../author/mod.ts";
import { FakeMachine, MemoryFiles, VirtualClock } from "../../../sim/mod.ts";

const kit = {
  "plugin.yaml": "name: folder\nversion: 0.1.0\ncontract: 1\n",
  "profile.yaml": "profile: org.example.folder:1.0\n",
  "go.mod": "module example.org/plugin\n",
  "plugin.go": "type folder struct{}\n",
  "pdk/pdk.go": "package pdk // new\n",
};

/** Returns a fake workbench and file system for a plugin author working in /home/ann. */
function author(
  runTool: (command: ToolCommand, files: MemoryFiles) => Promise<number | undefined>,
) {
  const files = new MemoryFiles(new FakeMachine({ clock: new VirtualClock() }).disk);
  const encoder = new TextEncoder();
  const tree = new Map(Object.entries(kit).map(([path, text]) => [path, encoder.encode(text)]));
  const workbench = Promise.resolve({
    files,
    kits: () => Promise.resolve(new Map([["go", tree]])),
    runTool: (command: ToolCommand) => runTool(command, files),
    runtime: {
      call: () => Promise.reject(new Error("not called")),
      close: () => Promise.resolve(),
    },
  } as Partial<AuthorEnvironment> as AuthorEnvironment);
  return { files, workbench };
}

const noTool = () => Promise.resolve(undefined);

Deno.test("plugin new inserts the plugin's name into the example's manifests, and copies source files unchanged", async () => {
  const { files, workbench } = author(noTool);
  const run = await runInMemory(["plugin", "new", "my/cabin", "-l", "go"], { workbench });
  assert.equal(run.code, 0, run.stderr);
  assert.match(run.stdout, /^Created the plugin "cabin".*\n[^]*cd my\/cabin\n/);
  const text = (path: string) => files.readText(`/home/ann/my/cabin/${path}`);
  assert.match(await text("plugin.yaml"), /^name: cabin$/m);
  assert.match(await text("profile.yaml"), /org\.example\.cabin:1\.0/);
  assert.equal(await text("plugin.go"), kit["plugin.go"]);
  assert.equal(await text("pdk/pdk.go"), kit["pdk/pdk.go"]);
});

Deno.test("plugin new rejects an invalid name, an existing folder and a missing language", async () => {
  const { workbench } = author(noTool);
  const files = { "cabin/go.mod": "" };
  const codeOf = async (...args: string[]) =>
    /\w+_\w+/.exec((await runInMemory(["plugin", "new", ...args], { workbench, files })).stderr)
      ?.[0];
  assert.equal(await codeOf("My Cabin", "-l", "go"), "CLI_USAGE");
  assert.equal(await codeOf("cabin", "-l", "go"), "CLI_FILE");
  assert.equal(await codeOf("other"), "CLI_USAGE");
  assert.equal(await codeOf("other", "-l", "rust"), "CLI_FILE");
});

Deno.test("plugin new --update replaces only the kit", async () => {
  const { files, workbench } = author(noTool);
  const folder = "/home/ann/cabin";
  await files.makeDirectory(`${folder}/pdk`, { parents: true });
  await files.writeNew(`${folder}/pdk/pdk.go`, "old");
  await files.writeNew(`${folder}/plugin.go`, "mine");
  const run = await runInMemory(["plugin", "new", "cabin", "--update"], {
    workbench,
    files: { "cabin/go.mod": "", "cabin/plugin.go": "mine" },
  });
  assert.deepEqual([run.code, run.stdout], [0, 'Updated the kit in "cabin/pdk"\n']);
  assert.equal(await files.readText(`${folder}/pdk/pdk.go`), kit["pdk/pdk.go"]);
  assert.equal(await files.readText(`${folder}/plugin.go`), "mine");
});

Deno.test("plugin build writes two files to dist/, and reports a missing build tool", async () => {
  const folder = "/home/ann/cabin";
  const build = async (runTool: Parameters<typeof author>[0]) => {
    const { files, workbench } = author(runTool);
    await files.makeDirectory(folder, { parents: true });
    await files.writeNew(`${folder}/go.mod`, "");
    await files.writeNew(`${folder}/plugin.yaml`, kit["plugin.yaml"]);
    return { files, run: await runInMemory(["plugin", "build", "cabin"], { workbench }) };
  };
  const { files, run } = await build(async ({ env, folder }, disk) => {
    assert.deepEqual(env, { GOOS: "wasip1", GOARCH: "wasm" });
    await disk.writeNew(`${folder}/dist/plugin.wasm`, "code");
    return 0;
  });
  assert.equal(run.code, 0, run.stderr);
  assert.match(run.stderr, /^GOOS=wasip1 GOARCH=wasm go build /);
  assert.deepEqual(await files.list(`${folder}/dist`), ["plugin.wasm", "plugin.yaml"]);
  const missing = (await build(noTool)).run;
  assert.match(missing.stderr, /why: {2}The program "go" is not installed/);
  const failed = (await build(() => Promise.resolve(1))).run;
  assert.match(failed.stderr, /why: {2}The compiler exited with code 1/);
});
