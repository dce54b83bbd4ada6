import { deepEqual, equal, match, ok } from "node:assert/strict";
import type { Clout } from "../../clout/mod.ts";
import { graph, host, type NodeOptions, plan, type PolicyOptions, withClaims } from "../_shop.ts";
import { needsEachHostReplan, nodesOnEachHost } from "./each_host.ts";
import type { HostInventory } from "../placement/inventory.ts";
import type { ServicePlan, ServicePlanInput } from "../service/service_plan.ts";
import * as fc from "fast-check";

const three = [host("a"), host("b"), host("c")];

/** A service with an `agent` on each host, which has a port and a directory. */
function shop(
  where: PolicyOptions["properties"] = {},
  policies: Readonly<Record<string, PolicyOptions>> = {},
  nodes: Readonly<Record<string, NodeOptions>> = {},
): Clout {
  return graph({
    agent: { to: { port: "http", directory: "data" } },
    http: { type: "Port" },
    data: { type: "Directory" },
    ...nodes,
  }, {
    here: { type: "Placement", targets: ["agent"], properties: { each_host: true, ...where } },
    ...policies,
  });
}

/** Lists the hosts of a node's replicas. `!` marks a replica that waits for a host that is down. */
function placesOf({ instances }: ServicePlan, vertex = "agent"): string[] {
  return instances.filter((each) => each.vertex === vertex && each.want !== "absent")
    .map(({ id, host, stranded }) => `${id}@${host}${stranded ? "!" : ""}`);
}

function after(
  { instances }: ServicePlan,
  hosts: readonly HostInventory[],
  parts: Partial<ServicePlanInput> = {},
  clout = shop(),
): ServicePlan {
  const before = { clout: shop(), instances };
  return plan(clout, withClaims(hosts, instances), { before, isAsBefore: true, ...parts });
}

function alike(hosts: readonly HostInventory[], id: string, parts: Partial<HostInventory>) {
  return hosts.map((each) => each.id === id ? { ...each, ...parts } : each);
}

const first = plan(shop(), three);

Deno.test("an each_host node gets one replica on every host, with its port and directory", () => {
  deepEqual(first.problems, []);
  for (const vertex of ["agent", "http", "data"]) {
    deepEqual(placesOf(first, vertex), [`${vertex}-0@a`, `${vertex}-1@b`, `${vertex}-2@c`]);
  }
  deepEqual(
    new Set(first.changes.flatMap(({ reasons }) => reasons)),
    new Set([
      "new instance, one on each host",
      "new instance",
    ]),
  );
  deepEqual(after(first, three).changes.filter(({ change }) => change !== "unchanged"), []);
});

Deno.test("a new host gets an each_host replica, and the existing replicas are unchanged", () => {
  const joined = after(first, [host("0"), ...three]);
  deepEqual(placesOf(joined), ["agent-0@a", "agent-1@b", "agent-2@c", "agent-3@0"]);
  const changed = joined.changes.filter(({ change }) => change !== "unchanged");
  deepEqual(changed.map(({ id, change }) => `${change} ${id}`), [
    "create agent-3",
    "create data-3",
    "create http-3",
  ]);
});

Deno.test("host labels and names restrict the hosts of an each_host node", () => {
  const hosts = alike(three, "b", { labels: { disk: "ssd" } });
  deepEqual(placesOf(plan(shop({ labels: { disk: ["ssd"] } }), hosts)), ["agent-0@b"]);
  deepEqual(placesOf(plan(shop({ hosts: ["a", "c"] }), three)), ["agent-0@a", "agent-1@c"]);
});

Deno.test("a host that is down keeps its each_host replica, without a failover or a warning", () => {
  for (const isAsBefore of [true, false]) {
    const dead = after(first, alike(three, "b", { liveness: "dead" }), { isAsBefore });
    deepEqual(placesOf(dead), ["agent-0@a", "agent-1@b!", "agent-2@c"]);
    deepEqual(dead.problems, []);
    const back = after(dead, three, { isAsBefore });
    deepEqual(back.instances, first.instances);
  }
});

Deno.test("a host that is down during the first deploy gets a replica that starts when the host returns", () => {
  const early = plan(shop(), alike(three, "b", { liveness: "dead" }));
  deepEqual(placesOf(early), ["agent-0@a", "agent-1@b!", "agent-2@c"]);
  const { reasons } = early.changes.find(({ id }) => id === "agent-1")!;
  match(reasons[0], /host "b" is down: it starts there later/);
});

Deno.test("a drained, lost or departed host loses its each_host replica, and gets the same replica when it returns", () => {
  for (
    const away of [
      { isDraining: true, isCordoned: true },
      { liveness: "left" },
      { liveness: "dead", isLost: true },
    ] as const
  ) {
    const without = after(first, alike(three, "b", away));
    deepEqual(placesOf(without), ["agent-0@a", "agent-2@c"]);
    deepEqual(without.problems, []);
    const held = first.instances.filter(({ vertex }) => vertex === "data").map((directory) => ({
      ...{ directory, host: directory.host },
      users: [`agent-${directory.index}`],
    }));
    const removed = first.instances;
    const joined = after(without, [...alike(three, "b", away), host("d")], { held, removed });
    deepEqual(placesOf(joined), ["agent-0@a", "agent-2@c", "agent-3@d"]);
    const back = after(joined, [...three, host("d")], { held, removed });
    deepEqual(placesOf(back), ["agent-0@a", "agent-1@b", "agent-2@c", "agent-3@d"]);
    deepEqual(placesOf(back, "data").length, 4);
  }
});

Deno.test("a drained host keeps a host_local replica while local clients use the replica, but gets no new replica", () => {
  const clout = shop({ host_local: true });
  const drained = (usedLocally: string[]) =>
    alike(three, "b", { isDraining: true, isCordoned: true, usedLocally });
  const used = after(first, drained(["agent"]), {}, clout);
  deepEqual([placesOf(used), used.problems], [placesOf(first), []]);
  const unused = after(used, drained([]), {}, clout);
  deepEqual(placesOf(unused), ["agent-0@a", "agent-2@c"]);
  deepEqual(placesOf(after(unused, drained(["agent"]), {}, clout)), ["agent-0@a", "agent-2@c"]);
});

Deno.test("host_local without each_host is rejected", () => {
  const { problems } = plan(shop({ host_local: true, each_host: false }), three);
  deepEqual(problems.map(({ code }) => code), ["PLAN_POLICY"]);
});

Deno.test("a cordoned host keeps its each_host replica, but gets no new replica", () => {
  const cordoned = alike(three, "b", { isCordoned: true });
  deepEqual(placesOf(after(first, cordoned)), ["agent-0@a", "agent-1@b", "agent-2@c"]);
  deepEqual(placesOf(plan(shop(), cordoned)), ["agent-0@a", "agent-1@c"]);
});

Deno.test("a host on which an each_host replica does not fit is skipped with a warning", () => {
  const fixed = shop({}, {}, { http: { type: "Port", properties: { port: 80 } } });
  const listeners = [{ key: "tcp/80", holder: "nginx" }];
  const busy = plan(fixed, alike(three, "a", { listeners }));
  deepEqual(placesOf(busy), ["agent-1@b", "agent-2@c"]);
  deepEqual(busy.problems.map(({ severity, what, why }) => `${severity}: ${what}; ${why}`), [
    'warning: Cannot place instances "agent-0", "http-0" together on host "a"; ' +
    "Tcp port 80 is held by nginx",
  ]);
  const none = plan(fixed, three.map((each) => ({ ...each, listeners })));
  deepEqual(none.problems.map(({ severity }) => severity), ["error", "warning", "warning"]);
  // If a running replica no longer fits, the plan is rejected instead of stopping the replica.
  const edited = after(first, alike(three, "c", { listeners }), { isAsBefore: false }, fixed);
  deepEqual(edited.problems.map(({ severity }) => severity), ["error"]);
});

Deno.test("settings that conflict with each_host are rejected with a specific message", () => {
  const cases: [Clout, RegExp][] = [
    [shop({ count: 2 }), /"here" \(.*\) allows only some|"here" allows only some/],
    [
      shop({}, { many: { type: "Redundancy", targets: ["agent"], properties: { max: 3 } } }),
      /"many" gives "agent" 1 to 3, "here" one on each host/,
    ],
    [
      shop({}, { few: { type: "Placement", targets: ["agent"], properties: { ratio: 1 } } }),
      /"few" allows only some/,
    ],
    [
      shop({}, {}, { agent: { properties: { exclusive: true } } }),
      /is exclusive, which applies only to instances that can fail over to another host/,
    ],
    [
      shop({}, { both: { type: "Colocation", targets: ["agent", "web"] } }, { web: {} }),
      /"both" keeps it on one host with "web"/,
    ],
    [shop({}, {}, { agent: { count: 2 } }), /has a "count", and policy "here" sets another/],
  ];
  for (const [clout, why] of cases) {
    const errors = plan(clout, three).problems.filter(({ severity }) => severity === "error");
    equal(errors.length, 1, JSON.stringify(errors));
    match(errors[0].why!, why);
  }
  const scaled = plan(shop(), three, { scale: { agent: 2 } });
  match(scaled.problems[0].why!, /"here" requires one instance on each host/);
  const moved = after(first, three, { sentTo: new Map([["agent-0", "b"]]) });
  match(moved.problems[0].what, /Cannot move "agent-0" to another host/);
});

Deno.test("each_host nodes on the same host share that host's network", () => {
  const metadata = { "khutulun.follows": "host", "khutulun.hosts": "one" };
  const clout = graph({
    web: { to: { network: "net" } },
    db: { to: { network: "net" } },
    net: { type: "Network", metadata },
  }, { here: { type: "Placement", targets: ["web", "db"], properties: { each_host: true } } });
  const { problems, instances } = plan(clout, three);
  deepEqual(problems, []);
  deepEqual(
    Map.groupBy(instances, ({ host }) => host).get("b")!.map(({ vertex }) => vertex),
    ["db", "net", "web"],
  );
});

Deno.test("changing a node from a replica count to each_host keeps one existing instance on each host", () => {
  const numbered = graph({ agent: {} }, {
    many: { type: "Redundancy", targets: ["agent"], properties: { min: 5 } },
  });
  const { instances } = plan(numbered, three.slice(0, 2));
  const hosts = new Map(instances.map(({ id, host }) => [id, host]));
  const now = graph({ agent: {} }, {
    here: { type: "Placement", targets: ["agent"], properties: { each_host: true } },
  });
  const next = plan(now, three, { before: { clout: numbered, instances } });
  const kept = next.changes.filter(({ change }) => change === "unchanged");
  deepEqual(kept.map(({ host }) => host).sort(), ["a", "b"]);
  for (const { id, host } of kept) equal(hosts.get(id), host);
  deepEqual(placesOf(next).length, 3);
  equal(next.changes.filter(({ change }) => change === "move").length, 0);
});

Deno.test("needsEachHostReplan() detects a host with a missing or surplus each_host replica", () => {
  const { instances } = first;
  const isDue = (parts: Partial<HostInventory>, id = "b", clout = shop()) =>
    needsEachHostReplan(clout, instances, { ...host(id), ...parts });
  deepEqual(nodesOnEachHost(shop()), ["agent"]);
  equal(isDue({}), false);
  equal(isDue({}, "d"), true);
  equal(isDue({ isCordoned: true }, "d"), false);
  equal(isDue({ isDraining: true }), true);
  equal(isDue({ labels: {} }, "b", shop({ labels: { disk: ["ssd"] } })), true);
  equal(isDue({}, "d", graph({ agent: {} })), false);
});

const hosts = fc.array(
  fc.record({
    liveness: fc.constantFrom("alive", "alive", "alive", "suspect", "dead", "left"),
    isDraining: fc.boolean(),
    isCordoned: fc.boolean(),
    labels: fc.constantFrom<HostInventory["labels"]>({}, { disk: "ssd" }),
  }),
  { minLength: 5, maxLength: 5 },
);

Deno.test("after any sequence of host changes, every eligible host has exactly one each_host replica, which never moves", async () => {
  const clout = shop({ labels: { disk: ["ssd"] } });
  await fc.assert(
    fc.property(fc.array(hosts, { minLength: 1, maxLength: 6 }), (times) => {
      let before: ServicePlan | undefined;
      for (const [time, found] of times.entries()) {
        const now = found.map((each, at): HostInventory => ({ ...host(`h${at}`), ...each }));
        const there = new Map(
          (before?.instances ?? []).filter(({ vertex, want }) =>
            vertex === "agent" && want !== "absent"
          )
            .map(({ host, id }) => [host, id]),
        );
        const next = plan(clout, withClaims(now, before?.instances ?? []), {
          ...(before && { before: { clout, instances: before.instances } }),
          // Live hosts have completed their removals.
          removed: before?.instances.filter((each) =>
            each.want === "absent" &&
            now.some(({ id, liveness }) => id === each.host && liveness === "alive")
          ),
          isAsBefore: time > 0,
        });
        const copies = next.instances.filter(({ vertex, want }) =>
          vertex === "agent" && want !== "absent"
        );
        deepEqual(
          next.problems.map(({ what }) => what),
          copies.length > 0 ? [] : ['"agent" runs on no host'],
        );
        const expected = now.filter(({ id, liveness, isDraining, isCordoned, labels }) =>
          liveness !== "left" && !isDraining && labels.disk === "ssd" &&
          (!isCordoned || there.has(id))
        );
        deepEqual(copies.map(({ host }) => host).sort(), expected.map(({ id }) => id));
        equal(new Set(copies.map(({ id }) => id)).size, copies.length);
        for (const { host, id } of copies) ok((there.get(host) ?? id) === id, "it stays in place");
        for (const each of now) {
          if (each.liveness !== "alive") continue;
          equal(needsEachHostReplan(clout, next.instances, each), false);
        }
        before = next;
      }
    }),
    { numRuns: 200 },
  );
});
