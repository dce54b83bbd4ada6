import assert from "node:assert/strict";
import { dayOf } from "./times.ts";

Deno.test("dayOf() includes the year only if it is not the current year", () => {
  const inDecember = Date.UTC(2026, 11, 18);
  assert.equal(dayOf("2026-12-31", inDecember), "31 December");
  assert.equal(dayOf("2027-01-17", inDecember), "17 January 2027");
  assert.equal(dayOf("2026-12-18T23:59:59.000Z", inDecember), "18 December");
  assert.equal(dayOf("soon", inDecember), "soon");
});
