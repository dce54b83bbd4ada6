import assert from "node:assert/strict";
import { fakeAgent, fakeProcess, serveInMemory } from "../../../tests/support/fake_agent.ts";
import type { ApiHandlers, AuditEntry } from "../../agent/mod.ts";
import { fail } from "../../base/mod.ts";
import { callerHeader, Client } from "../mod.ts";
import { addressOf } from "../operations.ts";
import { limitDetails } from "./audit_details.ts";
import type { Caller } from "./caller.ts";
import { ChangeLimiter, changesMax } from "./change_limiter.ts";

const path = { namespace: "default", name: "hello" };
const ann: Caller = { role: "admin", name: "ann", from: "10.0.0.9" };
const host: Caller = { role: "host", name: "beta", from: "10.0.0.2" };

Deno.test("audit entries name their subject, and hold no value of a secret, an input or a token", async () => {
  const agent = fakeAgent();
  const client = new Client(serveInMemory(agent));
  const inputs = { password: "hunter2" };
  await client.call("createContext", { body: { request: "PEM" } });
  await client.call("revokeContext", { path: { name: "ann" }, query: { cascade: true } });
  await client.call("createToken", { body: { ttlMs: 60_000, isSingleUse: true } });
  await client.call("setSecret", { path, body: { base64: btoa("hunter2"), only: ["alpha"] } });
  await client.call("deploy", { path, body: { template: { name: "web" }, inputs } });
  await client.call("run", { path, body: { name: "backup", instances: ["db-0"], inputs } });
  await client.call("changeHost", { path: { host: "alpha" }, body: { labels: { rack: "1" } } });
  await client.call("addReceiver", {
    path: { name: "ops" },
    body: { webhook: "https://example.org/hunter2" },
  });
  const join = { token: "ab12cd34", secret: "hunter2", cluster: "0123", proof: "00", nowMs: 1 };
  await client.call("join", { body: { ...join, host: "beta" } });
  const [{ expires }] = await agent.trust.contexts();
  assert.deepEqual((await agent.trust.audited(100)).map((each) => [each.subject, each.details]), [
    ["context/ci", { role: "deployer", namespaces: "shop", expires }],
    ["context/ann", { cascade: "true", contexts: "ci", tokens: "ab12cd34" }],
    ["token/ab12cd34", { isSingleUse: "true", expires }],
    ["secret/default/hello", { only: "alpha" }],
    ["service/default/hello", { template: "web", inputs: "password" }],
    ["service/default/hello/run", { name: "backup", instances: "db-0", inputs: "password" }],
    ["host/alpha/wanted", { labels: "rack=1" }],
    ["receiver/ops", undefined],
    ["join/beta", { token: "ab12cd34" }],
  ]);
  const upload = { files: {} };
  const { package: registered } = await client.call("register", {
    path: { kind: "template", namespace: "default" },
    body: { upload },
  });
  const [{ subject, details }] = await agent.trust.audited(1);
  assert.deepEqual([subject, details], [
    `package/template/default/${registered.name}`,
    { digest: registered.digest },
  ]);
});

/** Sends an exec request. Returns the audit entries that existed when the command started, or else at the end. */
async function exec(agent: ApiHandlers, caller: Caller, headers: Record<string, string> = {}) {
  const [written, closed] = [[] as Partial<AuditEntry>[], Promise.withResolvers<void>()];
  let started: { entries: Partial<AuditEntry>[]; by?: string } | undefined;
  const audit = async (entry: Partial<AuditEntry>) => {
    await new Promise((resolve) => setTimeout(resolve));
    written.push(entry);
  };
  const socket = {
    ...{ readyState: WebSocket.OPEN, bufferedAmount: 0, onopen: () => {} },
    ...{ addEventListener() {}, send() {}, close: () => closed.resolve() },
  };
  const connection = serveInMemory({ ...agent, trust: { ...agent.trust, audit } }, {
    caller,
    // Like the TLS server, this opens the socket before the response is returned.
    upgrade() {
      queueMicrotask(() => socket.onopen());
      return { socket: socket as unknown as WebSocket, response: new Response() };
    },
    attach({ elsewhere }) {
      started = { entries: [...written], by: elsewhere?.by };
      return fakeProcess("");
    },
  });
  const address = addressOf("exec", path, { instance: "web-0", argv: ["sh", "-c", "id -u"] });
  await connection.fetch(address, { headers: { upgrade: "websocket", ...headers } });
  await closed.promise;
  return started ?? { entries: written };
}

Deno.test("exec is audited with its instance and command before it starts, and with its original caller", async () => {
  const details = { instance: "web-0", command: "sh -c 'id -u'" };
  const entry = { what: "exec", subject: "service/default/hello/exec", outcome: "done", details };
  const remote = { instance: "web-0", argv: [], env: {}, elsewhere: {} as never };
  const forwarding = fakeAgent({ services: { exec: () => Promise.resolve(remote) } });
  assert.deepEqual(await exec(forwarding, ann, { [callerHeader]: "admin:bob" }), {
    entries: [{ ...entry, who: "admin:ann", from: ann.from }],
    by: "admin:ann",
  });
  assert.deepEqual((await exec(fakeAgent(), host, { [callerHeader]: "admin:ann" })).entries, [
    { ...entry, who: "admin:ann", from: host.from, details: { via: "host:beta", ...details } },
  ]);
  const failing = fakeAgent({ services: { exec: () => fail("STATE_FULL", { what: "Full" }) } });
  assert.deepEqual((await exec(failing, host)).entries, [
    { ...entry, who: "host:beta", from: host.from, outcome: "failed", code: "STATE_FULL" },
  ]);
});

Deno.test("long details are shortened visibly, and do not hide later details", () => {
  assert.deepEqual(limitDetails({ instance: "x".repeat(5_000), command: "id" }), {
    instance: `${"x".repeat(4_096)}… (904 more characters)`,
    command: "id",
  });
});

Deno.test("changes are rate-limited for each caller without administrator rights", () => {
  const time = { ms: 0 };
  const limiter = new ChangeLimiter(() => time.ms);
  for (let count = 0; count < changesMax; count++) limiter.admit("operator:bob");
  assert.throws(() => limiter.admit("operator:bob"), /API_TOO_MANY_CHANGES/);
  limiter.admit("operator:eve");
  for (let count = 0; count <= changesMax; count++) limiter.admit("admin:ann");
  time.ms += 60_000;
  limiter.admit("operator:bob");
});

Deno.test("a change beyond the rate limit is audited as refused, and is not executed", async () => {
  const agent = fakeAgent();
  const connection = serveInMemory(agent, { caller: host });
  const init = { method: "POST", body: "{}", headers: { [callerHeader]: "operator:bob" } };
  const restart = async () => (await connection.fetch(addressOf("restart", path), init)).status;
  for (let count = 0; count < changesMax; count++) assert.equal(await restart(), 200);
  const { length } = agent.calls;
  assert.equal(await restart(), 429);
  assert.equal(agent.calls.length, length);
  const [{ who, outcome, code }] = await agent.trust.audited(1);
  assert.deepEqual([who, outcome, code], ["operator:bob", "refused", "API_TOO_MANY_CHANGES"]);
});
