import assert from "node:assert/strict";
import type { Clout } from "../../clout/mod.ts";
import { graph, host, plan, typed } from "../_shop.ts";
import { ruledProperties, stoppedByPolicy } from "../policies/restart_and_isolation.ts";
import { isWorkload } from "./node_kinds.ts";

/** A graph as compiled before the base type `Workload` existed. */
function shop(port: number): Clout {
  return graph({ web: { properties: { port } }, db: { properties: { exclusive: true } } }, {
    calm: { type: "Restart", targets: ["web"], properties: { limit: 3 } },
    near: { type: "Isolation", targets: ["web"], properties: { on_isolation: "stop" } },
  });
}

/** Returns the same graph with the base type `Workload` added. */
function withBaseType(clout: Clout): Clout {
  const vertexes = [...clout.vertexes].map(([id, vertex]) =>
    [id, { ...vertex, types: [...vertex.types, ...typed("Workload")] }] as const
  );
  return { ...clout, vertexes: new Map(vertexes) };
}

Deno.test("isWorkload() recognises workloads, also in graphs that predate the Workload type", () => {
  assert(isWorkload({ types: typed("Process", "Workload") }));
  assert(isWorkload({ types: typed("Process") }));
  assert(isWorkload({ types: ["acme:1.0::Server", ...typed("Process")] }));
  assert(isWorkload({ types: ["acme:1.0::Container", ...typed("Workload")] }));
  assert(!isWorkload({ types: typed("Directory") }));
  assert(!isWorkload({ types: ["acme:1.0::Workload"] }));
});

for (const [form, clout] of [["old", shop(1)], ["new", withBaseType(shop(1))]] as const) {
  Deno.test(`Restart and Isolation policies apply to a graph in the ${form} form`, () => {
    assert.deepEqual(plan(clout, [host("a")]).problems, []);
    assert.equal(stoppedByPolicy(clout, { vertex: "web" }), "near");
    assert.deepEqual(ruledProperties(clout, "web"), {
      restart_limit: 3,
      restart_within: "300 s",
      stops_when_isolated: true,
    });
  });
}

Deno.test("planService() reports a changed property, but not the added Workload base type", () => {
  const before = { clout: shop(1), instances: plan(shop(1), [host("a")]).instances };
  const reasons = (clout: Clout) =>
    plan(clout, [host("a")], { before }).changes.map(({ id, reasons }) => [id, ...reasons]);
  assert.deepEqual(reasons(withBaseType(shop(1))), [["db-0"], ["web-0"]]);
  assert.deepEqual(reasons(withBaseType(shop(2))), [
    ["db-0"],
    ["web-0", 'property "port" changes from 1 to 2'],
  ]);
});
