import assert from "node:assert/strict";
import { parse } from "yaml";
import { readManifest } from "../../core/plugin/mod.ts";

/** The path pattern prefixes that contract 1 agents support. */
const directories = ["", "{units}", "{data}", "{runtime}", "{logs}"];

for (const name of ["process", "systemd", "tcp", "directory"]) {
  Deno.test(`plugin ${name} stays compatible with agents that support only contract 1`, async () => {
    const file = new URL(`../../plugins-wasm/${name}/plugin.yaml`, import.meta.url);
    const { value, problems } = readManifest(parse(await Deno.readTextFile(file)), "plugin.yaml");
    assert.deepEqual(problems, []);
    const { contract, reads, writes } = value!;
    assert.equal(contract, 1);
    const isKnown = (path: string) => directories.includes(path.split("/")[0]);
    assert.deepEqual([...reads, ...writes].filter((path) => !isKnown(path)), []);
  });
}
