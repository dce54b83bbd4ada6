/** The settings of a stored request, and their comparison with the deployed request. */
import { sameJson } from "../../../base/mod.ts";
import type { ServiceSpec } from "../../../store/mod.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { hasSamePins, pinnedRequest } from "../../services/state/package_pins.ts";

export type RequestSettings = Pick<
  ServiceSpec,
  "scale" | "update" | "rolledBack" | "rebuilt" | "substitutes" | "profiles" | "jobSecrets"
>;

export function settingsOf(
  { scale, update, rebuilt, rolledBack, substitutes, profiles, jobSecrets }: ServiceSpec,
): RequestSettings {
  return {
    ...(scale && { scale }),
    ...(rebuilt && { rebuilt }),
    ...(update && { update }),
    ...(rolledBack && { rolledBack }),
    ...(jobSecrets && { jobSecrets }),
    ...(substitutes && { substitutes }),
    ...(profiles && { profiles }),
  };
}

/** Whether the deployed graph was compiled from the same packages, inputs and secrets of jobs. Instance counts may differ. */
export function hasSameSources(
  state: ServiceState,
  { template, inputs, plugins, rebuilt, jobSecrets = {}, ...pins }: Pick<
    ServiceSpec,
    "template" | "inputs" | "plugins" | "rebuilt" | "substitutes" | "profiles" | "jobSecrets"
  >,
): boolean {
  const { asked, graph } = state;
  if (asked === undefined || graph?.spec.serviceGeneration !== asked.generation) return false;
  const spec = pinnedRequest(state)!;
  return rebuilt === spec.rebuilt && hasSamePins(pins, spec) &&
    sameJson(jobSecrets, spec.jobSecrets ?? {}) &&
    sameJson([template, inputs, plugins], [spec.template, spec.inputs, spec.plugins]);
}
