import { deepEqual, equal } from "node:assert/strict";
import { outputLines } from "./script_commands.ts";

Deno.test("outputLines() keeps the end of each stream, and marks an omission", () => {
  const stdout = Array.from({ length: 50_000 }, (_, at) => `${at}\n`).join("");
  const lines = outputLines({ exit: 0, stdout, stderr: "no line break", truncated: false });
  equal(lines.length, 1_002);
  deepEqual([lines[0], ...lines.slice(-2)], ["[some output is omitted]", "49999", "no line break"]);
});

Deno.test("outputLines() drops the incomplete line of a truncated stream, which may be part of a secret", () => {
  deepEqual(outputLines({ exit: 0, stdout: "one\npassw", stderr: "", truncated: true }), ["one"]);
});
