import { parseDurationMs } from "../../base/mod.ts";
import { toComposeDuration } from "./words.ts";

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;

/**
 * Approximates a timer interval with a calendar expression (systemd.time(7)). Returns `undefined` if the interval does
 * not evenly divide an hour or a day, and is not a week.
 */
export function calendarOf(span: string): string | undefined {
  const text = toComposeDuration(span);
  const length = parseDurationMs(/^\d+$/.test(text) ? `${text}s` : text);
  if (length === undefined || length < minuteMs) return undefined;
  if (hourMs % length === 0) return length === hourMs ? "hourly" : `*:0/${length / minuteMs}`;
  const hours = length / hourMs;
  if (hours === 24) return "daily";
  if (hours === 168) return "weekly";
  return 24 % hours === 0 ? `0/${hours}:00` : undefined;
}
