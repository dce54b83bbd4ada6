import { equal } from "node:assert/strict";
import { FileDigests } from "./file_digests.ts";
import { sha256 } from "./sha256.ts";

const info = {
  kind: "file",
  sizeBytes: 1,
  modifiedMs: 50_000,
  mode: 0o644,
  uid: 0,
  gid: 0,
  device: 1,
  inode: 2,
  links: 1,
} as const;

Deno.test("FileDigests caches a digest only once another write would change the file's mtime", async () => {
  let [content, reads, nowMs] = [new Uint8Array([1]), 0, 50_000 as number | undefined];
  const readPart = () => Promise.resolve((reads++, content));
  const digests = new FileDigests({ readPart }, () => Promise.resolve(nowMs));
  equal(await digests.of("/image", info), sha256(content));
  // The file is rewritten within the same tick of the file system's clock.
  content = new Uint8Array([2]);
  equal(await digests.of("/image", info), sha256(content));
  nowMs = undefined;
  equal(await digests.of("/image", info), sha256(content));
  equal(reads, 3);
  nowMs = 60_000;
  for (const _ of [1, 2, 3]) equal(await digests.of("/image", info), sha256(content));
  equal(reads, 4);
});
