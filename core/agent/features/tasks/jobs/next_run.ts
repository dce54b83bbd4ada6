import { hasTimes, nextTime, parseCalendar } from "../../../../plan/mod.ts";
import type { BeginningRun, JobRequestSpec, JobRunSpec, JobSpec } from "../../../../store/mod.ts";
import { dueAt, starters } from "./note_runs.ts";

export interface RunFacts {
  readonly nowMs: number;
  /** The job's runs on other hosts, ordered by run number. */
  readonly elsewhere: readonly JobRunSpec[];
  readonly requests: readonly JobRequestSpec[];
  /** Whether systemd timers start the scheduled runs. */
  readonly hasTimers: boolean;
}

/** Returns the run that must start now, or `undefined` if no run is due. */
export function nextRun(job: JobSpec, facts: RunFacts): BeginningRun | undefined {
  if (job.runs.some(({ result }) => result === "running")) return undefined;
  const all = [...facts.elsewhere, ...job.runs];
  const asked = facts.requests.find(({ id, cancel }) =>
    cancel === undefined && !all.some(({ request }) => request === id)
  );
  if (asked) return { by: asked.by, request: asked.id };
  const last = lastOf(all);
  if (
    isCutOff(last, facts.elsewhere) && isToRepeat(last, job.version) && !isMadeUp(last, job, all)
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
export function isCutOff(
  run: JobRunSpec | undefined,
  elsewhere: readonly JobRunSpec[],
): run is JobRunSpec {
  return run?.result === "interrupted" || run?.result === "running" && elsewhere.includes(run);
}

/** An interrupted run is repeated only once, because the run itself may be crashing the host. */
function isToRepeat({ by, repeats, version }: JobRunSpec, now: string): boolean {
  const isOwed = by === starters.schedule || by === starters.deploy;
  return isOwed && repeats === undefined && version === now;
}

/**
 * Whether another run has already done this run's work. A returning host may report its old run with a higher number.
 */
function isMadeUp({ due }: JobRunSpec, job: JobSpec, runs: readonly JobRunSpec[]): boolean {
  if (job.schedule === "once") return isDone(job, runs);
  return due !== undefined && runs.some((run) => run.due === due && run.result === "succeeded");
}

/** Whether the current version of a `once` job has succeeded on any host, even before a rollback to this version. */
export function isDone(
  { done, version }: Pick<JobSpec, "done" | "version">,
  runs: readonly JobRunSpec[],
): boolean {
  return done === version ||
    runs.some((run) => run.version === version && run.result === "succeeded");
}

/** Returns the first run of a `once` job, or `undefined` if this version has already run. */
export function firstRun(
  { done, version }: Pick<JobSpec, "done" | "version">,
  runs: readonly JobRunSpec[],
): BeginningRun | undefined {
  const hasRun = runs.some((run) => run.version === version && run.by === starters.deploy);
  return done === version || hasRun ? undefined : { by: starters.deploy };
}

function dueRun(job: JobSpec, nowMs: number): BeginningRun | undefined {
  const dueMs = nextDueMs(job);
  if (dueMs === undefined || dueMs > nowMs) return undefined;
  return { by: starters.schedule, ...dueAt(job, dueMs, nowMs) };
}

export function lastOf(runs: readonly JobRunSpec[]): JobRunSpec | undefined {
  return runs.reduce<JobRunSpec | undefined>(
    (last, run) => last === undefined || run.number >= last.number ? run : last,
    undefined,
  );
}
