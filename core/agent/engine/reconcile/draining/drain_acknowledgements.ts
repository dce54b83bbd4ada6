import { type Instance, partsOfInstanceId, servesSites } from "../../../../plan/mod.ts";
import type { HostFacts } from "../../../../plugin/mod.ts";
import type { ClusterSites } from "../../../services/items/built_item.ts";
import { networksListing } from "../../../services/items/network_members.ts";
import {
  clientsOfReplica,
  hasOthersServing,
  placedServiceOf,
  qualifiedName,
} from "../../../services/items/replica_clients.ts";
import { instanceOfDrainEntry } from "../../../services/state/current_status.ts";
import { isRemoved, type ServiceState } from "../../../services/state/service_state.ts";

/** The state of the clients on this host at the end of a pass. */
export interface LocalClients {
  /** Whether a client has loaded the configuration that this pass has rendered for it. */
  readonly isUpToDate: (item: string) => boolean;
  /** Whether a client waits for its turn in a rolling update, and loads no configuration until then. */
  readonly isOutdated: (item: string) => boolean;
}

/**
 * Returns the draining replicas that no client of `consumer` on this host uses any more, as entries of `ObservedSpec.letGo`.
 * `consumer` and `remote` must be the states from which this pass has rendered the clients' files.
 */
export function drainAcknowledgements(
  consumer: ServiceState,
  remote: readonly ServiceState[],
  host: HostFacts,
  { isUpToDate, isOutdated }: LocalClients,
): string[] {
  const isReleased = (owner: ServiceState, id: string, replicaHost: string): boolean => {
    const replica = owner.instances.find((each) => each.id === id && each.host === replicaHost);
    if (replica === undefined) return false;
    const isLocal = (each: Instance) => each.host === host.id;
    const networks = owner === consumer ? networksListing(owner, replica).filter(isLocal) : [];
    // The names still lead to the replica if this host has not read that another replica is ready.
    if (networks.length > 0 && !hasOthersServing(owner, replica)) return false;
    const clients = [
      ...clientsOfReplica(replica, placedServiceOf(owner), placedServiceOf(consumer), host)
        .filter(isLocal),
      ...networks,
    ];
    // A peer whose turn comes after the replica's would wait for the replica, and the replica for the peer. A removal takes no turn.
    const isLaterPeer = (client: string) =>
      owner === consumer && replica.want !== "absent" && isOutdated(client) &&
      partsOfInstanceId(client).node === partsOfInstanceId(id).node;
    // This pass has removed or reloaded each client that leaves, except for the programs of a removed node.
    return clients.length > 0 &&
      clients.every((each) =>
        each.handover
          ? isRemoved(consumer, each)
          : each.want === "absent" || isUpToDate(each.id) || isLaterPeer(each.id)
      );
  };
  return [consumer, ...remote].flatMap((owner) =>
    [...owner.observed].flatMap(([replicaHost, { ending = [] }]) =>
      ending.filter((entry) => isReleased(owner, instanceOfDrainEntry(entry), replicaHost))
        .map((entry) => qualifiedName(entry, owner.ref, consumer.ref))
    )
  );
}

/**
 * Returns the acknowledgements of this host's fronts. `sites` must be the value from which this pass has rendered their files.
 * Earlier acknowledgements stay while a reload for another site is pending.
 */
export function frontAcknowledgements(
  { graph, instances, observed }: ServiceState,
  sites: ClusterSites | undefined,
  host: HostFacts,
  { isUpToDate }: Pick<LocalClients, "isUpToDate">,
): readonly string[] {
  const fronts = instances.filter((each) =>
    each.host === host.id && each.want === "running" &&
    servesSites(graph!.spec.clout.vertexes.get(each.vertex))
  );
  if (fronts.length === 0 || sites === undefined) return [];
  if (fronts.every(({ id }) => isUpToDate(id))) return sites.draining;
  return observed.get(host.id)?.letGo?.filter((each) => sites.draining.includes(each)) ?? [];
}
