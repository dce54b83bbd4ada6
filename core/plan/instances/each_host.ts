/** `each_host` nodes, which run one replica on every matching host, like a Kubernetes DaemonSet. */
import { type Clout, CloutIndex, type Vertex } from "../../clout/mod.ts";
import { whyNotSelected } from "../placement/eligibility.ts";
import type { HeldData } from "./held_data.ts";
import { outermost } from "../graph/inside.ts";
import type { Instance } from "./instance.ts";
import type { HostInventory } from "../placement/inventory.ts";
import { partsOfInstanceId } from "./names.ts";
import {
  type PlacementPolicies,
  readPolicies,
  type SelectorPolicy,
} from "../policies/placement_policies.ts";
import { isProgram } from "../graph/node_kinds.ts";

/** The host fields that determine whether a host gets a replica of an `each_host` node. */
export type EachHostCandidate = Pick<
  HostInventory,
  "id" | "name" | "labels" | "liveness" | "isLost" | "isDraining" | "isCordoned" | "usedLocally"
>;

/** The replica of an `each_host` node on one host. */
export interface HostReplica {
  readonly index: number;
  readonly host: string;
  /** The plan succeeds even if this replica cannot be placed, because the replica is new or its host is unreachable. */
  readonly isOptional: boolean;
}

/** The existing state from which each host's replica index is derived. */
export interface ExistingReplicas {
  readonly hosts: ReadonlyMap<string, EachHostCandidate>;
  /** The desired instances, by id. */
  readonly instances: ReadonlyMap<string, Instance>;
  /** The instances that their hosts have not removed yet. */
  readonly tombstones: readonly Instance[];
  /** The hosts on which each instance has data, by instance id. */
  readonly held: ReadonlyMap<string, readonly Pick<HeldData, "host">[]>;
}

/**
 * Returns one replica of an `each_host` node for every host that its policies allow.
 *
 * A host that is down keeps its replica, or gets a replica that starts when the host returns. Replicas never fail over.
 * A host that had a replica before gets the same index, and thus the same data.
 */
export function replicasOnHosts(
  { id: vertex, name }: Pick<Vertex, "id" | "name">,
  { placement }: Pick<PlacementPolicies, "placement">,
  known: ExistingReplicas,
): HostReplica[] {
  const there = [...known.instances.values()].filter((each) => each.vertex === vertex);
  const isThere = new Set(there.map(({ host }) => host));
  const selectors = selectorsOf(name, placement);
  const hosts = [...known.hosts.values()].filter((each) =>
    shouldHaveReplica(each, name, selectors, isThere.has(each.id))
  );
  const written = [...known.held].map(([id, [{ host }]]) => ({ ...partsOfInstanceId(id), host }));
  const indexes = indexesOf(hosts.map(({ id }) => id), [
    ...there,
    ...written.filter(({ node }) => node === name),
    ...known.tombstones.filter((each) => each.vertex === vertex),
  ]);
  // If the node has no replica yet, at least one replica must be placed.
  const isOptional = selectors.some((each) => each.isOptional);
  const first = hosts.some(({ id }) => isThere.has(id))
    ? undefined
    : hosts.find(({ liveness }) => liveness === "alive");
  return hosts.map(({ id: host, liveness }) => ({
    index: indexes.get(host)!,
    host,
    isOptional: isOptional || liveness !== "alive" || !(isThere.has(host) || host === first?.id),
  }));
}

/** Returns the replica index for each host: the host's current or previous index, or else an unused index. */
function indexesOf(
  hosts: readonly string[],
  earlier: readonly { readonly index: number; readonly host: string }[],
): ReadonlyMap<string, number> {
  const taken = new Set<number>();
  const indexes = new Map<string, number>();
  for (const { index, host } of earlier) {
    if (!taken.has(index) && !indexes.has(host)) indexes.set(host, index);
    taken.add(index);
  }
  let next = 0;
  for (const host of hosts) {
    if (indexes.has(host)) continue;
    while (taken.has(next)) next++;
    indexes.set(host, next++);
  }
  return indexes;
}

function shouldHaveReplica(
  host: EachHostCandidate,
  node: string,
  selectors: readonly SelectorPolicy[],
  isThere: boolean,
): boolean {
  if (host.liveness === "left" || host.isLost) return false;
  if (host.liveness === "dead" && selectors.some(({ isOptional }) => isOptional)) return false;
  if (host.isDraining && !(isThere && host.usedLocally?.includes(node))) return false;
  return (isThere || !host.isCordoned) &&
    selectors.every((each) => whyNotSelected(host, each) === undefined);
}

function selectorsOf(template: string, all: readonly SelectorPolicy[]): SelectorPolicy[] {
  return all.filter(({ templates }) => templates.includes(template));
}

/** Returns the names of the `each_host` node templates. */
export function nodesOnEachHost(clout: Clout): readonly string[] {
  // Fast path: most graphs have no `each_host` policy.
  const isOne = clout.service.policies.some(({ properties }) =>
    properties.get("each_host") === true
  );
  return isOne ? [...readPolicies(new CloutIndex(clout)).eachHost.keys()] : [];
}

/** Returns the names of the `each_host` node templates whose replicas serve only their own host. */
export function hostLocalNodes(clout: Clout): ReadonlySet<string> {
  const isOne = clout.service.policies.some(({ properties }) =>
    properties.get("host_local") === true
  );
  return isOne ? readPolicies(new CloutIndex(clout)).hostLocal : new Set();
}

/**
 * Whether the service must be replanned because a host lacks a replica of an `each_host` node, or has a replica that it
 * should not have.
 */
export function needsEachHostReplan(
  clout: Clout,
  instances: readonly Instance[],
  host: EachHostCandidate,
): boolean {
  const nodes = nodesOnEachHost(clout);
  if (nodes.length === 0) return false;
  const index = new CloutIndex(clout);
  const { placement } = readPolicies(index);
  return nodes.some((name) => {
    const ids = index.ofTemplate(name).map(({ id }) => id);
    const isThere = instances.some((each) =>
      each.host === host.id && each.want !== "absent" && ids.includes(each.vertex)
    );
    return shouldHaveReplica(host, name, selectorsOf(name, placement), isThere) !== isThere;
  });
}

/** Whether a failover from these hosts can start no program, because each program runs on each host or only on these hosts. */
export function isImmovable(
  clout: Clout,
  instances: readonly Instance[],
  downHosts: ReadonlySet<string>,
): boolean {
  if (clout.service.policies.length === 0) return false;
  const { eachHost, placement } = readPolicies(new CloutIndex(clout));
  return instances.flatMap(({ vertex }) => clout.vertexes.get(vertex) ?? []).filter(isProgram)
    .every((vertex) => {
      const { name } = outermost(clout, vertex);
      return eachHost.has(name) ||
        selectorsOf(name, placement).some(({ hosts }) =>
          hosts.length > 0 && hosts.every((each) => downHosts.has(each))
        );
    });
}

/**
 * Returns the instances that may need a failover. A host is skipped if all its instances are already stranded and all
 * its programs belong to `each_host` nodes.
 */
export function failoverCandidates(
  clout: Clout,
  instances: readonly Instance[],
): readonly Instance[] {
  const nodes = nodesOnEachHost(clout);
  if (nodes.length === 0) return instances;
  const mayMove = ({ vertex: id, stranded }: Instance) => {
    const vertex = clout.vertexes.get(id);
    return !stranded ||
      isProgram(vertex) && !nodes.includes(outermost(clout, vertex!).name);
  };
  const wanted = instances.filter(({ want }) => want !== "absent");
  const hosts = new Set(wanted.filter(mayMove).map(({ host }) => host));
  return wanted.filter(({ host }) => hosts.has(host));
}
