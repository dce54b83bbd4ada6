import { isBringing, type Step } from "./step.ts";

/** The instances on a host whose nodes were removed from the template, and the new instances that may replace them. */
export interface Replaced {
  /** The items being removed. */
  readonly going: ReadonlySet<string>;
  /** The removed items that run a program. */
  readonly programs: ReadonlySet<string>;
  /** The new items, which have never run. */
  readonly coming: ReadonlySet<string>;
}

/**
 * Returns extra dependencies, by step key, so that removed programs keep running until all long downloads (such as
 * container images) have finished, and stop before new programs start.
 *
 * It is unknown which new program replaces which old program, and they may use the same port or directory.
 */
export function replaceLast(
  steps: readonly Step[],
  needsOf: (step: Step) => readonly string[],
  shared: ReadonlySet<string>,
  { going, programs, coming }: Replaced,
): ReadonlyMap<string, readonly string[]> {
  const stops = steps.filter(({ gate, item }) => gate === "stop" && programs.has(item));
  if (stops.length === 0) return new Map();
  const lasting = steps.filter((step) => isBringing(step) && !going.has(step.item));
  const byKey = new Map(steps.map((step) => [step.key, step]));
  const bringing = withNeeds(lasting, byKey, needsOf);
  const before = withNeeds([...lasting, ...stops], byKey, needsOf);
  return new Map(steps.flatMap((step) => {
    const isGoing = going.has(step.item) && !shared.has(step.key) && !bringing.has(step);
    const isComing = coming.has(step.item) && step.gate === "start" && !before.has(step);
    const first = isGoing ? lasting : isComing ? stops : [];
    return first.length > 0 ? [[step.key, first.map(({ key }) => key)] as const] : [];
  }));
}

/** Returns the given steps together with their transitive dependencies. */
export function withNeeds(
  steps: readonly Step[],
  byKey: ReadonlyMap<string, Step>,
  needsOf: (step: Step) => readonly string[],
): ReadonlySet<Step> {
  const found = new Set(steps);
  for (const step of found) {
    for (const key of needsOf(step)) {
      const need = byKey.get(key);
      if (need) found.add(need);
    }
  }
  return found;
}
