import { formatDurationMs } from "../../base/mod.ts";

/** Returns how long ago a time (RFC 3339) was, as `2m 30s`; nothing for no time. */
export function ago(at: string | undefined, nowMs: number): string {
  const atMs = Date.parse(at ?? "");
  if (Number.isNaN(atMs)) return "";
  const pastMs = Math.max(0, nowMs - atMs);
  return pastMs < 1_000 ? "0s" : formatDurationMs(Math.floor(pastMs / 1_000) * 1_000);
}

/** Returns how soon a time (RFC 3339) comes, as `in 2m 30s`; `due` where it has come. */
export function soon(at: string, nowMs: number): string {
  const leftMs = Date.parse(at) - nowMs;
  return leftMs <= 0 ? "due" : `in ${formatDurationMs(Math.ceil(leftMs / 1_000) * 1_000)}`;
}

/** Returns the day of a time (RFC 3339, or its date alone) as `17 January`, with the year where it is another one. */
export function dayOf(at: string, nowMs: number): string {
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
