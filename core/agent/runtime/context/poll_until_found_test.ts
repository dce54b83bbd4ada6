import assert from "node:assert/strict";
import { VirtualClock } from "../../../sim/mod.ts";
import { pollUntilFound } from "./poll_until_found.ts";

/**
 * Polls a journal that receives a line at `atMs`. Returns the number of lines found, the elapsed time and the number of
 * polls.
 */
async function check(atMs: number, patienceMs: number) {
  const clock = new VirtualClock();
  let looks = 0;
  const look = () => {
    looks++;
    return Promise.resolve(clock.monotonicMs() >= atMs ? ["cannot read the recipe"] : []);
  };
  const found = await clock.run(pollUntilFound(look, clock, patienceMs));
  return [found.length, clock.monotonicMs(), looks];
}

Deno.test("pollUntilFound() polls once if the first poll has a result", async () => {
  assert.deepEqual(await check(0, 1_000), [1, 0, 1]);
});

Deno.test("pollUntilFound() finds a late result with exponential backoff", async () => {
  assert.deepEqual(await check(300, 1_000), [1, 350, 4]);
});

Deno.test("pollUntilFound() gives up after a final poll at the timeout", async () => {
  assert.deepEqual(await check(Infinity, 1_000), [0, 1_000, 6]);
});

Deno.test("pollUntilFound() polls once if the timeout is zero", async () => {
  assert.deepEqual(await check(Infinity, 0), [0, 0, 1]);
});
