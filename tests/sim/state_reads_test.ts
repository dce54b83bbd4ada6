import assert from "node:assert/strict";
import { stateReadsPerSecond } from "../support/simulation/state_reads.ts";
import { testSize } from "../support/test_size.ts";

Deno.test("an idle agent with 100 services reads shared storage less than once per second", async () => {
  const perSecond = await stateReadsPerSecond({
    services: 100,
    seconds: testSize({ sample: 900, full: 3_600 }),
  });
  assert.ok(perSecond < 1, `${perSecond} reads per second`);
});
