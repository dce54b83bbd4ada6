import { type Problem, problem } from "../../base/mod.ts";
import { type Clout, CloutIndex, isInactiveTarget, type Vertex } from "../../clout/mod.ts";
import { isCertificate } from "../graph/certificates.ts";
import { type ExistingReplicas, replicasOnHosts } from "./each_host.ts";
import { externalNodeOf } from "../graph/external_nodes.ts";
import { insideEdges, insideProblem } from "../graph/inside.ts";
import type { Instance } from "./instance.ts";
import { instanceId } from "./names.ts";
import { topologicalOrder } from "../graph/dependency_order.ts";
import { type PlacementPolicies, readPolicies } from "../policies/placement_policies.ts";
import { hasDerivedCount, replicaRange, type Scale, scaleProblems } from "./scale.ts";
import { followsOf } from "../graph/node_kinds.ts";

/** A desired instance that has no host yet. */
export interface WantedInstance {
  readonly id: string;
  readonly vertex: Vertex;
  readonly index: number;
  /** Whether the instance is above its Redundancy minimum, so that the service can run without it. */
  readonly isOptional: boolean;
  /** The id of the instance whose host and index this instance shares. */
  readonly follows?: string;
  /** For an `each_host` node, the host that the instance belongs to. */
  readonly home?: string;
  /** See `Instance.surge`. */
  readonly surge?: string;
}

/** A node that has instances on the hosts of the instances that use it. */
export interface HostFollower {
  readonly vertex: Vertex;
  /** The ids of the vertexes that use the node. */
  readonly users: readonly string[];
}

/** The instances that a graph and its policies require, before placement. */
export interface Wanted {
  /** In graph order, then by index. Nested instances and followers come after the instance that they belong to. */
  readonly instances: readonly WantedInstance[];
  readonly hostFollowers: readonly HostFollower[];
  readonly problems: readonly Problem[];
}

/**
 * Expands a graph into its desired instances.
 *
 * - An ordinary vertex has one instance, the number set by its Redundancy policy, or one instance per host.
 * - A node that follows instances (a port) has one instance per using instance, with the same index.
 * - A node that runs inside another node has one instance per instance of the outer node.
 * - A node that follows hosts (a directory) is expanded after its users are placed.
 *
 * `surges` has the index of the surge replica of each node that gets one.
 */
export function instantiate(
  index: CloutIndex,
  policies: PlacementPolicies,
  scale: Scale = {},
  known: ExistingReplicas = noExistingReplicas,
  surges: ReadonlyMap<string, number> = new Map(),
): Wanted {
  const problems: Problem[] = scaleProblems(index, policies, scale);
  const byVertex = new Map<string, readonly WantedInstance[]>();
  const followers: Vertex[] = [];
  const inner: Vertex[] = [];
  const hostFollowers: HostFollower[] = [];
  for (const vertex of index.clout.vertexes.values()) {
    if (vertex.substitution) continue; // The substituting nodes implement this vertex.
    if (externalNodeOf(vertex)) continue; // The instances belong to another service.
    if (isCertificate(vertex)) continue;
    const follows = followsOf(vertex);
    if (follows === "instance") followers.push(vertex);
    else if (follows === "host") hostFollowers.push({ vertex, users: usersOf(index, vertex) });
    else if (insideEdges(vertex).length > 0) inner.push(vertex);
    else if (policies.eachHost.has(vertex.name)) {
      byVertex.set(vertex.id, instancesOnHosts(vertex, policies, known));
    } else {
      const own = ownInstances(vertex, policies, scale[vertex.name]);
      byVertex.set(vertex.id, [...own, ...surgeInstances(vertex, surges.get(vertex.name))]);
    }
    const isCounted = policies.redundancy.has(vertex.name) || policies.eachHost.has(vertex.name);
    if (isCounted && hasDerivedCount(vertex)) problems.push(cannotBeCounted(vertex));
  }
  followTargets(inner, byVertex, problems);
  const followed = followInstances(index, followers, byVertex, problems);
  const own = [...byVertex.values()].flat();
  return { instances: [...own, ...followed], hostFollowers, problems };
}

function ownInstances(
  vertex: Vertex,
  policies: PlacementPolicies,
  scaled: number | undefined,
): WantedInstance[] {
  const redundancy = replicaRange(policies.redundancy.get(vertex.name), scaled);
  if (!redundancy) {
    const id = instanceId(vertex.name, vertex.index);
    return [{ id, vertex, index: vertex.index, isOptional: false }];
  }
  return Array.from({ length: redundancy.max }, (_, index) => ({
    id: instanceId(vertex.name, index),
    vertex,
    index,
    isOptional: index >= redundancy.min,
  }));
}

function surgeInstances(vertex: Vertex, index: number | undefined): WantedInstance[] {
  if (index === undefined) return [];
  const { name } = vertex;
  return [{ id: instanceId(name, index), vertex, index, isOptional: true, surge: name }];
}

/** Returns the minimum replica count of each node template that has a Redundancy policy or was scaled. */
export function minimumReplicas(clout: Clout, scale: Scale = {}): ReadonlyMap<string, number> {
  const { redundancy } = readPolicies(new CloutIndex(clout));
  const names = new Set([...redundancy.keys(), ...Object.keys(scale)]);
  return new Map([...names].map((name) => [
    name,
    replicaRange(redundancy.get(name), scale[name])!.min,
  ]));
}

/** Whether a node has fewer instances than its maximum, because a placement found no room for an optional replica. */
export function lacksReplicas(
  clout: Clout,
  instances: readonly Pick<Instance, "vertex" | "want">[],
  scale: Scale = {},
): boolean {
  const { redundancy } = readPolicies(new CloutIndex(clout));
  return [...redundancy].some(([name, policy]) => {
    const placed = instances.filter(({ vertex, want }) =>
      want !== "absent" && clout.vertexes.get(vertex)?.name === name
    );
    return placed.length < replicaRange(policy, scale[name])!.max;
  });
}

function instancesOnHosts(
  vertex: Vertex,
  policies: PlacementPolicies,
  known: ExistingReplicas,
): WantedInstance[] {
  return replicasOnHosts(vertex, policies, known).map(({ index, host, isOptional }) => ({
    ...{ id: instanceId(vertex.name, index), vertex, index, isOptional },
    home: host,
  }));
}

const noExistingReplicas: ExistingReplicas = {
  hosts: new Map(),
  instances: new Map(),
  tombstones: [],
  held: new Map(),
};

/** Adds the instances of nested nodes, from the outside in. */
function followTargets(
  inner: readonly Vertex[],
  byVertex: Map<string, readonly WantedInstance[]>,
  problems: Problem[],
): void {
  const byTemplate = Map.groupBy(inner, ({ name }) => name);
  const templateOf = new Map(inner.map(({ id, name }) => [id, name]));
  const targetsOf = (vertex: Vertex) => [
    ...new Set(insideEdges(vertex).map(({ target }) => target)),
  ];
  // Nodes in a cycle get no instances. The dependency check rejects such a plan.
  const { order } = topologicalOrder(
    [...byTemplate.keys()],
    (template) =>
      byTemplate.get(template)!.flatMap(targetsOf).flatMap((id) => templateOf.get(id) ?? []),
  );
  for (const template of order) {
    const instances = byTemplate.get(template)!.flatMap((vertex): WantedInstance[] => {
      const [target, ...others] = targetsOf(vertex);
      const around = byVertex.get(target);
      if (around === undefined || others.length > 0) {
        const why = others.length > 0
          ? `It requires ${[target, ...others].map((id) => `"${id}"`).join(" and ")}`
          : `"${target}" has no instances of its own`;
        problems.push(insideProblem(vertex, why));
        return [];
      }
      return around.map(({ id, index, isOptional, surge }) => ({
        ...{ id: instanceId(template, index), vertex, index, isOptional },
        ...(surge !== undefined && { surge }),
        follows: id,
      }));
    });
    const distinct = Map.groupBy(withDistinctIds(instances), ({ vertex }) => vertex.id);
    for (const [id, each] of distinct) byVertex.set(id, each);
  }
}

/** Returns the ids of the vertexes that have an edge to `vertex`. */
function usersOf(index: CloutIndex, vertex: Vertex): string[] {
  return [...new Set(index.incoming(vertex.id).map(({ source }) => source.id))];
}

function followInstances(
  index: CloutIndex,
  followers: readonly Vertex[],
  byVertex: ReadonlyMap<string, readonly WantedInstance[]>,
  problems: Problem[],
): WantedInstance[] {
  const byTemplate = new Map<string, WantedInstance[]>();
  for (const vertex of followers) {
    const users = usersOf(index, vertex).filter((id) => byVertex.has(id));
    if (users.length === 0 && !isInactiveTarget(index.clout, vertex.name)) {
      problems.push(followsNothing(vertex));
    }
    const leaders = users.flatMap((id) => byVertex.get(id)!);
    const templates = new Set(leaders.map((leader) => leader.vertex.name));
    if (templates.size > 1) problems.push(followsMany(vertex, [...templates]));
    const instances = byTemplate.get(vertex.name) ?? [];
    byTemplate.set(vertex.name, instances);
    for (const { index, id, isOptional, surge } of leaders) {
      const own = {
        id: instanceId(vertex.name, index),
        index,
        ...(surge !== undefined && { surge }),
      };
      instances.push({ ...own, vertex, isOptional, follows: id });
    }
  }
  return [...byTemplate.values()].flatMap(withDistinctIds);
}

/** If several vertexes of one template follow the same instance, includes the vertex index to make the ids unique. */
function withDistinctIds(instances: readonly WantedInstance[]): readonly WantedInstance[] {
  if (new Set(instances.map(({ id }) => id)).size === instances.length) return instances;
  return instances.map((each) => {
    const index = each.index * each.vertex.count + each.vertex.index;
    return { ...each, index, id: instanceId(each.vertex.name, index) };
  });
}

function cannotBeCounted(vertex: Vertex): Problem {
  return problem("PLAN_POLICY", {
    what: `Cannot give node "${vertex.id}" its own number of instances`,
    why: "The node's number of instances is determined by the nodes that it belongs to",
    fix: "Give the policy to those nodes instead",
  });
}

function followsNothing(vertex: Vertex): Problem {
  return problem("PLAN_FOLLOWS", {
    severity: "warning",
    what: `Node "${vertex.id}" has no instances`,
    why: "This type of node gets instances only if another node requires it, and no node does",
    fix: `Require it from a node (requirements), or remove it from the template`,
  });
}

function followsMany(vertex: Vertex, templates: readonly string[]): Problem {
  return problem("PLAN_FOLLOWS", {
    what: `Node "${vertex.id}" belongs to several nodes`,
    why: `It can belong to only one node, but ${
      templates.map((name) => `"${name}"`).join(", ")
    } require it`,
    fix: "Create a separate node for each of them",
  });
}
