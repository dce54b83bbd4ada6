import assert from "node:assert/strict";
import { linesBackwards, linesBackwardsIn } from "./read_backwards.ts";

/** Returns a fake file system with one file. */
function fileOf(text: string) {
  const bytes = new TextEncoder().encode(text);
  const files = {
    stat: () => Promise.resolve({ sizeBytes: bytes.length }),
    readPart: (_path: string, offset: number, length: number) =>
      Promise.resolve(bytes.slice(offset, offset + length)),
  };
  return { files } as unknown as Parameters<typeof linesBackwardsIn>[0];
}

Deno.test("linesBackwardsIn() yields the lines of a file in reverse, whatever their length", async () => {
  const long = "ä".repeat(50_000);
  for (const lines of [[], ["one"], ["a", "b", "c"], [long, "b", long, long, "e"]]) {
    for (const [lead, end] of [["", ""], ["", "\n"], ["\n", "\n\n"]]) {
      const text = lead + lines.join("\n") + end;
      assert.deepEqual([...linesBackwards(text)], lines.toReversed());
      const found = await Array.fromAsync(linesBackwardsIn(fileOf(text), "/log"));
      assert.deepEqual(found, lines.toReversed());
    }
  }
  const many = Array.from({ length: 100_000 }, (_, index) => `line ${index}`).join("\n");
  const some = await Array.fromAsync(linesBackwardsIn(fileOf(many), "/log", 100_000));
  assert(some.length > 5_000 && some.length < 20_000 && some[0] === "line 99999");
});
