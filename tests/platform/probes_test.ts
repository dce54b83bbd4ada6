import assert from "node:assert/strict";
import { NetworkProbes } from "../../core/platform/network/probes.ts";

const probes = new NetworkProbes();

Deno.test("the TCP probe passes for a listening port and fails for a closed port", async () => {
  const listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const { port } = listener.addr as Deno.NetAddr;
  assert.deepEqual(await probes.tcp("127.0.0.1", port, 5_000), {
    ok: true,
    detail: "accepts connections",
  });
  listener.close();
  assert.deepEqual(await probes.tcp("127.0.0.1", port, 5_000), {
    ok: false,
    detail: "connection refused",
  });
});

Deno.test("the HTTP probe passes for 2xx and 3xx, and times out if the server hangs", async () => {
  const hung = Promise.withResolvers<Response>();
  const server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen: () => {} },
    (request) => {
      const path = new URL(request.url).pathname;
      if (path === "/hang") return hung.promise;
      return new Response("", { status: Number(path.slice(1)) });
    },
  );
  const at = (path: string) => `http://127.0.0.1:${server.addr.port}${path}`;
  assert.equal((await probes.http(at("/200"), 5_000)).ok, true);
  assert.equal((await probes.http(at("/302"), 5_000)).ok, true);
  assert.deepEqual(await probes.http(at("/503"), 5_000), { ok: false, detail: "answered 503" });
  assert.deepEqual(await probes.http(at("/hang"), 50), {
    ok: false,
    detail: "no answer within 50ms",
  });
  hung.resolve(new Response(""));
  await server.shutdown();
});

Deno.test("the HTTP probe fails for an invalid URL, and reports an abort as an interruption", async () => {
  assert.equal((await probes.http("http://[", 5_000)).ok, false);
  const listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const url = `http://127.0.0.1:${(listener.addr as Deno.NetAddr).port}/`;
  const unwanted = { ok: false, detail: "the check was interrupted" };
  const aborted = new AbortController();
  const asked = probes.http(url, 5_000, aborted.signal);
  aborted.abort();
  assert.deepEqual(await asked, unwanted);
  assert.deepEqual(await probes.http(url, 5_000, aborted.signal), unwanted);
  listener.close();
  assert.deepEqual(await probes.http(url, 5_000), { ok: false, detail: "connection refused" });
});
