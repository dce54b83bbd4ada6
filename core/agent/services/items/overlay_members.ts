/** Describes the other hosts of an elastic network to the network's plugin. */
import type { JsonObject } from "../../../base/mod.ts";
import { type Instance, partsOfInstanceId, subnetClaim } from "../../../plan/mod.ts";
import { runningPhases } from "../state/current_status.ts";
import {
  isRemoved,
  isUnprovenSurge,
  observedHere,
  servingPhaseOf,
} from "../state/service_state.ts";
import type { ItemValues } from "./item_values.ts";

/** The claim with a container's offset in its host's block of addresses. */
const addressClaim = "network-address";

/** A container or pod on the network, with the network's instance on the same host. */
interface Member {
  readonly instance: Instance;
  readonly part: Instance;
  readonly number: number;
}

/**
 * Returns the property `overlay` for an instance of an elastic network, or no property for other instances.
 *
 * - `peers`: the addresses of the network's other hosts. `leavingPeers` have yet to remove the network.
 * - `members`: the containers on those hosts. `isWanted` depends only on the graph, whereas `isListed` also depends on
 *   the reported phases, and determines the DNS answers.
 */
export function overlayProperties(values: ItemValues, network: Instance): JsonObject {
  if (!hasSubnet(network) || network.want === "absent") return {};
  const { addresses, instances, nameOf, state } = values.snapshot;
  const parts = instances.filter((each) =>
    each.vertex === network.vertex && hasSubnet(each) &&
    !(each.want === "absent" && state && (isRemoved(state, each) || state.away.has(each.host)))
  );
  const others = parts.filter(({ host }) => host !== network.host);
  const peers = (isLeaving: boolean) =>
    others.filter(({ want }) => (want === "absent") === isLeaving)
      .flatMap(({ host }) => addresses.get(host) ?? []);
  const members = others.length === 0 ? [] : membersOf(values, parts);
  // A container with `may_exit` stays ready after its exit.
  const hasExited = (instance: Instance) =>
    state !== undefined && servingPhaseOf(state, instance) === "ready" &&
    observedHere(state, instance)?.attributes.exited === true;
  const running = new Set(
    members.filter(({ instance }) =>
      state && runningPhases.has(servingPhaseOf(state, instance)) && !hasExited(instance) &&
      !isUnprovenSurge(state, instance)
    ),
  );
  const runningNodes = new Set([...running].map(({ instance }) => instance.vertex));
  const remote = members.filter(({ part }) => part.host !== network.host).map((member) => {
    const { instance, part, number } = member;
    const { aliases } = values.properties(instance).json;
    const isWanted = instance.want === "running";
    return {
      name: nameOf(instance.id),
      aliases: [partsOfInstanceId(instance.id).node, ...Array.isArray(aliases) ? aliases : []],
      part: part.id,
      number,
      isWanted,
      // Fail open if no replica is known to run, because a report can arrive after the first query.
      isListed: running.has(member) ||
        isWanted && !hasExited(instance) && !runningNodes.has(instance.vertex),
    };
  });
  return { overlay: { peers: peers(false), leavingPeers: peers(true), members: remote } };
}

/** Returns the members that should run, and the moved members that serve until their replacement is ready. */
function membersOf({ snapshot }: ItemValues, parts: readonly Instance[]): Member[] {
  const partOn = new Map(parts.map((each) => [each.host, each]));
  return snapshot.instances.flatMap((instance) => {
    const part = partOn.get(instance.host);
    const claim = instance.claims.find(({ name }) => name === addressClaim);
    const edges = snapshot.clout.vertexes.get(instance.vertex)?.edges ?? [];
    const isMember = part && claim && (instance.want === "running" || instance.handsOver) &&
      edges.some(({ target }) => target === part.vertex);
    return isMember ? [{ instance, part, number: Number(claim.key) }] : [];
  });
}

function hasSubnet({ claims }: Instance): boolean {
  return claims.some(({ kind }) => kind === subnetClaim);
}
