import type { KnownService, ObservedService } from "../../../mesh/mod.ts";
import type { HostFacts } from "../../../plugin/mod.ts";
import { isEnding, phaseOf, type ServiceState } from "../state/service_state.ts";
import { valueToJson } from "../state/values.ts";
import { placeOf, wire } from "../state/wiring.ts";
import type { ServiceSnapshot } from "./built_item.ts";
import { seeInstances } from "./items.ts";

/** Returns a placed service with what its hosts have observed, as the state has it. */
export function observedService(
  service: Pick<ServiceSnapshot, "clout" | "instances" | "addresses" | "attributes">,
  state: ServiceState,
): ObservedService {
  const { clout, instances, addresses, attributes } = service;
  const { outgoing } = wire(clout, instances);
  return {
    ...{ clout, instances, addresses, attributes },
    relatedTo: (instance) => outgoing.get(placeOf(instance)) ?? [],
    phaseOf: (instance) => phaseOf(state, instance) as ReturnType<ObservedService["phaseOf"]>,
    isEnding: (instance) => isEnding(state, instance),
    attributesOn: (host) =>
      new Map(state.observed.get(host)?.items.map(({ id, attributes }) => [id, attributes])),
  };
}

/**
 * Returns a service as the views of its instances show it.
 *
 * @param state What its hosts have observed, as it was read at `asOf` (RFC 3339).
 * @param host The one that asks: it is where the artifacts are that properties name.
 */
export function knownService(
  snapshot: ServiceSnapshot,
  state: ServiceState,
  { asOf, host }: { readonly asOf: string; readonly host: HostFacts },
): KnownService {
  const { ref, clout, elsewhere } = snapshot;
  const inputs = [...clout.service.inputs].map(([name, value]) => [name, valueToJson(value)]);
  return {
    ...observedService(snapshot, state),
    ...{ ref, asOf, elsewhere },
    generation: state.graph?.generation ?? 0,
    inputs: Object.fromEntries(inputs),
    propertiesOf: (instance) => seeInstances(snapshot, host, [instance])[0].properties,
  };
}
