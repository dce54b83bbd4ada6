/** `deno task test:sim`. */
import { runTier } from "./run_tier.ts";

await runTier({
  tier: "simulation",
  task: "deno task test:sim",
  about:
    "Runs the simulation tier (tests/agent/ and tests/sim/): whole simulated agents, fault sweeps, and long runs of simulated clusters. Needs only Deno.",
  concurrency: navigator.hardwareConcurrency + 1,
});
