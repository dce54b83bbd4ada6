import { type Instance, stoppedBy } from "../../../plan/mod.ts";
import { runningPhases } from "./current_status.ts";
import {
  haveActed,
  isAsWanted,
  isDegradedButUsable,
  isOnTrial,
  isStranded,
  isUnavailable,
  phaseOf,
  type ServiceState,
  whyOutdated,
} from "./service_state.ts";
import { awaitedLinks, instanceKey, wire } from "./wiring.ts";

/**
 * Returns the instances that are blocked by a down host, a stopped instance or a problem that needs an operator,
 * including their dependents. Returns an empty list if the service can still make progress.
 */
export function blockedInstances(state: ServiceState): string[] {
  const { asked, graph, instances, away } = state;
  if (graph === undefined || asked?.spec.deleting || !haveActed(state, graph.generation)) return [];
  const isCause = (each: Instance) => isStranded(state, each) || stoppedBy(each) !== undefined;
  // Such an instance needs an operator, but its dependents start and are updated.
  const isUsable = (each: Instance) => isDegradedButUsable(state, each, phaseOf(state, each));
  if (!instances.some((each) => isCause(each) || isUsable(each))) return [];
  const isProving = (each: Instance) => phaseOf(state, each) === "ready" && isOnTrial(state, each);
  if (instances.some(isProving)) return [];
  const { outgoing } = wire(graph.spec.clout, instances);
  const known = new Map<Instance, boolean>();
  const waits = (instance: Instance): boolean => {
    const before = known.get(instance);
    if (before !== undefined) return before;
    known.set(instance, false); // Breaks dependency cycles.
    const isHeld = phaseOf(state, instance) === "pending" ||
      whyOutdated(state, instance) !== undefined;
    const links = isHeld ? outgoing.get(instanceKey(instance)) ?? [] : [];
    const needs = awaitedLinks(links, (each) => isUnavailable(state, each));
    const found = isCause(instance) || needs.some(({ target }) => waits(target));
    known.set(instance, found);
    return found;
  };
  const missing = instances.filter((each) =>
    !isAsWanted(state, each) && !(each.want === "absent" && away.has(each.host))
  );
  const isStopping = (each: Instance) =>
    each.want === "stopped" && runningPhases.has(phaseOf(state, each));
  return missing.every((each) =>
      each.want !== "absent" && !isStopping(each) && (waits(each) || isUsable(each) || each.onHold)
    )
    ? missing.map(({ id }) => id)
    : [];
}
