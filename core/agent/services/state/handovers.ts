/** Decides from the hosts' statuses how far the handovers from removed nodes have come. See `Handover`. */
import { type Instance, partsOfInstanceId } from "../../../plan/mod.ts";
import {
  isOnTrial,
  isRemoved,
  observedHere,
  phaseOf,
  type ServiceState,
  servingPhaseOf,
} from "./service_state.ts";

/** Returns the tombstones of removed nodes' programs that a live host has yet to remove. */
export function pendingHandovers(state: ServiceState): Instance[] {
  return state.instances.filter((each) =>
    each.handover && !isRemoved(state, each) && !state.away.has(each.host)
  );
}

/** Whether an instance belongs to a node that takes over from a removed program. */
export function succeeds({ id, want }: Instance, { handover }: Instance): boolean {
  return want === "running" && !!handover?.successors.includes(partsOfInstanceId(id).node);
}

/** Whether a removed program serves until an instance has passed its minimum-uptime check. */
export function isSuccessor(state: ServiceState, instance: Instance): boolean {
  return pendingHandovers(state).some((each) =>
    each.handsOver && succeeds(instance, each) && isUp(state, each)
  );
}

/** Returns the entry in `ObservedSpec.letGo` by which a serving program's host reports the teardown of the relationships to it. */
export function teardownAcknowledgement({ id }: Instance): string {
  return `${id}@teardown`;
}

export function isTeardownAcknowledgement(entry: string): boolean {
  return entry.endsWith("@teardown");
}

/** Returns the tombstones on a host that must stay for now, by id, each with the reason. */
export function keptForHandover(state: ServiceState, host: string): Map<string, string> {
  const pending = pendingHandovers(state);
  const kept = new Map<string, string>();
  for (const program of pending.filter(({ handsOver }) => handsOver)) {
    const { handover, id } = program;
    if (program.host !== host) {
      // The teardown of the program's relationships may run on this host.
      if (handover!.hasTeardown && isUp(state, program)) kept.set(id, `${id} is still running`);
      continue;
    }
    const user = pending.find((each) => each.handover!.uses.includes(id));
    const awaited = awaitedBy(state, program);
    const other = awaited ?? user;
    const until = other && `${other.id} ${other.want === "running" ? "is ready" : "has stopped"}`;
    if (until && isUp(state, program)) kept.set(id, `it keeps running until ${until}`);
    for (const each of followersOf(state.instances, program)) {
      if (!isRemoved(state, each)) kept.set(each.id, `${id} still uses it`);
    }
  }
  return kept;
}

/** Returns the tombstones of a removed program's ports, directories and networks. */
export function followersOf(instances: readonly Instance[], program: Instance): Instance[] {
  return instances.filter(({ handover, host, id, want }) =>
    want === "absent" && host === program.host && !handover && program.handover?.uses.includes(id)
  );
}

/** Returns a successor that is not ready, or a client that may still have its old configuration. */
function awaitedBy(state: ServiceState, program: Instance): Instance | undefined {
  const isChanging = (each: Instance): boolean => {
    const { busy, outdated } = observedHere(state, each) ?? {};
    return (state.observed.get(each.host)?.acted ?? 0) < state.graph!.generation ||
      (busy ?? outdated) !== undefined || isOnTrial(state, each);
  };
  const successors = state.instances.filter((each) => succeeds(each, program));
  const live = successors.filter(({ host }) => !state.away.has(host));
  const clients = state.instances.filter(({ host, id }) =>
    !state.away.has(host) && program.handover!.clients.includes(partsOfInstanceId(id).node)
  );
  // A client's old replica may still be draining after a start-first update or a move.
  const mayUse = (client: Instance): boolean =>
    client.want === "running"
      ? isChanging(client)
      : client.want === "absent" && !client.handover && isUp(state, client);
  return (live.length > 0 ? live : successors).find((each) =>
    phaseOf(state, each) !== "ready" || isChanging(each)
  ) ?? clients.find(mayUse);
}

/** A program that has rebooted with its host counts, although the host has not confirmed it yet. */
function isUp(state: ServiceState, program: Instance): boolean {
  const phase = observedHere(state, program)?.phaseBeforeBoot ?? servingPhaseOf(state, program);
  return phase === "ready" || phase === "degraded";
}
