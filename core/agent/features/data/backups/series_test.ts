import { equal } from "node:assert/strict";
import { backupNamed, madeAt } from "../../../../backup/mod.ts";
import type { BackupRule } from "../../../../plan/mod.ts";
import { dueMs } from "./series.ts";

Deno.test("a missed backup is due immediately, and a record from a wrong clock does not delay the next backup", () => {
  const rule = { schedule: "*-*-* 01:30 UTC" } as BackupRule;
  const nowMs = Date.parse("2026-03-10T12:00:00Z");
  const due = (since: string) => madeAt(backupNamed(dueMs(rule, since, nowMs)!));
  equal(due("2026-03-07T02:00:00Z"), "2026-03-08T01:30:00Z");
  equal(due("2027-03-10T02:00:00Z"), "2026-03-11T01:30:00Z");
  const london = { ...rule, schedule: "*-*-* 01:30 Europe/London" };
  const skipped = dueMs(london, "2026-03-28T01:31:00Z", Date.parse("2026-03-28T12:00:00Z"));
  equal(skipped, Date.parse("2026-03-29T01:00:00Z"));
  equal(dueMs({ ...rule, schedule: "by-hand" }, "2026-03-07T02:00:00Z", nowMs), undefined);
});
