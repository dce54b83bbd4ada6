import assert from "node:assert/strict";
import { logSpan } from "./run_span.ts";

function run(begunMs: number, endedMs?: number): { begun: string; ended?: string } {
  const text = (ms: number): string => new Date(ms).toISOString();
  return { begun: text(begunMs), ended: endedMs === undefined ? undefined : text(endedMs) };
}

Deno.test("a run's log includes lines that journald stored before the start or long after the end", () => {
  const runs = [run(10_000, 10_005), run(60_000, 60_005)];
  assert.deepEqual(logSpan(runs, 0, 90_000), { sinceMs: 9_000, untilMs: 58_999 });
  assert.deepEqual(logSpan(runs, 1, 90_000), { sinceMs: 59_000, untilMs: 90_000 });
});

Deno.test("runs in quick succession divide the gap between them, without overlap", () => {
  const runs = [run(10_000, 11_000), run(11_200)];
  assert.deepEqual(logSpan(runs, 0, 12_000), { sinceMs: 9_000, untilMs: 11_099 });
  assert.deepEqual(logSpan(runs, 1, 12_000), { sinceMs: 11_100 });
});

Deno.test("the log of a run that a power loss interrupted ends before the next run", () => {
  const runs = [run(10_000), run(60_000)];
  assert.deepEqual(logSpan(runs, 0, 90_000), { sinceMs: 9_000, untilMs: 58_999 });
});
