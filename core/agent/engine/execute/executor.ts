import type { Problem } from "../../../base/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import type { Clock } from "../../../ports/mod.ts";

export interface ExecutionResult {
  /** By step key, in the plan's order. */
  readonly outcomes: ReadonlyMap<string, StepOutcome>;
  /** Problems of steps that failed; those that were skipped because of them are left out. */
  readonly problems: readonly Problem[];
}

/** What the executor needs of its caller. It decides nothing itself. */
export interface Executor {
  /** Writes what the steps are about to make to the ledger: lasting before it returns. */
  readonly own: (steps: readonly Step[]) => Promise<void>;
  /** Carries out the step (see `runStep`). */
  readonly run: (step: Step, signal: AbortSignal) => Promise<void>;
  /** Carries out steps as one command (see `joinSteps`); where absent each is carried out by itself. */
  readonly together?: {
    readonly run: (steps: readonly Step[], signal: AbortSignal) => Promise<void>;
    /** Times how long steps wait for others that are on their way to the same command. */
    readonly clock: Pick<Clock, "sleep">;
  };
  /**
   * Resolves when all `items` are ready (gate `start`) or stopped (gate `stop`), or with the problem because of which
   * they will not be.
   */
  readonly gate: (
    gate: "start" | "stop",
    items: readonly string[],
    signal: AbortSignal,
  ) => Promise<Problem | undefined>;
  /** Told of each step as it begins and ends. */
  readonly report: (step: Step, outcome: StepOutcome | { readonly kind: "begun" }) => void;
}

/** How one step ended. `skipped` steps were never begun, or go on by themselves (`AGENT_STEP_LASTS`). */
export type StepOutcome =
  | { readonly kind: "done" }
  | { readonly kind: "failed"; readonly problem: Problem }
  | { readonly kind: "skipped"; readonly problem: Problem };
