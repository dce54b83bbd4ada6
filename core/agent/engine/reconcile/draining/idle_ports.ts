/** The last step of a drain: the wait for a replica's connections to close. */
import { type Instance, siteFeaturesOf } from "../../../../plan/mod.ts";
import type { Clock, Files } from "../../../../ports/mod.ts";
import { connectionsTo, type ReplicaPorts } from "../../../services/claims/connections.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { rootOf } from "../../../services/state/surge_progress.ts";

/** A port is idle after this long without a new connection. Load balancers probe their backends once a second. */
const idleAfterMs = 1_200;

const pollMs = 100;

/** An instance that sends work to a replica, and the service to which the instance belongs. */
export interface Client {
  readonly instance: Instance;
  readonly service: ServiceState;
  /** The client is a front, and knows the replica from a site. */
  readonly isFront?: boolean;
  /** The client is a container network, on which a DNS name leads to the replica. */
  readonly isNetwork?: boolean;
}

/** Returns how long a drained replica must get no new connection, because its clients may act on their acknowledgement late. */
export function quietPeriodMs(replica: Instance, clients: readonly Client[]): number {
  const mayConnect = ({ instance, isFront, isNetwork, service }: Client): boolean => {
    if (isNetwork) return hasOtherPrograms(service, replica);
    const node = service.graph?.spec.clout.vertexes.get(instance.vertex);
    return !isFront || !siteFeaturesOf(node).includes("atomic_reload");
  };
  return clients.some(mayConnect) ? idleAfterMs : 0;
}

/** Whether the service has a program of another node, which may have just resolved the replica's name. */
function hasOtherPrograms(state: ServiceState, replica: Instance): boolean {
  const node = rootOf(state, replica);
  return state.instances.some((each) =>
    each.handover !== undefined || (rootOf(state, each) ?? node) !== node
  );
}

/** Waits until the ports have no open connection, and have had no new connection for `quietMs`. Returns false on timeout. */
export async function waitForConnectionsToClose(
  ports: ReplicaPorts,
  { clock, files }: { readonly clock: Clock; readonly files: Pick<Files, "readText"> },
  withinMs: number,
  signal: AbortSignal,
  quietMs: number = idleAfterMs,
): Promise<boolean> {
  const endMs = clock.monotonicMs() + withinMs;
  let known = await connectionsTo(ports, files);
  let newestMs = clock.monotonicMs();
  for (let nowMs = newestMs; nowMs < endMs; nowMs = clock.monotonicMs()) {
    if (!known.isAnyOpen && nowMs - newestMs >= quietMs) return true;
    await clock.sleep(pollMs, signal);
    const found = await connectionsTo(ports, files);
    if (!found.all.isSubsetOf(known.all)) newestMs = clock.monotonicMs();
    known = found;
  }
  return false;
}
