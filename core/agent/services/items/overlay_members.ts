/** Describes the members of a container network, and the other hosts of an elastic network, to the network's plugin. */
import type { JsonObject } from "../../../base/mod.ts";
import { type Instance, partsOfInstanceId, scheduleOf, slotOf } from "../../../plan/mod.ts";
import { observedHere, phaseOf } from "../state/service_state.ts";
import type { ItemValues } from "./item_values.ts";
import { hasSubnet, type Member, membersOf, partsOf, resolvesNames } from "./network_members.ts";
import { formerNetworks, isWithheldInTransition } from "./network_transitions.ts";

/** The claim with a container's offset in its host's block of addresses. */
const addressClaim = "network-address";

/**
 * Returns the properties that the agent adds to an instance of a network, or no property for other instances.
 *
 * - `replicas`: this host's containers and pods of the nodes that have several replicas.
 * - `overlay.peers`: the addresses of an elastic network's other hosts. `leavingPeers` have yet to remove the network.
 * - `overlay.members`: the containers on those hosts. `isWanted` depends only on the graph.
 * - `former_networks`: the networks that this host is removing, with the replicas that their names must no longer lead to.
 *
 * `isListed` depends on the reported phases, and determines the DNS answers.
 */
export function networkProperties(values: ItemValues, network: Instance): JsonObject {
  const { snapshot } = values;
  const isNetwork = resolvesNames(snapshot.clout.vertexes.get(network.vertex));
  if (!isNetwork || network.want === "absent") return {};
  const others = partsOf(snapshot, network.vertex).filter((each) =>
    each.host !== network.host && hasSubnet(each) && hasSubnet(network)
  );
  const members = membersOf(snapshot, [network, ...reachableParts(values, network, others)]);
  const heirOf = (instance: Instance) => heirOfNames(values, instance, members);
  const groupOf = (instance: Instance) => (heirOf(instance) ?? instance).vertex;
  const groups = Map.groupBy(members, ({ instance }) => groupOf(instance));
  const replicasOf = (instance: Instance) => groups.get(groupOf(instance))!;
  const namesOf = (instance: Instance) => [
    ...new Set([instance, heirOf(instance) ?? instance].flatMap((each) => aliasesOf(values, each))),
  ];
  const isServed = ({ instance }: Member) => replicasOf(instance).some(({ serves }) => serves);
  // A stopped replica is left out, so that it has its names if someone starts its unit without the agent.
  const isStopped = (instance: Instance) =>
    instance.want === "stopped" && snapshot.state &&
    phaseOf(snapshot.state, instance) === "stopped";
  const replicas = members.filter(({ instance, part }) =>
    part === network && replicasOf(instance).length > 1 && !isStopped(instance) &&
    scheduleOf(snapshot.clout.vertexes.get(instance.vertex)) === undefined
  ).map((member) => ({
    name: snapshot.nameOf(slotOf(member.instance)),
    aliases: namesOf(member.instance),
    isListed: member.serves || !isServed(member),
  }));
  const former = formerNetworks(
    snapshot,
    network.host,
    (each) => aliasesOf(values, each),
  );
  const local: JsonObject = {
    ...replicas.length > 0 && { replicas },
    ...former.length > 0 && { former_networks: former },
  };
  if (!hasSubnet(network)) return local;
  const here = members.filter(({ part }) => part === network).map(({ instance }) => instance);
  const remote = members.flatMap((member) => {
    const { instance, part, hasExited, isElsewhere, runs, serves } = member;
    const claim = instance.claims.find(({ name }) => name === addressClaim);
    const isWanted = instance.want === "running";
    if (part === network || claim === undefined || !isWanted && !instance.handsOver) return [];
    // Fail open if no replica is known to run, because a report can arrive after the first query.
    const isFallback = !isElsewhere &&
      (runs || isWanted && !hasExited && !replicasOf(instance).some(({ runs }) => runs));
    return [{
      name: snapshot.nameOf(instance.id),
      aliases: namesOf(instance),
      part: part.id,
      number: Number(claim.key),
      isWanted,
      isListed: (isServed(member) ? serves : isFallback) &&
        !isWithheldInTransition(snapshot, network, here, instance),
    }];
  });
  const peers = (isLeaving: boolean) =>
    others.filter(({ want }) => (want === "absent") === isLeaving)
      .flatMap(({ host }) => snapshot.addresses.get(host) ?? []);
  return { ...local, overlay: { peers: peers(false), leavingPeers: peers(true), members: remote } };
}

/** No overlay is created for a host that is leaving the network, so its members are reachable only over an existing overlay. */
function reachableParts(
  { snapshot: { owned, state } }: ItemValues,
  network: Instance,
  others: readonly Instance[],
): Instance[] {
  const hasOverlay = others.some(({ want }) => want !== "absent") ||
    owned.get(network.id)?.some((each) => each.startsWith("unit:"));
  return others.filter((part) =>
    part.want !== "absent" ||
    hasOverlay && !(state && observedHere(state, part)?.attributes.has_overlay === false)
  );
}

/** Returns a successor that shares a name with a removed node's program. The program counts as a replica of that successor. */
function heirOfNames(
  values: ItemValues,
  program: Instance,
  members: readonly Member[],
): Instance | undefined {
  const { handover } = program;
  return handover &&
    members.map(({ instance }) => instance).find((each) =>
      each.want === "running" && handover.successors.includes(partsOfInstanceId(each.id).node) &&
      aliasesOf(values, each).some((name) => aliasesOf(values, program).includes(name))
    );
}

function aliasesOf(values: ItemValues, instance: Instance): JsonObject[string][] {
  const { aliases } = instance.handover ?? values.properties(instance).json;
  return [partsOfInstanceId(instance.id).node, ...Array.isArray(aliases) ? aliases : []];
}
