/** Tests long-lived connections whose peer is lost or suspended. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import https from "node:https";
import type { AddressInfo } from "node:net";
import { upgradeToWebSocket } from "../../core/platform/http/mod.ts";
import { connectByTls, serveByTls } from "../../core/platform/tls/mod.ts";
import { silent } from "../support/fake_agent.ts";
import {
  createTestAuthority,
  credentialsOf,
  serverName,
} from "../support/fixtures/certificates.ts";

const alpha = { role: "host", name: "alpha" } as const;
const root = { role: "admin", name: "root" } as const;

/** Returns the two ends of the connections to a port of this machine, each with its timer as proc(5) shows it. */
async function timersOf(port: number): Promise<string[]> {
  const hex = `:${port.toString(16).toUpperCase().padStart(4, "0")}`;
  const established = "01";
  const rows = (await Deno.readTextFile("/proc/net/tcp")).split("\n").map((line) =>
    line.trim().split(/\s+/)
  );
  return rows.filter(([, local, remote, state]) =>
    state === established && (local.endsWith(hex) || remote.endsWith(hex))
  ).map((row) => row[5].split(":")[0]);
}

Deno.test("both ends of a TLS stream enable TCP keepalive", async () => {
  const authority = await createTestAuthority();
  const endless = new ReadableStream({
    start: (controller) => controller.enqueue(new TextEncoder().encode("first\n")),
  });
  const server = await serveByTls({
    at: { host: "127.0.0.1", port: 0 },
    credentials: await credentialsOf(authority, alpha),
    handle: () => Promise.resolve(new Response(endless)),
    logger: silent,
  });
  const connection = connectByTls({
    endpoints: [server.local],
    serverName,
    credentials: await credentialsOf(authority, root),
  });
  const aborted = new AbortController();
  const { body } = await connection.fetch("/", { signal: aborted.signal });
  const reader = body!.getReader();
  await reader.read();
  const keepAliveTimer = "02";
  assert.deepEqual(await timersOf(server.local.port), [keepAliveTimer, keepAliveTimer]);
  aborted.abort();
  await reader.read().catch(() => {});
  connection.close();
  await server.close();
});

Deno.test("a TLS WebSocket closes if its server stops responding", async () => {
  const authority = await createTestAuthority();
  const { certificate, privateKey } = await credentialsOf(authority, alpha);
  const server = https.createServer({ cert: certificate, key: privateKey });
  server.on("upgrade", ({ headers }, socket) => {
    const accepted = createHash("sha1")
      .update(`${headers["sec-websocket-key"]}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`)
      .digest("base64");
    socket.on("error", () => {});
    socket.resume();
    socket.write(
      "HTTP/1.1 101 Switching Protocols\r\nupgrade: websocket\r\nconnection: upgrade\r\n" +
        `sec-websocket-accept: ${accepted}\r\n\r\n`,
    );
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", () => resolve()));
  const { port } = server.address() as AddressInfo;
  const connection = connectByTls({
    endpoints: [{ host: "127.0.0.1", port }],
    serverName,
    credentials: await credentialsOf(authority, root),
    pingEveryMs: 20,
  });
  const closed = Promise.withResolvers<void>();
  await connection.openSocket("/", { message: () => {}, close: () => closed.resolve() });
  await closed.promise;
  await new Promise((resolve) => server.close(resolve));
});

Deno.test("upgradeToWebSocket() has no limit on how long a client may be suspended", () => {
  const real = Deno.upgradeWebSocket;
  const limits: unknown[] = [];
  Deno.upgradeWebSocket = (_request, options) => {
    limits.push(options?.idleTimeout);
    return {} as Deno.WebSocketUpgrade;
  };
  try {
    upgradeToWebSocket(new Request("http://agent/"));
  } finally {
    Deno.upgradeWebSocket = real;
  }
  assert.deepEqual(limits, [0]);
});
