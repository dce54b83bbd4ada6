import assert from "node:assert/strict";
import { mapConcurrently } from "./concurrency.ts";

Deno.test("mapConcurrently() preserves the order of results and respects the concurrency limit", async () => {
  let [now, most] = [0, 0];
  const results = await mapConcurrently([30, 0, 20, 10, 0], 2, async (value) => {
    most = Math.max(most, ++now);
    for (let turn = 0; turn < value; turn++) await Promise.resolve();
    now--;
    return value + 1;
  });
  assert.deepEqual(results, [31, 1, 21, 11, 1]);
  assert.equal(most, 2);
});

Deno.test("mapConcurrently() rejects with the first error", async () => {
  await assert.rejects(
    mapConcurrently(
      [1, 2, 3],
      2,
      (each) => each === 2 ? Promise.reject(new Error("two")) : Promise.resolve(),
    ),
    /two/,
  );
});
