import type { Observation } from "./readiness.ts";

/**
 * Returns what an item has on the host, by the last look at it and by what the ledger says now.
 *
 * Steps may have changed the ledger after that look: a unit was written, and its restart has to wait. Their entries stay as they are,
 * as the look cannot know of them.
 */
export function ownedNow(
  { owned = [], listed = [] }: Pick<Observation, "owned" | "listed">,
  ledger: readonly string[],
): string[] {
  const [before, now] = [new Set<string>(listed), new Set(ledger)];
  const found = owned.filter((each) => !before.has(each) || now.has(each));
  const entered = ledger.filter((each) => !before.has(each));
  return [...new Set([...found, ...entered])];
}
