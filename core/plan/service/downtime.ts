import type { Clout } from "../../clout/mod.ts";
import type { Instance } from "../instances/instance.ts";
import type { HostPlan, InstanceChange } from "./service_plan.ts";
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
export function markDowntime(
  { clout, rules, serving, changes, hosts, restarting }: MarkDowntimeInput,
): readonly InstanceChange[] {
  const steps = hosts.flatMap((each) => each.steps);
  const started = new Set(steps.filter(({ gate }) => gate === "start").map(({ item }) => item));
  const stops = new Set(
    changes.filter(({ id, change }) =>
      change === "update" && (started.has(id) || restarting?.has(id)) ||
      change === "move" && isExclusive(id)
    ).map(({ id }) => id),
  );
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

  function isExclusive(id: string): boolean {
    const vertex = serving.find((each) => each.id === id)?.vertex ?? "";
    return clout.vertexes.get(vertex)?.properties.get("exclusive") === true;
  }
}
