import assert from "node:assert/strict";
import { Output } from "./output.ts";

Deno.test("Output.write() resolves for every writer once the buffer has space", async () => {
  const output = new Output();
  const large = new Uint8Array(1024 * 1024);
  let written = 0;
  const writes = Array.from({ length: 5 }, () => output.write(large).then(() => written++));
  const reader = output.stream.getReader();
  assert.equal(written, 0);
  for (let read = 0; read < 5; read++) await reader.read();
  await Promise.all(writes);
  assert.equal(written, 5);
});

Deno.test("Output passes a failure to the reader, and a cancellation to the writer", async () => {
  const failed = new Output();
  failed.fail(new Error("gone"));
  await assert.rejects(failed.stream.getReader().read(), /gone/);
  let isCancelled = false;
  const left = new Output(() => isCancelled = true);
  const write = left.write(new Uint8Array(2 * 1024 * 1024));
  await left.stream.cancel();
  await write;
  assert.ok(isCancelled);
});
