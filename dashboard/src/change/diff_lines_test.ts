import { deepEqual, equal } from "node:assert/strict";
import * as fc from "fast-check";
import { diffLines } from "./diff_lines.ts";

const diff = (before: string, after: string) =>
  diffLines(before, after).map(({ kind, text }) => (kind === "new" ? "+" : "-") + text);

Deno.test("diffLines() omits unchanged lines", () => {
  deepEqual(diff("a\nb\nc\n", "a\nx\nc\n"), ["-b", "+x"]);
  deepEqual(diff("a\na\nb", "a\nb"), ["-a"]);
  deepEqual(diff("", "a\nb\n"), ["+a", "+b"]);
  deepEqual(diff("a\n", "a\n"), []);
});

Deno.test("diffLines() leaves the same number of unchanged lines in both texts", async () => {
  const lines = fc.array(fc.constantFrom("a", "b", "c", "d"), { maxLength: 12 });
  await fc.assert(
    fc.property(lines, lines, (oldLines, newLines) => {
      const changes = diffLines(oldLines.join("\n"), newLines.join("\n"));
      const count = (kind: string) => changes.filter((each) => each.kind === kind).length;
      const lengthOf = (all: readonly string[]) => all.join("\n") === "" ? 0 : all.length;
      equal(lengthOf(oldLines) - count("gone"), lengthOf(newLines) - count("new"));
    }),
  );
});

Deno.test("diffLines() reports a full replacement if the texts are too long to compare", () => {
  const text = (mark: string) => Array.from({ length: 600 }, (_, at) => `${mark}${at}`).join("\n");
  equal(diffLines(text("a"), text("b")).length, 1_200);
});
