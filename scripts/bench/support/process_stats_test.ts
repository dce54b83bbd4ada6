import assert from "node:assert/strict";
import { cpuTicks, untilQuiet } from "./process_stats.ts";

Deno.test("cpuTicks() parses a stat line whose process name contains spaces and parentheses", () => {
  const stat = "7 (a b) c) S 1 7 7 0 -1 4194560 1 2 3 4 30 12 500 60 20 0 1";
  assert.equal(cpuTicks(stat, false), 42);
  assert.equal(cpuTicks(stat, true), 602);
});

Deno.test("untilQuiet() throws if the process never becomes idle", async () => {
  const works = (perSecondMs: number) => {
    let nowMs = 0;
    return {
      cpuMs: () => nowMs / 1_000 * perSecondMs,
      pause: (durationMs: number) => Promise.resolve(void (nowMs += durationMs)),
    };
  };
  await untilQuiet(7, works(10));
  await assert.rejects(untilQuiet(7, works(500)), /process 7 did not become idle within 180 s/);
});
