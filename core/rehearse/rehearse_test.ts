import assert from "node:assert/strict";
import type { Clout } from "../clout/mod.ts";
import { graph, host, plan, realise } from "../plan/_shop.ts";
import { type HostInventory, type Instance, usageByHost } from "../plan/mod.ts";
import {
  estimateDowntime,
  type HostChanges,
  outcomesOf,
  play,
  type Played,
  type RehearsalInput,
  shortageOf,
  withMemory,
} from "./mod.ts";

type Hosts = readonly HostInventory[];

/** Places the given services one after another on the current hosts. */
function cluster(hosts: Hosts, clouts: Readonly<Record<string, Clout>>, changes: HostChanges) {
  const shares = new Map<string, ReturnType<typeof usageByHost>>();
  const services = Object.entries(clouts).map(([service, clout]) => {
    const ref = { namespace: "default", service };
    const used = new Map<string, { cpus: number; memoryBytes: number }>();
    for (const { host, requests } of [...shares.values()].flat()) {
      const { cpus, memoryBytes } = used.get(host) ?? { cpus: 0, memoryBytes: 0 };
      used.set(host, {
        cpus: cpus + requests.cpus,
        memoryBytes: memoryBytes + requests.memoryBytes,
      });
    }
    const there = hosts.map((each) => ({ ...each, used: used.get(each.id) }));
    const { instances } = plan(clout, there, { ref });
    shares.set(service, usageByHost(clout, instances));
    const before = { clout, instances };
    const placing = {
      ref,
      baseGeneration: 1,
      clout,
      before,
      resolvePlugin: realise,
      isAsBefore: true,
    };
    return { placing, hosts, countsRequests: true };
  });
  return { input: { changes, services, shares } satisfies RehearsalInput, hosts };
}

function played(input: RehearsalInput, order = 0): Played {
  const steps = play(input, order);
  for (let step = steps.next();; step = steps.next()) if (step.done) return step.value;
}

function told(found: { input: RehearsalInput; hosts: Hosts }, orders = 12): string[] {
  const { input, hosts } = found;
  const plays = Array.from({ length: orders }, (_, order) => played(input, order));
  return outcomesOf(plays, hosts, input.changes).map(({ ref, instance, to, left }) =>
    `${ref.service}/${instance.id} ${[...to, ...left ? [left] : []].join(" or ")}`
  );
}

const web = (cpus: number, min?: number, max = min) =>
  graph(
    { web: { properties: { cpus } } },
    min === undefined ? {} : {
      many: { type: "Redundancy", targets: ["web"], properties: { min, max: max! } },
    },
  );

const room = (cpus: number) => ({ capacity: { cpus } });

Deno.test("play() accounts for the resources that earlier services have taken", () => {
  const hosts = [host("a", room(8)), host("b", room(4)), host("c", room(4))];
  const all = cluster(hosts, { one: web(3), two: web(3) }, { lose: ["a", "b"], drain: [] });
  const there = all.input.services.flatMap(({ placing }) => placing.before.instances);
  assert(there.some((each) => each.host !== "c"));
  const { services } = played(all.input);
  const places = services.flatMap(({ instances }) =>
    instances.filter(({ want }) => want !== "absent").map((each) => each.host)
  );
  assert.equal(places.filter((each) => each === "c").length, 1, "there is room for one");
});

Deno.test("outcomesOf() lists every host that an instance may move to", () => {
  const hosts = [host("a", room(16)), host("b", room(4)), host("c", room(4))];
  const services = Object.fromEntries(
    Array.from({ length: 4 }, (_, at) => [`s${at}`, web(2)]),
  );
  const found = cluster([hosts[0]], services, { lose: ["a"] });
  const all = {
    ...found.input,
    services: found.input.services.map((each) => ({ ...each, hosts })),
  };
  const lines = told({ input: all, hosts });
  assert.equal(lines.length, 4);
  assert(lines.some((line) => / or /.test(line)), lines.join("\n"));
  assert.deepEqual(told({ input: all, hosts }), lines, "the same each time");
});

Deno.test("outcomesOf() marks an unplaced replica as spare only if the service can run without it", () => {
  const hosts = [host("a", room(2)), host("b", room(2)), host("c", room(2))];
  const few = cluster(hosts, { shop: web(2, 2, 3) }, { lose: ["a"] });
  assert.match(told(few).join(), /^shop\/web-\d spare$/);
  const all = cluster(hosts, { shop: web(2, 3) }, { drain: ["a"] });
  assert.match(told(all).join(), /^shop\/web-\d waits$/);
});

Deno.test("shortageOf() returns the host that needs the fewest extra resources, and the amount", () => {
  const hosts = [host("a", room(4)), host("b", room(1.5)), host("c", room(1))];
  const { input } = cluster(hosts, { build: web(2) }, { lose: ["a"] });
  const end = played(input);
  const found = shortageOf(input.services[0], end.services[0], end, input.changes);
  assert.deepEqual(found, { host: "b", cpus: 0.5, memoryBytes: 0 });
});

Deno.test("play() deploys a new service before applying the host changes", () => {
  const hosts = [host("a"), host("b")];
  const ref = { namespace: "default", service: "new" };
  const clout = graph({ web: { to: { directory: "data" } }, data: { type: "Directory" } });
  const placing = { ref, baseGeneration: 0, clout, resolvePlugin: realise };
  const service = { placing, hosts, countsRequests: false, isDeployed: true };
  const [{ instances }] = played({ changes: {}, services: [service], shares: new Map() }).services;
  const [{ host: place }] = instances;
  const changes = { lose: [place] };
  const found = { input: { changes, services: [service], shares: new Map() }, hosts };
  assert.deepEqual(told(found), ["new/web-0 waits"], "it has data there by then");
});

Deno.test("play() deploys a changed template, and the outcomes list new instances but not removed instances", () => {
  const hosts = [host("a"), host("b")];
  const { input } = cluster([hosts[0]], { shop: web(1, 1) }, {});
  const [{ placing }] = input.services;
  const more = graph(
    { web: { properties: { cpus: 1 } }, extra: {} },
    { many: { type: "Redundancy", targets: ["web"], properties: { min: 2, max: 2 } } },
  );
  const rehearse = (clout: Clout, before: typeof placing.before) => {
    const service = { placing: { ...placing, clout, before, isAsBefore: false }, hosts };
    const services = [{ ...service, countsRequests: true, isDeployed: true }];
    return told({ input: { ...input, services }, hosts });
  };
  assert.deepEqual(rehearse(more, placing.before), ["shop/extra-0 b", "shop/web-1 b"]);
  const { instances } = plan(more, hosts, { ref: placing.ref });
  assert.deepEqual(rehearse(web(1, 1), { clout: more, instances }), []);
});

Deno.test("withMemory() uses the measured memory for programs without a memory request", () => {
  const clout = graph({ web: {}, db: { properties: { memory: 5 } }, data: { type: "Directory" } });
  const used = new Map([["web", 100], ["db", 100], ["data", 100]]);
  const instances = plan(clout, [host("a")]).instances;
  const [{ requests }] = usageByHost(withMemory(clout, used), instances);
  assert.equal(requests.memoryBytes, 105);
});

Deno.test("estimateDowntime() adds up the wait and start times of an instance", () => {
  const clout = graph({
    web: {},
    only: { properties: { exclusive: true } },
    member: { to: { inside: "only" } },
    nightly: { properties: { schedule: "daily" } },
  });
  const instance = { id: "web-0", vertex: "web", want: "running" } as Instance;
  const outcome = { ref: { namespace: "a", service: "b" }, instance, from: "a", to: ["b"] };
  const known = {
    clout,
    isLost: true,
    movesData: false,
    others: 0,
    startMs: 2_000,
    knownMs: 10_000,
  };
  assert.equal(estimateDowntime({ ...known, outcome }).awayMs, 12_000);
  assert.equal(estimateDowntime({ ...known, outcome, others: 1 }).awayMs, 0);
  assert.equal(estimateDowntime({ ...known, outcome, isLost: false }).awayMs, 0);
  assert.equal(
    estimateDowntime({ ...known, outcome: { ...outcome, to: [], left: "waits" } }).awayMs,
    undefined,
  );
  const nightly = { ...outcome, instance: { ...instance, vertex: "nightly" } };
  assert.deepEqual(estimateDowntime({ ...known, outcome: nightly }), { awayMs: 0, reason: "job" });
  const only = { ...outcome, instance: { ...instance, vertex: "only" } };
  assert.equal(estimateDowntime({ ...known, outcome: only }).awayMs, 92_000);
  assert.equal(estimateDowntime({ ...known, outcome: only, isLost: false }).awayMs, 2_000);
  const member = { ...outcome, instance: { ...instance, vertex: "member" } };
  assert.equal(estimateDowntime({ ...known, outcome: member, isLost: false }).awayMs, 2_000);
});
