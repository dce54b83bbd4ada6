import type { TargetNeeds } from "./inner_requirement.ts";

/** The destination of one or more requirement mappings: an inner requirement or a selectable node template. */
export interface MappingDestination extends TargetNeeds {
  /** The number of targets assigned so far. */
  given: number;
}

/** A requirement mapping and the number of targets assigned to it. */
export interface MappingShare {
  /** The maximum number of targets; `Infinity` takes all remaining targets. */
  readonly limit: number;
  /** The mapping's destinations. Each destination receives all targets of the mapping. */
  readonly ends: readonly MappingDestination[];
  count: number;
  /** The number of assigned targets that the destinations need or explicitly request. */
  wanted: number;
}

/**
 * Distributes an outer requirement's targets over its mappings (TOSCA 2.0, sections 15.5.4 and 15.5.5) in three passes:
 * mandatory minimums, then requested counts, then up to each maximum.
 */
export function shareTargets(shares: readonly MappingShare[], available: number): void {
  let left = available;
  for (const share of shares) left -= takeNeeded(share, left);
  for (const share of shares) {
    const count = take(share, left, ({ asked }) => asked);
    share.wanted += count;
    left -= count;
  }
  for (const share of shares) left -= take(share, left, ({ max }) => max);
}

/**
 * Assigns a mapping the minimum number of targets that it needs, limited to `available`. Returns the number assigned.
 */
export function takeNeeded(share: MappingShare, available: number): number {
  const count = take(share, available, ({ needed }) => needed);
  share.wanted += count;
  return count;
}

function take(
  share: MappingShare,
  available: number,
  wants: (end: MappingDestination) => number,
): number {
  const lacking = Math.max(0, ...share.ends.map((end) => wants(end) - end.given));
  const count = Math.min(lacking, share.limit - share.count, available);
  share.count += count;
  for (const end of share.ends) end.given += count;
  return count;
}

/**
 * Orders the mappings for receiving targets. If the node may have fewer targets than the mappings accept, mappings that
 * need targets come first, so that adding a target later does not change their targets.
 */
export function inOrderOfNeed<T extends MappingShare>(
  shares: readonly T[],
  certain: number,
): readonly T[] {
  const total = shares.reduce((sum, { limit }) => sum + limit, 0);
  if (total <= certain) return shares;
  const rank = ({ limit, wanted }: MappingShare) => limit === Infinity ? 2 : wanted > 0 ? 0 : 1;
  return shares.toSorted((a, b) => rank(a) - rank(b));
}
