/** `deno task test:system`. */
import { runTier } from "./run_tier.ts";

await runTier({
  tier: "system",
  task: "deno task test:system",
  about:
    "Runs the system tier (tests/system/): real agents, sockets, a browser and other tools.\n" +
    'Needs root and the packages that ".ci/install" installs.',
  // These tests spend part of their time waiting.
  concurrency: navigator.hardwareConcurrency + 2,
});
