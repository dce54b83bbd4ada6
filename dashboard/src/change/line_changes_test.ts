import { deepEqual, equal } from "node:assert/strict";
import fc from "fast-check";
import { lineChanges } from "./line_changes.ts";

const told = (before: string, after: string) =>
  lineChanges(before, after).map(({ kind, text }) => (kind === "new" ? "+" : "-") + text);

Deno.test("lineChanges() leaves out what both have", () => {
  deepEqual(told("a\nb\nc\n", "a\nx\nc\n"), ["-b", "+x"]);
  deepEqual(told("a\na\nb", "a\nb"), ["-a"]);
  deepEqual(told("", "a\nb\n"), ["+a", "+b"]);
  deepEqual(told("a\n", "a\n"), []);
});

Deno.test("lineChanges() makes one text of the other", () => {
  const lines = fc.array(fc.constantFrom("a", "b", "c", "d"), { maxLength: 12 });
  fc.assert(
    fc.property(lines, lines, (was, is) => {
      const changes = lineChanges(was.join("\n"), is.join("\n"));
      const count = (kind: string) => changes.filter((each) => each.kind === kind).length;
      const lengthOf = (all: readonly string[]) => all.join("\n") === "" ? 0 : all.length;
      equal(lengthOf(was) - count("gone"), lengthOf(is) - count("new"));
    }),
  );
});

Deno.test("lineChanges() replaces what is too long to compare", () => {
  const text = (mark: string) => Array.from({ length: 600 }, (_, at) => `${mark}${at}`).join("\n");
  equal(lineChanges(text("a"), text("b")).length, 1_200);
});
