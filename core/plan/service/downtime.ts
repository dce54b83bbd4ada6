import type { Clout, Edge, Vertex } from "../../clout/mod.ts";
import type { Instance } from "../instances/instance.ts";
import { Targets } from "../instances/targets.ts";
import type { HostPlan, InstanceChange, Interruption } from "./service_plan.ts";
import { maxUnavailable, type UpdateRule } from "../runtime/rolling_update.ts";

export interface MarkDowntimeInput {
  /** The desired graph. */
  readonly clout: Clout;
  readonly rules: ReadonlyMap<string, UpdateRule>;
  /** The instances that are currently serving, on their current hosts. */
  readonly serving: readonly Instance[];
  readonly changes: readonly InstanceChange[];
  readonly hosts: readonly Pick<HostPlan, "steps">[];
  /** Instances that restart later, without a step in the plan. */
  readonly restarting?: ReadonlySet<string>;
}

/**
 * Marks the changes that cause downtime: the restart of a node's `only` serving replica, or of all its replicas
 * `together`. A move causes no downtime unless the instance is exclusive, because the old instance serves until the new
 * instance is ready.
 */
export function markDowntime(input: MarkDowntimeInput): readonly InstanceChange[] {
  const { clout, rules, serving, changes } = input;
  const stops = stoppingIds(input);
  const away = new Map<string, "only" | "together">();
  const nodeOf = ({ vertex }: Instance) => clout.vertexes.get(vertex)?.name ?? "";
  for (const [node, replicas] of Map.groupBy(serving, nodeOf)) {
    const rule = rules.get(node);
    if (rule === undefined || !replicas.every(({ id }) => stops.has(id))) continue;
    const isTogether = replicas.length > 1 &&
      maxUnavailable(replicas.length, rule) === replicas.length;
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
  /** The planned instances. */
  readonly instances: readonly Instance[];
  /** Returns why a client's requests cannot be drained from a replica, or `undefined` if they can. */
  readonly whyNotDrained: (
    client: Vertex,
    edge: Edge,
    server: Vertex,
  ) => Interruption["cause"] | undefined;
}

/**
 * Marks each replica that restarts in place with the serving clients that keep sending requests to it. A replica that a surge replica
 * replaces does not restart.
 */
export function markInterruptions(input: MarkInterruptionsInput): readonly InstanceChange[] {
  const { changes, clout, instances, serving, whyNotDrained } = input;
  const running = instances.filter(({ want }) => want === "running");
  const servingIds = new Set(serving.map(({ id }) => id));
  const stops = stoppingIds(input).intersection(servingIds)
    .difference(new Set(running.map(({ replaces }) => replaces)));
  if (stops.size === 0) return changes;
  const targets = new Targets(clout, instances);
  /** By the id of the replica, and then by client. */
  const found = new Map<string, Map<string, Interruption>>();
  for (const source of running.filter(({ id }) => servingIds.has(id))) {
    const vertex = clout.vertexes.get(source.vertex)!;
    for (const edge of vertex.edges) {
      const cause = whyNotDrained(vertex, edge, clout.vertexes.get(edge.target)!);
      if (cause === undefined) continue;
      for (const { id } of targets.of(source, edge)) {
        if (!stops.has(id) || id === source.id) continue;
        found.getOrInsert(id, new Map()).set(vertex.name, { client: vertex.name, cause });
      }
    }
  }
  return changes.map((each) => {
    const clients = found.get(each.id);
    return clients ? { ...each, interrupts: [...clients.values()] } : each;
  });
}

/** Returns the ids of the instances that stop before their new version starts. */
function stoppingIds(
  { clout, serving, changes, hosts, restarting }: Omit<MarkDowntimeInput, "rules">,
): Set<string> {
  const steps = hosts.flatMap((each) => each.steps);
  const started = new Set(steps.filter(({ gate }) => gate === "start").map(({ item }) => item));
  return new Set(
    changes.filter(({ id, change }) =>
      change === "update" && (started.has(id) || restarting?.has(id)) ||
      change === "move" && isExclusive(id)
    ).map(({ id }) => id),
  );

  function isExclusive(id: string): boolean {
    const vertex = serving.find((each) => each.id === id)?.vertex ?? "";
    return clout.vertexes.get(vertex)?.properties.get("exclusive") === true;
  }
}
