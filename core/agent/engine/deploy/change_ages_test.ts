import assert from "node:assert/strict";
import { ChangeAges } from "./change_ages.ts";

const ref = { namespace: "default", service: "shop" };
const minuteMs = 60_000;

/** Creates a `ChangeAges` with a wall clock and a monotonic clock that the test controls. */
function told() {
  const now = { wallMs: Date.parse("2026-01-01T12:00:00Z"), monotonicMs: 5_000 };
  const ages = new ChangeAges({ nowMs: () => now.wallMs, monotonicMs: () => now.monotonicMs });
  const minutesOf = (...dates: string[]) => {
    const changes = dates.map((at) => ({ at: `2026-01-01T${at}Z`, by: "ada", from: 1, to: 2 }));
    return ages.of(ref, { copies: changes }).get("copies")!.map(({ ageMs }) => ageMs / minuteMs);
  };
  const pass = (minutes: number, wallMinutes = minutes) => {
    now.monotonicMs += minutes * minuteMs;
    now.wallMs += wallMinutes * minuteMs;
  };
  return { minutesOf, pass };
}

Deno.test("ChangeAges.of() uses timestamps at the first check, and the monotonic clock afterwards", () => {
  const { minutesOf, pass } = told();
  assert.deepEqual(minutesOf("11:50:00"), [10]);
  pass(5);
  assert.deepEqual(minutesOf("11:50:00", "12:02:00"), [15, 3]);
  pass(1, 6_000);
  assert.deepEqual(minutesOf("11:50:00", "12:02:00"), [16, 4], "the clock has jumped");
});

Deno.test("ChangeAges.of() clamps a new change's age between zero and the time since the last check", () => {
  const { minutesOf, pass } = told();
  minutesOf();
  pass(2);
  assert.deepEqual(minutesOf("09:00:00"), [2], "its writer's clock is behind");
  assert.deepEqual(minutesOf("09:00:00", "15:00:00"), [2, 0], "its writer's clock is ahead");
  pass(3);
  assert.deepEqual(minutesOf("09:00:00", "15:00:00"), [5, 3]);
});
