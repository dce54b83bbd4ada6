import type { Instance } from "../../../plan/mod.ts";
import { observedItem, phaseOf, type ServiceState } from "./service_state.ts";

/** Returns what keeps an instance from being as wanted, as far as its host has said so; what is lost waits for its host. */
export function whyNotReady(state: ServiceState, instance: Instance): string | undefined {
  const { id, host } = instance;
  if (phaseOf(state, instance) !== "lost") return observedItem(state, id)?.why;
  return hasData(state, instance)
    ? `${id} waits for host "${host}", which has its data and is down`
    : `Host "${host}" is down`;
}

/** Returns the same for a service, in one line: of what has failed, else of what waits. */
export function whyServiceWaits(state: ServiceState): string | undefined {
  const open = state.instances.filter((each) =>
    each.want === "running" && phaseOf(state, each) !== "ready"
  );
  const inPhase = (phase: string) => open.filter((each) => phaseOf(state, each) === phase);
  const lost = inPhase("lost");
  // Of what is lost, that which waits for its data says more than the ports beside it.
  const byData = [...lost.filter((each) => hasData(state, each)), ...lost];
  const reasons = [...inPhase("failed"), ...byData, ...inPhase("degraded")]
    .map((each) => whyNotReady(state, each));
  return reasons.find((each) => each !== undefined)?.split("\n")[0];
}

/** Whether the host of an instance has what it has written. */
export function hasData(state: ServiceState, instance: Instance): boolean {
  return dataDirectories(state, instance).length > 0;
}

/** Returns the directories on an instance's host that the instance has written to. */
export function dataDirectories({ observed }: ServiceState, { id, host }: Instance): string[] {
  const held = observed.get(host)?.holds ?? [];
  return held.filter(({ users }) => users.includes(id)).map(({ directory }) => directory.id);
}
