import type { ServiceRef } from "../../../../base/mod.ts";
import type { JobAnswer, JobRunView, JobView } from "./views.ts";

/** What an agent does with jobs. A job is named by its instance (`backup-0`), or by its node where that has one instance. */
export interface JobUseCases {
  list(
    filter: { readonly namespace?: string; readonly service?: string },
  ): Promise<JobView[]>;
  /** The newest runs of a job, oldest first. */
  history(ref: ServiceRef, job: string): Promise<JobRunView[]>;
  /** Has a job run now, once. */
  run(ref: ServiceRef, job: string, by: string): Promise<JobAnswer>;
  /** Ends the run that is under way; returns it as it is now. */
  cancel(ref: ServiceRef, job: string, by: string): Promise<JobRunView>;
}
