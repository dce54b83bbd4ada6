import type { Instance } from "../../../../plan/mod.ts";
import { phaseOf, type ServiceState } from "../../../services/state/service_state.ts";
import { awaitedLinks, instanceKey, wire } from "../../../services/state/wiring.ts";

/**
 * Whether a moved instance needs a dependency that is stopping on the instance's former host, as before the last copy of its data. The
 * dependency stops after the old replica, so the old replica must not wait for the new one.
 */
export function awaitsStoppingDependency(
  state: ServiceState,
  successor: Instance,
  stopping: ReadonlySet<string>,
): boolean {
  const { outgoing } = wire(state.graph!.spec.clout, state.instances);
  const needed = new Set([successor]);
  for (const each of needed) {
    const links = awaitedLinks(outgoing.get(instanceKey(each)) ?? [], () => false);
    for (const { target } of links) needed.add(target);
  }
  return needed.values().some((each) =>
    stopping.has(each.id) && phaseOf(state, each) !== "stopped"
  );
}
