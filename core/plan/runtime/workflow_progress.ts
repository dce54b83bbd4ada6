import type { Json, JsonObject } from "../../base/mod.ts";
import type { Trigger } from "../../clout/mod.ts";

/**
 * A step of a run. A run executes an operation or a workflow once, on request or from a trigger. Its steps contain all
 * the data that the hosts need, so no coordinator is required.
 */
export interface RunStep {
  readonly name: string;
  /** Executed in sequence. */
  readonly activities: readonly RunActivity[];
  /** The names of the steps that run next if this step succeeds. */
  readonly onSuccess: readonly string[];
  readonly onFailure: readonly string[];
}

/** A set of parallel tasks, or the steps of a nested workflow. */
export type RunActivity =
  | { readonly tasks: readonly RunTask[] }
  | {
    readonly steps: readonly RunStep[];
    /** The steps implement a substituted target, so they skip the instances that the enclosing step's filter excludes. */
    readonly isFiltered?: true;
  };

/** The work of one host for one instance. */
export interface RunTask {
  /** Unique within the run: `migrate.0/db-0`. */
  readonly id: string;
  /** `call` runs an operation, `set` records a state, and `check` evaluates a condition. */
  readonly does: "call" | "set" | "check";
  /** The name of the operation (`standard.modify`), state or condition. */
  readonly name: string;
  readonly instance: string;
  /** The instance's relationship, if the operation belongs to a relationship. */
  readonly link?: string;
  /** The host that was responsible for the instance when the run was created. */
  readonly host: string;
  /** Overrides of the operation's inputs, in the graph's JSON encoding. */
  readonly inputs?: JsonObject;
  readonly condition?: Json;
  /** If the condition is false, the step skips the instance instead of failing. */
  readonly isFilter?: true;
}

/** The state of a task. A task without a state has not started. */
export type TaskState = "waiting" | "running" | "done" | "failed" | "skipped";

export type StepState = "waiting" | "running" | "done" | "failed" | "left out";

/** The progress of a run, derived from the states of its tasks. */
export interface RunProgress {
  readonly state: "running" | "done" | "failed";
  /** The tasks that can run now, in order. */
  readonly due: readonly RunTask[];
  /** The ids of the tasks that will never run, because their step was skipped or failed earlier. */
  readonly leftOut: ReadonlySet<string>;
}

/** Returns all tasks of the given steps, in order. */
export function tasksOf(steps: readonly RunStep[]): RunTask[] {
  return steps.flatMap(({ activities }) =>
    activities.flatMap((each) => "tasks" in each ? each.tasks : tasksOf(each.steps))
  );
}

/**
 * Computes the progress of a workflow. A step without predecessors starts immediately. Any other step starts once all
 * its predecessors have finished, at least one outcome leads to the step, and no predecessor that had to succeed has
 * failed.
 *
 * @param excluded The instances that the filter of an enclosing step excludes.
 */
export function progressOf(
  steps: readonly RunStep[],
  stateOf: (task: RunTask) => TaskState | undefined,
  excluded: ReadonlySet<string> = new Set(),
): RunProgress {
  const due: RunTask[] = [];
  const leftOut = new Set<string>();
  const ends = new Map<string, StepEnd>();
  const endOf = (step: RunStep): StepEnd => {
    const known = ends.get(step.name);
    if (known) return known;
    const before = steps.filter(({ onSuccess, onFailure }) =>
      onSuccess.includes(step.name) || onFailure.includes(step.name)
    );
    const found = entryOf(step, before.map((each) => ({ step: each, ...endOf(each) })));
    const end = found.state === "running"
      ? stepProgress(step, stateOf, excluded, { due, leftOut })
      : found;
    if (end.state === "left out") { for (const { id } of tasksOf([step])) leftOut.add(id); }
    ends.set(step.name, end);
    return end;
  };
  const all = steps.map((step) => ({ step, ...endOf(step) }));
  const isOver = all.every(({ state }) => state !== "waiting" && state !== "running");
  const hasFailed = all.some(({ step, state }) => state === "failed" && !step.onFailure.length);
  return { state: !isOver ? "running" : hasFailed ? "failed" : "done", due, leftOut };
}

interface StepEnd {
  readonly state: StepState;
  /** The step was skipped because an earlier step failed and had no failure handler. */
  readonly isBlocked?: boolean;
}

function entryOf(
  { name }: RunStep,
  before: readonly (StepEnd & { readonly step: RunStep })[],
): StepEnd {
  if (before.length === 0) return { state: "running" };
  if (before.some(({ state }) => state === "waiting" || state === "running")) {
    return { state: "waiting" };
  }
  const leads = before.some(({ step, state }) =>
    state === "done" && step.onSuccess.includes(name) ||
    state === "failed" && step.onFailure.includes(name)
  );
  const isMissed = before.some(({ step, state, isBlocked }) =>
    step.onSuccess.includes(name) && !step.onFailure.includes(name) &&
    (state === "failed" || isBlocked)
  );
  if (leads && !isMissed) return { state: "running" };
  const isBlocked = before.some(({ step, state, isBlocked }) =>
    isBlocked || state === "failed" && step.onFailure.length === 0
  );
  return { state: "left out", isBlocked };
}

function stepProgress(
  { activities }: RunStep,
  stateOf: (task: RunTask) => TaskState | undefined,
  excluded: ReadonlySet<string>,
  { due, leftOut }: { readonly due: RunTask[]; readonly leftOut: Set<string> },
): StepEnd {
  /** The instances that the step's filter excludes. */
  const without = new Set(excluded);
  for (const [index, activity] of activities.entries()) {
    let state: RunProgress["state"];
    if ("tasks" in activity) {
      const tasks = activity.tasks.filter(({ id, instance }) => {
        if (without.has(instance)) leftOut.add(id);
        return !without.has(instance);
      });
      const open = tasks.filter((each) => !isEnded(stateOf(each)));
      due.push(...open);
      for (const each of tasks) {
        if (each.isFilter && stateOf(each) === "skipped") without.add(each.instance);
      }
      const hasFailed = tasks.some((each) => stateOf(each) === "failed");
      state = open.length > 0 ? "running" : hasFailed ? "failed" : "done";
    } else {
      const inner = progressOf(activity.steps, stateOf, activity.isFiltered ? without : excluded);
      due.push(...inner.due);
      for (const each of inner.leftOut) leftOut.add(each);
      state = inner.state;
    }
    if (state === "done") continue;
    if (state === "failed") {
      for (const { id } of tasksOf([{ ...emptyStep, activities: activities.slice(index + 1) }])) {
        leftOut.add(id);
      }
    }
    return { state };
  }
  return { state: "done" };
}

const emptyStep: RunStep = { name: "", activities: [], onSuccess: [], onFailure: [] };

/** Whether a task is in a final state. */
export function isEnded(state: TaskState | undefined): boolean {
  return state === "done" || state === "failed" || state === "skipped";
}

const events = {
  "standard.ready": "ready",
  "standard.failed": "failed",
  "standard.changed": "changed",
} as const;

/** The events that triggers support. */
export const triggerEvents: readonly string[] = Object.keys(events);

/**
 * Returns the event that a trigger waits for, or `undefined` if the event is unsupported. Triggers compiled by versions
 * without trigger support have no `source`, and stay inactive until the next deploy.
 */
export function triggerEventOf({ event, source }: Pick<Trigger, "event" | "source">) {
  return source && event in events ? events[event as keyof typeof events] : undefined;
}
