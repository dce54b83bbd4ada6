import assert from "node:assert/strict";
import { runNotes } from "./run_progress.ts";
import { RunState } from "./run_state.ts";

/** Builds a run of "backup" with one task. The run's number is also its start time in seconds. */
function run(number: number, host: string, state: string): RunState {
  const tasks = [{ id: "t", instance: "db-0", host, does: "call", name: "backup" }];
  const steps = [{ name: "s", activities: [{ tasks }], onSuccess: [], onFailure: [] }];
  const at = new Date(number * 1_000).toISOString();
  const spec = { name: "backup", asked: { at, by: "ada" }, inputs: {}, steps };
  const results = new Map([[host, { tasks: { t: { state, at } } }]]);
  const ref = { namespace: "default", service: "shop" };
  return new RunState(ref, `r${number}`, { spec } as never, results as never);
}

const notesOf = (...runs: RunState[]) =>
  runNotes(runs, { nameOf: (host) => host, isAway: (host) => host === "down" });

Deno.test("runNotes() reports a waiting run even if a newer run with the same name has finished", () => {
  const { lines, fix } = notesOf(run(1, "down", "running"), run(2, "up", "done"));
  assert.deepEqual(lines, [
    '"backup", which ada asked for (run r1), waits for host "down", which is down',
  ]);
  assert.match(String(fix), /r1 --forget down$/);
});

Deno.test("runNotes() reports a failed run until a newer run with the same name exists", () => {
  assert.match(notesOf(run(1, "up", "failed")).lines.join(), /r1\), failed/);
  assert.deepEqual(notesOf(run(1, "up", "failed"), run(2, "up", "done")).lines, []);
});

Deno.test("runNotes() lists twenty unfinished runs, and counts the rest", () => {
  const { lines } = notesOf(...Array.from({ length: 23 }, (_, at) => run(at, "down", "running")));
  assert.deepEqual(lines.slice(20).map(String), ["… and 3 more runs: khutulun service runs shop"]);
});
