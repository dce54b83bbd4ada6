import { deepEqual, equal } from "node:assert/strict";
import * as fc from "fast-check";
import type { Json } from "../base/mod.ts";
import { commentsOf } from "./comments.ts";
import { parseData } from "./data.ts";
import type { Writable } from "./write.ts";
import { type Layout, pathKey, writeCommented } from "./write_commented.ts";

Deno.test("writeCommented() produces a readable layout with the given comments", () => {
  const layout = new Map<string, Layout>([
    [pathKey(["web", "ports", 1]), { above: ["for the office"] }],
    [pathKey(["web", "image"]), { beside: "fixed" }],
    [pathKey(["db"]), { isApart: true, above: ["the rows"] }],
    [pathKey(["db", "tall"]), { isTall: true }],
  ]);
  const value = {
    web: { image: "a/b:1", ports: [{ port: 80 }, { port: 81 }] },
    db: { short: { a: 1, b: ["x:y", "z"] }, tall: { a: 1 }, text: "one\ntwo\n", empty: [] },
  };
  equal(
    writeCommented(value, layout),
    `web:
  image: a/b:1 # fixed
  ports:
    - port: 80
    # for the office
    - port: 81

# the rows
db:
  short: { a: 1, b: ["x:y", z] }
  tall:
    a: 1
  text: |
    one
    two
  empty: []
`,
  );
});

Deno.test("a comment above a nested list does not become part of the text before it", () => {
  const value = ["one\ntwo\n", [{ a: 1 }]];
  const layout = new Map([[pathKey([1, 0, "a"]), { above: ["note"] }]]);
  deepEqual(parseData(writeCommented(value, layout)), value);
});

Deno.test("an empty line above an entry does not become part of the text before it", () => {
  const value = { a: "one\n\n", b: 1 };
  deepEqual(parseData(writeCommented(value, new Map([["b", { isApart: true }]]))), value);
});

Deno.test("any value survives a round trip through writeCommented() and parseData(), with comments at any position", async () => {
  const text = fc.oneof(
    fc.string({ unit: "grapheme", maxLength: 12 }),
    fc.stringMatching(/^[-?:,\[\]{}#&*!|>'"%@\`\s~<=a0.\n]{0,8}$/),
  ).filter((each) => each.isWellFormed() && !each.includes("\u0000"));
  const json = fc.letrec<{ value: Json }>((tie) => ({
    value: fc.oneof(
      { maxDepth: 4 },
      text,
      fc.integer(),
      fc.boolean(),
      fc.constant(null),
      fc.array(tie("value"), { maxLength: 4 }),
      fc.dictionary(text, tie("value"), { maxKeys: 4, noNullPrototype: true }),
    ) as fc.Arbitrary<Json>,
  })).value;
  const around = fc.record({
    above: fc.constantFrom([], ["one", "two: # three"]),
    beside: fc.constantFrom(undefined, "seen"),
    isApart: fc.boolean(),
    isTall: fc.boolean(),
  });
  await fc.assert(
    fc.property(json, fc.iterator(around, { minLength: Infinity }), (value, layouts) => {
      const layout = new Map(
        placesOf(value).map((path) => [pathKey(path), layouts.next().value as Layout]),
      );
      const written = writeCommented(value as Writable, layout);
      deepEqual(parseData(written), value, written);
    }),
    { numRuns: 300 },
  );
});

function placesOf(value: Json, path: readonly (string | number)[] = []): (string | number)[][] {
  if (typeof value !== "object" || value === null) return [];
  const entries = Array.isArray(value) ? [...value.entries()] : Object.entries(value);
  return entries.flatMap(([key, each]) => [[...path, key], ...placesOf(each, [...path, key])]);
}

Deno.test("commentsOf() finds all comments and ignores # inside scalars", () => {
  const text = `# top
a: b # beside
c: "# none" #
d: |
  # text
  more
  # last
e: # of a map
  f: x#y
`;
  deepEqual(commentsOf(text), [
    { line: 1, text: "top", isAlone: true },
    { line: 2, text: "beside", isAlone: false },
    { line: 3, text: "", isAlone: false },
    { line: 8, text: "of a map", isAlone: false },
  ]);
});
