/** The history of jobs, and the requests to start or cancel their runs. */

/** The history of a service's jobs on one host. Only that host writes the document. */
export interface JobsSpec {
  /** By instance id. */
  readonly jobs: Readonly<Record<string, JobSpec>>;
}

export interface JobSpec {
  /** The instance's epoch when it was last on this host. */
  readonly epoch: number;
  readonly schedule: string;
  /** The version of the job that is installed, or about to be installed, on the host. */
  readonly version: string;
  /** The time since which the host has had the job, RFC 3339. */
  readonly at: string;
  /** Runs that were due up to this time need no catch-up, RFC 3339. Absent while the job is stopped. */
  readonly since?: string;
  /** The host's time zone, which applies to schedules that specify no zone. */
  readonly zone: string;
  /** The digest of the first recorded settings of the job's build. Other settings are part of `version`. */
  readonly firstBuild?: string;
  /** The version of the job that last completed successfully. */
  readonly done?: string;
  /** The number of the last run before `version` was deployed. If a version returns, its earlier failures do not count. */
  readonly deployedAfter?: number;
  /** The run that is being started, until the run is observed. */
  readonly begins?: BeginningRun;
  /** Oldest first. */
  readonly runs: readonly JobRunSpec[];
}

/** The cause of a job run. */
export interface BeginningRun {
  /** `schedule`, `deploy`, or the name of the requester. */
  readonly by: string;
  /** The id of the request that the run fulfils. */
  readonly request?: string;
  readonly due?: string;
  /** The number of other due runs that were skipped. */
  readonly leftOut?: number;
  /** The number of the interrupted run that this run repeats. */
  readonly repeats?: number;
}

export interface JobRunSpec extends BeginningRun {
  readonly number: number;
  /** The service manager's invocation id. */
  readonly invocation?: string;
  readonly version: string;
  /** The boot id of the host during the run. */
  readonly boot: string;
  readonly begun: string;
  readonly ended?: string;
  readonly result: "running" | "succeeded" | "failed" | "canceled" | "interrupted";
  readonly exit?: number;
  readonly signal?: string;
  /** An optional explanation of the result. */
  readonly why?: string;
  /** The user who cancelled the run. */
  readonly canceledBy?: string;
}

/** The pending user requests to start or cancel runs of a service's jobs. */
export interface JobRequestsSpec {
  readonly requests: readonly JobRequestSpec[];
}

export interface JobRequestSpec {
  readonly id: string;
  readonly item: string;
  /** The number of the run to cancel. If absent, the request starts a run. */
  readonly cancel?: number;
  readonly by: string;
  readonly at: string;
}
