import assert from "node:assert/strict";
import { foldLines } from "./fold_lines.ts";

const told = (lines: string[], max: number) => foldLines(lines, max).map((each) => each.told);

Deno.test("foldLines() lists each distinct line with its count, ordered by last occurrence", () => {
  const run = ["Traceback:", "  connect()", "refused"];
  assert.deepEqual(told(["ready", ...run, ...run], 10), [
    "ready",
    "Traceback: (2 times)",
    "  connect() (2 times)",
    "refused (2 times)",
  ]);
});

Deno.test("foldLines() keeps only the most recent lines", () => {
  const lines = ["a", "b", "c", "b"];
  assert.deepEqual(told(lines, 2), ["c", "b (2 times)"]);
  assert.deepEqual(foldLines(lines, 2).map(({ text }) => text), ["c", "b"]);
});
