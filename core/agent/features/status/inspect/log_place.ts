import type { LogPlace, LogPlaces } from "../../../runtime/members/attach.ts";

/** Allowance for clock skew: a new log is read from this long before the newest line that the client has seen. */
const disorderUs = 2_000_000;

/**
 * Returns the position at which to resume a log. Position 0 means that the log was empty at the previous read. A log
 * that the client has not seen resumes at the time of the client's newest line.
 */
export function placeIn({ newestUs, of, isCut }: LogPlaces, name: string): LogPlace {
  const sinceUs = newestUs - (isCut ? 0 : disorderUs);
  return of.get(name) ?? { atUs: Math.max(0, sinceUs), lines: 0 };
}
