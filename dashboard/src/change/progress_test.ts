import { deepEqual, equal } from "node:assert/strict";
import type { PlanView, Progress } from "../api/types.ts";
import { affectedInstances, summarizePlans } from "./plan_summary.ts";
import { advance, initialProgress, stepId } from "./progress.ts";

const ref = { namespace: "default", service: "shop" };
const step = (item: string, why: string) => ({
  ...{ key: `${why} ${item}`, item, why, needs: [], owns: [], timeoutMs: 1 },
  do: { exec: { argv: ["true"] } },
});
const plan: PlanView = {
  service: {
    ref,
    baseGeneration: 1,
    instances: [],
    changes: [
      { id: "web-0", change: "update", host: "alpha", reasons: ["it is older"] },
      { id: "web-1", change: "update", host: "alpha", reasons: ["it is older"] },
      { id: "db-0", change: "unchanged", host: "alpha", reasons: [] },
      { id: "api-0", change: "unchanged", host: "alpha", reasons: [] },
    ],
    problems: [],
  },
  hosts: [{
    host: "alpha",
    ref,
    steps: [step("web-0", "stop"), step("web-0", "start"), step("db-0", "start")],
    waits: [],
    later: [],
    problems: [],
  }],
  problems: [],
  saved: { ref, baseGeneration: 1, request: { ref }, digest: "" },
};
const progressEvent = (more: Partial<Progress>): Progress => ({
  ...{ at: "", kind: "step", message: "", done: 0, total: 3 },
  ...more,
});

Deno.test("summarizePlans() distinguishes changed instances from retried instances", () => {
  deepEqual(summarizePlans([plan]), {
    steps: 3,
    instances: 4,
    changed: ["web-0", "web-1"],
    retried: ["db-0"],
    reasons: [{ why: "it is older", ids: ["web-0", "web-1"] }],
  });
  deepEqual([...affectedInstances([plan])], ["web-0", "web-1", "db-0"]);
});

Deno.test("advance() marks a reported step as done, and all steps once the rollout has settled", () => {
  const [host] = plan.hosts;
  const first = advance(
    initialProgress,
    [plan],
    ref,
    progressEvent({ item: "web-0", step: "stop web-0" }),
  );
  deepEqual([...first.done], [stepId(host, host.steps[0])]);
  const problem = { code: "AGENT_STEP_FAILED", severity: "error", what: "no" } as const;
  const failed = advance(
    first,
    [plan],
    ref,
    progressEvent({ item: "web-0", message: "no", problem }),
  );
  equal(failed.done.size, 1);
  const elsewhere = progressEvent({ kind: "phase", item: "web-0", phase: "ready" });
  equal(advance(first, [plan], ref, elsewhere).done.size, 2);
  const other = advance(
    first,
    [plan],
    { ...ref, service: "x" },
    progressEvent({ kind: "settled" }),
  );
  equal(other.done.size, 1);
  equal(advance(first, [plan], ref, progressEvent({ kind: "settled" })).done.size, 3);
});
