/** A browser's requests to the dashboard's command, with real ports and an agent at a real socket or behind TLS. */
import assert from "node:assert/strict";
import { ApiServer, type Caller } from "../../core/api/server/mod.ts";
import { LocalLocks } from "../../core/platform/mod.ts";
import { connectToSocket, serveOnSocket } from "../../core/platform/http/mod.ts";
import { connectByTls, serveByTls } from "../../core/platform/tls/mod.ts";
import type { Connection } from "../../core/api/mod.ts";
import { identityOf, type Revocation } from "../../core/trust/mod.ts";
import { serveDashboard } from "../../core/wiring/dashboard.ts";
import { fakeAgent, silent } from "../support/fake_agent.ts";
import {
  createTestAuthority,
  credentialsOf,
  serverName,
} from "../support/fixtures/certificates.ts";

function anApi(agent = fakeAgent()) {
  return new ApiServer({
    agent,
    attach: () => assert.fail("a dashboard attaches to nothing"),
    upgrade: () => assert.fail("a dashboard upgrades nothing"),
    readPage: () => Promise.resolve(new TextEncoder().encode("<!doctype html>")),
    version: "0.1.0",
    logger: silent,
  });
}

/** Serves the dashboard of an agent and signs a browser in. */
async function withBrowser(
  connection: Connection,
  test: (
    ask: (address: string, init?: RequestInit) => Promise<Response>,
    url: string,
  ) => Promise<void>,
): Promise<void> {
  const server = serveDashboard(connection, { onEntered() {} });
  try {
    const link = server.invite();
    const entered = await fetch(`${link}/now`, { redirect: "manual" });
    await entered.body?.cancel();
    const cookie = entered.headers.get("set-cookie")!.split(";")[0];
    const { origin } = new URL(link);
    await test(
      (address, init = {}) =>
        fetch(`${origin}${address}`, { ...init, headers: { ...init.headers, cookie } }),
      origin,
    );
  } finally {
    await server.close();
    connection.close();
  }
}

Deno.test("the dashboard has its own address, and reports an unreachable agent until the agent returns", async () => {
  const directory = await Deno.makeTempDir();
  const path = `${directory}/run/agent.sock`;
  const api = anApi();
  const start = () => serveOnSocket(path, (request) => api.fetch(request), new LocalLocks());
  let agent = await start();
  try {
    const connection = connectToSocket(path, { startCommand: "khutulun seed" });
    await withBrowser(connection, async (ask, url) => {
      assert.match(url, /^http:\/\/127\.\d+\.\d+\.\d+:\d+$/);
      assert.notEqual(new URL(url).hostname, "127.0.0.1");
      assert.equal(await (await ask("/wall")).text(), "<!doctype html>");
      await agent.close();
      const away = await ask("/v1/service");
      assert.equal(away.status, 503);
      assert.equal((await away.json()).problems[0].code, "API_AGENT_NOT_RUNNING");
      agent = await start();
      const back = await ask("/v1/service");
      assert.equal(back.status, 200);
      await back.body!.cancel();
    });
  } finally {
    await agent.close();
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("the dashboard forwards events immediately, and cancels the agent's stream if the browser disconnects", async () => {
  const next = Promise.withResolvers<void>();
  const gone = Promise.withResolvers<void>();
  const agent = fakeAgent({
    async *watchEvents(_, signal) {
      signal!.addEventListener("abort", () => gone.resolve(), { once: true });
      yield event("1");
      await next.promise;
      yield event("2");
      await gone.promise;
    },
  });
  const api = anApi(agent);
  const connection: Connection = {
    fetch: (address, init) => api.fetch(new Request(`http://agent${address}`, init)),
    openSocket: () => assert.fail("a dashboard opens no sockets"),
    close() {},
  };
  await withBrowser(connection, async (ask) => {
    const leaving = new AbortController();
    const headers = { "accept-encoding": "gzip" };
    const answer = await ask("/v1/event/watch", { headers, signal: leaving.signal });
    const reader = answer.body!.pipeThrough(new TextDecoderStream()).getReader();
    const readTo = async (id: string) => {
      for (let text = ""; !text.includes(`id: ${id}\n`);) text += (await reader.read()).value;
    };
    await readTo("1");
    next.resolve();
    await readTo("2");
    leaving.abort();
    await reader.read().catch(() => {});
    await gone.promise;
  });
});

Deno.test("a dashboard that uses a context has the context's permissions, and loses access after revocation", async () => {
  const authority = await createTestAuthority();
  const revoked: Revocation[] = [];
  const api = anApi();
  const server = await serveByTls({
    at: { host: "127.0.0.1", port: 0 },
    credentials: await credentialsOf(authority, { role: "host", name: "alpha" }),
    handle: (request, { certificate, from }) => {
      const caller: Caller = { ...identityOf(certificate, Date.now(), revoked), from: from.host };
      return api.fetch(request, caller);
    },
    logger: silent,
  });
  const off = await unusedPort();
  const connection = connectByTls({
    endpoints: [{ host: "127.0.0.1", port: off }, server.local],
    serverName,
    credentials: await credentialsOf(authority, { role: "reader", name: "wall" }),
  });
  try {
    await withBrowser(connection, async (ask, origin) => {
      const headers = { "accept-encoding": "gzip" };
      const list = await ask("/v1/service", { headers });
      assert.equal((await list.json()).length > 0, true);
      const change = { method: "POST", headers: { origin }, body: "{}" };
      const refused = await ask("/v1/service/default/hello/restart", change);
      assert.equal((await refused.json()).problems[0].code, "TRUST_ROLE_REFUSED");
      revoked.push({ role: "admin", name: "wall", beforeMs: Date.now() + 3_600_000 });
      const after = await ask("/v1/service");
      assert.equal(after.status, 403);
      assert.equal((await after.json()).problems[0].code, "TRUST_CERTIFICATE_REVOKED");
    });
  } finally {
    await server.close();
  }
});

Deno.test("the dashboard fails with API_ADDRESS_TAKEN if its port is in use", () => {
  const taken = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  try {
    const at = { host: "127.0.0.1", port: taken.addr.port };
    const connection = connectToSocket("/nowhere", { startCommand: "khutulun seed" });
    assert.throws(() => serveDashboard(connection, { at, onEntered() {} }), /API_ADDRESS_TAKEN/);
  } finally {
    taken.close();
  }
});

function event(id: string) {
  return {
    id,
    at: "2026-01-01T00:00:00.000Z",
    host: "alpha",
    type: "ready",
    message: "It is ready",
  };
}

async function unusedPort(): Promise<number> {
  const listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  listener.close();
  return await Promise.resolve(listener.addr.port);
}
