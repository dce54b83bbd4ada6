import { deepEqual, equal } from "node:assert/strict";
import { backupNamed } from "./names.ts";
import type { StoredBackup } from "./repository.ts";
import { latestOf, ownBackups, surplusOf } from "./retention.ts";

const rule = { schedule: "01:30 UTC", keep: 1, keepDaily: 0, keepWeekly: 0, keepMonthly: 0 };

/** Makes a backup at each time, and returns the backups that remain. */
function remaining(times: readonly number[], retention: Partial<typeof rule>): string[] {
  let kept: string[] = [];
  for (const made of times.map(backupNamed)) {
    const surplus = surplusOf([...kept, made], made, { ...rule, ...retention });
    kept = [...kept, made].filter((each) => !surplus.includes(each));
  }
  return kept.map((name) => name.slice(0, 11));
}

Deno.test("surplusOf() keeps the new backup, and treats backups from the future as the oldest", () => {
  const surplus = (all: string[], made: string, keep: number) =>
    surplusOf(all, made, { ...rule, keep });
  deepEqual(surplus(["1", "2", "3"], "3", 2), ["1"]);
  deepEqual(surplus(["1", "2", "9"], "2", 2), ["9"]);
  deepEqual(surplus(["1", "2", "9"], "2", 1), ["9", "1"]);
  deepEqual(surplus(["1"], "1", 7), []);
  deepEqual(surplus(["1", "2"], "2", Infinity), []);
});

Deno.test("surplusOf() keeps the newest backup of recent days, weeks and months", () => {
  // The last night is Wednesday, 10 March 2027.
  const nights = Array.from({ length: 100 }, (_, day) => Date.UTC(2026, 11, 1 + day, 1, 30));
  deepEqual(remaining(nights, { keepDaily: 2, keepWeekly: 3, keepMonthly: 4 }), [
    ...["20261231T01", "20270131T01", "20270228T01"],
    ...["20270307T01", "20270309T01", "20270310T01"],
  ]);
});

Deno.test("neither manual backups nor a pause push out daily backups", () => {
  const manual = Array.from({ length: 7 }, (_, hour) => Date.UTC(2027, 5, 1, 10 + hour));
  const times = [Date.UTC(2027, 0, 1, 1), Date.UTC(2027, 0, 2, 1), ...manual];
  deepEqual(remaining(times, { keepDaily: 3 }), ["20270101T01", "20270102T01", "20270601T16"]);
});

Deno.test("days of retention are in the time zone of the schedule", () => {
  const times = [14, 16].map((hour) => Date.UTC(2027, 0, 1, hour));
  equal(remaining(times, { keepDaily: 2 }).length, 1);
  equal(remaining(times, { keepDaily: 2, schedule: "01:30 Asia/Tokyo" }).length, 2);
});

Deno.test("a cluster owns and prefers its own backups, and does not guess between other clusters", () => {
  const listOf = (...clusters: (string | undefined)[]): StoredBackup[] =>
    clusters.map((cluster, index) => ({ series: "s", backup: String(index), cluster }));
  const all = listOf(undefined, undefined, "real", "rehearsal", "real", "rehearsal");
  const own = ownBackups(all, "real", ["1", "3"]);
  deepEqual(own.map(({ backup }) => backup), ["1", "2", "4"]);
  equal(latestOf(all, own, "9")?.backup, "4");
  equal(latestOf(all, own, "3")?.backup, "2");
  equal(latestOf(all, [], "9"), undefined);
  equal(latestOf(listOf(undefined, "rehearsal", "real", "real"), [], "9")?.backup, "3");
});
