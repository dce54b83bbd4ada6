/**
 * Inactive requirements: requirements that name their target but have no edge, because the `count` of their node template
 * or their own `count` is 0. They distinguish a target that waits for its user from a target that was forgotten.
 */
import type { Clout } from "./model.ts";

/** The key of the service's metadata under which the compiler lists the names of the targets, by node template. */
export const inactiveRequirementsKey = "khutulun.inactive_requirements";

export function inactiveRequirements({ service }: Clout): ReadonlyMap<string, readonly string[]> {
  const value = service.metadata.get(inactiveRequirementsKey);
  return new Map(
    [...value instanceof Map ? value : []].map((
      [name, targets],
    ) => [name, Array.isArray(targets) ? targets.map(String) : []]),
  );
}

export function isInactiveTarget(clout: Clout, template: string): boolean {
  return inactiveRequirements(clout).values().some((targets) => targets.includes(template));
}
