/**
 * Plan execution. `execute` schedules the steps of a `HostPlan`, `runStep` performs one effect, and `executePlan`
 * connects both to the agent's ledger and hooks. `BackgroundCommandTracker` follows long commands.
 */

import type { HostPlan } from "../../../plan/mod.ts";
import { Execution } from "./execution.ts";
import type { ExecutionResult, Executor } from "./executor.ts";

/**
 * Runs a host plan. Each step starts when its dependencies are done and its gate is open; independent steps run
 * concurrently.
 *
 * - The resources of steps that are ready together are recorded in one ledger write, before the steps start.
 * - Commands that differ only in their last argument run as a batch. If the batch fails, each step is retried alone.
 * - If a step fails, its dependents are skipped. All other steps still run.
 * - After `signal` is aborted, no step starts, and running steps are awaited.
 */
export function execute(
  plan: HostPlan,
  executor: Executor,
  signal: AbortSignal,
  { parallelMax = 8 }: { readonly parallelMax?: number } = {},
): Promise<ExecutionResult> {
  return new Execution(plan, executor, signal, parallelMax).run();
}
