import { deepEqual, equal, match, ok } from "node:assert/strict";
import type { Clout } from "../../clout/mod.ts";
import { graph, host, type NodeOptions, plan, withClaims } from "../_shop.ts";
import type { HostInventory } from "../placement/inventory.ts";
import { targetOf } from "../instances/links.ts";
import type { ServicePlan, ServicePlanInput } from "../service/service_plan.ts";
import { readUpdateRules } from "../runtime/rolling_update.ts";
import * as fc from "fast-check";

const three = [host("a"), host("b"), host("c")];

/** Pods with two containers each. One container runs a program, and the other container has a port. */
function shop(min = 2, nodes: Record<string, NodeOptions> = {}): Clout {
  return graph({
    shell: { to: { inside: "web" } },
    web: { to: { inside: "pod" } },
    metrics: { to: { inside: "pod", port: "http" } },
    http: { type: "Port" },
    pod: {},
    ...nodes,
  }, {
    many: { type: "Redundancy", targets: ["pod"], properties: { min, max: min + 1 } },
    apart: { type: "Scattering", targets: ["pod"], properties: {} },
  });
}

/** Lists the instances on each host. `!` marks an instance that waits for its host. */
function places({ instances }: ServicePlan): Record<string, string[]> {
  const found: Record<string, string[]> = {};
  for (const { id, host, want, stranded } of instances) {
    if (want !== "absent") (found[host] ??= []).push(stranded ? `${id}!` : id);
  }
  return found;
}

const of = (index: number) =>
  ["http", "metrics", "pod", "shell", "web"].map((name) => `${name}-${index}`);

/** Asserts that each nested instance is on the host of its enclosing instance and is linked to that instance. */
function checkTogether(clout: Clout, { instances }: ServicePlan): void {
  const wanted = instances.filter(({ want }) => want !== "absent");
  for (const each of wanted) {
    const edge = clout.vertexes.get(each.vertex)!.edges.find(({ name }) => name === "inside");
    if (edge === undefined) continue;
    const around = targetOf(each, edge, instances.filter(({ vertex }) => vertex === edge.target))!;
    deepEqual([around.host, around.index], [each.host, each.index]);
  }
}

function next(before: { clout: Clout; service: ServicePlan }, hosts: readonly HostInventory[], {
  now = before.clout,
  ...parts
}: Partial<ServicePlanInput> & { readonly now?: Clout } = {}): ServicePlan {
  const { instances } = before.service;
  const service = plan(now, withClaims(hosts, instances), {
    before: { clout: before.clout, instances },
    ...parts,
  });
  checkTogether(now, service);
  return service;
}

const clout = shop();
const first = { clout, service: plan(clout, three) };

Deno.test("planService() creates one nested instance per enclosing instance, on the same host", () => {
  deepEqual(first.service.problems, []);
  deepEqual(Object.values(places(first.service)).sort(), [of(0), of(1), of(2)]);
  checkTogether(clout, first.service);
});

Deno.test("planService() scales nested nodes with their enclosing node, and refuses to scale them separately", () => {
  const fewer = next(first, three, { scale: { pod: 2 } });
  deepEqual(Object.values(places(fewer)).flat().sort(), [...of(0), ...of(1)].sort());
  const [refused] = next(first, three, { scale: { web: 5 } }).problems;
  deepEqual([refused.code, refused.fix], ["PLAN_SCALE", "Scale those nodes instead"]);
  const counted = graph({ web: { to: { inside: "pod" } }, pod: {} }, {
    many: { type: "Redundancy", targets: ["web"], properties: { min: 2 } },
  });
  match(plan(counted, three).problems[0].what, /Cannot give node "web" its own number/);
});

Deno.test("targetOf() links a removed nested instance to its own enclosing instance, so that it stops first", () => {
  const { instances } = next(first, three, { scale: { pod: 2 } });
  const going = instances.filter(({ id, want }) => id === "web-2" && want === "absent");
  const [edge] = clout.vertexes.get("web")!.edges;
  const pods = instances.filter(({ vertex }) => vertex === "pod");
  deepEqual(going.map((each) => targetOf(each, edge, pods)?.id), ["pod-2"]);
});

Deno.test("planService() moves a node together with its nested nodes, whichever instance the move names", () => {
  const [[from, together]] = Object.entries(places(first.service));
  const to = from === "a" ? "b" : "a";
  for (const id of together.filter((each) => !each.startsWith("http"))) {
    const moved = places(next(first, three, { sentTo: new Map([[id, to]]) }));
    ok(together.every((each) => moved[to].includes(each)), id);
  }
});

Deno.test("planService() moves a node and its nested nodes off a draining or dead host", () => {
  for (const gone of [{ isDraining: true }, { liveness: "dead" }] as const) {
    const hosts = three.map((each) => each.id === "b" ? { ...each, ...gone } : each);
    const after = next(first, hosts, { isAsBefore: true });
    deepEqual(Object.keys(places(after)).sort(), ["a", "c"]);
    equal(Object.values(places(after)).flat().length, 15);
    const back = next({ clout, service: after }, three, { isAsBefore: true });
    deepEqual(places(back), places(after));
  }
});

Deno.test("planService() links each of several nested replicas to its own enclosing instance", () => {
  const many = graph({ job: { count: 2, to: { inside: "pod" } }, pod: {} }, {
    many: { type: "Redundancy", targets: ["pod"], properties: { min: 2 } },
  });
  const { instances } = plan(many, [host("a")]);
  const pods = instances.filter(({ vertex }) => vertex === "pod");
  const ledTo = instances.filter(({ vertex }) => vertex !== "pod").map((each) => {
    const [edge] = many.vertexes.get(each.vertex)!.edges;
    return `${each.id} ${each.vertex} in ${targetOf(each, edge, pods)!.id}`;
  });
  deepEqual(ledTo, [
    "job-0 job[0] in pod-0",
    "job-1 job[1] in pod-0",
    "job-2 job[0] in pod-1",
    "job-3 job[1] in pod-1",
  ]);
});

Deno.test("planService() rejects a node that is inside two nodes, inside itself, or inside a node without instances", () => {
  const problemOf = (nodes: Record<string, NodeOptions>) => {
    const [{ code, why }] = plan(graph(nodes), three).problems;
    return `${code}: ${why}`;
  };
  const two = problemOf({ a: {}, b: {}, web: { to: { inside: ["a", "b"] } } });
  equal(two, `PLAN_FOLLOWS: It requires "a" and "b"`);
  const port = problemOf({ web: { to: { inside: "http" } }, http: { type: "Port" } });
  equal(port, `PLAN_FOLLOWS: "http" has no instances of its own`);
  match(
    problemOf({ a: { to: { inside: "b" } }, b: { to: { inside: "a" } } }),
    /^PLAN_DEPENDENCY_CYCLE/,
  );
});

Deno.test("readUpdateRules() applies the enclosing node's minimum to nested nodes", () => {
  const rules = readUpdateRules(clout);
  deepEqual(["pod", "web", "shell", "http"].map((name) => rules.get(name)!.min), [2, 2, 2, 0]);
});

Deno.test("planService() keeps nested instances with their enclosing instance under any host and scale changes", async () => {
  const state = fc.constantFrom<Partial<HostInventory>>({}, { isDraining: true }, {
    isCordoned: true,
  }, { liveness: "dead" });
  const turn = fc.record({
    hosts: fc.tuple(state, state, state),
    count: fc.integer({ min: 0, max: 4 }),
    isAsBefore: fc.boolean(),
  });
  await fc.assert(
    fc.property(fc.array(turn, { maxLength: 5 }), (turns) => {
      let service = first.service;
      for (const { hosts, count, isAsBefore } of turns) {
        const now = three.map((each, index) => ({ ...each, ...hosts[index] }));
        const after = next({ clout, service }, now, {
          isAsBefore,
          scale: { pod: Math.max(2, count) },
        });
        if (!after.problems.some(({ severity }) => severity === "error")) service = after;
      }
    }),
    { numRuns: 60 },
  );
});
