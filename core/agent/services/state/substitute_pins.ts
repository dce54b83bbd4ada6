/**
 * The versions of the substituting templates to which a request is pinned. Older versions stored no pins, so the pins of such a
 * request are taken from its graph, and the next request records them before the graph is replaced.
 */
import { sameJson } from "../../../base/mod.ts";
import type { AskedSpec, ServiceSpec, SubstitutePins } from "../../../store/mod.ts";
import { pinsOf } from "../packages/substitutes.ts";
import type { ServiceState } from "./service_state.ts";

type State = Pick<ServiceState, "asked" | "graph">;

/** Returns the newest request of a service, with pins if the request is deployed. */
export function pinnedRequest({ asked, graph }: State): ServiceSpec | undefined {
  if (!asked || asked.spec.substitutes || graph?.spec.serviceGeneration !== asked.generation) {
    return asked?.spec;
  }
  const substitutes = pinsOf(graph.spec.clout);
  return Object.keys(substitutes).length > 0 ? { ...asked.spec, substitutes } : asked.spec;
}

/** Returns the record that the next request keeps of the newest request's pins, if only the graph has them. */
export function earlierPinsOf(state: State): Pick<AskedSpec, "earlierPins"> {
  const substitutes = !state.asked?.spec.substitutes && pinnedRequest(state)?.substitutes;
  return substitutes ? { earlierPins: { generation: state.asked!.generation, substitutes } } : {};
}

export function isSamePins(a: SubstitutePins = {}, b: SubstitutePins = {}): boolean {
  return sameJson(a, b);
}
