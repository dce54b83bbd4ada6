import { type Problem, problem } from "../base/mod.ts";
import { type Clout, CloutIndex, type Vertex } from "../clout/mod.ts";
import { isCertificate } from "./certificates.ts";
import { copiesOnHosts, type KnownCopies } from "./each_host.ts";
import { standsFor } from "./elsewhere.ts";
import { followsOf } from "./follows.ts";
import { insideEdges, insideProblem } from "./inside.ts";
import { instanceId } from "./names.ts";
import { topologicalOrder } from "./order.ts";
import { type PlacementPolicies, readPolicies } from "./policies.ts";
import { copiesWanted, isCountedElsewhere, type Scale, scaleProblems } from "./scale.ts";

/** A copy of a node that should be somewhere. */
export interface WantedInstance {
  readonly id: string;
  readonly vertex: Vertex;
  readonly index: number;
  /** Fewer than all of these still make a service: what is beyond the minimum of its Redundancy. */
  readonly isOptional: boolean;
  /** The instance whose host and index it has. */
  readonly follows?: string;
  /** The host that it is for, where its node has one on each. */
  readonly home?: string;
}

/** A node that has one instance on each host on which one of its users is. */
export interface HostFollower {
  readonly vertex: Vertex;
  /** Ids of the vertexes whose instances use it. */
  readonly users: readonly string[];
}

/** What a graph and its policies want, before any host is chosen. */
export interface Wanted {
  /** In the order of the graph, then by index; those that run inside an instance, or follow it, come after it. */
  readonly instances: readonly WantedInstance[];
  readonly hostFollowers: readonly HostFollower[];
  readonly problems: readonly Problem[];
}

/**
 * Returns the instances that a graph wants.
 *
 * A vertex gives one instance with its own index, as many as its Redundancy says, or one for each host. A node that follows instances (a
 * reserved port) has one for each instance of the nodes that lead to it, with the same index; a node that runs inside another
 * has one for each instance of that; a node that follows hosts (a directory) is counted once its users are placed.
 */
export function instantiate(
  index: CloutIndex,
  policies: PlacementPolicies,
  scale: Scale = {},
  known: KnownCopies = nothingKnown,
): Wanted {
  const problems: Problem[] = scaleProblems(index, policies, scale);
  const byVertex = new Map<string, readonly WantedInstance[]>();
  const followers: Vertex[] = [];
  const inner: Vertex[] = [];
  const hostFollowers: HostFollower[] = [];
  for (const vertex of index.clout.vertexes.values()) {
    if (vertex.substitution) continue; // Realised by the nodes that stand in for it.
    if (standsFor(vertex)) continue; // Another service has its instances.
    if (isCertificate(vertex)) continue;
    const follows = followsOf(vertex);
    if (follows === "instance") followers.push(vertex);
    else if (follows === "host") hostFollowers.push({ vertex, users: usersOf(index, vertex) });
    else if (insideEdges(vertex).length > 0) inner.push(vertex);
    else if (policies.eachHost.has(vertex.name)) {
      byVertex.set(vertex.id, instancesOnHosts(vertex, policies, known));
    } else byVertex.set(vertex.id, ownInstances(vertex, policies, scale[vertex.name]));
    const isCounted = policies.redundancy.has(vertex.name) || policies.eachHost.has(vertex.name);
    if (isCounted && isCountedElsewhere(vertex)) problems.push(cannotBeCounted(vertex));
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
  const redundancy = copiesWanted(policies.redundancy.get(vertex.name), scaled);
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

/** Returns how many copies of each node a service cannot do without, by template, where that was said. */
export function fewestCopies(clout: Clout, scale: Scale = {}): ReadonlyMap<string, number> {
  const { redundancy } = readPolicies(new CloutIndex(clout));
  const names = new Set([...redundancy.keys(), ...Object.keys(scale)]);
  return new Map([...names].map((name) => [
    name,
    copiesWanted(redundancy.get(name), scale[name])!.min,
  ]));
}

function instancesOnHosts(
  vertex: Vertex,
  policies: PlacementPolicies,
  known: KnownCopies,
): WantedInstance[] {
  return copiesOnHosts(vertex, policies, known).map(({ index, host, isOptional }) => ({
    ...{ id: instanceId(vertex.name, index), vertex, index, isOptional },
    home: host,
  }));
}

const nothingKnown: KnownCopies = {
  hosts: new Map(),
  instances: new Map(),
  tombstones: [],
  held: new Map(),
};

/** Adds the instances of nodes that run inside others, which have theirs already or run inside others themselves. */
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
  // What is in a circle has no instances: the plan is refused for that.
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
      return around.map(({ id, index, isOptional }) => ({
        ...{ id: instanceId(template, index), vertex, index, isOptional },
        follows: id,
      }));
    });
    const distinct = Map.groupBy(withDistinctIds(instances), ({ vertex }) => vertex.id);
    for (const [id, each] of distinct) byVertex.set(id, each);
  }
}

/** Ids of the vertexes with an edge to this one. */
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
    if (users.length === 0) problems.push(followsNothing(vertex));
    const leaders = users.flatMap((id) => byVertex.get(id)!);
    const templates = new Set(leaders.map((leader) => leader.vertex.name));
    if (templates.size > 1) problems.push(followsMany(vertex, [...templates]));
    const instances = byTemplate.get(vertex.name) ?? [];
    byTemplate.set(vertex.name, instances);
    for (const { index, id, isOptional } of leaders) {
      const own = { id: instanceId(vertex.name, index), index };
      instances.push({ ...own, vertex, isOptional, follows: id });
    }
  }
  return [...byTemplate.values()].flatMap(withDistinctIds);
}

/** Where several vertexes of one template follow the same instance, their own indexes have to tell them apart. */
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
    why: "Its number of instances follows the nodes that it belongs to",
    fix: "Give the policy to those nodes instead",
  });
}

function followsNothing(vertex: Vertex): Problem {
  return problem("PLAN_FOLLOWS", {
    severity: "warning",
    what: `Node "${vertex.id}" has no instances`,
    why: "It runs with the nodes that require it, but no node requires it",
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
