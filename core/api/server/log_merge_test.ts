import assert from "node:assert/strict";
import type { LogLine } from "../views.ts";
import { LogMerge } from "./log_merge.ts";

const patience = { firstMs: 1_000, nextMs: 100 };

function line(text: string, second?: number): LogLine {
  const at = second === undefined ? undefined : `2026-01-02T03:04:${second}.000Z`;
  return { instance: "web-0", stream: "stdout", text, ...(at && { at }) };
}

/** Returns the texts that are ready, followed by the wait time of the next line. */
function taken(merge: LogMerge, nowMs: number): (string | number)[] {
  const found: (string | number)[] = [];
  for (;;) {
    const next = merge.next(nowMs);
    if (next === undefined) return found;
    if ("waitMs" in next) return [...found, next.waitMs];
    found.push(next.line.text);
  }
}

Deno.test("LogMerge orders lines by timestamp, regardless of arrival order", () => {
  const merge = new LogMerge(2, patience, 0);
  merge.add(0, line("a", 10), 0);
  merge.add(0, line("c", 30), 0);
  merge.add(1, line("b", 20), 5);
  merge.add(1, line("d", 40), 5);
  assert.deepEqual(taken(merge, 5), ["a", "b", "c", 100]);
  merge.end(0);
  assert.deepEqual(taken(merge, 5), ["d"]);
});

Deno.test("LogMerge waits longer for a log's first line, but never indefinitely", () => {
  const merge = new LogMerge(2, patience, 0);
  merge.add(0, line("a", 10), 10);
  assert.deepEqual(taken(merge, 10), [990]);
  assert.deepEqual(taken(merge, 1_000), ["a"]);
  merge.add(0, line("b", 30), 2_000);
  assert.deepEqual(taken(merge, 2_000), [100]);
  merge.add(1, line("late", 20), 2_050);
  assert.deepEqual(taken(merge, 2_050), ["late", 50]);
  assert.deepEqual(taken(merge, 2_100), ["b"]);
});

Deno.test("LogMerge keeps a line without a timestamp after its preceding line", () => {
  const merge = new LogMerge(2, patience, 0);
  merge.add(0, line("no time yet"), 0);
  assert.deepEqual(taken(merge, 0), ["no time yet"]);
  merge.add(0, line("a", 10), 0);
  merge.add(0, line("and more"), 0);
  merge.add(0, line("c", 30), 0);
  merge.add(1, line("b", 20), 0);
  merge.end(1);
  assert.deepEqual(taken(merge, 0), ["a", "and more", "b", "c"]);
});
