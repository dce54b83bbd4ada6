import { equal } from "node:assert/strict";
import { validate } from "../compile/run.ts";
import { memoryFiles } from "./source_files.ts";
import { ToscaFileCache } from "./tosca_file_cache.ts";

const head = "tosca_definitions_version: tosca_2_0\n";

function bytes(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

/** Returns a chain of files in which each file imports the next. */
function chainOf(length: number): Map<string, string> {
  return new Map(Array.from({ length }, (_, at) => [
    `f${at}.yaml`,
    `${head}imports: [ ${
      at + 1 < length ? `f${at + 1}.yaml` : ""
    } ]\ndata_types: { T${at}: { derived_from: ${at + 1 < length ? `T${at + 1}` : "string"} } }\n`,
  ]));
}

Deno.test("read() returns the cached file for equal bytes at any memory offset, and parses changed bytes again", () => {
  const cache = new ToscaFileCache();
  const first = cache.read("a.yaml", bytes(head));
  const shifted = bytes(` ${head}`).subarray(1);
  equal(cache.read("a.yaml", shifted), first);
  equal(cache.read("a.yaml", bytes(`${head}profile: p\n`)) === first, false);
  equal(cache.read("a.yaml", bytes(head)) === first, false);
});

Deno.test("the file cache is not affected if the caller later modifies the bytes", () => {
  const cache = new ToscaFileCache();
  const text = bytes(head);
  const first = cache.read("a.yaml", text);
  text.fill(0x20);
  equal(cache.read("a.yaml", bytes(head)), first);
});

Deno.test("the file cache evicts the least recently used file when it exceeds its file or byte limit", () => {
  const few = new ToscaFileCache({ filesMax: 2 });
  const first = few.read("a.yaml", bytes(head));
  few.read("b.yaml", bytes(head));
  few.read("a.yaml", bytes(head));
  few.read("c.yaml", bytes(head));
  equal(few.size, 2);
  equal(few.read("a.yaml", bytes(head)), first);
  const small = new ToscaFileCache({ bytesMax: 100 });
  for (let at = 0; at < 50; at++) small.read(`${at}.yaml`, bytes(head));
  equal(small.size, 2);
});

Deno.test("the file cache resolves types again only for a changed file and its importers", async () => {
  const cache = new ToscaFileCache();
  const files = chainOf(5);
  const run = () => validate({ files: memoryFiles(files), entry: "f0.yaml", profiles: [], cache });
  const groups = () => [0, 1, 2, 3, 4].map((at) => cache.groupOf(`f${at}.yaml`));
  await run();
  const before = groups();
  files.set("f2.yaml", `${files.get("f2.yaml")}# changed\n`);
  await run();
  const kept = groups().map((each, at) => each === before[at]);
  equal(kept.join(), "false,false,false,true,true");
  equal(groups().every((each) => each !== undefined), true);
});

Deno.test("the file cache keeps no types of a file whose import was evicted", async () => {
  const cache = new ToscaFileCache({ filesMax: 3 });
  const files = memoryFiles(chainOf(6));
  const { problems } = await validate({ files, entry: "f0.yaml", profiles: [], cache });
  equal(problems.length, 0);
  equal(cache.size, 3);
  equal(cache.groupOf("f5.yaml") !== undefined, true);
  cache.read("f5.yaml", bytes(head));
  equal(
    cache.groupOf("f3.yaml") ?? cache.groupOf("f4.yaml") ?? cache.groupOf("f5.yaml"),
    undefined,
  );
});

Deno.test("validate() accepts a chain of hundreds of imports, even if the chain is cyclic", async () => {
  const chain = chainOf(400);
  const run = () => validate({ files: memoryFiles(chain), entry: "f0.yaml", profiles: [] });
  equal((await run()).problems.length, 0);
  chain.set("f399.yaml", chain.get("f399.yaml")!.replace("[  ]", "[ f0.yaml ]"));
  equal((await run()).problems.length, 0);
});
