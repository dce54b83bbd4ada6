import type { ServiceRef } from "../../../../base/mod.ts";
import type { JobRunSpec } from "../../../../store/mod.ts";

/** A job: an instance that is to end, and runs when it is due or asked for. */
export interface JobView {
  readonly ref: ServiceRef;
  /** Its instance. */
  readonly job: string;
  readonly host: string;
  /** `once`, `by-hand`, or when it is due. */
  readonly schedule: string;
  /** When it runs next, RFC 3339; absent where nobody knows, or where it is stopped. */
  readonly next?: string;
  readonly isStopped?: true;
  readonly last?: JobRunView;
}

/** One run of a job. */
export interface JobRunView
  extends Omit<JobRunSpec, "boot" | "version" | "invocation" | "result" | "request"> {
  readonly host: string;
  readonly result: string;
  /** The request that it carries out, as `run` answers it. */
  readonly request?: string;
}

/** What becomes of a request for a run. */
export interface JobAnswer {
  readonly job: string;
  readonly host: string;
  /** Names the request, until its run has begun. */
  readonly request: string;
}
