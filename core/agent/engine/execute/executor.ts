import type { Problem } from "../../../base/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import type { Clock } from "../../../ports/mod.ts";

export interface ExecutionResult {
  /** By step key, in the plan's order. */
  readonly outcomes: ReadonlyMap<string, StepOutcome>;
  /** The problems of failed steps. Excludes skipped steps. */
  readonly problems: readonly Problem[];
}

export interface Executor {
  /** Durably records the resources that the steps are about to create in the ledger. */
  readonly own: (steps: readonly Step[]) => Promise<void>;
  readonly run: (step: Step, signal: AbortSignal) => Promise<void>;
  /** Runs several steps as one command (see `joinSteps`). If absent, steps are not batched. */
  readonly together?: {
    readonly run: (steps: readonly Step[], signal: AbortSignal) => Promise<void>;
    /** Times the wait for more steps of a batch. */
    readonly clock: Pick<Clock, "sleep">;
  };
  /**
   * Resolves when all `items` are ready (gate `start`) or stopped (gate `stop`). Returns a problem if they will not be.
   */
  readonly gate: (
    gate: "start" | "stop",
    items: readonly string[],
    signal: AbortSignal,
  ) => Promise<Problem | undefined>;
  /** Called when a step starts and when it ends. */
  readonly report: (step: Step, outcome: StepOutcome | { readonly kind: "begun" }) => void;
}

/** A `skipped` step never started, or is still running in the background (`AGENT_STEP_LASTS`). */
export type StepOutcome =
  | { readonly kind: "done" }
  | { readonly kind: "failed"; readonly problem: Problem }
  | { readonly kind: "skipped"; readonly problem: Problem };
