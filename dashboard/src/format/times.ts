/**
 * Times use the browser's time zone and the 24-hour clock, like logs and the CLI, so that they are unambiguous and easy
 * to compare.
 */
const shared = { numberingSystem: "latn", hourCycle: "h23" } as const;
const minutes = new Intl.DateTimeFormat(undefined, {
  ...shared,
  hour: "2-digit",
  minute: "2-digit",
});
const seconds = new Intl.DateTimeFormat(undefined, {
  ...shared,
  ...{ hour: "2-digit", minute: "2-digit", second: "2-digit" } as const,
});
const days = new Intl.DateTimeFormat(undefined, { ...shared, day: "numeric", month: "short" });
const whole = new Intl.DateTimeFormat(undefined, {
  ...shared,
  ...{ year: "numeric", month: "short", day: "numeric" } as const,
  ...{ hour: "2-digit", minute: "2-digit", second: "2-digit", timeZoneName: "short" } as const,
});

type Time = number | string;

/** Formats a time as hours and minutes: `01:55`. */
export function formatTime(at: Time): string {
  return minutes.format(new Date(at));
}

/** Formats a time with seconds: `01:55:07`. */
export function formatTimeWithSeconds(at: Time): string {
  return seconds.format(new Date(at));
}

/** Formats a time with its date and time zone, for tooltips. */
export function formatDateTime(at: Time): string {
  return whole.format(new Date(at));
}

/** Formats a date as `today`, `yesterday` or `24 Dec`. */
export function formatDay(at: Time, nowMs: number): string {
  const midnight = new Date(nowMs).setHours(0, 0, 0, 0);
  const atMs = new Date(at).getTime();
  if (atMs >= midnight) return "today";
  return atMs >= new Date(midnight).setDate(new Date(midnight).getDate() - 1)
    ? "yesterday"
    : days.format(atMs);
}

const steps = [
  [60, "s", 1],
  [3_600, "min", 60],
  [48 * 3_600, "h", 3_600],
  [Infinity, "d", 86_400],
] as const;

/** Formats a duration in a single unit: `26 min`. A negative duration counts as zero. */
export function formatDuration(ms: number): string {
  const past = Math.max(0, ms / 1000);
  const [, unit, size] = steps.find(([end, , each]) => Math.round(past / each) * each < end)!;
  return `${Math.round(past / size)} ${unit}`;
}
