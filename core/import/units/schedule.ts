/** Converts timers and `Type=oneshot` to the property `schedule`. */
import { literal, type NodeDraft } from "../draft/mod.ts";
import type { UnitFile } from "./unit_file.ts";
import { isYes, timeSpanMs } from "./words.ts";

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;

/** Sets the schedule if the unit has a timer or runs to completion, and returns whether the unit is such a job. */
export function importSchedule(
  unit: UnitFile,
  timers: readonly UnitFile[],
  node: NodeDraft,
): boolean {
  if (timers.length === 0 && unit.peek("Service", "Type") !== "oneshot") return false;
  const place = node.at("properties", "schedule");
  let schedule: string | undefined;
  for (const timer of timers) {
    timer.draft.recordOrigin(timer.start, place);
    // A job starts within one second of its time, which satisfies every accuracy.
    timer.ignore("Timer", "Unit", "AccuracySec");
    for (const setting of timer.all("Timer", "OnCalendar")) {
      timer.draft.recordOrigin(setting.at, place);
      const what = `OnCalendar=${setting.value}: a job supports only one schedule`;
      if (schedule === undefined) schedule = setting.value;
      else timer.addNote("lost", setting, what, { place });
    }
  }
  for (const timer of timers) {
    for (const key of timer.keys("Timer").filter((key) => /^On\w+Sec$/.test(key))) {
      for (const setting of timer.all("Timer", key)) {
        const calendar = key.startsWith("OnUnit") && !schedule && calendarOf(setting.value);
        if (calendar) schedule = calendar;
        const what = calendar
          ? `the job runs on the schedule ${calendar} instead of ${setting.value} after its last run`
          : `${key}=${setting.value}: a job supports only calendar schedules`;
        timer.addNote(calendar ? "differs" : "lost", setting, what, { place });
      }
    }
    const persistent = timer.last("Timer", "Persistent");
    if (persistent && !isYes(persistent.value)) {
      timer.addNote("differs", persistent, "the job catches up on a missed run", { place });
    }
  }
  const boot = unit.last("Install", "WantedBy");
  node.properties.set("schedule", literal(schedule ?? (boot ? "once" : "by-hand")));
  if (boot) {
    const now = schedule ? "only on its schedule" : "once for each deployed version";
    unit.addNote("differs", boot, `the unit ran at every boot, but the job runs ${now}`, { place });
  }
  return true;
}

/**
 * Approximates a timer interval with a calendar expression (systemd.time(7)). Returns `undefined` if the interval does
 * not evenly divide an hour or a day, and is not a week.
 */
function calendarOf(span: string): string | undefined {
  const length = timeSpanMs(span);
  if (!length || length % minuteMs !== 0) return undefined;
  if (hourMs % length === 0) return length === hourMs ? "hourly" : `*:0/${length / minuteMs}`;
  const hours = length / hourMs;
  if (hours === 24) return "daily";
  if (hours === 168) return "weekly";
  return Number.isInteger(hours) && 24 % hours === 0 ? `0/${hours}:00` : undefined;
}
