import assert from "node:assert/strict";
import type { Store } from "../../../../store/mod.ts";
import { pruneRuns } from "./prune_runs.ts";

const ref = { namespace: "default", service: "shop" };
const hourMs = 3_600_000;

/** Returns the runs that are pruned after two hours, given the end time of each run. */
async function removed(known: readonly (number | undefined)[]): Promise<string[]> {
  const gone: string[] = [];
  const remove = (_ref: unknown, id: string) => Promise.resolve(void gone.push(id));
  const store = { runs: { remove } } as unknown as Store;
  await pruneRuns(store, ref, known.map((each, at) => [`r${at}`, each] as const), 2 * hourMs);
  return gone;
}

Deno.test("pruneRuns() keeps the newest twenty runs, the runs of the last hour, and unfinished runs", async () => {
  const many = (count: number, since?: number) => Array.from({ length: count }, () => since);
  assert.deepEqual(await removed(many(20, 0)), []);
  assert.deepEqual(await removed([5, ...many(19, 7), 3, 4]), ["r20", "r21"], "the oldest go first");
  assert.deepEqual(await removed(many(30, 1.5 * hourMs)), []);
  assert.deepEqual(await removed([...many(25), 0, 1]), ["r25", "r26"]);
});
