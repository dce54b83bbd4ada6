import assert from "node:assert/strict";
import * as fc from "fast-check";
import { topologicalOrder } from "./dependency_order.ts";

Deno.test("topologicalOrder() puts dependencies first and otherwise keeps the given order", () => {
  const needs: Record<string, string[]> = { a: ["c"], b: [], c: ["nowhere"], d: ["a"] };
  assert.deepEqual(topologicalOrder(["a", "b", "c", "d"], (key) => needs[key]), {
    order: ["b", "c", "a", "d"],
  });
});

Deno.test("topologicalOrder() reports a cycle and sorts the remaining keys", () => {
  const needs: Record<string, string[]> = { a: ["b"], b: ["c"], c: ["b"], d: [] };
  assert.deepEqual(topologicalOrder(["a", "b", "c", "d"], (key) => needs[key]), {
    order: ["d"],
    cycle: ["b", "c"],
  });
});

Deno.test("topologicalOrder() returns a valid order for any acyclic graph, and a cycle otherwise", async () => {
  const needs = fc.array(fc.array(fc.nat({ max: 7 }), { maxLength: 3 }), { maxLength: 8 });
  await fc.assert(fc.property(needs, (all) => {
    const keys = all.map((_, index) => String(index));
    const needsOf = (key: string) =>
      all[Number(key)].map(String).filter((each) => keys.includes(each));
    const { order, cycle } = topologicalOrder(keys, needsOf);
    const position = new Map(order.map((key, index) => [key, index]));
    for (const key of order) {
      for (const need of needsOf(key)) assert.ok(position.get(need)! < position.get(key)!);
    }
    assert.equal(cycle === undefined, order.length === keys.length);
    cycle?.forEach((key, index) => {
      assert.ok(needsOf(key).includes(cycle[(index + 1) % cycle.length]));
    });
  }));
});
