/**
 * Rounds of shared steps. Merging a step such as `daemon-reload` saves time, but creates a cycle if one item needs the step before
 * another item is ready for it. The step is then repeated, and each round serves as many items as possible.
 */
import { isLongRunning, type Step } from "./step.ts";

/** Steps in execution order, with all their dependencies. Steps in a cycle are missing from `order`. */
export interface OrderedSteps {
  readonly order: readonly Step[];
  readonly needsOf: (step: Step) => readonly string[];
  readonly cycle?: readonly Step[];
}

/** Gives each round of a shared step its own key. Returns `steps` unchanged if they have a cycle even without merging. */
export function inRounds(
  steps: readonly Step[],
  sort: (steps: readonly Step[]) => OrderedSteps,
): readonly Step[] {
  const repeatable = steps.filter((step) => !step.gate && !step.sole && !isLongRunning(step));
  const shared = new Map(
    [...Map.groupBy(repeatable, ({ key }) => key)].filter(([, each]) => each.length > 1),
  );
  const withKeys = (keyOf: (step: Step) => string): Step[] =>
    steps.map((step) => ({
      ...step,
      key: shared.has(step.key) ? keyOf(step) : step.key,
      needs: step.needs.flatMap((key) => {
        const own = shared.get(key)?.find(({ item }) => item === step.item);
        return own ? keyOf(own) : shared.get(key)?.map(keyOf) ?? key;
      }),
    }));
  const separateKey = ({ item, key }: Step): string => `${key} for ${item}`;
  const { cycle, needsOf, order } = sort(withKeys(separateKey));
  if (cycle) return steps;
  // The round grows along each chain of shared steps, so steps of one round never depend on each other.
  const separate = new Set([...shared.values()].flat().map(separateKey));
  const rounds = new Map<string, number>();
  for (const step of order) {
    const before = needsOf(step).reduce((max, key) => Math.max(max, rounds.get(key) ?? 0), 0);
    rounds.set(step.key, before + Number(separate.has(step.key)));
  }
  return withKeys((step) => `${step.key}, round ${rounds.get(separateKey(step))}`);
}
