import type { HostPlan } from "../../../plan/mod.ts";
import { Execution } from "./execution.ts";
import type { ExecutionResult, Executor } from "./executor.ts";

export interface ExecuteOptions {
  /** How many steps, or commands of several, run at the same time. */
  readonly parallelMax?: number;
}

const parallelMaxDefault = 8;

/**
 * Runs the steps of a host plan: each as soon as the steps that it needs are done and its gate is open, independent ones
 * side by side.
 *
 * Steps that are ready together are carried out together: what they make is written to the ledger at once, before any of
 * them begins, and those that differ in the last word of their command become one command. Where that one fails each is
 * carried out by itself, so that it is known which fails and why.
 *
 * A step that fails takes those that need it with it; all others still run, so that one bad instance does not hold back
 * the rest. Once the signal is given nothing new is begun, and what runs is waited for.
 */
export function execute(
  plan: HostPlan,
  executor: Executor,
  signal: AbortSignal,
  { parallelMax = parallelMaxDefault }: ExecuteOptions = {},
): Promise<ExecutionResult> {
  return new Execution(plan, executor, { signal, parallelMax }).run();
}
