import { type JsonObject, sameJson } from "../../../base/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
import type { ServiceSpec } from "../../../store/mod.ts";
import { serviceProgress, type ServiceState } from "../../services/state/service_state.ts";
import { commonProfilePins, pinnedRequest } from "../../services/state/package_pins.ts";
import type { Draft } from "./draft.ts";
import { isSameGraph } from "./same_graph.ts";

/** Whether two requests are equal, ignoring author and time. */
export function isSameRequest(before: ServiceSpec | undefined, now: ServiceSpec): boolean {
  if (before === undefined || before.deleting) return false;
  return sameJson(comparableRequest(before), comparableRequest(now));
}

/** Whether the deployed graph was built from this request. A request can be stored without its graph. */
export function isDeployed(state: ServiceState, request: ServiceSpec): boolean {
  return state.graph?.spec.serviceGeneration === state.asked?.generation &&
    isSameRequest(pinnedRequest(state), request);
}

/** Drops the author, the time and the difference between absent and empty settings. */
function comparableRequest(
  { asked: _, update = {}, substitutes = {}, profiles = {}, ...spec }: ServiceSpec,
): JsonObject {
  return { ...spec, update, substitutes, profiles } as unknown as JsonObject;
}

/** Whether writing the draft would change nothing. */
export function isUpToDate({ state, service, comparable, ...draft }: Draft): boolean {
  const { graph, asked } = state;
  if (graph === undefined || asked === undefined || comparable === undefined) return false;
  if (draft.secrets?.changes.length) return false;
  const before = pinnedRequest(state)!;
  const spec = {
    template: draft.template,
    inputs: draft.inputs,
    plugins: draft.resolver.pins,
    ...draft.settings,
    profiles: commonProfilePins(draft.settings.profiles, before.profiles),
    // Update settings are irrelevant once the service is ready.
    ...(serviceProgress(state).phase === "ready" && { update: asked.spec.update }),
    asked: asked.spec.asked,
  };
  return isSameRequest(before, spec) &&
    graph.spec.serviceGeneration === asked.generation &&
    service.changes.every(({ change }) => change === "unchanged") &&
    isSamePlacement(wanted(service.instances), wanted(state.instances)) &&
    isSameGraph(comparable, graph.spec.clout);
}

/** Whether the draft changes the deployed graph. A change of a policy, such as a health check, may need no step. */
export function changesGraph({ comparable, state: { graph } }: Draft): boolean {
  return graph !== undefined && comparable !== undefined &&
    !isSameGraph(comparable, graph.spec.clout);
}

/** Whether the instances are unchanged. Clearing `stranded` because a host has returned does not count as a change. */
export function isSamePlacement(now: readonly Instance[], before: readonly Instance[]): boolean {
  const stranded = new Set(now.filter((each) => each.stranded).map(({ id }) => id));
  const known = before.map(({ stranded: was, ...each }) =>
    was && stranded.has(each.id) ? { ...each, stranded: was } : each
  );
  return sameJson(now, known);
}

function wanted(instances: readonly Instance[]): readonly Instance[] {
  return instances.filter((each) => each.want !== "absent");
}
