import assert from "node:assert/strict";
import { decideLiveness, restartStillMsMin, stillMsMin, unheardStillMsMin } from "./liveness.ts";

Deno.test("decideLiveness() reports a host as dead only if gossip and the heartbeat agree", () => {
  const rows = [
    ["alive", undefined, "alive"],
    ["alive", 1e9, "alive"],
    ["left", undefined, "left"],
    ["suspect", 1e9, "suspect"],
    ["dead", undefined, "suspect"],
    ["dead", 0, "suspect"],
    ["dead", stillMsMin - 1, "suspect"],
    ["dead", stillMsMin, "dead"],
    [undefined, undefined, "suspect"],
    [undefined, stillMsMin, "suspect"],
    [undefined, unheardStillMsMin, "dead"],
  ] as const;
  for (const [gossip, stillMs, expected] of rows) {
    assert.equal(decideLiveness(gossip, stillMs), expected, `${gossip} ${stillMs}`);
  }
});

Deno.test("decideLiveness() waits longer for a host that announced an agent restart", () => {
  for (const gossip of ["dead", undefined] as const) {
    assert.equal(decideLiveness(gossip, restartStillMsMin - 1, true), "suspect");
    assert.equal(decideLiveness(gossip, restartStillMsMin, true), "dead");
  }
  assert.equal(decideLiveness("left", 0, true), "left");
});
