import { deepEqual, equal } from "node:assert/strict";
import { changedLines } from "./changed_lines.ts";

const marks = { removed: "-", added: "+", same: " ", gap: "…" };

function changed(before: string, after: string): string[] | undefined {
  return changedLines(before, after)?.map(({ change, text }) => `${marks[change]}${text}`);
}

Deno.test("changedLines() returns the changed lines with one line of context", () => {
  deepEqual(changed("a\nb\nc\nd\ne\nf\ng\n", "a\nB\nc\nd\ne\nf\n"), [
    ...[" a", "-b", "+B", " c"],
    "…",
    ...[" f", "-g"],
  ]);
  deepEqual(changed("a\n", "a\n"), []);
  deepEqual(changed("", "a\n"), ["+a"]);
  deepEqual(changed("a\n-b\n", "a\n+b\n"), [" a", "--b", "++b"]);
});

Deno.test("changedLines() gives up on texts that have little in common", () => {
  const lines = (word: string) => Array.from({ length: 5_000 }, (_, at) => word + at).join("\n");
  equal(changedLines(lines("a"), lines("b")), undefined);
});
