const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;

/** Formats the duration between two RFC 3339 times: `26 min`, `2 h 10 min`, `3 days`. */
export function spanText(from: string, to: string): string {
  const spanMs = Math.max(0, Date.parse(to) - Date.parse(from));
  if (spanMs < minuteMs) return `${Math.max(1, Math.round(spanMs / 1_000))} s`;
  if (spanMs < hourMs) return `${Math.floor(spanMs / minuteMs)} min`;
  if (spanMs < 2 * dayMs) {
    const minutes = Math.floor((spanMs % hourMs) / minuteMs);
    return `${Math.floor(spanMs / hourMs)} h${minutes > 0 ? ` ${minutes} min` : ""}`;
  }
  return `${Math.floor(spanMs / dayMs)} days`;
}

/** Formats a count as " 3 times". Returns an empty string for a single occurrence. */
export function timesText(times: number): string {
  return times > 1 ? ` ${times} times` : "";
}

/** Whether an event follows the end of a summary closely enough to continue that summary. */
export function isSoonAfter(until: string, at: string): boolean {
  return Date.parse(at) - Date.parse(until) < hourMs;
}
