import type { InstanceView, OverviewService, State } from "./api/types.ts";

/** The instance states, worst first. */
export const states: readonly State[] = ["failed", "waits", "stopped", "moved", "ready"];

export function worstOf(found: Iterable<State>): State {
  const present = new Set(found);
  return states.find((each) => present.has(each)) ?? "stopped";
}

/** A service can be degraded although all its processes run, so the service's phase counts too. */
export function stateOfService(
  { phase = "ready" }: Pick<OverviewService, "phase">,
  has: (state: State) => boolean,
): State {
  if (has("failed") || phase === "failed" || phase === "degraded") return "failed";
  if (has("waits")) return "waits";
  if (phase === "ready") return "ready";
  return phase === "stopped" ? "stopped" : "waits";
}

export function byState(a: State, b: State): number {
  return states.indexOf(a) - states.indexOf(b);
}

/** Whether an instance should be running. Stopped and moved instances are neither counted nor unhealthy. */
export function shouldRun({ state }: Pick<InstanceView, "state">): boolean {
  return state === "ready" || state === "waits" || state === "failed";
}
