import type { Clout } from "../clout/mod.ts";
import type { Instance } from "./instance.ts";
import type { HostPlan, InstanceChange } from "./service_plan.ts";
import { awayMax, type UpdateRule } from "./turns.ts";

/** What it takes to tell who is away while a plan is carried out. */
export interface AwayInput {
  /** The graph as it is wanted. */
  readonly clout: Clout;
  readonly rules: ReadonlyMap<string, UpdateRule>;
  /** The instances that serve now, where they are now. */
  readonly serving: readonly Instance[];
  readonly changes: readonly InstanceChange[];
  readonly hosts: readonly Pick<HostPlan, "steps">[];
  /** Instances that restart later, without a step in the plan. */
  readonly restarting?: ReadonlySet<string>;
}

/**
 * Returns the changes with those marked that leave nobody to serve for a while: of the `only` copy of a node that serves, and of
 * copies that restart `together`. What moves serves until its successor is ready, unless it may not run twice.
 */
export function markAway(
  { clout, rules, serving, changes, hosts, restarting }: AwayInput,
): readonly InstanceChange[] {
  const steps = hosts.flatMap((each) => each.steps);
  const begun = new Set(steps.filter(({ gate }) => gate === "start").map(({ item }) => item));
  const stops = new Set(
    changes.filter(({ id, change }) =>
      change === "update" && (begun.has(id) || restarting?.has(id)) ||
      change === "move" && isExclusive(id)
    ).map(({ id }) => id),
  );
  const away = new Map<string, "only" | "together">();
  const nodeOf = ({ vertex }: Instance) => clout.vertexes.get(vertex)?.name ?? "";
  for (const [node, copies] of Map.groupBy(serving, nodeOf)) {
    const rule = rules.get(node);
    if (rule === undefined || !copies.every(({ id }) => stops.has(id))) continue;
    const isTogether = copies.length > 1 && awayMax(copies.length, rule) === copies.length;
    if (copies.length > 1 && !isTogether) continue;
    for (const { id } of copies) away.set(id, isTogether ? "together" : "only");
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
