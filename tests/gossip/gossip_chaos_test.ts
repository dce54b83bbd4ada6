/** A fixed set of seeds. `scripts/sim/gossip_chaos.ts` can run any number. */
import assert from "node:assert/strict";
import { runSeeds } from "../../scripts/sim/gossip_chaos.ts";
import { testSize } from "../support/test_size.ts";

const seeds = testSize({ sample: 4, full: 60 });

Deno.test(`all members agree on the membership after ten minutes of random faults (${seeds} seeds)`, () => {
  const { failures, agreedMs } = runSeeds({ first: 10_000, seeds, members: 5, minutes: 10 });
  assert.equal(failures.join("\n"), "");
  assert.equal(agreedMs.length, seeds);
});

Deno.test("24 members agree on the membership after five minutes of random faults", () => {
  const { failures } = runSeeds({
    first: 1,
    seeds: testSize({ sample: 1, full: 2 }),
    members: 24,
    minutes: 5,
  });
  assert.equal(failures.join("\n"), "");
});
