import { type Calendar, type Field, lastYear } from "./calendar.ts";
import { fromLocal, toLocal } from "./time_zone.ts";

const dayMs = 86_400_000;

/**
 * The search limit for a calendar without years. February 29 falls on a given weekday every 28 years, or every 40 years
 * across a century year.
 */
const yearsMax = 41;

/**
 * Returns the first scheduled time after `afterMs`, or `undefined` if the calendar never matches again.
 *
 * As in systemd, a time that is skipped in spring does not match, and a time that is repeated in autumn matches once.
 *
 * @param hostZone The time zone for calendars that specify no zone.
 * @param times The matching times of day, if the caller has already computed them.
 */
export function nextTime(
  calendar: Calendar,
  afterMs: number,
  hostZone: string,
  times = timesOfDay(calendar),
): number | undefined {
  const zone = calendar.zone ?? hostZone;
  const localMs = toLocal(afterMs, zone);
  for (const day of matchingDays(calendar, Math.floor(localMs / dayMs) * dayMs)) {
    for (const time of times) {
      // Skip local times that have passed, even if the clocks go back and repeat them.
      if (day + time <= localMs) continue;
      const found = fromLocal(day + time, zone);
      if (found !== undefined && found > afterMs) return found;
    }
  }
  return undefined;
}

/** Counts the scheduled times after `afterMs` and up to `untilMs`, stopping at `max`. */
export function countTimes(
  calendar: Calendar,
  { afterMs, untilMs, max }: {
    readonly afterMs: number;
    readonly untilMs: number;
    readonly max: number;
  },
  hostZone: string,
): number {
  const times = timesOfDay(calendar);
  let count = 0;
  let next = nextTime(calendar, afterMs, hostZone, times);
  while (next !== undefined && next <= untilMs && count < max) {
    count++;
    next = nextTime(calendar, next, hostZone, times);
  }
  return count;
}

/** Whether any date matches. The search starts at a fixed date, so that planning needs no clock. */
export function isEverDue(calendar: Calendar): boolean {
  return nextTime(calendar, Date.UTC(2_026, 0, 1), "UTC") !== undefined;
}

export function isEveryHour({ hours }: Calendar): boolean {
  return valuesOf(hours, 23).length === 24;
}

/** Yields the matching days from `firstDay` on. Each day is given as midnight UTC. */
function* matchingDays(calendar: Calendar, firstDay: number): Generator<number> {
  const firstYear = new Date(firstDay).getUTCFullYear();
  const endYear = calendar.years ? lastYear : firstYear + yearsMax;
  for (let year = firstYear; year <= endYear; year++) {
    if (!has(calendar.years, year)) continue;
    const end = Date.UTC(year + 1, 0);
    for (let day = Math.max(firstDay, Date.UTC(year, 0)); day < end; day += dayMs) {
      if (isDay(calendar, new Date(day))) yield day;
    }
  }
}

/** Whether the calendar's weekdays, months and days match a day, given as midnight UTC. */
function isDay(calendar: Calendar, date: Date): boolean {
  const [year, month] = [date.getUTCFullYear(), date.getUTCMonth()];
  const day = date.getUTCDate();
  const last = new Date(Date.UTC(year, month + 1, 0)).getUTCDate();
  return (calendar.weekdays?.has(date.getUTCDay()) ?? true) &&
    has(calendar.months, month + 1) &&
    (calendar.isFromEnd ? hasFromEnd(calendar.days, day, last) : has(calendar.days, day));
}

function has(field: Field, value: number): boolean {
  return field === undefined ||
    field.some(({ from, to = Infinity, step }) =>
      step === undefined && to === Infinity
        ? value === from
        : value >= from && value <= to && (value - from) % (step ?? 1) === 0
    );
}

/** `~07/1` is the seventh last day and each later day. `~01..03` is the last three days. */
function hasFromEnd(field: Field, day: number, last: number): boolean {
  return field === undefined ||
    field.some((span) =>
      span.to === undefined
        ? has([{ ...span, from: last + 1 - span.from }], day)
        : has([span], last + 1 - day)
    );
}

/** Returns the matching times of day, in milliseconds since midnight. */
function timesOfDay({ hours, minutes, seconds }: Calendar): readonly number[] {
  const times: number[] = [];
  const [minuteList, secondList] = [valuesOf(minutes, 59), valuesOf(seconds, 59)];
  for (const hour of valuesOf(hours, 23)) {
    for (const minute of minuteList) {
      for (const second of secondList) times.push((hour * 60 + minute) * 60_000 + second * 1_000);
    }
  }
  return times;
}

function valuesOf(field: Field, max: number): readonly number[] {
  const values = new Set<number>();
  for (const { from, to, step } of field ?? [{ from: 0, to: max }]) {
    const end = to ?? (step === undefined ? from : max);
    for (let value = from; value <= end; value += step ?? 1) values.add(value);
  }
  return [...values].sort((a, b) => a - b);
}
