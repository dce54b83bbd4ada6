import { hasTimes, nextTime, parseCalendar } from "../../../../plan/mod.ts";
import type { BeginningRun, JobRequestSpec, JobRunSpec, JobSpec } from "../../../../store/mod.ts";
import { dueAt, starters } from "./note_runs.ts";

/** What decides whether a run of a job is to begin. */
export interface RunFacts {
  readonly nowMs: number;
  /** What other hosts have run of it, in the order of their numbers. */
  readonly elsewhere: readonly JobRunSpec[];
  readonly requests: readonly JobRequestSpec[];
  /** Whether the host starts what is due by itself. */
  readonly hasTimers: boolean;
}

/** Returns why a run of a job is to begin now; nothing where none is. */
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

/** Returns when a job is due next where the agent itself has to start it. */
export function nextDueMs({ schedule, since, zone }: JobSpec): number | undefined {
  const calendar = hasTimes(schedule) ? parseCalendar(schedule) : undefined;
  if (calendar === undefined || since === undefined) return undefined;
  return nextTime(calendar, Date.parse(since), zone);
}

/** Whether a run was cut off, and not by itself or by a person: its host has gone, or the job has left it. */
export function isCutOff(
  run: JobRunSpec | undefined,
  elsewhere: readonly JobRunSpec[],
): run is JobRunSpec {
  return run?.result === "interrupted" || run?.result === "running" && elsewhere.includes(run);
}

/** One that is cut off twice may be why its host goes down. */
function isToRepeat({ by, repeats, version }: JobRunSpec, now: string): boolean {
  const isOwed = by === starters.schedule || by === starters.deploy;
  return isOwed && repeats === undefined && version === now;
}

/** Whether another run has done what this one was for: a host that was away may tell of its own run last, with a higher number. */
function isMadeUp({ due }: JobRunSpec, job: JobSpec, runs: readonly JobRunSpec[]): boolean {
  if (job.schedule === "once") return isDone(job, runs);
  return due !== undefined && runs.some((run) => run.due === due && run.result === "succeeded");
}

/** Whether a job that runs once has done so in its version, on whichever host: one that was there before may be wanted again. */
export function isDone(
  { done, version }: Pick<JobSpec, "done" | "version">,
  runs: readonly JobRunSpec[],
): boolean {
  return done === version ||
    runs.some((run) => run.version === version && run.result === "succeeded");
}

/** Returns why a job that runs once is to run; nothing where its version had its run. */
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
