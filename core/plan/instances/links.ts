import { type Clout, type Edge, hasType } from "../../clout/mod.ts";
import { isInside } from "../graph/inside.ts";
import { type Instance, isVisibleTo } from "./instance.ts";
import { followsOf } from "../graph/node_kinds.ts";
import { reservesType } from "../graph/sites.ts";

/** A graph with its placed instances. */
export interface PlacedGraph {
  readonly clout: Clout;
  readonly instances: readonly Instance[];
}

/** Whether a relationship targets all replicas of a node. Its type then has the metadata `khutulun.leads_to: all`. */
export function targetsAllReplicas({ metadata }: Pick<Edge, "metadata">): boolean {
  return metadata.get("khutulun.leads_to") === "all";
}

/**
 * Chooses the target instance of a requirement.
 *
 * An entry in `links` wins. Otherwise instances on the same host are preferred, then the same index, then round robin.
 * A tombstone is chosen only if there is no other instance, or if the source is being removed too, and runs inside the
 * tombstone or still serves on its port.
 */
export function targetOf(
  source:
    & Pick<Instance, "host" | "index" | "links">
    & Partial<Pick<Instance, "want" | "surge" | "handsOver">>,
  edge: Edge,
  replicas: readonly Instance[],
): Instance | undefined {
  const all = replicas.filter((each) => isVisibleTo(source, each));
  const wanted = all.filter((each) => each.want !== "absent");
  const named = source.links?.[linkKey(edge)];
  if (
    source.want === "absent" && (isInside(edge) || source.handsOver && hasType(edge, reservesType))
  ) {
    const around = all.find(({ id, index, host, want }) =>
      want === "absent" && host === source.host &&
      (named === undefined ? index === source.index : id === named)
    );
    if (around) return around;
  }
  const kept = named === undefined ? undefined : wanted.find(({ id }) => id === named);
  if (kept) return kept;
  const candidates = wanted.length > 0 ? wanted : all;
  const near = candidates.filter((each) => each.host === source.host);
  const from = near.length > 0 ? near : candidates;
  return from.find((each) => each.index === source.index) ?? from[source.index % from.length];
}

/** An instance whose requirement gets a different target. */
export interface Relinked {
  readonly source: string;
  /** A phrase for the plan: `its requirement "connection" changes from db-0 to db-1`. */
  readonly reason: string;
}

/**
 * Keeps each requirement on its previous target, so that a client is not restarted when a closer replica appears. The
 * target is chosen again if the client moves, or if the target is stopped or stranded while other replicas serve. A
 * target with its own data is always kept, because other replicas lack that data.
 *
 * Returns the instances, with `links` set for non-default targets, and the list of retargeted instances.
 */
export function keepLinks(
  after: PlacedGraph,
  before: PlacedGraph | undefined,
  /** The ids of the replicas that have their own data. */
  withData: ReadonlySet<string> = new Set(),
): { readonly instances: readonly Instance[]; readonly relinked: readonly Relinked[] } {
  if (before === undefined) return { instances: after.instances, relinked: [] };
  const [now, then] = [byVertex(after.instances), byVertex(before.instances)];
  const known = new Map(
    before.instances.filter(({ want }) => want !== "absent").map((each) => [each.id, each]),
  );
  const relinked: Relinked[] = [];
  const instances = after.instances.map((instance) => {
    const old = known.get(instance.id);
    const links: Record<string, string> = {};
    for (const edge of after.clout.vertexes.get(instance.vertex)?.edges ?? []) {
      if (targetsAllReplicas(edge)) continue; // The relationship targets all replicas.
      const vertex = after.clout.vertexes.get(edge.target);
      // Followers and enclosing instances are fixed targets.
      if (vertex === undefined || followsOf(vertex) !== undefined || isInside(edge)) {
        continue;
      }
      const all = now.get(edge.target) ?? [];
      const last = old && lastTarget(old, edge, before.clout, then);
      const hasMoved = old?.host !== instance.host;
      const chosen = chooseTarget(instance, edge, all, { id: last, hasMoved, withData });
      if (chosen === undefined) continue;
      if (chosen.id !== targetOf(instance, edge, all)?.id) links[linkKey(edge)] = chosen.id;
      if (last !== undefined && chosen.id !== last) {
        const reason = `its requirement "${edge.name}" changes from ${last} to ${chosen.id}`;
        relinked.push({ source: instance.id, reason });
      }
    }
    return Object.keys(links).length > 0
      ? { ...instance, links: { ...instance.links, ...links } }
      : instance;
  });
  return { instances, relinked };
}

/** Returns the previous target of a requirement if it is still suitable, or else a new target. */
function chooseTarget(
  source: Instance,
  edge: Edge,
  all: readonly Instance[],
  last: {
    readonly id?: string;
    readonly hasMoved: boolean;
    readonly withData: ReadonlySet<string>;
  },
): Instance | undefined {
  const wanted = all.filter((each) => each.want !== "absent" && isVisibleTo(source, each));
  const serving = wanted.filter(serves);
  const open = !serves(source) || serving.length === 0 ? all : serving;
  const kept = wanted.find((each) =>
    each.id === last.id && (last.withData.has(each.id) || !last.hasMoved && open.includes(each))
  );
  return kept ?? targetOf(source, edge, open);
}

/** Whether an instance should be running and is not stranded. A temporary stop for a data export counts as running. */
function serves({ want, stopped, stranded }: Instance): boolean {
  return !stranded && (want === "running" || stopped?.hold !== undefined);
}

function lastTarget(
  old: Instance,
  { name, index }: Edge,
  clout: Clout,
  instances: ReadonlyMap<string, readonly Instance[]>,
): string | undefined {
  const edge = clout.vertexes.get(old.vertex)?.edges.find((each) =>
    each.name === name && each.index === index
  );
  return edge && targetOf(old, edge, instances.get(edge.target) ?? [])?.id;
}

/** Returns the key of a requirement in `Instance.links`. */
export function linkKey({ name, index }: Pick<Edge, "name" | "index">): string {
  return `${name}.${index}`;
}

function byVertex(instances: readonly Instance[]): ReadonlyMap<string, readonly Instance[]> {
  return Map.groupBy(instances, ({ vertex }) => vertex);
}
