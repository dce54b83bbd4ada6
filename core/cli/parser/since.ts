import { fail, parseDurationMs } from "../../base/mod.ts";

const dayMs = 86_400_000;

/** Examples of `--since` values, for the help and for error messages. */
export const sinceForms = `10m, 2h, "2026-01-31 14:30" or 14:30`;

/**
 * Parses `--since` into an RFC 3339 time. Accepts a duration into the past, a date, a time of today, or a date and
 * time. The local time zone is the default.
 */
export function parseSince(text: string, nowMs: number): string {
  const atMs = pointInTime(text.trim(), nowMs);
  if (atMs === undefined || atMs > nowMs) {
    fail("CLI_USAGE", {
      what: `Invalid time "${text}" for --since`,
      why: atMs === undefined
        ? "The value is neither a duration nor a time"
        : `The time is in the future: the current time is ${new Date(nowMs).toISOString()}`,
      fix: `Use a form such as ${sinceForms}`,
    });
  }
  return new Date(atMs).toISOString();
}

function pointInTime(text: string, nowMs: number): number | undefined {
  const pastMs = parseDurationMs(text.replace(/^-|\s+ago$/g, ""));
  if (pastMs !== undefined) return Math.max(0, nowMs - pastMs);
  const today = new Date(nowMs);
  today.setHours(0, 0, 0, 0);
  if (text === "today") return today.getTime();
  if (text === "yesterday") return new Date(today.getTime() - dayMs / 2).setHours(0, 0, 0, 0);
  const found =
    /^(?:(\d{4})-(\d\d)-(\d\d))?(?:(?:^|[T ])(\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)?)?\s*(Z|[+-]\d\d:?\d\d)?$/i
      .exec(text);
  if (found === null || (found[1] ?? found[4]) === undefined) return undefined;
  const [, year, month, day, hour = "0", minute = "0", second = "0", fraction = "0", zone] = found;
  const time = [
    Number(hour),
    Number(minute),
    Number(second),
    Math.floor(Number(`0.${fraction}`) * 1_000),
  ];
  if (time[0] > 23 || time[1] > 59 || time[2] > 59) return undefined;
  const date = year === undefined
    ? [today.getFullYear(), today.getMonth(), today.getDate()]
    : [Number(year), Number(month) - 1, Number(day)];
  const asUtc = new Date(Date.UTC(date[0], date[1], date[2], ...time));
  // Reject dates such as 30 February, which `Date` would roll over into the next month.
  if (asUtc.getUTCMonth() !== date[1] || asUtc.getUTCDate() !== date[2]) return undefined;
  return zone === undefined
    ? new Date(date[0], date[1], date[2], ...time).getTime()
    : asUtc.getTime() - zoneMs(zone);
}

/** Returns the UTC offset of a zone (`Z`, `+02:00`) in milliseconds. */
function zoneMs(zone: string): number {
  const [, sign, hours, minutes] = /^([+-])(\d\d):?(\d\d)$/.exec(zone) ?? [];
  const ms = (Number(hours ?? 0) * 60 + Number(minutes ?? 0)) * 60_000;
  return sign === "-" ? -ms : ms;
}
