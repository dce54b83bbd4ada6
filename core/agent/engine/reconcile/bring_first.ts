import type { Problem } from "../../../base/mod.ts";
import type { ServiceSnapshot } from "../../services/items/built_item.ts";
import type { EngineContext } from "../engine_context.ts";
import { executePlan } from "../execute/execute_plan.ts";
import { bringingSteps } from "../host_plan/replacing_steps.ts";

/**
 * Brings what these items need and what may take long, as the images of containers, while what they are to replace runs on. Returns
 * why items have to wait: a command is under way, or has failed.
 */
export async function bringFirst(
  context: EngineContext,
  { generation, snapshot }: { readonly generation: number; readonly snapshot: ServiceSnapshot },
  ids: readonly string[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Problem>> {
  const { hooks, planner } = context;
  const { snapshot: foreseen } = await planner.foresee(snapshot);
  const { plan, items } = await planner.plan(foreseen);
  const steps = bringingSteps(plan.steps, ids);
  if (steps.length === 0) return new Map();
  // Some images ask for a login.
  await hooks.run(
    "provideSecrets",
    items.map(({ item }) => item).filter(({ id }) => ids.includes(id)),
  );
  const { outcomes } = await executePlan(context, snapshot.ref, { ...plan, steps }, {
    gate: () => Promise.resolve(undefined),
    report: () => {},
    asker: () => ({
      isRemoval: false,
      progress: { generation, done: 0, total: plan.steps.length },
    }),
  }, signal);
  return new Map(steps.flatMap(({ item, key }) => {
    const outcome = outcomes.get(key);
    if (outcome === undefined || outcome.kind === "done") return [];
    return [[item, outcome.problem.cause ?? outcome.problem] as const];
  }));
}
