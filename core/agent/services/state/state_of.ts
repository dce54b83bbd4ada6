import type { Instance } from "../../../plan/mod.ts";
import { phaseOf, type ServiceState } from "./service_state.ts";
import type { State } from "./views.ts";

/**
 * Returns how an instance is, in one of five words. What runs on as it was until its turn in an update comes is ready; what is not all as
 * it should be has failed, for a person has to see to it.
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
