import assert from "node:assert/strict";
import { formatDay } from "./times.ts";

Deno.test("formatDay() includes the year only if it is not the current year", () => {
  const inDecember = Date.UTC(2026, 11, 18);
  assert.equal(formatDay("2026-12-31", inDecember), "31 December");
  assert.equal(formatDay("2027-01-17", inDecember), "17 January 2027");
  assert.equal(formatDay("2026-12-18T23:59:59.000Z", inDecember), "18 December");
  assert.equal(formatDay("soon", inDecember), "soon");
});
