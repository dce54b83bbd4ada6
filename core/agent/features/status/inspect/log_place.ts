import type { LogPlace, LogPlaces } from "../../../runtime/members/attach.ts";

/** Clocks of hosts differ by a little: of a log that is new, lines are read from so long before the others were known. */
const disorderUs = 2_000_000;

/**
 * Returns up to where a log was read; at 0 where it is to be shown as at first, since its instance had not spoken. One that is not
 * among those that were told is new: all that it said since then counts.
 */
export function placeIn({ newestUs, of, isCut }: LogPlaces, name: string): LogPlace {
  const sinceUs = newestUs - (isCut ? 0 : disorderUs);
  return of.get(name) ?? { atUs: Math.max(0, sinceUs), lines: 0 };
}
