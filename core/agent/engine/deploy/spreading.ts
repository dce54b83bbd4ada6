/**
 * Spreading: a release moves stateless replicas that share a host to other hosts, because it replaces them anyway.
 *
 * Moving replicas take no turns. So a release moves only the replicas that it would update first: the replica that a surge replica
 * replaces, or else one batch of the rolling update. The release is planned again with these moves, and keeps the new plan only if the
 * moves disturb nothing else.
 */
import { type Problem, sameJson } from "../../../base/mod.ts";
import { type Clout, hasType, type Vertex } from "../../../clout/mod.ts";
import { exposesReplicas } from "../../../mesh/mod.ts";
import {
  hasLocalData,
  hasSites,
  type Instance,
  isProgram,
  maxUnavailable,
  partsOfInstanceId,
  readUpdateRules,
  type ServicePlan,
  withNested,
} from "../../../plan/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { reservesType } from "../../services/state/open_ports.ts";
import {
  isDraining,
  type ServiceState,
  servingPhaseOf,
} from "../../services/state/service_state.ts";
import type { PlacementRequest } from "./placement.ts";
import { replaceableNodes } from "./replaced_replicas.ts";

/**
 * Returns the replicas that should move if a host can take them.
 *
 * @param plan The release without spreading.
 * @param restarting The ready instances that the release restarts, by outermost node.
 */
export async function chooseSpread(
  store: Store,
  { state, clout, release }: PlacementRequest,
  plan: ServicePlan,
  restarting: ReadonlyMap<string, readonly Instance[]>,
): Promise<Instance[]> {
  const isSimple =
    state.instances.every(({ onHold, surge, want }) => want === "absent" || !onHold && !surge) &&
    plan.changes.every(({ change }) => change !== "move" && change !== "remove");
  if (release === undefined || !isSimple) return [];
  const rules = readUpdateRules(clout, release.update);
  const chosen = new Map<string, Instance[]>();
  for (const [node, instances] of restarting) {
    const own = plan.instances.filter(({ id, want }) =>
      want === "running" && partsOfInstanceId(id).node === node
    );
    const [surge, replicas] = [own.find(({ surge }) => surge), own.filter(({ surge }) => !surge)];
    const members = withNested(clout, node);
    const mayOverlap = surge
      ? surge.replaces !== undefined
      : members.every((each) =>
        rules.get(each.name)?.order !== "stop-first" && !hasDirectClients(clout, each)
      );
    const isStateless = members.every((each) =>
      !hasLocalData(clout, each) && keepsResources(state, clout, plan, each)
    );
    if (replicas.length < 2 || !mayOverlap || !isStateless) continue;
    const movable = replicas.filter(({ id, placedByUser }) =>
      !placedByUser && instances.some((each) => each.id === id)
    );
    const batch = surge ? 1 : maxUnavailable(replicas.length, rules.get(node)!);
    const crowded = mostCrowded(replicas, movable, (await store.hosts()).length, batch);
    if (crowded.length > 0) chosen.set(node, crowded);
  }
  const nodes = await replaceableNodes(store, state.ref, clout, new Set(chosen.keys()));
  return nodes.flatMap((node) => chosen.get(node)!);
}

/** Picks up to `countMax` of the movable replicas from the hosts with the most replicas, as long as another host has at least two fewer. */
function mostCrowded(
  replicas: readonly Instance[],
  movable: readonly Instance[],
  hostCount: number,
  countMax: number,
): Instance[] {
  const counts = new Map<string, number>();
  for (const { host } of replicas) counts.set(host, (counts.get(host) ?? 0) + 1);
  const fewest = counts.size < hostCount ? 0 : Math.min(...counts.values());
  const left = [...movable];
  const picked: Instance[] = [];
  while (picked.length < countMax) {
    const next = left.sort((a, b) => counts.get(b.host)! - counts.get(a.host)! || a.index - b.index)
      .shift();
    if (next === undefined || counts.get(next.host)! < fewest + 2) break;
    counts.set(next.host, counts.get(next.host)! - 1);
    picked.push(next);
  }
  return picked;
}

/** Whether a node has a port that neither a site nor a relationship leads to, so that its clients must know the replicas' hosts. */
function hasDirectClients(clout: Clout, vertex: Vertex): boolean {
  return vertex.edges.some((edge) => hasType(edge, reservesType)) && !hasSites(clout, vertex) &&
    !clout.vertexes.values().some(({ edges }) =>
      edges.some((edge) => edge.target === vertex.id && exposesReplicas(edge))
    );
}

/** Whether a node keeps its requirements, and its ports, networks and directories do not change. The old replica needs them during the move. */
function keepsResources(
  { graph }: ServiceState,
  clout: Clout,
  { changes, instances }: ServicePlan,
  vertex: Vertex,
): boolean {
  const [before, targets] = [graph?.spec.clout.vertexes.get(vertex.id), vertex].map((each) =>
    each?.edges.map(({ target }) => target)
  );
  const updated = new Set(changes.filter(({ change }) => change === "update").map(({ id }) => id));
  return sameJson(before, targets) &&
    !instances.some((each) =>
      updated.has(each.id) && targets!.includes(each.vertex) &&
      !isProgram(clout.vertexes.get(each.vertex))
    );
}

/** The facts by which the plans with and without spreading are compared. */
interface PlannedRelease {
  readonly service: ServicePlan;
  readonly problems: readonly Problem[];
  readonly restarting: readonly Instance[];
}

/** Whether spreading adds no problem and no restart, and each old replica serves until its replacement is ready. */
export function isHarmless(plain: PlannedRelease, spread: PlannedRelease): boolean {
  const { changes, instances } = spread.service;
  const keptSurges = ({ service }: PlannedRelease): number =>
    service.instances.filter(({ replaces, want }) => replaces && want === "running").length;
  const isKnown = ({ code, what }: Problem): boolean =>
    code === "PLAN_NETWORK_SPANS" ||
    plain.problems.some((each) => each.code === code && each.what === what);
  return spread.problems.every(isKnown) && keptSurges(spread) === keptSurges(plain) &&
    spread.restarting.every(({ id }) => plain.restarting.some((each) => each.id === id)) &&
    changes.every(({ change, id }) =>
      change !== "move" || instances.some((each) => each.id === id && each.handsOver)
    );
}

/**
 * Returns the moved stateless replicas that still serve on their old host, with their ports. A rollback returns them to that host, because the new host may be the
 * cause of the failure.
 */
export function unfinishedMoves(state: ServiceState): Instance[] {
  const moved = state.instances.filter(({ handover, handsOver }) => handsOver && !handover);
  return moved.flatMap((old) => {
    const { clout } = state.graph!.spec;
    const vertex = clout.vertexes.get(old.vertex);
    const next = state.instances.find(({ id, want }) => id === old.id && want === "running");
    if (!vertex || !isProgram(vertex) || !next || next.placedByUser) return [];
    const members = withNested(clout, vertex.name);
    const isServing = servingPhaseOf(state, old) === "ready" && !isDraining(state, old);
    if (!isServing || members.some((each) => hasLocalData(clout, each))) return [];
    const parts = members.flatMap(({ edges, id }) => [
      id,
      ...edges.filter((edge) => hasType(edge, reservesType)).map(({ target }) => target),
    ]);
    return moved.filter(({ host, index, vertex }) =>
      host === old.host && index === old.index && parts.includes(vertex)
    );
  });
}
