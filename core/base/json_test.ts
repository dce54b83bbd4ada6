import assert from "node:assert/strict";
import * as fc from "fast-check";
import { compareStrings, sameJson, stableJson } from "./json.ts";

/** The reference implementation, which uses a `JSON.stringify` replacer. */
function plainly(value: unknown): string {
  return JSON.stringify(
    value,
    (_key, each) =>
      typeof each === "object" && each !== null && !Array.isArray(each)
        ? Object.fromEntries(Object.entries(each).sort(([a], [b]) => compareStrings(a, b)))
        : each,
  );
}

Deno.test("stableJson() sorts keys at every level and otherwise behaves like JSON.stringify()", () => {
  const value = { b: [{ d: 1, c: undefined }], a: new Date(0), 10: "x", 9: null };
  assert.equal(stableJson(value), plainly(value));
  assert.equal(stableJson({ b: 1, a: { d: 1, c: 2 } }), '{"a":{"c":2,"d":1},"b":1}');
  assert.equal(stableJson({ b: 1, a: 2 }, 1), '{\n "a": 2,\n "b": 1\n}');
});

Deno.test("stableJson() matches the reference implementation for any JSON value", async () => {
  await fc.assert(fc.property(fc.jsonValue(), (value) => {
    assert.equal(stableJson(value), plainly(value));
  }));
});

Deno.test("sameJson() agrees with comparing the stableJson() texts", async () => {
  const leaf = fc.oneof(
    fc.constantFrom(undefined, null, NaN, 0, -0, 1, "", "a", true, new Date(0)),
    fc.record({ a: fc.constant(1) }),
  );
  const value = fc.oneof(
    leaf,
    fc.array(leaf, { maxLength: 2 }),
    fc.dictionary(fc.constantFrom("a", "b", "__proto__", "toString"), leaf, { maxKeys: 3 }),
  );
  await fc.assert(
    fc.property(value, value, (one, other) => {
      assert.equal(sameJson(one, other), stableJson(one) === stableJson(other));
      assert.ok(sameJson(one, structuredClone(one)));
    }),
    { numRuns: 2_000 },
  );
});
