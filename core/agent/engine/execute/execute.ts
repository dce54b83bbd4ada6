/**
 * Plan execution. `execute` schedules the steps of a `HostPlan`, `runStep` performs one effect, and `executePlan`
 * connects both to the agent's ledger and hooks. `BackgroundCommandTracker` follows long commands.
 */

import { type Problem, problem, ProblemError, toProblem } from "../../../base/mod.ts";
import { type HostPlan, splitIntoBatches, type Step } from "../../../plan/mod.ts";
import type { Clock } from "../../../ports/mod.ts";
import { StepBatcher, type TrackedStep, trackSteps } from "./tracked_steps.ts";

export interface ExecutionResult {
  /** The outcome of each step, by step key, in the plan's order. */
  readonly outcomes: ReadonlyMap<string, StepOutcome>;
  /** The problems of failed steps. Excludes skipped steps. */
  readonly problems: readonly Problem[];
}

export interface Executor {
  /** Durably records the resources that the steps are about to create in the ledger. */
  readonly recordResources: (steps: readonly Step[]) => Promise<void>;
  readonly run: (step: Step, signal: AbortSignal) => Promise<void>;
  /** Runs several steps as one command (see `joinSteps`). If absent, steps are not batched. */
  readonly batch?: {
    readonly run: (steps: readonly Step[], signal: AbortSignal) => Promise<void>;
    /** The clock that limits how long a batch waits for more steps. */
    readonly clock: Pick<Clock, "sleep">;
  };
  /**
   * Resolves when all `items` are ready (gate `start`) or stopped (gate `stop`). Returns a problem if they will not be.
   */
  readonly gate: (
    gate: "start" | "stop",
    items: readonly string[],
    signal: AbortSignal,
    step: Step,
  ) => Promise<Problem | undefined>;
  /** Called when a step starts and when it ends. */
  readonly report: (step: Step, outcome: StepOutcome | { readonly kind: "begun" }) => void;
}

/** A `skipped` step never started, or is still running in the background (`AGENT_STEP_LASTS`). */
export type StepOutcome =
  | { readonly kind: "done" }
  | { readonly kind: "failed"; readonly problem: Problem }
  | { readonly kind: "skipped"; readonly problem: Problem };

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

/**
 * One run of a plan. Each step waits in turn for its dependencies, its gate, the ledger write, its batch and a free
 * slot.
 */
class Execution {
  readonly #plan: HostPlan;
  readonly #executor: Executor;
  readonly #signal: AbortSignal;
  readonly #parallelMax: number;
  readonly #steps: ReadonlyMap<string, TrackedStep>;
  readonly #outcomes = new Map<string, StepOutcome>();
  readonly #batcher: StepBatcher | undefined;
  /** Steps that wait only for the ledger write. */
  #unrecorded: TrackedStep[] = [];
  #isWritingLedger = false;
  /** Work that waits for a free slot. */
  readonly #queue: { readonly slots: number; readonly run: () => Promise<void> }[] = [];
  #running = 0;
  readonly #finished = Promise.withResolvers<void>();

  constructor(plan: HostPlan, executor: Executor, signal: AbortSignal, parallelMax: number) {
    this.#plan = plan;
    this.#executor = executor;
    this.#signal = signal;
    this.#parallelMax = parallelMax;
    this.#steps = trackSteps(plan);
    this.#batcher = executor.batch &&
      new StepBatcher(
        this.#steps.values(),
        executor.batch.clock,
        signal,
        () => this.#dispatch(),
      );
  }

  async run(): Promise<ExecutionResult> {
    for (const each of this.#steps.values()) if (each.unfinished === 0) this.#open(each);
    this.#dispatch();
    await this.#finished.promise;
    const outcomes = new Map(this.#plan.steps.map(({ key }) => [key, this.#outcomes.get(key)!]));
    const problems = [...outcomes.values()].flatMap((each) =>
      each.kind === "failed" ? [each.problem] : []
    );
    return { outcomes, problems };
  }

  /** Called when a step's dependencies are done. Waits for the step's gate, if it has one. */
  #open(tracked: TrackedStep): void {
    const { awaits, step } = tracked;
    if (step.gate === undefined || awaits.length === 0 || this.#signal.aborted) {
      this.#ready(tracked);
      return;
    }
    tracked.stage = "gated";
    const opened = this.#executor.gate(step.gate, awaits, this.#signal, step).catch((error) =>
      toProblem(error, `wait for ${awaits.join(", ")}`)
    );
    void opened.then((held) => {
      if (held === undefined) this.#ready(tracked);
      else this.#end(tracked, skipped(this.#plan, step, held));
      this.#dispatch();
    });
  }

  #ready(tracked: TrackedStep): void {
    tracked.stage = "ready";
    if (tracked.step.owns.length > 0) this.#unrecorded.push(tracked);
    else this.#admit(tracked);
  }

  #admit(tracked: TrackedStep): void {
    if (this.#batcher && tracked.command !== undefined) {
      this.#batcher.add(tracked.command, tracked);
    } else {
      this.#queue.push({ slots: slotsOf(tracked.step), run: () => this.#attempt(tracked) });
    }
  }

  #dispatch(): void {
    if (this.#unrecorded.length > 0 && !this.#isWritingLedger) void this.#writeLedger();
    for (const batch of this.#batcher?.takeReady() ?? []) {
      for (const part of splitIntoBatches(batch)) {
        this.#queue.push({
          slots: 1,
          run: () => part.length === 1 ? this.#attempt(part[0]) : this.#attemptBatch(part),
        });
      }
    }
    while (this.#running < this.#parallelMax && this.#queue.length > 0) {
      const { run, slots } = this.#queue.shift()!;
      this.#running += slots;
      void run().then(() => {
        this.#running -= slots;
        this.#dispatch();
      });
    }
    if (this.#outcomes.size === this.#steps.size) this.#finished.resolve();
  }

  /** Records all waiting steps in one ledger write. Steps that become ready meanwhile go into the next write. */
  async #writeLedger(): Promise<void> {
    const waiting = this.#unrecorded;
    this.#unrecorded = [];
    this.#isWritingLedger = true;
    try {
      if (!this.#signal.aborted) {
        await this.#executor.recordResources(waiting.map(({ step }) => step));
      }
      for (const each of waiting) this.#admit(each);
    } catch (error) {
      for (const each of waiting) this.#end(each, failed(each.step, error));
    }
    this.#isWritingLedger = false;
    this.#dispatch();
  }

  async #attempt(tracked: TrackedStep): Promise<void> {
    const { step } = tracked;
    if (!this.#begin(tracked)) return;
    try {
      await this.#executor.run(step, this.#signal);
      this.#end(tracked, { kind: "done" });
    } catch (error) {
      if (isStillRunning(error)) this.#end(tracked, { kind: "skipped", problem: error.problem });
      else this.#end(tracked, failed(step, error));
    }
  }

  async #attemptBatch(batch: readonly TrackedStep[]): Promise<void> {
    const begun = batch.filter((each) => this.#begin(each));
    if (begun.length === 0) return;
    try {
      await this.#executor.batch!.run(begun.map(({ step }) => step), this.#signal);
      for (const each of begun) this.#end(each, { kind: "done" });
    } catch (error) {
      if (this.#signal.aborted) {
        for (const each of begun) this.#end(each, failed(each.step, error));
      } else {for (const each of begun) {
          this.#queue.push({
            slots: 1,
            run: () => this.#attempt(each),
          });
        }}
    }
  }

  /** Reports the start of a step. Returns false, and skips the step, if the run was aborted. */
  #begin(tracked: TrackedStep): boolean {
    const { step } = tracked;
    if (!this.#signal.aborted) {
      this.#executor.report(step, { kind: "begun" });
      return true;
    }
    this.#end(tracked, skipped(this.#plan, step, abortedProblem(this.#plan, step)));
    return false;
  }

  /** Records a step's outcome, then unblocks or skips its dependents. */
  #end(tracked: TrackedStep, outcome: StepOutcome): void {
    const ended = [{ tracked, outcome }];
    for (let each = ended.pop(); each !== undefined; each = ended.pop()) {
      const { step, after } = each.tracked;
      each.tracked.stage = "over";
      this.#outcomes.set(step.key, each.outcome);
      this.#executor.report(step, each.outcome);
      for (const next of after) {
        next.unfinished--;
        if (next.stage !== "held") continue;
        if (each.outcome.kind !== "done") {
          next.stage = "over";
          const outcome = skipped(this.#plan, next.step, each.outcome.problem);
          ended.push({ tracked: next, outcome });
        } else if (next.unfinished === 0) this.#open(next);
      }
    }
  }
}

/** A step on one small file mostly waits for fsync(2), and concurrent steps share the flush of their directory. */
function slotsOf({ do: effect }: Step): number {
  const isSmall = "write" in effect
    ? effect.write.text !== undefined && !effect.write.check
    : "remove" in effect && !effect.remove.recursive && !effect.remove.aside;
  return isSmall ? 1 / 8 : 1;
}

/** Whether the error means that the step's command is still running in the background. */
export function isStillRunning(error: unknown): error is ProblemError {
  return error instanceof ProblemError && error.problem.code === "AGENT_STEP_LASTS";
}

function failed(step: Step, error: unknown): StepOutcome {
  return { kind: "failed", problem: toProblem(error, step.why) };
}

function skipped(plan: HostPlan, step: Step, cause: Problem): StepOutcome {
  if (cause.code === "AGENT_STEP_SKIPPED" && cause.cause) cause = cause.cause;
  return {
    kind: "skipped",
    problem: problem("AGENT_STEP_SKIPPED", {
      what: `Cannot ${step.why} yet`,
      where: { host: plan.host, subject: step.item },
      why: cause.what,
      cause,
    }),
  };
}

/** Returns the problem for a step that was skipped because the run was aborted. */
export function abortedProblem(plan: Pick<HostPlan, "host">, step: Step): Problem {
  return problem("AGENT_STEP_SKIPPED", {
    severity: "warning",
    what: `Did not ${step.why}`,
    where: { host: plan.host, subject: step.item },
    why: "The agent is shutting down, or the service has a newer generation",
  });
}
