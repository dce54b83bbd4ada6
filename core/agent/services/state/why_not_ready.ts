import type { Instance } from "../../../plan/mod.ts";
import { observedItem, phaseOf, type ServiceState } from "./service_state.ts";

/** Returns the reason why an instance is not ready: its host's report, or the fact that its host is down. */
export function whyNotReady(state: ServiceState, instance: Instance): string | undefined {
  const { id, host } = instance;
  if (phaseOf(state, instance) !== "lost") return observedItem(state, id)?.why;
  return hasData(state, instance)
    ? `${id} waits for host "${host}", which has its data and is down`
    : `Host "${host}" is down`;
}

/** Whether an instance has data on its host. */
export function hasData(state: ServiceState, instance: Instance): boolean {
  return dataDirectories(state, instance).length > 0;
}

/** Returns the directories on an instance's host that the instance has written to. */
export function dataDirectories({ observed }: ServiceState, { id, host }: Instance): string[] {
  const held = observed.get(host)?.holds ?? [];
  return held.filter(({ users }) => users.includes(id)).map(({ directory }) => directory.id);
}
