import assert from "node:assert/strict";
import { MemoryDisk, MemoryFiles } from "../../../sim/mod.ts";
import { allowTraversal } from "./allow_traversal.ts";

Deno.test("allowTraversal() adds only the execute bits, and only to directories", async () => {
  const disk = new MemoryDisk();
  disk.makeDirectory("/own", 0o700, true);
  disk.writeNew("/file", new Uint8Array(), 0o600);
  const files = new MemoryFiles(disk);
  for (const path of ["/own", "/own", "/file", "/nowhere"]) await allowTraversal(files, path);
  assert.deepEqual([disk.stat("/own")?.mode, disk.stat("/file")?.mode], [0o711, 0o600]);
});
