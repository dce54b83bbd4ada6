import assert from "node:assert/strict";
import { LruCache } from "./lru_cache.ts";

function keysIn(kept: LruCache<number>): string {
  return ["a", "b", "c", "d"].filter((key) => kept.get(key) !== undefined).join("");
}

Deno.test("LruCache evicts the least recently used entry", () => {
  const kept = new LruCache<number>({ entriesMax: 2 });
  kept.set("a", 1);
  kept.set("b", 2);
  kept.get("a");
  kept.set("c", 3);
  assert.equal(keysIn(kept), "ac");
  kept.delete("a");
  assert.equal(keysIn(kept), "c");
});

Deno.test("LruCache respects the weight limit and does not store a value heavier than the limit", () => {
  const kept = new LruCache<number>({ entriesMax: 10, weightMax: 10 });
  kept.set("a", 1, 4);
  kept.set("b", 2, 4);
  kept.set("b", 3, 6); // Replaces the previous value of "b".
  assert.equal(keysIn(kept), "ab");
  kept.set("c", 4, 5);
  assert.equal(keysIn(kept), "c");
  kept.set("d", 5, 11);
  assert.equal(keysIn(kept), "c");
  kept.set("c", 6, 11);
  assert.equal(keysIn(kept), "");
});
