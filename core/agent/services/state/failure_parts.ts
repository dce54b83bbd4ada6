import { withParts } from "../../../base/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
import { observedHere, phaseOf, type ServiceState } from "./service_state.ts";
import type { FailureParts } from "./views.ts";
import { whyNotReady } from "./why_not_ready.ts";

/** Returns the reason, exit code, log and fix of a failed or degraded instance. */
export function failurePartsOf(state: ServiceState, instance: Instance): FailureParts {
  const phase = phaseOf(state, instance);
  if (phase !== "failed" && phase !== "degraded") return {};
  const { end, fix, parts } = observedHere(state, instance) ?? {};
  const advice = fix === undefined ? {} : withParts({ fix, parts });
  if (end === undefined) return { reason: whyNotReady(state, instance), ...advice };
  const { how, exitCode, givenUp, log } = end;
  return {
    reason: givenUp === undefined ? how : `${how}, and is not started again: ${givenUp}`,
    ...(exitCode !== undefined && { exitCode }),
    ...(log && { log }),
    ...advice,
  };
}
