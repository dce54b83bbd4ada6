/** `deno task test`. The file is not named `test.ts`, because Deno would treat that name as a test. */
import { runTier } from "./run_tier.ts";

await runTier({
  tier: "fast",
  task: "deno task test",
  about:
    "Runs the fast tier: all tests outside tests/agent/, tests/sim/, tests/system/ and tests/release/. Needs only Deno.",
  // Tests of plugins and sockets spend part of their time waiting for other threads.
  concurrency: navigator.hardwareConcurrency + 2,
});
