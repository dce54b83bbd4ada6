import { type Problem, problem, type ServiceRef } from "../../../../base/mod.ts";
import {
  isEnded,
  progressOf,
  type RunStep,
  type RunTask,
  tasksOf,
  type TaskState,
} from "../../../../plan/mod.ts";
import type {
  ResultsSpec,
  RunSpec,
  StateDocument,
  Store,
  TaskResult,
} from "../../../../store/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { because } from "../../../runtime/context/event_text.ts";
import { runHint } from "../../../runtime/members/hint_text.ts";
import type { RunTaskView, RunView } from "./requests.ts";

/** A run as read from shared storage: its steps, and the task results of all hosts. */
export class RunState {
  readonly spec: RunSpec<readonly RunStep[]>;
  readonly tasks: readonly RunTask[];
  readonly #results = new Map<string, { readonly host: string; readonly result: TaskResult }>();

  constructor(
    readonly ref: ServiceRef,
    readonly id: string,
    document: StateDocument<RunSpec>,
    results: ReadonlyMap<string, ResultsSpec>,
  ) {
    this.spec = document.spec as unknown as RunSpec<readonly RunStep[]>;
    this.tasks = tasksOf(this.spec.steps);
    for (const [host, { tasks }] of results) {
      for (const [task, result] of Object.entries(tasks)) {
        if (!isEnded(this.#results.get(task)?.result.state)) {
          this.#results.set(task, { host, result });
        }
      }
    }
  }

  /** Returns the host that a task is assigned to. */
  hostOf({ id, host }: RunTask): string {
    return this.#results.get(id)?.host ?? this.spec.moved?.[id] ?? host;
  }

  resultOf({ id }: RunTask): TaskResult | undefined {
    return this.#results.get(id)?.result;
  }

  stateOf(task: RunTask): TaskState | undefined {
    const state = this.resultOf(task)?.state;
    if (isEnded(state)) return state;
    if (this.spec.forgotten?.includes(this.hostOf(task))) return "skipped";
    return this.spec.cancelled && state !== "running" ? "skipped" : state;
  }

  get progress() {
    return progressOf(this.spec.steps, (task) => this.stateOf(task));
  }

  get hasEnded(): boolean {
    return this.progress.state !== "running";
  }

  view(nameOf: (host: string) => string = (host) => host): RunView {
    const { name, asked, inputs, cancelled } = this.spec;
    const { state, leftOut } = this.progress;
    const isStopped = cancelled !== undefined && state !== "running";
    const tasks = this.tasks.map((task) => this.#viewTask(task, leftOut.has(task.id), nameOf));
    // A filter, or a branch that was not taken, skips tasks on purpose.
    const missed = tasks.filter(({ id, state }, at) =>
      state === "skipped" && !leftOut.has(id) && !this.tasks[at].isFilter
    );
    const isIncomplete = state === "done" && !isStopped && missed.length > 0;
    const found = state === "failed"
      ? this.#problem(nameOf)
      : isIncomplete && incompleteWarning(name, missed);
    return {
      id: this.id,
      ref: this.ref,
      name,
      state: isStopped ? "cancelled" : state,
      at: asked.at,
      by: asked.by,
      ...(asked.why !== undefined && { why: asked.why }),
      inputs,
      tasks,
      ...(found && { problem: found }),
    };
  }

  #viewTask(task: RunTask, isSkipped: boolean, nameOf: (host: string) => string): RunTaskView {
    const result = this.resultOf(task);
    const host = this.hostOf(task);
    const state = this.stateOf(task);
    const isForgotten = state === "skipped" && !isEnded(result?.state) && !this.spec.cancelled;
    const why = isForgotten
      ? `host "${nameOf(host)}" was skipped with --forget`
      : result?.problem?.why ?? result?.problem?.what ?? result?.why;
    const { at, tookMs, outputs, log } = result ?? {};
    return {
      id: task.id,
      instance: task.instance,
      host: nameOf(host),
      what: describeTask(task),
      state: isSkipped ? "skipped" : state ?? "waiting",
      ...(at !== undefined && { at }),
      ...(tookMs !== undefined && { tookMs }),
      ...(why !== undefined && { why }),
      ...(outputs && { outputs }),
      ...(log !== undefined && { log }),
    };
  }

  /** Returns the problem of a failed run, based on its first failed task. */
  #problem(nameOf: (host: string) => string): Problem {
    const failed = this.tasks.find((task) => this.stateOf(task) === "failed");
    const result = failed && this.resultOf(failed);
    const host = failed && nameOf(this.hostOf(failed));
    return problem("AGENT_RUN_FAILED", {
      what: failed
        ? `"${describeTask(failed)}" failed for ${failed.instance} on host "${host}"`
        : `"${this.spec.name}" failed`,
      where: { ...(host && { host }), ...(failed && { subject: failed.instance }) },
      why: result?.problem?.why ?? result?.problem?.what,
      fix: result?.problem?.fix ?? "Correct the cause, then run it again",
    });
  }
}

function incompleteWarning(name: string, [first, ...others]: readonly RunTaskView[]): Problem {
  const more = others.length > 0 ? ` (and ${others.length} more)` : "";
  return problem("AGENT_RUN_INCOMPLETE", {
    severity: "warning",
    what: `"${name}" has ended without running all its tasks`,
    where: { host: first.host, subject: first.instance },
    why: `"${first.what}" of ${first.instance} was skipped${more}${because(first.why)}`,
    fix: "If you still need the skipped tasks, run it again",
  });
}

export function describeTask({ does, name }: RunTask): string {
  return does === "set" ? `state is ${name}` : name;
}

/** Reads a run with its results. Returns `undefined` if the run does not exist. */
export async function readRun(
  store: Store,
  ref: ServiceRef,
  id: string,
): Promise<RunState | undefined> {
  const document = await store.runs.of(ref, id).newest();
  if (document === undefined) return undefined;
  const steps = document.spec.steps as unknown as readonly RunStep[];
  const hosts = [
    ...tasksOf(steps).map(({ host }) => host),
    ...Object.values(document.spec.moved ?? {}),
  ];
  return new RunState(ref, id, document, await store.runs.resultsOf(ref, id, hosts));
}

/** Notifies all hosts that a run has changed. The hint names the run, because a listing on NFS may not show the run for a while. */
export async function notifyRunChanged(
  { bus, membership, store }: Pick<AgentContext, "bus" | "membership" | "store">,
  { ref, id }: { readonly ref: ServiceRef; readonly id: string },
): Promise<void> {
  const generation = (await store.graph(ref).listed())?.generation ?? 0;
  membership.hint(runHint(ref, generation, id));
  bus.publish({ kind: "run", ref, id });
}
