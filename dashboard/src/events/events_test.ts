import { deepEqual, equal } from "node:assert/strict";
import type { EventSummaryView } from "../api/types.ts";
import { groupByDay } from "./days.ts";
import { visitAt } from "./visits.ts";

const minute = 60_000;

Deno.test("visitAt() starts a new visit after 30 minutes of absence, and records when the previous visit ended", () => {
  const first = visitAt(0, undefined);
  deepEqual(first, { lastMs: 0 });
  const still = visitAt(10 * minute, first);
  equal(still.sinceMs, undefined);
  const next = visitAt(100 * minute, still);
  deepEqual(next, { lastMs: 100 * minute, sinceMs: 10 * minute });
  equal(visitAt(101 * minute, next).sinceMs, 10 * minute);
});

Deno.test("groupByDay() groups events by calendar day", () => {
  const now = new Date(2026, 5, 10, 9).getTime();
  const story = (hoursAgo: number): EventSummaryView => ({
    ...{ id: String(hoursAgo), state: "ready", title: "", more: [] },
    at: new Date(now - hoursAgo * 60 * minute).toISOString(),
  });
  const days = groupByDay([story(1), story(2), story(12), story(40)], now);
  deepEqual(days.map(({ stories }) => stories.length), [2, 1, 1]);
  deepEqual(days.slice(0, 2).map(({ name }) => name), ["", "yesterday"]);
});
