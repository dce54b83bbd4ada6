import type { Json, JsonObject, Problem } from "../../base/mod.ts";

/**
 * A request to run an operation or workflow once: `runs/<id>.<generation>`. Later generations only record changes to
 * the run.
 *
 * The type of `steps` is defined in `plan/` and is opaque to the store.
 */
export interface RunSpec<Steps = readonly JsonObject[]> {
  /** The display name of the operation, workflow or trigger. */
  readonly name: string;
  /** The time (RFC 3339) and author of the request. */
  readonly asked: { readonly at: string; readonly by: string; readonly why?: string };
  /** The inputs as given. */
  readonly inputs: JsonObject;
  readonly steps: Steps;
  /** The new host of each task whose instance has moved, by task id. */
  readonly moved?: Readonly<Record<string, string>>;
  /** The hosts that will not return. Their tasks are skipped. */
  readonly forgotten?: readonly string[];
  /** Set if the run was cancelled, so that no further task starts. */
  readonly cancelled?: { readonly at: string; readonly by: string };
}

/**
 * The results of a run's tasks on one host, by task id: `runs/<id>/<host>.yaml`. Only that host writes the document.
 */
export interface ResultsSpec {
  readonly tasks: Readonly<Record<string, TaskResult>>;
}

export interface TaskResult {
  readonly state: "waiting" | "running" | "done" | "failed" | "skipped";
  /** The time at which the task entered this state, RFC 3339. */
  readonly at: string;
  readonly tookMs?: number;
  /** The reason why the task is waiting or was skipped. */
  readonly why?: string;
  readonly problem?: Problem;
  readonly outputs?: JsonObject;
  /** The end of the script's standard output and error, redacted. */
  readonly log?: string;
}

/**
 * The state that persists on a host after runs have finished: `left/<host>.yaml`. Only that host writes the document.
 */
export interface PersistedRunStateSpec {
  /** By instance id. */
  readonly instances: Readonly<Record<string, InstanceRunStateSpec>>;
  /** The last event that each trigger has handled, by trigger and instance. */
  readonly seen?: Readonly<Record<string, string>>;
}

export interface InstanceRunStateSpec {
  readonly epoch: number;
  /**
   * The outputs of the instance's operations. `over` is the value that the lifecycle scripts had set before; if they
   * later set a different value, that value wins.
   */
  readonly outputs?: Readonly<Record<string, { readonly value: string; readonly over?: Json }>>;
  /** The state that a workflow has set. */
  readonly state?: string;
}
