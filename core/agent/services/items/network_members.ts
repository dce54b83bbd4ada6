/**
 * Decides to which replicas the DNS names on a container network lead. Every host derives that from the hosts' statuses.
 *
 * A name leads to the replicas that are ready and not draining. If the network has no such replica, the name fails open.
 */
import type { Clout, Vertex } from "../../../clout/mod.ts";
import { type Instance, outermost, scheduleOf, subnetClaim } from "../../../plan/mod.ts";
import { runningPhases } from "../state/current_status.ts";
import {
  isDraining,
  isRemoved,
  isUnprovenSurge,
  observedHere,
  type ServiceState,
  servingPhaseOf,
} from "../state/service_state.ts";

/** A service's graph. Without `state`, no replica is known to run. */
interface Service {
  readonly clout: Clout;
  readonly instances: readonly Instance[];
  readonly state?: ServiceState;
}

/** A container or pod on a network. */
export interface Member {
  readonly instance: Instance;
  /** The network's instance on the member's host. */
  readonly part: Instance;
  /** The member accepts new requests on this network. */
  readonly serves: boolean;
  /** The member runs, and has not been replaced. */
  readonly runs: boolean;
  /** A container with `may_exit` stays ready after its exit. */
  readonly hasExited: boolean;
  /** The member's current version is not on this network. */
  readonly isElsewhere?: boolean;
}

/** Whether a node is a container network with a DNS server. */
export function resolvesNames(vertex: Vertex | undefined): boolean {
  return vertex?.metadata.get("khutulun.hosts") === "one" &&
    vertex.properties.get("across_hosts") !== true;
}

export function hasSubnet({ claims }: Instance): boolean {
  return claims.some(({ kind }) => kind === subnetClaim);
}

/** Returns the instances of a network that can have members, apart from the instances that a host has removed. */
export function partsOf({ instances, state }: Service, vertex: string): Instance[] {
  return instances.filter((each) =>
    each.vertex === vertex &&
    !(each.want === "absent" && state && (isRemoved(state, each) || state.away.has(each.host)))
  );
}

/** Returns the members on the hosts of `parts`, including the old replicas that are still on the network. */
export function membersOf(service: Service, parts: readonly Instance[]): Member[] {
  const { clout, instances, state } = service;
  const partOn = new Map(parts.map((each) => [each.host, each]));
  const byHost = Map.groupBy(instances, ({ host }) => host);
  return instances.flatMap((instance): Member[] => {
    const part = partOn.get(instance.host);
    const vertex = clout.vertexes.get(instance.vertex);
    const { handover } = instance;
    if (
      !part || !vertex && !handover ||
      instance.want === "absent" && state && isRemoved(state, instance)
    ) {
      return [];
    }
    const local = byHost.get(instance.host)!;
    const networks = local.filter((each) =>
      resolvesNames(clout.vertexes.get(each.vertex)) &&
      (handover?.uses.includes(each.id) ??
        vertex!.edges.some(({ target }) => target === each.vertex))
    );
    if (!networks.includes(part) && !(state && hasJoined(state, instance, part))) return [];
    if (!state) return [{ instance, part, serves: false, runs: false, hasExited: false }];
    const hasExited = servingPhaseOf(state, instance) === "ready" &&
      observedHere(state, instance)?.attributes.exited === true;
    const runs = (instance.want === "running" || instance.handsOver === true) && !hasExited &&
      runningPhases.has(servingPhaseOf(state, instance)) && !isUnprovenSurge(state, instance);
    const isElsewhere = hasJoined(state, instance, part) === false;
    const serves = runs && !isElsewhere &&
      withPrograms(clout, local, instance).every((each) =>
        servingPhaseOf(state, each) === "ready" && !isDraining(state, each) &&
        !isUnprovenSurge(state, each)
      );
    return [{ instance, part, serves, runs, hasExited, isElsewhere }];
  });
}

/** Returns the instances of the networks on which a name may lead to a replica, or to the replica's pod. */
export function networksListing(state: ServiceState, replica: Instance): Instance[] {
  const service = { clout: state.graph!.spec.clout, instances: state.instances, state };
  const { vertexes } = service.clout;
  const vertex = vertexes.get(replica.vertex);
  if (vertex ? scheduleOf(vertex) !== undefined : !replica.handover) return [];
  const root = vertex && outermost(service.clout, vertex);
  const member = state.instances.find((each) =>
    each.vertex === root?.id && isBeside(each, replica)
  );
  return state.instances.filter((part) =>
    part.host === replica.host && resolvesNames(vertexes.get(part.vertex)) &&
    (root?.edges.some(({ target }) => target === part.vertex) ||
      replica.handover?.uses.includes(part.id) ||
      member !== undefined && hasJoined(state, member, part))
  ).flatMap((part) => hasSubnet(part) ? partsOf(service, part.vertex) : [part])
    .filter((part) =>
      !state.away.has(part.host) &&
      (part.want === "running" || part.host !== replica.host && staysConnected(state, part))
    );
}

/** Whether a network's instance that a host is removing still reaches the members on all hosts that keep the network. */
export function staysConnected(state: ServiceState, part: Instance): boolean {
  if (part.want !== "absent" || !hasSubnet(part)) return false;
  const staying = state.instances.filter(({ vertex, want }) =>
    vertex === part.vertex && want === "running"
  );
  return staying.length > 0 &&
    [part, ...staying].every((each) => observedHere(state, each)?.attributes.has_overlay === true);
}

/**
 * Whether the current version of a container is on a network. Returns `undefined` if its host has not reported that. A host reports
 * a network no later than the containers that have joined it.
 */
export function hasJoined(
  state: ServiceState,
  instance: Instance,
  part: Instance,
): boolean | undefined {
  const joined = observedHere(state, instance)?.attributes.joined;
  const name = observedHere(state, part)?.attributes.network_name;
  return Array.isArray(joined) ? joined.some((each) => each === name) : undefined;
}

/** Returns a member and the long-running programs inside it. */
function withPrograms(clout: Clout, local: readonly Instance[], member: Instance): Instance[] {
  return local.filter((each) => {
    const vertex = isBeside(each, member) ? clout.vertexes.get(each.vertex) : undefined;
    return each === member || vertex !== undefined && scheduleOf(vertex) === undefined &&
        each.want === member.want && outermost(clout, vertex).id === member.vertex;
  });
}

/** A nested instance has the host and the index of its pod. */
function isBeside(one: Instance, other: Instance): boolean {
  return one.host === other.host && one.index === other.index;
}
