import assert from "node:assert/strict";
import { graph } from "../_shop.ts";
import { markDowntime, type MarkDowntimeInput } from "./downtime.ts";
import type { Instance } from "../instances/instance.ts";
import type { HostPlan, InstanceChange } from "./service_plan.ts";
import type { Step } from "../steps/step.ts";
import { readUpdateRules } from "../runtime/rolling_update.ts";

/**
 * Returns the downtime that `changes` (`web-0 update`) cause. Every changed instance restarts unless it is listed in
 * `kept`.
 */
function away(
  serving: string,
  changes: string,
  { parallel, kept = "", handsOver = "" }: {
    parallel?: number;
    kept?: string;
    handsOver?: string;
  } = {},
): Record<string, string> {
  const clout = graph({
    web: {},
    data: { type: "Directory" },
    migrate: { properties: { schedule: "once" } },
    report: { properties: { schedule: "daily" } },
  });
  const instances = serving.split(" ").map((id) => {
    const name = id.split("-")[0];
    return { id, vertex: [...clout.vertexes.values()].find((each) => each.name === name)!.id };
  }) as Instance[];
  const told = changes.split(", ").map((each) => {
    const [id, change] = each.split(" ");
    return { id, change, host: "a", reasons: [] } as unknown as InstanceChange;
  });
  const steps = told.filter(({ id }) => !kept.includes(id))
    .map(({ id }) => ({ item: id, gate: "start" }) as Step);
  const hosts = [{ steps } as unknown as HostPlan];
  const rules = readUpdateRules(clout, parallel === undefined ? {} : { parallel });
  const marked = markDowntime({
    ...{ clout, rules, serving: instances, changes: told, hosts },
    instances: instances.map((each) => ({
      ...each,
      ...each.id === handsOver && { handsOver: true },
    })),
  });
  return Object.fromEntries(marked.flatMap((each) => each.away ? [[each.id, each.away]] : []));
}

Deno.test("markDowntime() marks the restart of the only serving replica", () => {
  assert.deepEqual(away("web-0", "web-0 update"), { "web-0": "only" });
  assert.deepEqual(away("web-0 web-1", "web-0 update, web-1 update"), {});
  assert.deepEqual(away("web-1", "web-0 update, web-1 update"), { "web-1": "only" });
  assert.deepEqual(away("web-0", "web-0 update", { kept: "web-0" }), {});
});

Deno.test("markDowntime() counts all replicas of a node that has a fixed count", () => {
  const clout = graph({ web: { count: 2 } });
  const serving = [...clout.vertexes.keys()].map((vertex, index) => ({
    id: `web-${index}`,
    vertex,
  }));
  const changes = serving.map(({ id }) => ({ id, change: "update", host: "a", reasons: [] }));
  const steps = serving.map(({ id }) => ({ item: id, gate: "start" }));
  const input = {
    clout,
    rules: readUpdateRules(clout),
    serving,
    instances: serving,
    changes,
    hosts: [{ steps }],
  };
  assert.deepEqual(markDowntime(input as unknown as MarkDowntimeInput), changes);
});

Deno.test("markDowntime() marks replicas that restart together", () => {
  const both = { "web-0": "together", "web-1": "together" };
  assert.deepEqual(away("web-0 web-1", "web-0 update, web-1 update", { parallel: 2 }), both);
  assert.deepEqual(away("web-0 web-1", "web-0 update, web-1 unchanged", { parallel: 2 }), {});
});

Deno.test("markDowntime() marks a move only if the old instance stops first", () => {
  assert.deepEqual(away("web-0", "web-0 move", { handsOver: "web-0" }), {});
  assert.deepEqual(away("web-0", "web-0 move"), { "web-0": "only" });
});

Deno.test("markDowntime() does not count the replicas that the change removes", () => {
  assert.deepEqual(away("web-0 web-1", "web-0 update, web-1 remove"), { "web-0": "only" });
});

Deno.test("markDowntime() does not count a network or a directory as a replica", () => {
  assert.deepEqual(away("data-0", "data-0 update"), {});
});

Deno.test("markDowntime() does not mark a job, which serves nobody", () => {
  assert.deepEqual(away("migrate-0 report-0", "migrate-0 update, report-0 move"), {});
});
