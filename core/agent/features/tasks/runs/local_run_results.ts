import { formatDurationMs, Mutex, problem } from "../../../../base/mod.ts";
import type { RunTask } from "../../../../plan/mod.ts";
import type { TaskResult } from "../../../../store/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { notifyRunChanged, type RunState } from "./run_state.ts";

/** The time that a task waits for an unresolved value before it fails. */
const valueMsMax = 60_000;

/** This host's task results for one run, and the tasks that it is currently executing. */
export class LocalRunResults {
  readonly active = new Set<string>();
  readonly #context: EngineContext;
  readonly #run: Pick<RunState, "ref" | "id">;
  readonly #results: Record<string, TaskResult>;
  /** The monotonic time since which each task has been waiting for a value. */
  readonly #waitingSince = new Map<string, number>();
  readonly #mutex = new Mutex();

  private constructor(
    context: EngineContext,
    { ref, id }: RunState,
    results: Readonly<Record<string, TaskResult>>,
  ) {
    this.#context = context;
    this.#run = { ref, id };
    this.#results = { ...results };
  }

  /** Loads the results that were written before the agent restarted. */
  static async read(context: EngineContext, run: RunState): Promise<LocalRunResults> {
    const known = await context.store.runs.results(run.ref, run.id, context.host).read();
    return new LocalRunResults(context, run, known?.tasks ?? {});
  }

  resultOf({ id }: RunTask): TaskResult | undefined {
    return this.#results[id];
  }

  /** Turns a `waiting` outcome into a failure after the timeout. */
  applyTimeout(task: RunTask, outcome: Omit<TaskResult, "at">): Omit<TaskResult, "at"> {
    const nowMs = this.#context.clock.monotonicMs();
    const sinceMs = this.#waitingSince.get(task.id) ?? nowMs;
    this.#waitingSince.set(task.id, sinceMs);
    if (outcome.state !== "waiting" || nowMs - sinceMs < valueMsMax) return outcome;
    const found = problem("AGENT_VALUE_WRONG", {
      what: `Cannot run "${task.name}" of ${task.instance}`,
      why: `After ${formatDurationMs(valueMsMax)}, ${outcome.why}`,
      fix: "Pass the value as an input, or first run the operation that sets it",
    });
    return { state: "failed", problem: found };
  }

  /** Persists a task's result and notifies the other hosts. Returns whether the result has changed. */
  async write(task: RunTask, result: TaskResult | undefined): Promise<boolean> {
    const { host, store } = this.#context;
    const { ref, id } = this.#run;
    const before = this.#results[task.id];
    const isWaiting = result?.state === "waiting" && before?.state === "waiting";
    if (isWaiting && before.why === result.why || !before && !result) return false;
    if (result) this.#results[task.id] = result;
    else delete this.#results[task.id];
    await this.#mutex.run(() =>
      store.runs.results(ref, id, host).write({ tasks: { ...this.#results } })
    );

    await notifyRunChanged(this.#context, this.#run);
    return true;
  }
}
