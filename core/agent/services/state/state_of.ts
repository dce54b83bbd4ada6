import type { Instance } from "../../../plan/mod.ts";
import { phaseOf, type ServiceState } from "./service_state.ts";
import type { State } from "./views.ts";

/**
 * Returns an instance's display state. An instance that awaits a rolling update is `ready`; a degraded one is `failed`.
 */
export function stateOf(state: ServiceState, instance: Instance): State {
  if (instance.want === "absent") {
    const isElsewhere = state.instances.some((each) =>
      each.id === instance.id && each.want !== "absent"
    );
    return isElsewhere ? "moved" : "stopped";
  }
  const phase = phaseOf(state, instance);
  if (phase === "ready") return "ready";
  if (phase === "failed" || phase === "degraded") return "failed";
  return phase === "stopped" && instance.want === "stopped" ? "stopped" : "waits";
}
