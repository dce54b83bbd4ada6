/**
 * Keeps the DNS names usable while containers join or leave a network.
 *
 * A host's records for an elastic network list each local container with the addresses of all its networks. So a container that keeps
 * one address still resolves the network's names shortly after it leaves, but cannot reach them. A name is therefore withheld on that
 * network during the change, if every local container also finds it on another network.
 */
import type { Json, JsonObject } from "../../../base/mod.ts";
import { type Instance, replicaOfSlot, slotOf } from "../../../plan/mod.ts";
import { isDraining, observedHere } from "../state/service_state.ts";
import type { ServiceSnapshot } from "./built_item.ts";
import { hasJoined, hasSubnet, resolvesNames } from "./network_members.ts";

type Service = Pick<ServiceSnapshot, "clout" | "instances" | "nameOf" | "state">;

/** Whether a remote member's names are withheld on a network whose local members are `local`. */
export function isWithheldInTransition(
  service: Service,
  network: Instance,
  local: readonly Instance[],
  remote: Instance,
): boolean {
  const { state } = service;
  const isInTransition = state !== undefined &&
    local.some((each) =>
      each.want === "running" &&
      hasJoined(state, each, network) === !requires(service, each, network)
    );
  return isInTransition && isFoundElsewhere(service, network, local, remote);
}

/**
 * Describes the networks that a host is removing, for the plugin of each network that stays. All get the same description.
 *
 * - `gone`: the remote members that the names must no longer lead to.
 * - `left`: the ids of the local members that have left the network.
 * - `draining`: the local replicas that are about to leave.
 */
export function formerNetworks(
  service: Service,
  host: string,
  aliasesOf: (instance: Instance) => Json[],
): JsonObject[] {
  const { nameOf, state } = service;
  if (state === undefined) return [];
  const here = service.instances.filter((each) => each.host === host);
  const { vertexes } = service.clout;
  const isMember = ({ handover, vertex }: Instance): boolean =>
    handover !== undefined ||
    (vertexes.get(vertex)?.edges ?? []).some(({ target }) => resolvesNames(vertexes.get(target)));
  return here.filter(({ want }) => want === "absent").flatMap((network) => {
    const name = observedHere(state, network)?.attributes.network_name;
    if (typeof name !== "string") return [];
    const parts = service.instances.filter(({ vertex }) => vertex === network.vertex);
    const isOn = (member: Instance): boolean =>
      parts.some((part) => part.host === member.host && hasJoined(state, member, part));
    const joined = here.filter(isOn);
    const { local = [], remote = [] } = Object.groupBy(
      service.instances.filter(isMember),
      (each) => each.host === host ? "local" : "remote",
    );
    const isGone = (each: Instance): boolean =>
      !isOn(each) || isDraining(state, each) || isFoundElsewhere(service, network, joined, each);
    // A replaced replica has exchanged its id with its surge replica, but is still listed under the id of its slot.
    const listed = new Set(joined.flatMap((each) => [each.id, replicaOfSlot(slotOf(each))]));
    return {
      ...{ id: network.id, name: nameOf(slotOf(network)), network_name: name },
      gone: remote.filter(isGone).map(({ id }) => nameOf(id)),
      left: local.map(({ id }) => id).filter((id) => !listed.has(id)),
      draining: local.filter((each) => isOn(each) && isDraining(state, each))
        .map((each) => ({ name: nameOf(slotOf(each)), aliases: aliasesOf(each) })),
    };
  });
}

/** Whether each of the clients shares another elastic network with a server, now and after the update. */
function isFoundElsewhere(
  service: Service,
  network: Instance,
  clients: readonly Instance[],
  server: Instance,
): boolean {
  const keptNetworksOf = (member: Instance): string[] =>
    service.instances.filter((part) =>
      part.host === member.host && part.vertex !== network.vertex && hasSubnet(part) &&
      requires(service, member, part) && hasJoined(service.state!, member, part)
    ).map(({ vertex }) => vertex);
  const networks = keptNetworksOf(server);
  return clients.every((each) => keptNetworksOf(each).some((vertex) => networks.includes(vertex)));
}

function requires({ clout }: Service, member: Instance, network: Instance): boolean {
  const edges = clout.vertexes.get(member.vertex)?.edges ?? [];
  return edges.some(({ target }) => target === network.vertex);
}
