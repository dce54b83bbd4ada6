/** Checks of well-formed schedules, for jobs and Backup policies alike. */
import { type Problem, problem } from "../../base/mod.ts";
import type { Clout } from "../../clout/mod.ts";
import { backupPolicies } from "../policies/backups.ts";
import { type Calendar, parseCalendar } from "./calendar.ts";
import { type MissedTime, missedTimes } from "./clock_changes.ts";
import { isEverDue } from "./calendar_times.ts";
import { whereOf } from "../policies/placement_policies.ts";
import { scheduleOf } from "./schedule.ts";
import { databaseZone } from "./time_zone.ts";

const yearMs = 366 * 86_400_000;

/** systemd counts at most this many days from the end of a month. */
const daysFromEndMax = 28;

interface Scheduled {
  readonly kind: "Job" | "Backup policy";
  readonly name: string;
  readonly where: Problem["where"];
  readonly schedule: string;
  readonly calendar: Calendar;
}

/**
 * Returns problems for schedules that systemd rejects or that are never due. Earlier releases accepted these schedules, so a schedule
 * that is already deployed gets only a warning: an error would block the service's failover and backups.
 */
export function unusableSchedules(clout: Clout, deployed: Clout | undefined): readonly Problem[] {
  return schedulesOf(clout).flatMap((each) => {
    const fault = faultOf(each);
    if (fault === undefined) return [];
    const { kind, name, schedule, where } = each;
    const isDeployed = deployed !== undefined &&
      schedulesOf(deployed).some((old) => old.name === name && old.schedule === schedule);
    return [problem("PLAN_SCHEDULE", {
      ...(isDeployed && { severity: "warning" }),
      what: `${kind} "${name}" has an invalid schedule: "${schedule}"`,
      where,
      ...fault,
    })];
  });
}

function faultOf(
  { kind, schedule, calendar }: Scheduled,
): { readonly why: string; readonly fix: string } | undefined {
  const { zone, isFromEnd, days = [] } = calendar;
  if (zone !== undefined && !/^utc$/i.test(zone) && databaseZone(zone) !== zone) {
    return {
      why: `The time zone database has no zone "${zone}"`,
      fix: `Write ${schedule.slice(0, -zone.length)}${databaseZone(zone) ?? "UTC"}`,
    };
  }
  const isOutside = days.some(({ from, to, step = 0 }) =>
    (to ?? from) > daysFromEndMax || (to === undefined && from - step < 1)
  );
  if (isFromEnd && isOutside) {
    return {
      why: `"~" counts 1 to ${daysFromEndMax} days from the end of the month, and a repetition ` +
        "counts toward the end",
      fix: "Write a day such as *-*~01 for the last day, or *-*~01..03 for the last three days",
    };
  }
  // `scheduleProblems` reports a job that is never due.
  if (kind === "Job" || isEverDue(calendar)) return undefined;
  return {
    why: "No future date matches the schedule",
    fix: 'Write a date that exists, such as *-*~01 for the last day of each month, or "by-hand"',
  };
}

/**
 * Warns about the schedules that daylight saving time affects within a year.
 *
 * @param readHostZone Called only if the service has a schedule, because the first call loads the runtime's locale data.
 */
export function clockChangeProblems(
  clout: Clout,
  nowMs: number,
  readHostZone: () => string,
): readonly Problem[] {
  return schedulesOf(clout).flatMap((each) => {
    const { kind, schedule, calendar, where } = each;
    const hostZone = readHostZone();
    // A backup also runs in the second pass of a repeated hour.
    const missed = missedTimes(calendar, { afterMs: nowMs, untilMs: nowMs + yearMs }, hostZone)
      .find((time) => kind === "Job" || time.kind === "skipped");
    if (missed === undefined) return [];
    const zone = calendar.zone ?? hostZone;
    const isSkipped = missed.kind === "skipped";
    return [problem("PLAN_CLOCK_CHANGE", {
      severity: "warning",
      what: describeEffect(each, missed),
      where,
      why: isSkipped
        ? `Daylight saving time begins in ${zone}, and the clocks skip a time of "${schedule}"`
        : `Daylight saving time ends in ${zone}, and systemd runs nothing while the clocks ` +
          "repeat an hour",
      fix: isSkipped
        ? "Choose a time outside of that hour, or name the time zone UTC in the schedule"
        : "Name the time zone UTC in the schedule",
    })];
  });
}

function describeEffect({ kind, name }: Scheduled, missed: MissedTime): string {
  const effect = kind !== "Job"
    ? "will run at the end of the skipped hour"
    : missed.kind === "skipped"
    ? "will not run"
    : "will pause for an extra hour";
  return `${kind} "${name}" ${effect} on ${missed.day}`;
}

function schedulesOf(clout: Clout): Scheduled[] {
  const jobs = [...clout.vertexes.values()].flatMap((vertex) => {
    const schedule = scheduleOf(vertex);
    if (schedule === undefined) return [];
    const where = { subject: vertex.id, ...(vertex.source && { position: vertex.source }) };
    return [{ kind: "Job" as const, name: vertex.id, where, schedule }];
  });
  const backups = backupPolicies(clout).map((policy) => ({
    kind: "Backup policy" as const,
    name: policy.name,
    where: whereOf(policy),
    schedule: policy.properties.get("schedule"),
  }));
  return [...jobs, ...backups].flatMap(({ schedule, ...rest }) => {
    if (typeof schedule !== "string") return [];
    const calendar = parseCalendar(schedule);
    return calendar ? [{ ...rest, schedule, calendar }] : [];
  });
}
