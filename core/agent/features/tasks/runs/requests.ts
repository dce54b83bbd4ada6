import type { Json, JsonObject, Problem, ServiceRef } from "../../../../base/mod.ts";

/** Asks to carry out something once. */
export interface RunRequest {
  /** An operation as `INTERFACE.OPERATION`, or the name of a workflow. */
  readonly name: string;
  /** Whose operation it is; all instances that have it where absent. */
  readonly instances?: readonly string[];
  readonly inputs?: Readonly<Record<string, Json>>;
  /** At how many instances at a time; at all of them where absent. */
  readonly parallel?: number;
  /** Hosts, by id or name, that are not waited for. */
  readonly forget?: readonly string[];
  /** Only answers what it would do. */
  readonly dryRun?: boolean;
}

/** What is to be different about a run that is under way. */
export interface RunChange {
  /** Hosts, by id or name, that do not come back: what they were to do is skipped. */
  readonly forget?: readonly string[];
  /** Begins nothing more of it. */
  readonly cancel?: boolean;
}

/** Something that was carried out once, or is being carried out. */
export interface RunView {
  /** Empty where it was not begun. */
  readonly id: string;
  readonly ref: ServiceRef;
  readonly name: string;
  readonly state: "planned" | "running" | "done" | "failed" | "cancelled";
  /** When it was asked for, RFC 3339, and by whom. */
  readonly at: string;
  readonly by: string;
  /** What has set it off, where nobody has asked for it. */
  readonly why?: string;
  readonly inputs: JsonObject;
  readonly tasks: readonly RunTaskView[];
  /** Why it has failed. */
  readonly problem?: Problem;
}

/** What a host does for an instance in a run. */
export interface RunTaskView {
  /** Names it in its run. */
  readonly id: string;
  readonly instance: string;
  readonly host: string;
  /** `standard.modify`; `state is NAME`; of a condition what it is. */
  readonly what: string;
  readonly state: "waiting" | "running" | "done" | "failed" | "skipped";
  /** Since when it is so, RFC 3339. */
  readonly at?: string;
  readonly tookMs?: number;
  /** What it waits for, why it was skipped, or why it has failed. */
  readonly why?: string;
  readonly outputs?: JsonObject;
}
