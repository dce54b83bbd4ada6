import type { JsonObject } from "../../../base/mod.ts";
import { Nesting } from "../../../clout/mod.ts";
import type { KnownService, ObservedService } from "../../../mesh/mod.ts";
import { type Instance, readControls } from "../../../plan/mod.ts";
import type { HostFacts } from "../../../plugin/mod.ts";
import { isSuccessor } from "../state/handovers.ts";
import {
  isDraining,
  isOnTrial,
  isUnprovenSurge,
  type ServiceState,
  servingPhaseOf,
} from "../state/service_state.ts";
import { valueToJson } from "../state/values.ts";
import { instanceKey, wire } from "../state/wiring.ts";
import type { ServiceSnapshot } from "./built_item.ts";
import { ItemValues } from "./item_values.ts";

export function observedService(
  service: Pick<ServiceSnapshot, "clout" | "instances" | "addresses" | "attributes">,
  state: ServiceState,
): ObservedService {
  const { clout, instances, addresses, attributes } = service;
  const { outgoing } = wire(clout, instances);
  return {
    ...{ clout, instances, addresses, attributes },
    relatedTo: (instance) => outgoing.get(instanceKey(instance)) ?? [],
    phaseOf: (instance) => servingPhaseOf(state, instance),
    isEnding: (instance) =>
      isDraining(state, instance) || isUnprovenSurge(state, instance) ||
      isOnTrial(state, instance) && isSuccessor(state, instance),
    attributesOn: (host) =>
      new Map(state.observed.get(host)?.items.map(({ id, attributes }) => [id, attributes])),
  };
}

/**
 * Returns the data from which the views of a service's instances are built.
 *
 * @param asOf The time when `state` was read (RFC 3339).
 * @param host The host whose paths are used for artifacts.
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
    sites: snapshot.front?.found?.sites,
    generation: state.graph?.generation ?? 0,
    inputs: Object.fromEntries(inputs),
    innerInputsOf: (instance) => innerInputsOf(snapshot, host, instance),
    propertiesOf: (instance) => new ItemValues(snapshot, host).see(instance).properties,
  };
}

/** Omits the inputs that the instance may change, because a proposal changes the service's input of that name. */
function innerInputsOf(snapshot: ServiceSnapshot, host: HostFacts, instance: Instance): JsonObject {
  const { clout } = snapshot;
  const name = clout.vertexes.get(instance.vertex)?.name ?? "";
  const nesting = new Nesting(clout);
  const inputs = nesting.inputsOf(nesting.prefixOf(name));
  if (inputs === clout.service.inputs) return {};
  const controlled = readControls(clout).filter(({ templates }) => templates.includes(name))
    .flatMap((each) => each.inputs).filter((input) => clout.service.inputs.has(input));
  const own = new Map([...inputs].filter(([input]) => !controlled.includes(input)));
  return new ItemValues(snapshot, host).evaluate(own, instance).json;
}
