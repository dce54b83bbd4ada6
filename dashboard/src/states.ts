import type { InstanceView, State } from "./api/types.ts";

/** The instance states, worst first. */
export const states: readonly State[] = ["failed", "waits", "stopped", "moved", "ready"];

export function worstOf(found: Iterable<State>): State {
  const present = new Set(found);
  return states.find((each) => present.has(each)) ?? "stopped";
}

export function byState(a: State, b: State): number {
  return states.indexOf(a) - states.indexOf(b);
}

/** Whether an instance should be running. Stopped and moved instances are neither counted nor unhealthy. */
export function shouldRun({ state }: Pick<InstanceView, "state">): boolean {
  return state === "ready" || state === "waits" || state === "failed";
}
