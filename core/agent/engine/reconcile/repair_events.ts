/** Distinguishes the repair of a file or a firewall rule that was changed outside Khutulun from the agent's own changes. */
import { sameJson } from "../../../base/mod.ts";
import { type HostPlan, type Step, stepText } from "../../../plan/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import { itemsRendered } from "../host_plan/rendered_files.ts";
import { firewallRepairs } from "./firewall_repairs.ts";
import type { PassState } from "./pass_state.ts";

/**
 * Records a "repaired" event for each ready item whose input is unchanged, and whose files have changed since the last plan. The input can change
 * without a new generation, for example with the address of a server. A restored firewall rule gets the event too.
 */
export async function recordRepairs(pass: PassState, plan: HostPlan): Promise<void> {
  if (pass.subject.previousStatus?.acted !== pass.generation) return;
  const expected = new Set([...itemsRendered(plan.steps, pass.items), ...pass.portsToOpen()]);
  for (const step of firewallRepairs(plan.steps, pass.items)) {
    const { item } = step;
    if (expected.has(item) || pass.previous(item)?.phase !== "ready") continue;
    await pass.record({ item, type: "repaired", data: { why: stepText(step) } });
  }
  for (const { item, do: effect } of plan.steps) {
    const record = pass.records.of(item);
    if (!("write" in effect) || record.isRewritten || record.observation?.phase !== "ready") {
      continue;
    }
    if (pass.context.hooks.call("ownsFile", effect.write.path).includes(true)) continue;
    // An exit lengthens the restart delay in the unit.
    if (pass.memory.crashLoops.exitCount(item) > 0) continue;
    record.isRewritten = true;
    if (expected.has(item) || !await isAsLastApplied(pass, item)) continue;
    const own = plan.steps.filter((each) => each.item === item);
    if (!(await Promise.all(own.map((step) => repairsFile(pass, step)))).includes(true)) continue;
    const steps = own.map(stepText);
    await pass.record({ item, type: "repaired", data: { why: steps.join(", ") } });
  }
}

async function isAsLastApplied(pass: PassState, id: string): Promise<boolean> {
  const built = pass.item(id);
  const { outdated, phase } = pass.previous(id) ?? {};
  // The record also has the input of an item whose steps the last pass could not run.
  if (!built || outdated || phase !== "ready" || built.item.properties.overlay) return false;
  const applied = (await pass.subject.lastApplied?.())?.find(({ item }) => item.id === id);
  return applied?.plugin.digest === built.plugin.digest &&
    sameJson(inputOf(applied.item), inputOf(built.item));
}

/** A plugin also rewrites intact files, for example to change the restart delay. */
async function repairsFile({ context, memory }: PassState, { do: effect }: Step): Promise<boolean> {
  if (!("write" in effect) || context.hooks.call("ownsFile", effect.write.path).includes(true)) {
    return false;
  }
  // If the file cannot be checked, its step reports the error.
  return await context.files.stat(effect.write.path).then(
    (info) =>
      info === undefined || info.modifiedMs > memory.lastPlanAtMs ||
      (info.mode & 0o7777) !== parseInt(effect.write.mode, 8),
    () => false,
  );
}

function inputOf({ artifacts, boot = {}, properties, relations }: Item): unknown {
  return [artifacts, boot, properties, relations];
}
