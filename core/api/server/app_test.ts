import assert from "node:assert/strict";
import { fail, problem } from "../../base/mod.ts";
import { asideData, fakeAgent, serveInMemory } from "../../../tests/support/fake_agent.ts";
import {
  Client,
  type OperationName,
  operations,
  type OperationShape,
  ProblemsError,
} from "../mod.ts";
import { type AnyOperation, declarations } from "../../agent/mod.ts";
import { SimulatedHost } from "../../../tests/support/simulation/simulated_host.ts";
import { deployHello } from "../../../tests/support/simulation/simulated_service.ts";

const hello = { namespace: "default", name: "hello" };
const joining = {
  token: "ab12cd34",
  secret: "word",
  host: "beta",
  cluster: "0123",
  proof: "00",
  nowMs: 1,
};
const planning = {
  ref: { namespace: "default", service: "hello" },
  clout: {},
  instances: [],
  plugins: {},
  template: { namespace: "default", kind: "template", name: "hello", digest: "sha256:00" },
  artifacts: {},
};

Deno.test("every operation's response matches its schema", async () => {
  const caller = { role: "host", name: "beta", from: "10.0.0.2" } as const;
  const client = new Client(serveInMemory(fakeAgent(), { caller }));
  const inputs: Partial<Record<OperationName, unknown>> = {
    why: { path: hello },
    found: { path: { name: "nginx.service" } },
    service: { path: hello },
    outputs: { path: hello },
    deploy: { path: hello, body: { inputs: { port: "1" } } },
    delete: { path: hello, query: {} },
    eject: { path: hello, body: {} },
    plan: { path: hello, body: {} },
    script: { path: hello, body: {} },
    options: { path: hello },
    history: { path: hello },
    rollback: { path: hello, body: { to: 1 } },
    restart: { path: hello, body: {} },
    stop: { path: hello, body: { instances: ["web-0"] } },
    start: { path: hello, body: {} },
    move: { path: hello, body: { instance: "web-0" } },
    run: { path: hello, body: { name: "admin.backup", inputs: { TO: "/srv" } } },
    runs: { path: hello },
    runOf: { path: { ...hello, id: "0a1b2c3d" } },
    changeRun: { path: { ...hello, id: "0a1b2c3d" }, body: { cancel: true } },
    restoreData: { path: hello, body: { directory: "data-0" } },
    changeFolder: { path: { name: "home" }, body: { "default/hello": null } },
    addReceiver: { path: { name: "ops" }, body: { mail: ["ops@example.org"] } },
    removeReceiver: { path: { name: "ops" } },
    beginStateMove: { body: { to: "/mnt/state" } },
    createStateBackup: { body: { id: "1", to: "/var/backups" } },
    scheduleStateBackup: { body: { to: "/var/backups", schedule: "hourly", keep: 48 } },
    confinement: { path: { namespace: "shop" } },
    confine: { path: { namespace: "shop" }, body: { ports: { from: 8000, to: 8099 } } },
    unconfine: { path: { namespace: "shop" } },
    unscheduleStateBackup: { path: { host: "alpha" } },
    testReceiver: { path: { name: "ops" } },
    renewCertificates: { path: hello, body: { node: "tls" } },
    upkeep: { body: { ask: "state" } },
    makeBackup: { path: hello, body: { id: "1" } },
    tryBackup: { path: hello, body: { id: "1", backup: "latest" } },
    restoreBackup: { path: hello, body: { id: "1", backup: "latest", to: "beta" } },
    beginReboot: { body: { hosts: ["alpha"], ifNeeded: true } },
    purgeData: { body: { service: "hello" } },
    jobRuns: { path: { ...hello, job: "backup-0" } },
    runJob: { path: { ...hello, job: "backup-0" } },
    cancelJob: { path: { ...hello, job: "backup-0" } },
    host: { path: { host: "alpha" } },
    changeHost: { path: { host: "alpha" }, body: { labels: { zone: null }, drained: true } },
    loseHost: { path: { host: "alpha" } },
    removeHost: { path: { host: "alpha" } },
    rehearse: { body: { lose: ["alpha"], add: [{ name: "beta", labels: { zone: "a" } }] } },
    packages: { path: { kind: "plugin" }, query: {} },
    package: { path: { kind: "plugin", namespace: "common", name: "one" } },
    register: { path: { kind: "template", namespace: "default" }, body: { upload: { files: {} } } },
    sendFile: {
      path: { digest: `sha256:${"0".repeat(64)}` },
      body: {
        executable: false,
        sizeBytes: 1,
        attempt: "0b8c9a52-4d0e-4c0a-9d0e-0b8c9a524d0e",
        offset: 0,
        base64: "",
      },
    },
    removePackage: { path: { kind: "template", namespace: "default", name: "one" } },
    type: { path: { name: "org.khutulun:1.0::Process" }, query: {} },
    join: { body: joining },
    createToken: { body: { ttlMs: 60_000, isSingleUse: true } },
    revokeToken: { path: { id: "ab12cd34" } },
    createContext: { body: { request: "PEM" } },
    revokeContext: { path: { name: "laptop" } },
    setSecret: { path: hello, body: { base64: btoa("secret") } },
    revealSecret: { path: hello },
    removeSecret: { path: hello },
    hostPlan: { body: planning },
    unmetRequirements: { body: { requirements: [] } },
    moveStep: {
      body: {
        ref: { namespace: "default", service: "hello" },
        instance: "web-0",
        move: "7f3c",
        step: "stop",
      },
    },
    takeBackup: {
      body: {
        id: "1",
        ref: { namespace: "default", service: "hello" },
        directory: "data-0",
        from: "/b.tar",
      },
    },
    purgeCopies: { body: { copies: ["7f3c"] } },
    offerRing: { body: { ring: "{}" } },
  };
  for (const [name, shape] of Object.entries(operations)) {
    if (shape.kind !== "answer" || name === "leave") continue;
    const input = inputs[name as OperationName] ?? exampleRequest(name as OperationName);
    const response = await client.call(name as "status", input as never).catch((error) => {
      // The fake agent needs no handler for a new operation.
      if (!/is not a function|of undefined/.test(JSON.stringify(error.problems))) throw error;
      return callSimulatedAgent(name as OperationName);
    });
    declarations[name as OperationName].response.parse(response);
  }
});

Deno.test("the simulated agent's response to an example request matches the schema", async () => {
  declarations.service.response.parse(await callSimulatedAgent("service"));
});

Deno.test("every row of the operation table matches its declaration", () => {
  assert.deepEqual(Object.keys(declarations).sort(), Object.keys(operations).sort());
  for (const [name, { kind, method, path }] of Object.entries<OperationShape>(operations)) {
    const declared: AnyOperation = declarations[name as OperationName];
    const { shape = {} } = (declared.path ?? {}) as { shape?: object };
    assert.deepEqual(Object.keys(shape).sort(), pathParameters(path).sort(), name);
    assert.equal(declared.handle !== undefined, kind === "answer", name);
    assert.equal(declared.stream !== undefined, kind === "events" && name !== "logs", name);
    assert.ok(method !== "GET" || declared.body === undefined, name);
  }
});

function pathParameters(path: string): string[] {
  return [...path.matchAll(/\{(\w+)\}/g)].map(([, name]) => name);
}

function exampleRequest(name: OperationName): object {
  const { body, example } = declarations[name];
  return { path: { ...hello, host: "alpha" }, query: {}, ...(body && { body: {} }), ...example };
}

/** Calls an operation on a simulated agent that runs the hello service. */
async function callSimulatedAgent(name: OperationName): Promise<unknown> {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  try {
    await deployHello(host, life);
    const caller = { role: "host", name: "beta", from: "10.0.0.2" } as const;
    const client = new Client(
      serveInMemory(life.agent.handlers, { caller, peer: life.agent.peer }),
    );
    return await host.clock.run(client.call(name as "status", exampleRequest(name)));
  } finally {
    await life.stop();
  }
}

Deno.test("ApiServer passes request parameters to the handlers", async () => {
  const agent = fakeAgent();
  const client = new Client(serveInMemory(agent));
  await client.call("deploy", { path: hello, body: { inputs: { a: 1 } } });
  await client.call("delete", { path: hello, query: { forget: ["beta"] } });
  await client.call("events", { query: { namespace: "default", service: "hello", limit: 5 } });
  const ref = { namespace: "default", service: "hello" };
  assert.deepEqual(agent.calls, [
    ["services.deploy", { ref, inputs: { a: 1 } }],
    ["services.delete", ref, { forget: ["beta"] }],
    ["events", { ref, limit: 5 }],
  ]);
});

Deno.test("ApiServer passes the authenticated remote caller to handlers, and ignores a caller named in the request", async () => {
  const agent = fakeAgent();
  const caller = { role: "admin", name: "jane", from: "10.0.0.9" } as const;
  const client = new Client(serveInMemory(agent, { caller }));
  const ref = { namespace: "default", service: "hello" };
  await client.call("deploy", { path: hello, body: { scale: { web: 2 } } });
  await client.call("rollback", { path: hello, body: {} });
  await client.call("delete", { path: hello, query: {} });
  const jane = { by: "admin:jane", viewer: { namespaces: undefined } };
  assert.deepEqual(agent.calls, [
    ["services.deploy", { ref, scale: { web: 2 }, ...jane }],
    ["services.rollback", ref, jane],
    ["services.delete", ref, jane],
  ]);
});

Deno.test("ApiServer passes data selectors to the handlers", async () => {
  const agent = fakeAgent();
  const client = new Client(serveInMemory(agent));
  const ref = { namespace: "default", service: "hello" };
  await client.call("delete", { path: hello, query: { purge: true } });
  await client.call("data", { query: ref });
  await client.call("restoreData", { path: hello, body: { directory: "data-0", copy: "7f3c" } });
  await client.call("purgeData", { body: { ...ref, directory: "data-0", olderThanMs: 5 } });
  assert.deepEqual(agent.calls, [
    ["services.delete", ref, { purge: true }],
    ["data.list", ref],
    ["data.restore", ref, { directory: "data-0", copy: "7f3c" }],
    ["data.purge", { ...ref, directory: "data-0", olderThanMs: 5 }],
  ]);
});

Deno.test("ApiServer rejects a purge that does not select specific data", async () => {
  const agent = fakeAgent();
  const client = new Client(serveInMemory(agent));
  for (const body of [{}, { namespace: "default" }, { directory: "data-0" }, { copy: "" }]) {
    await rejectsWithCode("API_BAD_REQUEST", client.call("purgeData", { body }));
  }
  assert.deepEqual(agent.calls, []);
});

Deno.test("a restore with errors fails, but a purge with errors still reports the deleted data", async () => {
  const unreachable = problem("AGENT_PEER_UNREACHABLE", { what: "Cannot ask beta" });
  const client = new Client(serveInMemory(fakeAgent({
    data: {
      restore: () => Promise.resolve({ generation: 2, changed: false, problems: [unreachable] }),
      purge: () => Promise.resolve({ purged: [asideData], problems: [unreachable] }),
    },
  })));
  await rejectsWithCode(
    "AGENT_PEER_UNREACHABLE",
    client.call("restoreData", { path: hello, body: {} }),
  );
  const { purged } = await client.call("purgeData", { body: { service: "hello" } });
  assert.deepEqual(purged, [asideData]);
});

Deno.test("a refused move is an error", async () => {
  const problems = [problem("PLAN_REFUSED", { what: "Cannot place web-0" })];
  const move = () => Promise.resolve({ generation: 1, changed: false, problems });
  const client = new Client(serveInMemory(fakeAgent({ services: { move } })));
  await rejectsWithCode(
    "PLAN_REFUSED",
    client.call("move", { path: hello, body: { instance: "web-0" } }),
  );
});

Deno.test("an error response contains the problems, with the HTTP status of their kind", async () => {
  const connection = serveInMemory(fakeAgent({
    services: {
      get: () => fail("STATE_CONFLICT", { what: "Somebody else wrote" }),
      deploy: () =>
        Promise.resolve({
          generation: 0,
          changed: false,
          problems: [problem("TOSCA_PROPERTY_MISSING", { what: "No port" })],
        }),
    },
    status: () => Promise.reject(new Error("boom")),
  }));
  const check = async (
    method: string,
    address: string,
    status: number,
    code: string,
    body?: string,
  ) => {
    const response = await connection.fetch(address, { method, body });
    const { problems } = await response.json();
    assert.deepEqual([response.status, problems[0].code], [status, code]);
  };
  await check("GET", "/v1/service/default/hello", 409, "STATE_CONFLICT");
  await check("GET", "/v1/status", 500, "BASE_INTERNAL");
  await check("PUT", "/v1/service/default/hello", 422, "TOSCA_PROPERTY_MISSING", "{}");
  await check("PUT", "/v1/service/default/hello", 400, "API_BAD_REQUEST", "{");
  await check("PUT", "/v1/service/default/hello", 400, "API_BAD_REQUEST", `{"inptus": {}}`);
  await check("GET", "/v1/service/Default/hello", 400, "API_BAD_REQUEST");
  await check("GET", "/v1/event?limit=many", 400, "API_BAD_REQUEST");
  await check("GET", "/v1/service/default/hello/exec?instance=a&argv=b", 400, "API_BAD_REQUEST");
  await check("GET", "/v2/nothing", 404, "API_NOT_FOUND");
});

Deno.test("ApiServer rejects a body above the size limit", async () => {
  const connection = serveInMemory(fakeAgent(), { bodyBytesMax: 10 });
  const response = await connection.fetch("/v1/service/default/hello", {
    method: "PUT",
    body: `{"inputs": {}}`,
  });
  assert.equal(response.status, 413);
  assert.equal((await response.json()).problems[0].code, "API_BODY_TOO_LARGE");
});

Deno.test("Client.stream() yields each event until the stream ends", async () => {
  const client = new Client(serveInMemory(fakeAgent()));
  const kinds: string[] = [];
  for await (const each of client.stream("follow", { path: hello, query: { generation: 2 } })) {
    kinds.push(each.kind);
  }
  assert.deepEqual(kinds, ["step", "settled"]);
});

Deno.test("Client.stream() throws the problem that ended the event stream", async () => {
  const client = new Client(serveInMemory(fakeAgent({
    services: {
      // deno-lint-ignore require-yield
      async *follow() {
        fail("STATE_CONFLICT", { what: "Somebody else wrote" });
      },
    },
  })));
  await assert.rejects(async () => {
    for await (const _ of client.stream("follow", { path: hello, query: { generation: 2 } }));
  }, (error) => error instanceof ProblemsError && error.problems[0].code === "STATE_CONFLICT");
});

Deno.test("Client.stream() yields log lines", async () => {
  const client = new Client(serveInMemory(fakeAgent()));
  const lines = [];
  for await (const line of client.stream("logs", { path: hello, query: {} })) lines.push(line);
  assert.deepEqual(lines.map((line) => `${line.instance} ${line.text}`), [
    "web-0 one",
    "web-0 two",
  ]);
});

Deno.test("ApiServer ends a watch if the client disconnects, and ends all watches when it closes", async () => {
  const agent = fakeAgent();
  const connection = serveInMemory(agent);
  const client = new Client(connection);
  const left = client.stream("watchEvents", { query: {} });
  assert.equal((await left.next()).value?.id, "b-1");
  await left.return(undefined);
  const cut = client.stream("watchEvents", { query: {} });
  await cut.next();
  connection.server.close();
  await assert.rejects(cut.next(), /lost the connection to the agent/);
  assert.deepEqual(agent.calls.map(([name]) => name), [
    "watchEvents",
    "watchEvents ended",
    "watchEvents",
    "watchEvents ended",
  ]);
});

Deno.test("ApiServer rejects and audits every unauthenticated request except a join", async () => {
  const agent = fakeAgent();
  const stranger = { role: "none", name: "", from: "10.0.0.9" } as const;
  const connection = serveInMemory(agent, { caller: stranger });
  for (const [name, { method, path }] of Object.entries<OperationShape>(operations)) {
    const address = path.replaceAll(/\{kind\}/g, "plugin").replaceAll(/\{\w+\}/g, "one");
    const body = method === "GET" ? undefined : JSON.stringify(joining);
    const response = await connection.fetch(address, { method, body });
    assert.equal(response.status, name === "join" ? 200 : 403, name);
  }
  for (const address of ["/v1/openapi.json", "/", "/nothing", "/v1/join/../status"]) {
    assert.equal((await connection.fetch(address, {})).status, 403, address);
  }
  assert.deepEqual(agent.calls, []);
  const audited = await agent.trust.audited(1_000);
  const refused = audited.filter(({ outcome }) => outcome === "refused");
  const { length } = Object.keys(operations).filter((name) => name !== "join");
  assert.equal(refused.length, length + 4);
  assert(
    refused.every(({ who, from, code }) =>
      who === "nobody" && from === "10.0.0.9" && code === "TRUST_CERTIFICATE_MISSING"
    ),
  );
});

Deno.test("ApiServer rejects a large body from an unauthenticated caller", async () => {
  const stranger = { role: "none", name: "", from: "10.0.0.9" } as const;
  const connection = serveInMemory(fakeAgent(), { caller: stranger });
  const body = JSON.stringify({ ...joining, secret: "x".repeat(20_000) });
  assert.equal((await connection.fetch("/v1/join", { method: "POST", body })).status, 413);
});

Deno.test("ApiServer accepts a leave request only on the local socket", async () => {
  const far = { role: "admin", name: "root", from: "10.0.0.3" } as const;
  const client = new Client(serveInMemory(fakeAgent(), { caller: far }));
  await rejectsWithCode("TRUST_ROLE_REFUSED", client.call("leave", {}));
  assert.equal(await new Client(serveInMemory(fakeAgent())).call("leave", {}), null);
});

Deno.test("ApiServer denies peer operations to administrators", async () => {
  const admin = { role: "admin", name: "root", from: "10.0.0.3" } as const;
  const agent = fakeAgent();
  const client = new Client(serveInMemory(agent, { caller: admin }));
  await rejectsWithCode("TRUST_ROLE_REFUSED", client.call("ring", {}));
  const copies = { body: { copies: ["7f3c"] } };
  await rejectsWithCode("TRUST_ROLE_REFUSED", client.call("purgeCopies", copies));
  const [entry] = await agent.trust.audited(10);
  assert.deepEqual([entry.who, entry.what, entry.outcome], ["admin:root", "ring", "refused"]);
});

Deno.test("ApiServer audits changes with their caller and outcome, and does not audit reads", async () => {
  const admin = { role: "admin", name: "root", from: "10.0.0.3" } as const;
  const agent = fakeAgent({
    hosts: { remove: () => fail("STATE_CONFLICT", { what: "Somebody else wrote" }) },
  });
  const client = new Client(serveInMemory(agent, { caller: admin }));
  await client.call("services", { query: {} });
  await client.call("plan", { path: hello, body: {} });
  await client.call("restart", { path: hello, body: { dryRun: true } });
  await client.call("delete", { path: hello, query: { dryRun: true } });
  await client.call("deploy", { path: hello, body: {} });
  await rejectsWithCode("STATE_CONFLICT", client.call("removeHost", { path: { host: "beta" } }));
  const audited = await agent.trust.audited(10);
  assert.deepEqual(audited.map(({ at: _at, host: _host, ...entry }) => entry), [
    {
      who: "admin:root",
      from: "10.0.0.3",
      what: "deploy",
      subject: "service/default/hello",
      outcome: "done",
    },
    {
      who: "admin:root",
      from: "10.0.0.3",
      what: "removeHost",
      subject: "host/beta",
      outcome: "failed",
      code: "STATE_CONFLICT",
    },
  ]);
});

async function rejectsWithCode(code: string, promise: Promise<unknown>): Promise<void> {
  await assert.rejects(promise, (error) => {
    assert.equal((error as ProblemsError).problems[0].code, code);
    return true;
  });
}

Deno.test("ApiServer adds a text to each plan step, and accepts a saved plan in a body or a query", async () => {
  const agent = fakeAgent();
  const client = new Client(serveInMemory(agent));
  const { plan } = await client.call("delete", { path: hello, query: { dryRun: true } });
  assert.deepEqual(plan!.hosts[0].steps.map(({ text }) => text), [
    "write /units/web.service (0644)",
    "A='b c' systemctl start 'web one.service'",
  ]);
  const { saved } = plan!;
  await client.call("delete", { path: hello, query: { plan: saved } });
  await client.call("stop", { path: hello, body: { plan: saved } });
  const ref = { namespace: "default", service: "hello" };
  assert.deepEqual(agent.calls.slice(1), [
    ["services.delete", ref, { plan: saved }],
    ["services.stop", ref, { plan: saved }],
  ]);
  for (const query of [{ plan: "{" }, { plan: { digest: 1 } }]) {
    const asking = client.call("delete", { path: hello, query: query as never });
    await rejectsWithCode("API_BAD_REQUEST", asking);
  }
});

Deno.test("an event filter with a service but no namespace uses the default namespace", async () => {
  const agent = fakeAgent();
  const client = new Client(serveInMemory(agent));
  const query = { service: "hello" };
  await client.call("events", { query });
  await client.call("stories", { query });
  for await (const _ of client.stream("watchEvents", { query })) break;
  const filter = { ref: { namespace: "default", service: "hello" } };
  assert.deepEqual(agent.calls.slice(0, 3), [
    ["events", filter],
    ["stories", filter],
    ["watchEvents", filter],
  ]);
});
