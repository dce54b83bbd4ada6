/** Rate limiting of input changes, with exponential backoff if several programs revert each other's changes. */
import { type Json, sameJson, stableJson } from "../base/mod.ts";
import { hashText } from "../plan/mod.ts";

export interface PastChange {
  readonly from: Json;
  readonly to: Json;
  /** The author of the change, as shown in the service's history. */
  readonly by: string;
  readonly ageMs: number;
  /** A program requested the change. */
  readonly isProposed?: true;
  /** The change was part of the rollback of a failed update. */
  readonly isRolledBack?: true;
}

/** Only reverts within this period increase the backoff. */
const recentMs = 60 * 60_000;
/** Each revert multiplies the backoff by this factor. */
const factor = 4;
const waitMsMax = 10 * 60_000;
/** A lower bound on the interval, so that competing programs cannot write generations continuously. */
const waitMsMin = 1_000;

/**
 * Returns the changes after the last change by a user. A user's change resets the rate limit, because a program may
 * have to correct the value a second later, for example if the chosen database fails.
 */
export function sinceLastUserChange(changes: readonly PastChange[]): readonly PastChange[] {
  const last = changes.findLastIndex(({ isProposed, isRolledBack }) =>
    !isProposed && !isRolledBack
  );
  return changes.slice(last + 1);
}

/**
 * Returns the minimum delay before the last of `changes`, which are ordered oldest first. The delay is `everyMs`, and
 * grows exponentially with each change that reverts another writer's change.
 */
export function minimumIntervalMs(everyMs: number, changes: readonly PastChange[]): number {
  const recent = changes.filter(({ ageMs }) => ageMs <= recentMs);
  const undone = recent.filter((_, at) => isRevert(recent, at)).length;
  const leastMs = Math.max(everyMs, waitMsMin);
  return Math.max(leastMs, Math.min(leastMs * factor ** undone, waitMsMax));
}

/**
 * Detects writers that keep reverting each other's changes to an input. Returns each writer's latest change, newest
 * first, or an empty list if the latest change is not a repeated revert.
 */
export function competingWriters<T extends Omit<PastChange, "ageMs">>(
  changes: readonly T[],
): readonly T[] {
  const undone = changes.filter((_, at) => isRevert(changes, at));
  if (undone.length < 2 || undone.at(-1) !== changes.at(-1)) return [];
  const last = new Map(changes.map((each) => [each.by, each]));
  return changes.filter((each) => last.get(each.by) === each).reverse();
}

/** Whether a change restores a value that another writer had replaced. */
function isRevert(changes: readonly Omit<PastChange, "ageMs">[], at: number): boolean {
  const { by, to } = changes[at];
  return changes.slice(0, at).some((earlier) =>
    earlier.by !== by && sameJson(abbreviateValue(earlier.from), abbreviateValue(to))
  );
}

/** Longer values are recorded as a length and a hash. */
const storedCharactersMax = 100;

/** Returns a value in the form stored in the change history: a long value is replaced by its length and hash. */
export function abbreviateValue(value: Json): Json {
  const text = stableJson(value);
  if (text.length <= storedCharactersMax) return value;
  return `${text.length} characters, ${hashText(text).toString(16)}`;
}
