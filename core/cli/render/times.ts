import { formatDurationMs } from "../../base/mod.ts";

/** Formats the time since an RFC 3339 timestamp, such as `2m 30s`. Returns an empty string for a missing timestamp. */
export function ago(at: string | undefined, nowMs: number): string {
  const atMs = Date.parse(at ?? "");
  if (Number.isNaN(atMs)) return "";
  const pastMs = Math.max(0, nowMs - atMs);
  return pastMs < 1_000 ? "0s" : formatDurationMs(Math.floor(pastMs / 1_000) * 1_000);
}

/** Formats the time until an RFC 3339 timestamp, such as `in 2m 30s`, or `due` if the time has passed. */
export function soon(at: string, nowMs: number): string {
  const leftMs = Date.parse(at) - nowMs;
  return leftMs <= 0 ? "due" : `in ${formatDurationMs(Math.ceil(leftMs / 1_000) * 1_000)}`;
}

/** Formats an RFC 3339 date or timestamp as `17 January`. The year is added if it is not the current year. */
export function formatDay(at: string, nowMs: number): string {
  const date = new Date(at);
  if (Number.isNaN(date.getTime())) return at;
  const isThisYear = date.getUTCFullYear() === new Date(nowMs).getUTCFullYear();
  return date.toLocaleDateString("en-GB", {
    timeZone: "UTC",
    day: "numeric",
    month: "long",
    ...(!isThisYear && { year: "numeric" }),
  });
}
