import assert from "node:assert/strict";
import { progressOf, type RunStep, type RunTask, type TaskState } from "./workflow_progress.ts";

function task(id: string, more: Partial<RunTask> = {}): RunTask {
  return { id, does: "call", name: "standard.modify", instance: "web-0", host: "alpha", ...more };
}

function step(name: string, onSuccess: string[] = [], onFailure: string[] = []): RunStep {
  return { name, activities: [{ tasks: [task(name)] }], onSuccess, onFailure };
}

/**
 * Runs all due tasks with the given results until the run finishes. Returns the order of the tasks and the final state.
 */
function play(steps: readonly RunStep[], told: Readonly<Record<string, TaskState>> = {}) {
  const states = new Map<string, TaskState>();
  const rounds: string[] = [];
  for (let round = 0; round < 20; round++) {
    const { due, state, leftOut } = progressOf(steps, ({ id }) => states.get(id));
    if (due.length === 0) return { rounds, state, leftOut: [...leftOut] };
    rounds.push(due.map(({ id }) => id).join(" "));
    for (const { id } of due) states.set(id, told[id] ?? "done");
  }
  throw new Error("it does not end");
}

Deno.test("workflow steps run in order, and a step with several predecessors waits for all of them", () => {
  const steps = [step("a", ["c"]), step("b", ["c"]), step("c", ["d"]), step("d")];
  assert.deepEqual(play(steps), { rounds: ["a b", "c", "d"], state: "done", leftOut: [] });
  const failed = play(steps, { a: "failed" });
  assert.deepEqual(failed, { rounds: ["a b"], state: "failed", leftOut: ["c", "d"] });
});

Deno.test("a failed step continues with its failure steps, and both branches can join again", () => {
  const steps = [
    step("try", ["good"], ["mend"]),
    step("good", ["end"]),
    step("mend", ["end"]),
    step("end"),
  ];
  assert.deepEqual(play(steps).rounds, ["try", "good", "end"]);
  const mended = play(steps, { try: "failed" });
  assert.deepEqual(mended, { rounds: ["try", "mend", "end"], state: "done", leftOut: ["good"] });
  assert.equal(play(steps, { try: "failed", mend: "failed" }).state, "failed");
});

Deno.test("one cleanup step can handle the failure of any of several steps", () => {
  const steps = [step("a", [], ["clean"]), step("b", [], ["clean"]), step("clean")];
  assert.deepEqual(play(steps).rounds, ["a b"]);
  assert.deepEqual(play(steps, { b: "failed" }).rounds, ["a b", "clean"]);
});

Deno.test("the activities of a step run in sequence, and a failure in a nested workflow fails the step", () => {
  const inner = { steps: [step("one", ["two"]), step("two")] };
  const outer: RunStep = {
    ...step("outer"),
    activities: [{ tasks: [task("before")] }, inner, { tasks: [task("after")] }],
  };
  assert.deepEqual(play([outer]).rounds, ["before", "one", "two", "after"]);
  const failed = play([outer], { one: "failed" });
  assert.deepEqual(failed, {
    rounds: ["before", "one"],
    state: "failed",
    leftOut: ["two", "after"],
  });
});

Deno.test("a filter excludes an instance from its step without failing the step", () => {
  const of = (instance: string, more: Partial<RunTask> = {}) => ({ instance, ...more });
  const filtered: RunStep = {
    ...step("filtered", ["next"]),
    activities: [
      {
        tasks: ["web-0", "web-1"].map((each) =>
          task(`filter ${each}`, of(each, { does: "check", isFilter: true }))
        ),
      },
      { tasks: ["web-0", "web-1"].map((each) => task(each, of(each))) },
    ],
  };
  const played = play([filtered, step("next")], { "filter web-0": "skipped" });
  assert.deepEqual(played, {
    rounds: ["filter web-0 filter web-1", "web-1", "next"],
    state: "done",
    leftOut: ["web-0"],
  });
});

Deno.test("a waiting or running task blocks the following steps", () => {
  const steps = [step("a", ["b"]), step("b")];
  for (const state of ["waiting", "running"] as const) {
    const { due, state: end } = progressOf(steps, () => state);
    assert.deepEqual([due.map(({ id }) => id), end], [["a"], "running"]);
  }
});

Deno.test("a step without instances succeeds immediately", () => {
  const empty = { ...step("a", ["b"]), activities: [{ tasks: [] }] };
  assert.deepEqual(play([empty, step("b")]).rounds, ["b"]);
});
