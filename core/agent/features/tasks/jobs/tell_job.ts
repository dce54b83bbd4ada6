import { formatServiceRef, type ServiceRef } from "../../../../base/mod.ts";
import type { Phase } from "../../../../plugin/mod.ts";
import type { JobRunSpec, JobSpec } from "../../../../store/mod.ts";
import { isDone, lastOf } from "./next_run.ts";

/** A job's status, derived from its runs. */
export interface JobState {
  readonly phase: Phase;
  readonly why?: string;
  readonly fix?: string;
  /** Set while dependent instances are waiting for a run to finish. */
  readonly busy?: string;
}

/**
 * Returns a job's status from its runs on all hosts. A `once` job is ready after a run has succeeded. Any other job is
 * ready unless its last run has failed.
 */
export function tellJob(
  ref: ServiceRef,
  id: string,
  job: JobSpec,
  runs: readonly JobRunSpec[],
): JobState {
  const { schedule, version } = job;
  if (schedule === "once" && isDone(job, runs)) return { phase: "ready" };
  const own = runs.filter((run) => run.version === version && run.result !== "canceled");
  const last = lastOf(schedule === "once" ? runs.filter((run) => run.version === version) : own);
  const hasFailed = last?.result === "failed";
  if (schedule !== "once" && !hasFailed) return { phase: "ready" };
  const isUnderWay = last === undefined || last.result === "running" || job.begins !== undefined;
  if (isUnderWay && schedule === "once") {
    const busy = last?.result === "running" && job.begins === undefined
      ? `Run ${last.number} of it is under way`
      : "Its run is about to begin";
    return { phase: "starting", why: busy, busy };
  }
  return {
    phase: schedule === "once" ? "failed" : "degraded",
    why: tellRun(last!),
    fix: fixOf(ref, id, last!),
  };
}

export function tellRun({ number, result, exit, signal, why, canceledBy }: JobRunSpec): string {
  const run = `Run ${number}`;
  if (result === "running") return `${run} is under way`;
  if (result === "succeeded") return `${run} succeeded`;
  if (result === "canceled") return `${run} was canceled by ${canceledBy}`;
  if (result === "interrupted") return `${run} was interrupted${why ? `: ${lower(why)}` : ""}`;
  if (why) return `${run} failed: ${lower(why)}`;
  if (signal !== undefined) return `${run} was ended by signal ${signal}`;
  return exit === undefined ? `${run} failed` : `${run} ended with exit code ${exit}`;
}

function fixOf(ref: ServiceRef, id: string, { number }: JobRunSpec): string {
  const job = `${formatServiceRef(ref)} ${id}`;
  return `See its log: khutulun service logs ${job} --run ${number}. To run it again: ` +
    `khutulun job run ${job}`;
}

function lower(text: string): string {
  return text[0].toLowerCase() + text.slice(1);
}
