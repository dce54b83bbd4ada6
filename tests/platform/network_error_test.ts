import assert from "node:assert/strict";
import { networkHttp } from "../../core/platform/network/http_client.ts";
import { download } from "../../core/platform/mod.ts";
import { NetworkProbes } from "../../core/platform/network/probes.ts";

/** Returns the failures that the HTTP client, a download and a health check report for a URL. */
async function failures(url: string, timeoutMs = 30_000): Promise<(string | undefined)[]> {
  const results = await Promise.all([
    networkHttp.request({ method: "GET", url, timeoutMs, bodyBytesMax: 1_000 }),
    download(url, { timeoutMs, bytesMax: 1_000 }),
  ]);
  const { ok, detail } = await new NetworkProbes().http(url, timeoutMs);
  return [
    ...results.map((each) => "failure" in each ? each.failure : undefined),
    ok ? undefined : detail,
  ];
}

/** Runs `work` against a loopback server that sends `reply` and disconnects, or stays silent if there is no reply. */
async function withServer(
  reply: string | undefined,
  work: (address: string) => Promise<void>,
): Promise<void> {
  const listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const silent: Deno.Conn[] = [];
  const serving = (async () => {
    for await (const connection of listener) {
      if (reply === undefined) {
        silent.push(connection);
        continue;
      }
      await connection.read(new Uint8Array(65_536));
      await connection.write(new TextEncoder().encode(reply));
      connection.close();
    }
  })();
  try {
    await work(`127.0.0.1:${listener.addr.port}`);
  } finally {
    listener.close();
    await serving;
    for (const connection of silent) connection.close();
  }
}

Deno.test("an HTTP request to a closed port reports that the connection was refused", async () => {
  const listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const url = `http://127.0.0.1:${listener.addr.port}/`;
  listener.close();
  assert.deepEqual(await failures(url), Array(3).fill("connection refused"));
});

Deno.test("an HTTP request to a silent server reports the timeout", () =>
  withServer(undefined, async (address) => {
    const expected = Array(3).fill("no answer within 200ms");
    assert.deepEqual(await failures(`http://${address}/`, 200), expected);
  }));

Deno.test("an HTTP request reports that the server disconnected without a response", () =>
  withServer("", async (address) => {
    const cause = "the server closed the connection before its response was complete";
    assert.deepEqual(await failures(`http://${address}/`), Array(3).fill(cause));
  }));

Deno.test("an HTTP request reports a protocol error without revealing the URL", () =>
  withServer("not HTTP\r\n\r\n", async (address) => {
    const [request, downloaded] = await failures(`http://${address}/hook/secret-token`);
    assert.deepEqual([request, downloaded], Array(2).fill("invalid HTTP version parsed"));
    const [handshake] = await failures(`https://${address}/hook/secret-token`);
    assert.match(handshake!, /^received corrupt message/);
  }));
