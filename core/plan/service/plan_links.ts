import type { Clout } from "../../clout/mod.ts";
import type { CurrentService } from "./current_service.ts";
import { type FollowerPlace, linksToFollowers } from "../instances/host_followers.ts";
import { insideEdges } from "../graph/inside.ts";
import type { Instance } from "../instances/instance.ts";
import type { WantedInstance } from "../instances/instantiate.ts";
import { keepLinks, linkKey, type PlacedGraph, targetOf } from "../instances/links.ts";
import type { InstanceChange } from "./service_plan.ts";

interface Planned {
  readonly instances: readonly Instance[];
  readonly changes: readonly InstanceChange[];
}

/**
 * Resolves the target of each requirement: the instance's own follower, its enclosing instance, or else the previous
 * target.
 */
export function planLinks(
  clout: Clout,
  { instances, changes }: Planned,
  { followers, wanted, held }: {
    readonly followers: ReadonlyMap<string, readonly FollowerPlace[]>;
    readonly wanted: readonly WantedInstance[];
    readonly held: CurrentService["held"];
  },
  before: PlacedGraph | undefined,
): Planned {
  const toFollowers = linksToFollowers(clout, instances, followers);
  const outwards = linksInside(clout, instances, wanted);
  const linked = instances.map((each) => {
    const own = { ...toFollowers.get(each.id), ...outwards.get(each.id) };
    return Object.keys(own).length > 0 ? { ...each, links: { ...each.links, ...own } } : each;
  });
  const kept = keepLinks({ clout, instances: linked }, before, replicasWithData(wanted, held));
  const relinked = Map.groupBy(kept.relinked, ({ source }) => source);
  return {
    instances: kept.instances,
    changes: changes.map((each) => {
      const reasons = relinked.get(each.id)?.map(({ reason }) => reason);
      if (reasons === undefined) return each;
      const change = each.change === "unchanged" ? "update" : each.change;
      return { ...each, change, reasons: [...each.reasons, ...reasons] };
    }),
  };
}

/**
 * Returns the ids of the instances that have data or enclose an instance with data. `each_host` instances are excluded,
 * because they serve only their own host.
 */
function replicasWithData(
  wanted: readonly WantedInstance[],
  held: CurrentService["held"],
): ReadonlySet<string> {
  const known = new Map(wanted.map((each) => [each.id, each]));
  const found = new Set(held.keys());
  // Iterating a Set also visits the elements added during the loop.
  for (const id of found) {
    const { follows, home } = known.get(id) ?? {};
    if (follows !== undefined) found.add(follows);
    if (home !== undefined) found.delete(id);
  }
  return found;
}

/**
 * Returns explicit links from nested instances to their enclosing instances, for the cases in which `targetOf` would
 * choose a different instance.
 */
function linksInside(
  clout: Clout,
  instances: readonly Instance[],
  wanted: readonly WantedInstance[],
): ReadonlyMap<string, NonNullable<Instance["links"]>> {
  const around = new Map(wanted.map(({ id, follows }) => [id, follows]));
  const byVertex = Map.groupBy(instances, ({ vertex }) => vertex);
  return new Map(instances.flatMap((instance) => {
    const [edge] = insideEdges(clout.vertexes.get(instance.vertex)!);
    const target = edge && around.get(instance.id);
    if (target === undefined) return [];
    const defaultTarget = targetOf(instance, edge, byVertex.get(edge.target) ?? []);
    return defaultTarget?.id === target
      ? []
      : [[instance.id, { [linkKey(edge)]: target }] as const];
  }));
}
