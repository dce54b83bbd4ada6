import assert from "node:assert/strict";
import { formatCount } from "./count.ts";

Deno.test("formatCount() uses the singular only for a count of 1", () => {
  assert.deepEqual([0, 1, 2].map((count) => formatCount(count, "day")), [
    "0 days",
    "1 day",
    "2 days",
  ]);
  assert.equal(formatCount(2, "directory"), "2 directories");
});
