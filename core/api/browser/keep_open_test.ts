import assert from "node:assert/strict";
import { keepOpen } from "./keep_open.ts";

Deno.test("keepOpen() inserts keep-alive comments between events, never inside an event", async () => {
  const source = new TransformStream<Uint8Array, Uint8Array>();
  const writer = source.writable.getWriter();
  const reader = keepOpen(source.readable, 5).getReader();
  const read = async () => new TextDecoder().decode((await reader.read()).value);
  const write = (text: string) => writer.write(new TextEncoder().encode(text));
  assert.equal(await read(), ":\n\n");
  write("data: o");
  let text = "";
  while (!text.endsWith("data: o")) text = await read();
  const next = read();
  await new Promise((resolve) => setTimeout(resolve, 20));
  write("ne\n\n");
  assert.equal(await next, "ne\n\n");
  assert.equal(await read(), ":\n\n");
  await reader.cancel();
});
