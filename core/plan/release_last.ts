import { withNeeds } from "./replace_last.ts";
import type { Step } from "./step.ts";

/** The resources being removed from a host, and the programs that may have used them. */
export interface Released {
  /** The removed items that run no program: directories, mounts and networks. */
  readonly items: ReadonlySet<string>;
  /** The programs that were started earlier and remain on the host. */
  readonly users: ReadonlySet<string>;
}

/**
 * Returns extra dependencies, by step key, so that a resource is removed only after its former users have restarted
 * without it.
 *
 * A program's own files are removed after that program's start. The users of a removed item are unknown, so the item is
 * removed after all restarts, unless a restart depends on the removal.
 */
export function releaseLast(
  steps: readonly Step[],
  needsOf: (step: Step) => readonly string[],
  { items, users }: Released,
): ReadonlyMap<string, readonly string[]> {
  const starts = steps.filter(({ gate, item }) => gate === "start" && users.has(item));
  if (starts.length === 0) return new Map();
  const byKey = new Map(steps.map((step) => [step.key, step]));
  const needed = withNeeds(starts, byKey, needsOf);
  return new Map(steps.flatMap((step) => {
    if (needed.has(step)) return [];
    const isTaken = items.has(step.item) && step.gate === "stop";
    const isOwnFile = users.has(step.item) && "remove" in step.do;
    const before = starts.filter(({ item }) => isTaken || isOwnFile && item === step.item);
    return before.length > 0 ? [[step.key, before.map(({ key }) => key)] as const] : [];
  }));
}
