import type { Clout } from "../../clout/mod.ts";
import type { Instance } from "../instances/instance.ts";
import { targetsAllReplicas } from "../instances/links.ts";
import { scheduleOf } from "../schedules/schedule.ts";
import type { HostPlan, InstanceChange, ServicePlan } from "./service_plan.ts";
import { Targets } from "../instances/targets.ts";

/** The maximum number of changed dependencies listed per instance. */
const namedMax = 3;

const changedHow: Readonly<Record<InstanceChange["change"], string>> = {
  create: "is new",
  update: "changes",
  move: "moves",
  remove: "is removed",
  unchanged: "changes",
};

/**
 * Adds the changes that only the host plans reveal. An instance with an unchanged definition may still restart, because
 * a dependency moved or a template file changed.
 */
export function withImpliedChanges(
  { changes, instances }: Pick<ServicePlan, "changes" | "instances">,
  hosts: readonly Pick<HostPlan, "steps">[],
  clout: Clout | undefined,
): readonly InstanceChange[] {
  const steps = hosts.flatMap((each) => each.steps);
  const started = new Set(steps.filter(({ gate }) => gate === "start").map(({ item }) => item));
  const written = new Set(steps.filter((each) => "write" in each.do).map(({ item }) => item));
  // A job gets its new version without a start.
  const jobs = new Set(
    instances.filter(({ vertex }) => scheduleOf(clout?.vertexes.get(vertex))).map(({ id }) => id),
  );
  // The scripts of a relationship are an item whose id starts with the id of the source.
  const scripts = [...started].filter((id) => /\.scripts\.(source|target)$/.test(id));
  const isUpdated = (id: string): boolean => started.has(id) || jobs.has(id) && written.has(id);
  const isImplied = ({ id, change }: InstanceChange) =>
    change === "unchanged" && (isUpdated(id) || scripts.some((each) => each.startsWith(`${id}.`)));
  if (!changes.some(isImplied)) return changes;
  const changing = new Map(
    changes.filter((each) => each.change !== "unchanged" || started.has(each.id))
      .map(({ id, change }) => [id, change]),
  );
  const targets = clout && new Targets(clout, instances);
  const usedBy = (source: Instance) =>
    (clout?.vertexes.get(source.vertex)?.edges ?? []).flatMap((edge) =>
      (targetsAllReplicas(edge) ? targets!.replicas(edge) : targets!.of(source, edge)).map((
        { id },
      ) => id)
    );
  return changes.map((each): InstanceChange => {
    const source = instances.find(({ id, want }) => id === each.id && want === "running");
    if (!isImplied(each) || source === undefined) return each;
    if (!isUpdated(each.id)) {
      return { ...each, change: "update", reasons: ["the scripts of its relationships run again"] };
    }
    const causes = [...new Set(usedBy(source))].filter((id) => changing.has(id));
    const reasons = causes.length === 0
      ? [written.has(each.id) ? "its files on the host change" : "it is started on its host"]
      : causes.slice(0, namedMax).map((id) =>
        `${id}, which it uses, ${changedHow[changing.get(id)!]}`
      );
    return { ...each, change: "update", reasons };
  });
}
