import assert from "node:assert/strict";
import { runNotes } from "./run_notes.ts";
import { RunState } from "./run_state.ts";

/** A run of "backup" with one task, asked for in the second of its number. */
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

Deno.test("runNotes() tells of a run that waits, whatever came of newer ones of its name", () => {
  const { lines, fix } = notesOf(run(1, "down", "running"), run(2, "up", "done"));
  assert.deepEqual(lines, [
    '"backup", which ada asked for (run r1), waits for host "down", which is down',
  ]);
  assert.match(fix!, /r1 --forget down$/);
});

Deno.test("runNotes() tells of a failure until a newer run of its name is there", () => {
  assert.match(notesOf(run(1, "up", "failed")).lines.join(), /r1\), failed/);
  assert.deepEqual(notesOf(run(1, "up", "failed"), run(2, "up", "done")).lines, []);
});

Deno.test("runNotes() counts runs that are too many to tell of", () => {
  const { lines } = notesOf(...Array.from({ length: 23 }, (_, at) => run(at, "down", "running")));
  assert.deepEqual(lines.slice(20), ["… and 3 more runs: khutulun service runs shop"]);
});
