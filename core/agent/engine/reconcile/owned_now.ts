import type { Observation } from "./readiness.ts";

/**
 * Merges the resources that a plugin observed with the current ledger. Ledger changes made after the observation take
 * precedence, for example a unit file that was written while its restart is delayed.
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
