import { type Clout, type Edge, hasType, type Vertex } from "../../clout/mod.ts";
import { dependencyType } from "../graph/dependency_order.ts";
import { outermost } from "../graph/inside.ts";
import { followsOf } from "../graph/node_kinds.ts";
import type { Instance } from "../instances/instance.ts";
import { Targets } from "../instances/targets.ts";
import type { HostPlan, InstanceChange, Interruption } from "./service_plan.ts";
import { maxUnavailable, type UpdateRule } from "../runtime/rolling_update.ts";
import { scheduleOf } from "../schedules/schedule.ts";

export interface MarkDowntimeInput {
  /** The desired graph. */
  readonly clout: Clout;
  readonly rules: ReadonlyMap<string, UpdateRule>;
  /** The instances that are currently serving, on their current hosts. */
  readonly serving: readonly Instance[];
  /** The planned instances. */
  readonly instances: readonly Instance[];
  readonly changes: readonly InstanceChange[];
  readonly hosts: readonly Pick<HostPlan, "steps">[];
  /** Instances that restart later, without a step in the plan. */
  readonly restarting?: ReadonlySet<string>;
}

/**
 * Marks the changes that cause downtime: the restart of a node's `only` serving replica, or of all its replicas
 * `together`. A move causes no downtime if the old instance serves until the new instance is ready.
 */
export function markDowntime(input: MarkDowntimeInput): readonly InstanceChange[] {
  const { clout, rules, serving, changes } = input;
  const stops = stoppingIds(input);
  const away = new Map<string, "only" | "together">();
  const nodeOf = ({ vertex }: Instance) => clout.vertexes.get(vertex)?.name ?? "";
  const removed = new Set(changes.flatMap(({ change, id }) => change === "remove" ? id : []));
  const moved = new Set(changes.flatMap(({ change, id }) => change === "move" ? id : []));
  // A network or a directory is no replica of a program, and a job serves nobody.
  const staying = serving.filter(({ id, vertex }) => {
    const node = clout.vertexes.get(vertex);
    return !removed.has(id) && node !== undefined && followsOf(node) === undefined &&
      !scheduleOf(node);
  });
  for (const [node, replicas] of Map.groupBy(staying, nodeOf)) {
    const rule = rules.get(node);
    if (rule === undefined || !replicas.every(({ id }) => stops.has(id))) continue;
    // Moving replicas do not take turns.
    const isTogether = replicas.length > 1 &&
      (maxUnavailable(replicas.length, rule) === replicas.length ||
        replicas.every(({ id }) => moved.has(id)));
    if (replicas.length > 1 && !isTogether) continue;
    for (const { id } of replicas) away.set(id, isTogether ? "together" : "only");
  }
  if (away.size === 0) return changes;
  return changes.map((each) => {
    const how = away.get(each.id);
    return how === undefined ? each : { ...each, away: how };
  });
}

export interface MarkInterruptionsInput extends Omit<MarkDowntimeInput, "rules"> {
  /** Returns why a client's requests cannot be drained from a replica, or `undefined` if they can. */
  readonly whyNotDrained: (
    client: Vertex,
    edge: Edge,
    server: Vertex,
  ) => Interruption["cause"] | undefined;
  readonly carriesRequests: (edge: Edge) => boolean;
}

/**
 * Marks each replica that restarts in place with the serving clients that keep sending requests to it. A replica that a surge replica
 * replaces does not restart. A replica that starts at a new address is marked with the clients that watch it, because they do not wait.
 */
export function markInterruptions(input: MarkInterruptionsInput): readonly InstanceChange[] {
  const { carriesRequests, changes, clout, instances, serving, whyNotDrained } = input;
  const running = instances.filter(({ want }) => want === "running");
  const servingIds = new Set(serving.map(({ id }) => id));
  const stops = restartingInPlace(input);
  const arriving = new Set(
    changes.filter(({ change }) => change === "create" || change === "move").map(({ id }) => id),
  );
  const successors = new Set(instances.flatMap(({ handover }) => handover?.successors ?? []));
  // A load balancer's predecessor gets no new list. A server that is also its client restarts before the predecessor's removal.
  const handovers = instances.flatMap(({ handover, handsOver }) => handsOver && handover || []);
  const keepsOldList = (client: Vertex, server: Vertex): boolean =>
    handovers.some((each) =>
      each.successors.includes(client.name) && each.clients.includes(server.name)
    );
  const sources = running.filter(({ id, surge, vertex }) =>
    servingIds.has(id) || surge || successors.has(clout.vertexes.get(vertex)!.name)
  );
  const targets = new Targets(clout, instances);
  const programs = running.filter(({ vertex }) => !scheduleOf(clout.vertexes.get(vertex)));
  const members = Map.groupBy(
    programs,
    ({ index, vertex }) => `${outermost(clout, clout.vertexes.get(vertex)!).id} ${index}`,
  );
  // The programs inside a pod or a container answer on its ports.
  const withMembers = (target: Instance): Instance[] => [
    ...new Set([target, ...members.get(`${target.vertex} ${target.index}`) ?? []]),
  ];
  /** By the id of the replica, and then by client. */
  const found = new Map<string, Map<string, Interruption>>();
  for (const source of stops.size + arriving.size > 0 ? sources : []) {
    const vertex = clout.vertexes.get(source.vertex)!;
    for (const edge of vertex.edges) {
      const server = clout.vertexes.get(edge.target)!;
      const why = whyNotDrained(vertex, edge, server);
      if (why === undefined && !(carriesRequests(edge) && keepsOldList(vertex, server))) continue;
      for (const { id, surge } of targets.of(source, edge).flatMap(withMembers)) {
        const isEarly = why && arriving.has(id) && !surge && !hasType(edge, dependencyType);
        if (!isEarly && (!stops.has(id) || id === source.id)) continue;
        const cause = isEarly ? "watch" : why ?? "address";
        found.getOrInsert(id, new Map()).set(vertex.name, { client: vertex.name, cause });
      }
    }
  }
  return changes.map((each) => {
    const clients = found.get(each.id);
    return clients && each.change !== "remove"
      ? { ...each, interrupts: [...clients.values()] }
      : each;
  });
}

/** Returns the ids of the serving replicas that stop, except those that a surge replica replaces. */
export function restartingInPlace(input: Omit<MarkDowntimeInput, "rules">): ReadonlySet<string> {
  const running = input.instances.filter(({ want }) => want === "running");
  return stoppingIds(input).intersection(new Set(input.serving.map(({ id }) => id)))
    .difference(new Set(running.map(({ replaces }) => replaces)));
}

/** Returns the ids of the instances that stop before their new version starts. */
function stoppingIds(
  { changes, hosts, instances, restarting }: Omit<MarkDowntimeInput, "rules">,
): Set<string> {
  const steps = hosts.flatMap((each) => each.steps);
  const started = new Set(steps.filter(({ gate }) => gate === "start").map(({ item }) => item));
  const handingOver = new Set(instances.flatMap(({ handsOver, id }) => handsOver ? id : []));
  return new Set(
    changes.filter(({ id, change }) =>
      change === "update" && (started.has(id) || restarting?.has(id)) ||
      change === "move" && !handingOver.has(id)
    ).map(({ id }) => id),
  );
}
