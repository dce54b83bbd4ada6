/** The effect of daylight saving time on a calendar: clocks skip an interval in spring, and repeat an interval in autumn. */
import type { Calendar } from "./calendar.ts";
import { isEveryHour, nextTime } from "./calendar_times.ts";
import { toLocal } from "./time_zone.ts";

const dayMs = 86_400_000;

/** A scheduled time that a systemd timer misses because the clocks change. */
export interface MissedTime {
  /** `repeated` applies only to calendars that match every hour. Other calendars are due in the first pass of the interval. */
  readonly kind: "skipped" | "repeated";
  /** The local date: `2027-03-28`. */
  readonly day: string;
  /** When to run instead: at the end of a skipped interval, or in the second pass of a repeated interval. */
  readonly runAtMs: number;
}

/** Returns the missed times after `afterMs` and until `untilMs`, at most one for each clock change. */
export function missedTimes(
  calendar: Calendar,
  { afterMs, untilMs }: { readonly afterMs: number; readonly untilMs: number },
  hostZone: string,
): MissedTime[] {
  const nextLocal = (localMs: number) =>
    nextTime({ ...calendar, zone: "UTC" }, localMs, "UTC") ?? Infinity;
  const missed: MissedTime[] = [];
  // Skip the time before the first match, which can be decades. A local time is less than a day from UTC.
  const fromMs = Math.max(afterMs, nextLocal(afterMs - 2 * dayMs) - dayMs);
  // Start a day earlier, because `afterMs` can be inside a repeated interval.
  for (const change of clockChanges(calendar.zone ?? hostZone, fromMs - dayMs, untilMs)) {
    const { atMs, oldOffsetMs, newOffsetMs } = change;
    const isSkipped = newOffsetMs > oldOffsetMs;
    if (isSkipped === isEveryHour(calendar)) continue;
    const localMs = isSkipped
      ? nextLocal(atMs + oldOffsetMs - 1)
      : nextLocal(Math.max(atMs - 1, afterMs) + newOffsetMs);
    if (localMs >= atMs + Math.max(oldOffsetMs, newOffsetMs)) continue;
    const runAtMs = isSkipped ? atMs : localMs - newOffsetMs;
    if (runAtMs <= afterMs || runAtMs > untilMs) continue;
    const day = new Date(localMs).toISOString().slice(0, 10);
    missed.push({ kind: isSkipped ? "skipped" : "repeated", day, runAtMs });
  }
  return missed;
}

/** Like `nextTime`, but a clock change loses no run. */
export function nextTimeWithoutGaps(
  calendar: Calendar,
  afterMs: number,
  hostZone: string,
): number | undefined {
  const nextMs = nextTime(calendar, afterMs, hostZone);
  const untilMs = nextMs ?? afterMs + 366 * dayMs;
  return missedTimes(calendar, { afterMs, untilMs }, hostZone).at(0)?.runAtMs ?? nextMs;
}

interface ClockChange {
  readonly atMs: number;
  readonly oldOffsetMs: number;
  readonly newOffsetMs: number;
}

/** Compares the zone's offset once a week, then bisects to the millisecond. No zone changes twice within a week. */
function* clockChanges(zone: string, fromMs: number, untilMs: number): Generator<ClockChange> {
  const offsetAt = (timeMs: number) => toLocal(timeMs, zone) - timeMs;
  const weekMs = 7 * dayMs;
  for (let startMs = Math.floor(fromMs); startMs < untilMs; startMs += weekMs) {
    let [lowMs, highMs] = [startMs, startMs + weekMs];
    const [oldOffsetMs, newOffsetMs] = [offsetAt(lowMs), offsetAt(highMs)];
    if (oldOffsetMs === newOffsetMs) continue;
    while (highMs - lowMs > 1) {
      const middleMs = Math.floor((lowMs + highMs) / 2);
      if (offsetAt(middleMs) === oldOffsetMs) lowMs = middleMs;
      else highMs = middleMs;
    }
    yield { atMs: highMs, oldOffsetMs, newOffsetMs };
  }
}
