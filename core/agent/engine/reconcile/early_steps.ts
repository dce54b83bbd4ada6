import type { HostPlan } from "../../../plan/mod.ts";
import type { BuiltItem, ServiceSnapshot } from "../../services/items/built_item.ts";
import type { PassState } from "./pass_state.ts";
import { downloadSteps } from "../host_plan/replacing_steps.ts";

/**
 * Adds the steps that must run although their item is waiting for its turn in an update, such as a build for which
 * other hosts wait. Features name these steps. An item that waits for a dependency gets its downloads.
 */
export async function withEarlySteps(
  { context: { hooks, planner, pluginResults }, records, subject, watch }: PassState,
  snapshot: ServiceSnapshot,
  plan: HostPlan,
): Promise<HostPlan> {
  const isWaiting = ({ item: { id } }: BuiltItem): boolean =>
    records.has(id, "held") && records.has(id, "outdated") && !records.has(id, "problem");
  const held = planner.items(snapshot).filter(isWaiting);
  const awaiting = [...records.all("awaitsDependency").keys()].filter((id) =>
    !records.has(id, "problem") && !watch.touched().includes(id)
  );
  if (held.length === 0 && awaiting.length === 0) return plan;
  const planned = new Set(plan.steps.map(({ key }) => key));
  const keys = new Set((await hooks.run("earlySteps", subject.state, held)).flat()).difference(
    planned,
  );
  if (keys.size === 0 && awaiting.length === 0) return plan;
  const commands = pluginResults.passCommands(snapshot.ref);
  const { steps } = (await planner.plan(snapshot, undefined, { commands })).plan;
  for (const { key } of downloadSteps(steps, awaiting)) keys.add(key);
  // The steps are in execution order, so a backward scan finds their transitive dependencies.
  for (const { key, needs } of steps.toReversed()) {
    if (keys.has(key)) { for (const need of needs) keys.add(need); }
  }
  const early = steps.filter(({ key }) => keys.has(key) && !planned.has(key));
  // An early step may need a planned step, such as the installation of a package, and can wait only for earlier steps.
  return { ...plan, steps: [...plan.steps, ...early] };
}
