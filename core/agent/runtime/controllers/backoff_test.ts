import { deepEqual } from "node:assert/strict";
import { Backoff } from "./backoff.ts";

const backoff = new Backoff(1_000, 5_000);

Deno.test("the backoff doubles from its minimum up to its maximum", () => {
  deepEqual([1, 2, 3, 4, 2_000].map((attempt) => backoff.delayMs(attempt)), [
    1_000,
    2_000,
    4_000,
    5_000,
    5_000,
  ]);
  deepEqual([0, 1_000, 4_000].map((ms) => backoff.nextMs(ms)), [1_000, 2_000, 5_000]);
});

Deno.test("jitter changes a delay by at most a quarter", () => {
  deepEqual([0, 0.5, 1].map((value) => backoff.jitteredMs(2, { next: () => value })), [
    1_500,
    2_000,
    2_500,
  ]);
});
