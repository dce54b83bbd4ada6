import type { Problem } from "../../../base/mod.ts";
import type { ServiceSnapshot } from "../../services/items/built_item.ts";
import type { EngineContext } from "../engine_context.ts";
import { executePlan } from "../execute/execute_plan.ts";
import { bringingSteps } from "../host_plan/replacing_steps.ts";

/**
 * Runs the slow preparation steps of items, such as image pulls, while the instances that they replace keep running.
 * Returns a problem for each item whose preparation is still running or has failed.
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
  // Pulling an image may require registry credentials.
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
