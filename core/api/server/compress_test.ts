import assert from "node:assert/strict";
import { compressed } from "./compress.ts";

const long = "x".repeat(5_000);

function answer(accepted: string, body: string, type = "application/json") {
  const headers = { "accept-encoding": accepted };
  const response = new Response(body, { status: 201, headers: { "content-type": type } });
  return compressed(new Request("http://agent/", { headers }), response);
}

Deno.test("compressed() gzips a large response if the client accepts gzip", async () => {
  const smaller = await answer("br, gzip;q=0.8", long);
  assert.deepEqual([smaller.status, smaller.headers.get("content-encoding")], [201, "gzip"]);
  const text = await new Response(smaller.body!.pipeThrough(new DecompressionStream("gzip")))
    .text();
  assert.equal(text, long);
});

Deno.test("compressed() skips small, binary and streaming responses, and clients without gzip", async () => {
  const cases = [
    ["", long, undefined],
    ["identity", long, undefined],
    ["gzip;q=0, br", long, undefined],
    ["gzip", "short", undefined],
    ["gzip", long, "text/event-stream"],
    ["gzip", long, "application/octet-stream"],
  ] as const;
  for (const [accepted, body, type] of cases) {
    const same = await answer(accepted, body, type);
    assert.equal(same.headers.get("content-encoding"), null, `${accepted} ${type}`);
    assert.equal(await same.text(), body);
  }
});
