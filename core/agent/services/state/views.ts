import type { JsonObject, ServiceRef } from "../../../base/mod.ts";

/** How something is, in one of five words: what a person has to tell apart at a glance. */
export type State = "ready" | "waits" | "failed" | "stopped" | "moved";

/** Why something has failed, in parts: `why` has them as one text. */
export interface FailureParts {
  /** In one or two sentences, without its log. */
  readonly reason?: string;
  /** What its program ended with. */
  readonly exitCode?: number;
  /** The last lines that it wrote before that, oldest first. */
  readonly log?: readonly string[];
  /** What to do about it. */
  readonly fix?: string;
}

export interface ServiceView {
  readonly ref: ServiceRef;
  readonly template: string;
  readonly generation: number;
  readonly phase: string;
  readonly ready: number;
  readonly wanted: number;
  readonly changed: string;
  /** The service whose child it is, and the instance of that which has deployed it. */
  readonly parent?: { readonly service: string; readonly by: string };
  /** What somebody has stopped; absent where nothing is. */
  readonly stopped?: readonly StoppedView[];
  /** The nodes that have one instance on each host; absent where there are none. */
  readonly eachHost?: readonly EachHostView[];
  /** What keeps it from being ready, in one line. */
  readonly why?: string;
}

/** A node that has one instance on each host: on how many it is to be, and is ready. */
export interface EachHostView {
  readonly node: string;
  readonly ready: number;
  readonly wanted: number;
}

/** An instance that somebody has stopped. */
export interface StoppedView {
  readonly instance: string;
  /** When that was asked, RFC 3339, and by whom. */
  readonly at: string;
  readonly by: string;
}

export interface InstanceView extends FailureParts {
  readonly ref: ServiceRef;
  readonly id: string;
  /** The name of its node template: `web` for `web-0`. */
  readonly node?: string;
  /** It is a program, which is counted as ready or not; absent for what programs hold, such as ports. */
  readonly runs?: true;
  readonly type: string;
  readonly host: string;
  readonly want: string;
  readonly phase: string;
  readonly state: State;
  readonly why?: string;
  /** How often it was started again since it was started for what is asked now; absent where it was not. */
  readonly restarts?: number;
  /** The code of what is wrong with it, where something is: those of problems, also of a newer version. */
  readonly code?: string;
  readonly since?: string;
  readonly plugin: string;
  readonly claims: readonly string[];
  readonly owned: readonly string[];
  readonly attributes: JsonObject;
}

export interface ConnectionView {
  readonly ref: ServiceRef;
  readonly id: string;
  readonly type: string;
  readonly source: string;
  readonly target: string;
  /** How its target is, or where that is ready how it is itself. */
  readonly phase: string;
  readonly since?: string;
  readonly why?: string;
  readonly attributes: JsonObject;
}
