import assert from "node:assert/strict";
import * as fc from "fast-check";
import { graph, host, plan, summarize, withClaims } from "../_shop.ts";
import type { HostInventory } from "../placement/inventory.ts";
import type { ServicePlan } from "./service_plan.ts";

const shop = graph({
  web: {
    properties: { command: ["serve"] },
    to: { port: "http", directory: "data" },
  },
  http: { type: "Port" },
  data: { type: "Directory" },
  client: { to: { connection: "web" } },
});

function after(service: ServicePlan, clout = shop) {
  return { before: { clout, instances: service.instances } };
}

function check(actual: string[], expected: string[]): void {
  assert.deepEqual(actual.map((each) => each.replaceAll(/tcp\/2\d{4}/g, "tcp/2xxxx")), expected);
}

function problemsOf(service: ServicePlan): string[] {
  return service.problems.map(({ code, what, why }) => `${code}: ${what}; ${why}`);
}

Deno.test("planService() places a whole service, with its ports and directories, on a single host", () => {
  const service = plan(shop, [host("a")]);
  check(summarize(service), [
    "create client-0 @a",
    "create data-0 @a",
    "create http-0 @a tcp/2xxxx",
    "create web-0 @a",
  ]);
  assert.deepEqual(service.problems, []);
  assert.deepEqual(service.instances.map(({ epoch, revision }) => [epoch, revision]), [
    [1, 1],
    [1, 1],
    [1, 1],
    [1, 1],
  ]);
});

Deno.test("planService() changes no instance on a second run, and describes a changed property", () => {
  const first = plan(shop, [host("a")]);
  const hosts = withClaims([host("a")], first.instances);
  const again = plan(shop, hosts, after(first));
  assert.deepEqual(again.changes.map(({ change }) => change), Array(4).fill("unchanged"));
  assert.deepEqual(again.instances, first.instances);

  const edited = graph({
    web: { properties: { command: ["serve", "-v"] }, to: { port: "http", directory: "data" } },
    http: { type: "Port" },
    data: { type: "Directory" },
    client: { to: { connection: "web" } },
  });
  const changed = plan(edited, hosts, after(first)).changes
    .filter(({ change }) => change !== "unchanged");
  assert.deepEqual(changed, [{
    id: "web-0",
    change: "update",
    host: "a",
    reasons: [`property "command" changes from ["serve"] to ["serve","-v"]`],
  }]);
});

Deno.test("planService() keeps tombstones until their host acknowledges the removal", () => {
  const first = plan(shop, [host("a")]);
  const gone = plan(undefined, [host("a")], after(first));
  assert.deepEqual(new Set(gone.changes.map(({ change }) => change)), new Set(["remove"]));
  assert.ok(gone.instances.every(({ want }) => want === "absent"));
  const removed = gone.instances.filter(({ id }) => id !== "web-0");
  const waiting = plan(undefined, [host("a")], { ...after(gone), removed });
  assert.deepEqual(waiting.instances.map(({ id }) => id), ["web-0"]);
  assert.deepEqual(waiting.changes[0].reasons, [`host "a" has not removed it yet`]);
  assert.deepEqual(plan(undefined, [], { ...after(waiting), forget: ["a"] }).instances, []);
});

Deno.test("planService() recreates a tombstoned instance with a higher epoch", () => {
  const first = plan(shop, [host("a")]);
  const gone = plan(undefined, [host("a")], after(first));
  const back = plan(shop, withClaims([host("a")], gone.instances), after(gone));
  assert.ok(back.instances.every(({ epoch, want }) => epoch === 2 && want === "running"));
  assert.equal(back.instances.length, 4);
});

Deno.test("planService() does not reuse the epoch of an instance that a host has just removed", () => {
  const first = plan(shop, [host("a")]);
  const gone = plan(undefined, [host("a")], after(first));
  const removed = gone.instances;
  const dropped = plan(undefined, [host("a")], { ...after(gone), removed });
  assert.deepEqual(dropped.instances, []);
  const back = plan(shop, [host("a")], { ...after(dropped), removed });
  assert.ok(back.instances.every(({ epoch }) => epoch === 2), JSON.stringify(back.instances));
});

Deno.test("planService() moves an instance off a dead host and leaves a tombstone there", () => {
  const hosts = [host("a"), host("b")];
  const first = plan(graph({ web: {} }), hosts);
  const [{ host: was }] = first.instances;
  const other = was === "a" ? "b" : "a";
  const dead = hosts.map((each): HostInventory =>
    each.id === was ? { ...each, liveness: "dead" } : each
  );
  const moved = plan(graph({ web: {} }), dead, after(first, graph({ web: {} })));
  assert.deepEqual(
    moved.instances.map(({ id, host, epoch, want }) => [id, host, epoch, want]),
    [["web-0", was, 1, "absent"], ["web-0", other, 2, "running"]],
  );
  assert.deepEqual(moved.changes.map(({ change, reasons }) => [change, ...reasons]), [
    ["move", `host "${was}" is down`],
  ]);
  const suspected = hosts.map((each): HostInventory =>
    each.id === was ? { ...each, liveness: "suspect" } : each
  );
  assert.deepEqual(
    plan(graph({ web: {} }), suspected, after(first, graph({ web: {} }))).changes[0].change,
    "unchanged",
  );
});

Deno.test("planService() restarts a requested instance by incrementing its revision", () => {
  const first = plan(shop, [host("a")]);
  const again = plan(shop, withClaims([host("a")], first.instances), {
    ...after(first),
    restart: new Set(["web-0"]),
  });
  assert.equal(again.instances.find(({ id }) => id === "web-0")!.revision, 2);
  assert.deepEqual(again.changes.find(({ id }) => id === "web-0")!.reasons, [
    "a restart was requested",
  ]);
});

Deno.test("planService() creates the number of instances that Redundancy or count specifies", () => {
  const nodes = { web: { to: { port: "http" } }, http: { type: "Port" } };
  const redundant = graph(nodes, {
    many: { type: "Redundancy", targets: ["web"], properties: { min: 2, max: 3 } },
  });
  check(summarize(plan(redundant, [host("a")])), [
    "create http-0 @a tcp/2xxxx",
    "create http-1 @a tcp/2xxxx",
    "create http-2 @a tcp/2xxxx",
    "create web-0 @a",
    "create web-1 @a",
    "create web-2 @a",
  ]);
  const counted = graph({
    web: { count: 2, to: { port: "http[*]" } },
    http: { type: "Port", count: 2 },
  });
  assert.deepEqual(
    plan(counted, [host("a")]).instances.map(({ id, vertex }) => `${id} ${vertex}`),
    ["http-0 http[0]", "http-1 http[1]", "web-0 web[0]", "web-1 web[1]"],
  );
  const both = graph({ web: { count: 2 } }, {
    many: { type: "Redundancy", targets: ["web"] },
  });
  assert.match(problemsOf(plan(both, [host("a")]))[0], /^PLAN_COUNT_TWICE/);
});

Deno.test("planService() gives distinct ids to two ports of one node", () => {
  const two = graph({
    web: { to: { port: ["http[0]", "http[1]"] } },
    http: { type: "Port", count: 2 },
  });
  const ids = plan(two, [host("a")]).instances.map(({ id, vertex }) => `${id} ${vertex}`);
  assert.deepEqual(ids, ["http-0 http[0]", "http-1 http[1]", "web-0 web"]);
});

Deno.test("planService() names the holder of a required port that is in use", () => {
  const fixed = graph({
    web: { to: { port: "http" } },
    http: { type: "Port", properties: { port: 8080 } },
  });
  const taken = host("a", { listeners: [{ key: "tcp/8080", holder: "nginx (pid 812)" }] });
  assert.deepEqual(problemsOf(plan(fixed, [taken])), [
    `PLAN_REFUSED: Cannot place instances "web-0", "http-0" together on host "a"; ` +
    `Tcp port 8080 is held by nginx (pid 812)`,
  ]);
  const claimed = host("b", {
    claims: [{ kind: "tcp", key: "8080", namespace: "x", service: "blog", instance: "web-0" }],
  });
  const cordoned = host("c", { isCordoned: true });
  assert.match(
    problemsOf(plan(fixed, [taken, claimed, cordoned]))[0],
    /Host "a": tcp port 8080 is held by nginx.*Host "b": .*held by a service of another namespace; Host "c": it is cordoned/,
  );
});

Deno.test("planService() names the instance that holds a port without a claim, and does not suggest adopting it", () => {
  const fixed = graph({
    web: { to: { port: "http" } },
    http: { type: "Port", properties: { port: 8080 } },
  });
  for (
    const [unit, holder] of [
      ["khutulun.repo.svn-0.service", /held by instance "svn-0" of service "repo"/],
      ["khutulun.team.repo.svn-0.service", /held by a service of another namespace/],
    ] as const
  ) {
    const taken = host("a", { listeners: [{ key: "tcp/8080", holder: "conmon (pid 9)", unit }] });
    const [{ why, fix }] = plan(fixed, [taken]).problems;
    assert.match(why!, holder);
    assert.match(fix!, /^Free tcp port 8080 on host "a", or change it/);
  }
});

Deno.test("planService() gives a required port to the service that listens on it without a claim", () => {
  const fixed = graph({
    web: { to: { port: "http" } },
    http: { type: "Port", properties: { port: 8080 } },
  });
  const unit = `khutulun.${plan(fixed, [host("a")]).ref.service}.web-0.service`;
  const taken = host("a", { listeners: [{ key: "tcp/8080", holder: "conmon (pid 9)", unit }] });
  assert.deepEqual(plan(fixed, [taken]).problems, []);
});

Deno.test("planService() lets a replacing instance take an unmanaged program's port, but not another service's port", () => {
  const adopting = graph({
    web: { properties: { replaces: "nginx" }, to: { port: "http" } },
    http: { type: "Port", properties: { port: 80 } },
  });
  const taken = host("a", { listeners: [{ key: "tcp/80", holder: "nginx (pid 812)" }] });
  assert.deepEqual(problemsOf(plan(adopting, [taken])), []);
  const claimed = host("a", {
    claims: [{ kind: "tcp", key: "80", namespace: "default", service: "blog", instance: "web-0" }],
  });
  assert.match(
    problemsOf(plan(adopting, [claimed]))[0],
    /held by instance "web-0" of service "blog"/,
  );
});

Deno.test("planService() transfers a fixed port from a removed instance to a new instance", () => {
  const named = (name: string) =>
    graph({
      [name]: { to: { port: `${name}-port` } },
      [`${name}-port`]: { type: "Port", properties: { port: 8080 } },
    });
  const first = plan(named("web"), [host("a")]);
  const renamed = plan(named("www"), withClaims([host("a")], first.instances), {
    before: { clout: named("web"), instances: first.instances },
  });
  assert.deepEqual(renamed.problems.map(({ code, why }) => [code, why]), [[
    "PLAN_STOP_FIRST",
    '"www-0" takes over its port 8080',
  ]]);
  assert.deepEqual(renamed.changes.find(({ id }) => id === "www-port-0")!.reasons, [
    "new instance; only one host available",
    `takes tcp 8080 over from "web-port-0"`,
  ]);
});

Deno.test("planService() rejects nodes without a plugin, and dependency cycles", () => {
  const unknown = graph({ web: { type: "Unknown" } });
  assert.match(problemsOf(plan(unknown, [host("a")]))[0], /^PLAN_NO_PLUGIN: .*"web" of type/);
  const circle = graph({
    a: { to: { dependency: "b" } },
    b: { to: { dependency: "c" } },
    c: { to: { dependency: "b" } },
  });
  assert.match(
    problemsOf(plan(circle, [host("a")]))[0],
    /^PLAN_DEPENDENCY_CYCLE: Cannot order nodes "b", "c"; .*b → c → b/,
  );
});

Deno.test("planService() warns about an unsupported policy type", () => {
  const other = graph({ web: {} }, { odd: { type: "acme:1.0::Redundency", targets: ["web"] } });
  const [found] = plan(other, [host("a")]).problems;
  assert.equal(found.severity, "warning");
  assert.equal(found.fix, `Did you mean "Redundancy"?`);
  const known = graph({ web: {} }, { check: { type: "HealthCheck", targets: ["web"] } });
  assert.deepEqual(plan(known, [host("a")]).problems, []);
});

Deno.test("planService() creates one scratch directory per host, with a stable index", () => {
  const nodes = {
    web: { to: { directory: "data" } },
    data: { type: "Directory", properties: { content: "scratch" } },
  };
  const policies = (max: number) => ({
    many: { type: "Redundancy", targets: ["web"], properties: { min: max } },
    apart: { type: "Scattering", targets: ["web"], properties: { mode: "strict" } },
  });
  const hosts = [host("a"), host("b"), host("c")];
  const clout = graph(nodes, policies(3));
  const three = plan(clout, hosts);
  const data = three.instances.filter(({ vertex }) => vertex === "data");
  assert.deepEqual(data.map(({ id, host }) => `${id} ${host}`).sort(), [
    "data-0 a",
    "data-1 b",
    "data-2 c",
  ]);
  const two = plan(graph(nodes, policies(2)), hosts, {
    before: { clout, instances: three.instances },
  });
  const kept = two.instances.filter(({ vertex, want }) => vertex === "data" && want === "running");
  assert.equal(kept.length, 2);
  for (const each of kept) {
    assert.ok(data.some(({ id, host }) => id === each.id && host === each.host));
  }
});

Deno.test("planService() is idempotent: replanning any result changes no instance", async () => {
  await fc.assert(fc.property(arbitraryService(), arbitraryHosts(), (clout, hosts) => {
    const first = plan(clout, hosts);
    fc.pre(!first.problems.some(({ severity }) => severity === "error"));
    const again = plan(clout, withClaims(hosts, first.instances), {
      before: { clout, instances: first.instances },
    });
    assert.deepEqual(again.instances, first.instances);
    assert.deepEqual(again.changes.filter(({ change }) => change !== "unchanged"), []);
  }));
});

Deno.test("planService() never assigns one claim on a host to two instances", async () => {
  await fc.assert(fc.property(arbitraryService(), arbitraryHosts(), (clout, hosts) => {
    const { instances } = plan(clout, hosts);
    const keys = instances.flatMap(({ host, claims }) =>
      claims.map(({ kind, key }) => `${host} ${kind}/${key}`)
    );
    assert.equal(new Set(keys).size, keys.length);
    for (const { id, listeners } of hosts) {
      for (const { key } of listeners) assert.ok(!keys.includes(`${id} ${key}`));
    }
  }));
});

Deno.test("planService() moves no instance when an unrelated node is added", async () => {
  await fc.assert(fc.property(arbitraryService(), arbitraryHosts(), (clout, hosts) => {
    const first = plan(clout, hosts);
    fc.pre(!first.problems.some(({ severity }) => severity === "error"));
    const newcomer = graph({ newcomer: { to: { port: "newport" } }, newport: { type: "Port" } });
    const more = { ...clout, vertexes: new Map([...newcomer.vertexes, ...clout.vertexes]) };
    const second = plan(more, withClaims(hosts, first.instances), {
      before: { clout, instances: first.instances },
    });
    const old = second.instances.filter(({ vertex }) => !vertex.startsWith("new"));
    assert.deepEqual(old, first.instances);
  }));
});

function arbitraryHosts(): fc.Arbitrary<HostInventory[]> {
  return fc.array(
    fc.record({
      zone: fc.constantFrom("x", "y"),
      isCordoned: fc.boolean(),
      busy: fc.uniqueArray(fc.integer({ min: 8080, max: 8083 }), { maxLength: 3 }),
    }),
    { minLength: 1, maxLength: 4 },
  ).map((all) =>
    all.map(({ zone, isCordoned, busy }, index) =>
      host(`h${index}`, {
        labels: { zone },
        isCordoned,
        listeners: busy.map((port) => ({ key: `tcp/${port}`, holder: "other" })),
      })
    )
  );
}

function arbitraryService() {
  const node = fc.record({
    port: fc.option(fc.oneof(fc.constant("any"), fc.integer({ min: 8080, max: 8082 }))),
    replicas: fc.integer({ min: 1, max: 3 }),
    directory: fc.boolean(),
  });
  return fc.array(node, { minLength: 1, maxLength: 4 }).map((nodes) => {
    const entries = nodes.flatMap(({ port, directory }, index) => [
      [`n${index}`, {
        to: {
          ...(port !== null && { port: `p${index}` }),
          ...(directory && { directory: "data" }),
        },
      }],
      ...(port === null ? [] : [[`p${index}`, {
        type: "Port",
        properties: port === "any" ? { from: 8080, to: 8090 } : { port },
      }]]),
    ]);
    const policies = nodes.map(({ replicas }, index) => [`r${index}`, {
      type: "Redundancy",
      targets: [`n${index}`],
      properties: { min: replicas },
    }]);
    return graph(
      { ...Object.fromEntries(entries), data: { type: "Directory" } },
      Object.fromEntries(policies),
    );
  });
}

Deno.test("planService() creates the scaled number of instances, and rejects invalid scale requests", () => {
  const many = graph({ web: { to: { port: "http" } }, http: { type: "Port" } }, {
    many: { type: "Redundancy", targets: ["web"], properties: { min: 2, max: 3 } },
  });
  const scaled = (scale: Record<string, number>) => plan(many, [host("a"), host("b")], { scale });
  const webs = (service: ServicePlan) =>
    service.instances.filter(({ vertex }) => vertex === "web").map(({ id }) => id);
  assert.deepEqual(webs(scaled({ web: 5 })), ["web-0", "web-1", "web-2", "web-3", "web-4"]);
  assert.deepEqual(webs(scaled({ web: 2 })), ["web-0", "web-1"]);
  assert.match(problemsOf(scaled({ web: 1 }))[0], /^PLAN_SCALE: .*wants at least 2/);
  assert.match(problemsOf(scaled({ wbe: 1 }))[0], /^PLAN_SCALE: .*no such node/);
  assert.match(
    problemsOf(scaled({ http: 1 }))[0],
    /^PLAN_SCALE: .*number of instances is determined by the nodes/,
  );
});

Deno.test("planService() keeps a moving instance serving on a live host until its replacement is ready", () => {
  const moved = (parts: Partial<HostInventory>, exclusive = false) => {
    const clout = graph({ web: { properties: { exclusive } } });
    const first = plan(clout, [host("a")]);
    const service = plan(clout, [host("a", parts), host("b")], after(first, clout));
    return service.instances.map(({ host, want, handsOver = false }) => [host, want, handsOver]);
  };
  assert.deepEqual(moved({ isDraining: true }), [["a", "absent", true], ["b", "running", false]]);
  assert.deepEqual(moved({ liveness: "dead" }), [["a", "absent", false], ["b", "running", false]]);
  assert.deepEqual(moved({ isDraining: true }, true), [
    ["a", "absent", false],
    ["b", "running", false],
  ]);
});
