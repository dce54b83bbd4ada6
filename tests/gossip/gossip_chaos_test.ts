/** Fixed seeds; `scripts/gossip_chaos.ts` runs any number. */
import assert from "node:assert/strict";
import { runSeeds } from "../../scripts/gossip_chaos.ts";
import { testSize } from "../support/test_size.ts";

const seeds = testSize({ sample: 10, full: 60 });

Deno.test(`chaos: ${seeds} seeds of ten minutes of faults each end in agreement`, () => {
  const { failures, agreedMs } = runSeeds({ first: 10_000, seeds, members: 5, minutes: 10 });
  assert.equal(failures.join("\n"), "");
  assert.equal(agreedMs.length, seeds);
});

Deno.test("chaos: a larger cluster in trouble ends in agreement too", () => {
  const { failures } = runSeeds({ first: 1, seeds: 2, members: 24, minutes: 5 });
  assert.equal(failures.join("\n"), "");
});
