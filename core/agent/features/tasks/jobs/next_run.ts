import {
  formatServiceRef,
  type Message,
  message,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import { hasTimes, nextTime, parseCalendar } from "../../../../plan/mod.ts";
import type { Phase } from "../../../../plugin/mod.ts";
import type { BeginningRun, JobRequestSpec, JobRunSpec, JobSpec } from "../../../../store/mod.ts";
import { dueAt, starters } from "./run_records.ts";

export interface RunFacts {
  readonly nowMs: number;
  /** The job's runs on other hosts, ordered by run number. */
  readonly remoteRuns: readonly JobRunSpec[];
  readonly requests: readonly JobRequestSpec[];
  /** Whether systemd timers start the scheduled runs. */
  readonly hasTimers: boolean;
}

/** Returns the run that must start now, or `undefined` if no run is due. */
export function nextRun(job: JobSpec, facts: RunFacts): BeginningRun | undefined {
  if (job.runs.some(({ result }) => result === "running")) return undefined;
  const all = [...facts.remoteRuns, ...job.runs];
  const pending = facts.requests.find(({ id, cancel }) =>
    cancel === undefined && !all.some(({ request }) => request === id)
  );
  if (pending) return { by: pending.by, request: pending.id };
  const last = lastOf(all);
  if (
    isInterrupted(last, facts.remoteRuns) && shouldRepeat(last, job.version) &&
    !isSuperseded(last, job, all)
  ) {
    const { by, due, number } = last;
    return { by, ...(due !== undefined && { due }), repeats: number };
  }
  if (job.schedule === "once") return firstRun(job, all);
  return facts.hasTimers ? undefined : dueRun(job, facts.nowMs);
}

/** Returns the time of a job's next scheduled run. */
export function nextDueMs({ schedule, since, zone }: JobSpec): number | undefined {
  const calendar = hasTimes(schedule) ? parseCalendar(schedule) : undefined;
  if (calendar === undefined || since === undefined) return undefined;
  return nextTime(calendar, Date.parse(since), zone);
}

/** Whether a run was interrupted because its host went down or its job moved away. */
function isInterrupted(
  run: JobRunSpec | undefined,
  remoteRuns: readonly JobRunSpec[],
): run is JobRunSpec {
  return run?.result === "interrupted" || run?.result === "running" && remoteRuns.includes(run);
}

/** An interrupted run is repeated only once, because the run itself may be crashing the host. */
function shouldRepeat({ by, repeats, version }: JobRunSpec, currentVersion: string): boolean {
  const isAutomatic = by === starters.schedule || by === starters.deploy;
  return isAutomatic && repeats === undefined && version === currentVersion;
}

/**
 * Whether another run has already done this run's work. A returning host may report its old run with a higher number.
 */
function isSuperseded({ due }: JobRunSpec, job: JobSpec, runs: readonly JobRunSpec[]): boolean {
  if (job.schedule === "once") return isDone(job, runs);
  return due !== undefined && runs.some((run) => run.due === due && run.result === "succeeded");
}

/** Whether the current version of a `once` job has succeeded on any host, even before a rollback to this version. */
function isDone(
  { done, version }: Pick<JobSpec, "done" | "version">,
  runs: readonly JobRunSpec[],
): boolean {
  return done === version ||
    runs.some((run) => run.version === version && run.result === "succeeded");
}

/** Returns the first run of a `once` job, or `undefined` if this version has succeeded, or has run since it was deployed. */
export function firstRun(
  job: Pick<JobSpec, "deployedAfter" | "done" | "version">,
  runs: readonly JobRunSpec[],
): BeginningRun | undefined {
  const hasRun = runsSinceDeploy(job, runs).some(({ by }) => by === starters.deploy);
  return hasRun || isDone(job, runs) ? undefined : { by: starters.deploy };
}

function runsSinceDeploy(
  { deployedAfter = 0, version }: Pick<JobSpec, "deployedAfter" | "version">,
  runs: readonly JobRunSpec[],
): JobRunSpec[] {
  return runs.filter((run) => run.version === version && run.number > deployedAfter);
}

function dueRun(job: JobSpec, nowMs: number): BeginningRun | undefined {
  const dueMs = nextDueMs(job);
  if (dueMs === undefined || dueMs > nowMs) return undefined;
  return { by: starters.schedule, ...dueAt(job, dueMs, nowMs) };
}

function lastOf(runs: readonly JobRunSpec[]): JobRunSpec | undefined {
  return runs.reduce<JobRunSpec | undefined>(
    (last, run) => last === undefined || run.number >= last.number ? run : last,
    undefined,
  );
}

/** A job's status, derived from its runs. */
export interface JobState {
  readonly phase: Phase;
  readonly why?: Message;
  readonly fix?: Message;
  /** Set while dependent instances are waiting for a run to finish. */
  readonly busy?: Message;
}

/**
 * Returns a job's status from its runs on all hosts. A `once` job is ready after a run has succeeded. Any other job is
 * ready unless its last run has failed.
 */
export function jobStatus(
  ref: ServiceRef,
  id: string,
  job: JobSpec,
  runs: readonly JobRunSpec[],
): JobState {
  const { schedule, version } = job;
  if (schedule === "once" && isDone(job, runs)) return { phase: "ready" };
  const uncanceled = runs.filter((run) => run.version === version && run.result !== "canceled");
  const last = lastOf(
    schedule === "once" ? runsSinceDeploy(job, runs) : uncanceled,
  );
  const hasFailed = last?.result === "failed";
  if (schedule !== "once" && !hasFailed) return { phase: "ready" };
  const isUnderWay = last === undefined || last.result === "running" || job.begins !== undefined;
  const target = `${formatServiceRef(ref)} ${id}`;
  if (isUnderWay && schedule === "once") {
    const earlier = job.runs.find((run) => run.result === "running" && run.version !== version);
    const busy = earlier
      ? message(
        `Run ${earlier.number} of an earlier version must end first. To cancel that run: `,
        suggest(`job cancel ${target}`),
      )
      : last?.result === "running" && job.begins === undefined
      ? `Run ${last.number} of the job is in progress`
      : "The job is about to run";
    return { phase: "starting", why: busy, busy };
  }
  return {
    phase: schedule === "once" ? "failed" : "degraded",
    why: formatRunResult(last!),
    fix: message(
      "See its log: ",
      suggest(`service logs ${target} --run ${last!.number}`),
      ". To run it again: ",
      suggest(`job run ${target}`),
    ),
  };
}

function formatRunResult({ number, result, exit, signal, why, canceledBy }: JobRunSpec): string {
  const run = `Run ${number}`;
  if (result === "running") return `${run} is under way`;
  if (result === "succeeded") return `${run} succeeded`;
  if (result === "canceled") return `${run} was canceled by ${canceledBy}`;
  if (result === "interrupted") return `${run} was interrupted${why ? `: ${lower(why)}` : ""}`;
  if (why) return `${run} failed: ${lower(why)}`;
  if (signal !== undefined) return `${run} was ended by signal ${signal}`;
  return exit === undefined ? `${run} failed` : `${run} ended with exit code ${exit}`;
}

function lower(text: string): string {
  return text[0].toLowerCase() + text.slice(1);
}
