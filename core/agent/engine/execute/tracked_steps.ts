import { assert } from "../../../base/mod.ts";
import { batchKey, type HostPlan, type Step } from "../../../plan/mod.ts";

export interface TrackedStep {
  readonly step: Step;
  /** Items that must be ready or stopped before the step starts. */
  readonly awaits: readonly string[];
  /** The batch key: steps with the same key can run as one command. */
  readonly command?: string;
  /** The step's dependencies (`before`) and dependents (`after`). */
  readonly before: readonly TrackedStep[];
  readonly after: TrackedStep[];
  /** `held`: waits for other steps. `gated`: waits for its gate. `ready`: queued or running. `over`: has ended. */
  stage: "held" | "gated" | "ready" | "over";
  /** The number of dependencies that have not ended. */
  unfinished: number;
}

/**
 * Builds the dependency graph of a plan. A step depends on its `needs`, and on the steps of the items that its gate
 * waits for: all their steps for a `start` gate, and their stop steps for a `stop` gate.
 */
export function trackSteps({ steps, waits }: HostPlan): ReadonlyMap<string, TrackedStep> {
  const awaited = new Map<string, string[]>();
  for (const wait of waits) {
    const key = `${wait.gate} ${wait.item}`;
    awaited.set(key, [...awaited.get(key) ?? [], ...wait.for]);
  }
  const byItem = Map.groupBy(steps, ({ item }) => item);
  const tracked = new Map<string, TrackedStep>();
  for (const step of steps) {
    assert(!tracked.has(step.key), `the key "${step.key}" is unique`);
    const awaits = step.gate ? awaited.get(`${step.gate} ${step.item}`) ?? [] : [];
    const gated = awaits.flatMap((item) => byItem.get(item) ?? []).filter((each) =>
      each !== step && (step.gate === "start" || each.gate === "stop")
    );
    // The steps are in execution order, so dependencies on later steps are ignored.
    const keys = new Set([...step.needs, ...gated.map(({ key }) => key)]);
    const before = [...keys].flatMap((key) => tracked.get(key) ?? []);

    const each: TrackedStep = {
      step,
      awaits,
      command: batchKey(step),
      before,
      after: [],
      stage: "held",
      unfinished: before.length,
    };
    for (const one of before) one.after.push(each);
    tracked.set(step.key, each);
  }
  return tracked;
}
