import type { Problem } from "../../../base/mod.ts";
import type { BuiltItem, ServiceSnapshot } from "../../services/items/built_item.ts";
import type { EngineContext } from "../engine_context.ts";
import { executePlan } from "../execute/execute_plan.ts";
import { downloadSteps } from "../host_plan/replacing_steps.ts";

interface Downloads {
  readonly generation: number;
  readonly snapshot: ServiceSnapshot;
  readonly ids: readonly string[];
  /** Called before the first step, with the items that have steps. */
  readonly before?: (items: readonly BuiltItem[]) => Promise<void>;
}

/**
 * Runs only the downloads of items, such as image pulls, while the instances that the items replace keep running.
 * Returns a problem for each item whose download is still running or has failed.
 */
export async function runDownloads(
  context: EngineContext,
  { generation, snapshot, ids, before }: Downloads,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Problem>> {
  const { hooks, planner } = context;
  const { snapshot: predicted } = await planner.predictAttributes(snapshot);
  const { plan, items } = await planner.plan(predicted);
  const steps = downloadSteps(plan.steps, ids);
  if (steps.length === 0) return new Map();
  const withSteps = new Set(steps.flatMap(({ item, besides = [] }) => [item, ...besides]));
  const downloading = items.filter(({ item: { id } }) => ids.includes(id) && withSteps.has(id));
  await before?.(downloading);
  // Pulling an image may require registry credentials.
  await hooks.run("provideSecrets", downloading.map(({ item }) => item));
  const progress = { generation, done: 0, total: plan.steps.length };
  const { outcomes } = await executePlan(context, snapshot.ref, { ...plan, steps }, {
    requester: () => ({ isRemoval: false, progress }),
  }, signal);
  return new Map(steps.flatMap(({ item, key }) => {
    const outcome = outcomes.get(key);
    if (outcome === undefined || outcome.kind === "done") return [];
    return [[item, outcome.problem.cause ?? outcome.problem] as const];
  }));
}
