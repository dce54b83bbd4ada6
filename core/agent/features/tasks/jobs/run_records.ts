import type { ServiceRef } from "../../../../base/mod.ts";
import { countTimes, hasTimes, nextTime, parseCalendar } from "../../../../plan/mod.ts";
import type { Item } from "../../../../plugin/mod.ts";
import { type JobRunSpec, type JobSpec, skipDamaged, type Store } from "../../../../store/mod.ts";
import { formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import type { ObservedRun } from "./observed_runs.ts";

/** The number of runs of a job that each host keeps, and that the history shows. */
export const runsMax = 50;

/** The normal delay of a systemd timer: one second of accuracy, plus the time to start the unit. */
const timerDelayMsMax = 5_000;

/** Missed runs beyond this number are not counted. */
const missedRunsMax = 1_000;

/** The values of `by` for runs that were not requested through the API. */
export const starters = { schedule: "schedule", deploy: "deploy", hand: "systemctl" } as const;

export interface RecordingFacts {
  readonly nowMs: number;
  readonly boot: string;
  /** The highest number that a run of this job has had on any host. */
  readonly lastNumber: number;
}

/** Adds observed runs (oldest first) to a job's record, and updates the results of known runs. */
export function recordRuns(
  job: JobSpec,
  observed: readonly ObservedRun[],
  facts: RecordingFacts,
): JobSpec {
  let current = job;
  let { lastNumber } = facts;
  for (const each of observed) {
    if (each.id === undefined) continue;
    const known = current.runs.find(({ invocation }) => invocation === each.id);
    if (known === undefined) current = begin(current, each, { ...facts, lastNumber: lastNumber++ });
    const runs = current.runs.map((run) =>
      run.invocation === each.id ? advance(run, each, facts) : run
    );
    current = { ...current, runs };
  }
  return withDone(current);
}

/** Marks unfinished runs from earlier boots as interrupted. */
export function endRunsOfEarlierBoots(job: JobSpec, boot: string): JobSpec {
  const isInterrupted = ({ boot: then, result }: JobRunSpec) =>
    result === "running" && then !== normalizeBootId(boot);
  if (!job.runs.some(isInterrupted)) return job;
  const runs = job.runs.map((run): JobRunSpec =>
    isInterrupted(run) ? { ...run, result: "interrupted", why: "Its host went down" } : run
  );
  return { ...job, runs };
}

/** Marks unfinished runs as succeeded, because the service manager would have remembered a failure. */
export function endUnseen(job: JobSpec, { nowMs }: Pick<RecordingFacts, "nowMs">): JobSpec {
  const runs = job.runs.map((run): JobRunSpec =>
    run.result === "running"
      ? { ...run, result: "succeeded", exit: 0, ended: formatRfc3339(nowMs) }
      : run
  );
  return withDone({ ...job, runs });
}

/** Ends the current run because its job is stopped or leaves this host. */
export function abortRun(job: JobSpec, want: Item["want"], ended: string): JobSpec {
  const { begins: _, ...rest } = job;
  const runs = rest.runs.map((run): JobRunSpec => {
    if (run.result !== "running") return run;
    return want === "stopped"
      ? { ...run, ended, result: "canceled", canceledBy: "khutulun service stop" }
      : { ...run, ended, result: "interrupted", why: "Its job left the host" };
  });
  return { ...rest, runs };
}

/** Returns the runs that have ended between two versions of the job records. */
export function endedSince(
  before: Readonly<Record<string, JobSpec>>,
  current: Readonly<Record<string, JobSpec>>,
): JobRunSpec[] {
  return Object.entries(current).flatMap(([id, { runs }]) => {
    const known = new Map(before[id]?.runs.map((run) => [run.number, run.result]));
    return runs.filter(({ number, result }) =>
      result !== "running" && (known.get(number) ?? "running") === "running"
    );
  });
}

function begin(job: JobSpec, observed: ObservedRun, facts: RecordingFacts): JobSpec {
  const begunMs = observed.begunMs ?? facts.nowMs;
  const { begins, ...rest } = job;
  const why = begins ?? inferStarter(job, begunMs);
  const run: JobRunSpec = {
    ...why,
    number: facts.lastNumber + 1,
    invocation: observed.id,
    version: job.version,
    boot: normalizeBootId(observed.boot ?? facts.boot),
    begun: formatRfc3339(begunMs),
    result: "running",
  };
  const isScheduled = run.by === starters.schedule && run.repeats === undefined;
  return {
    ...rest,
    ...(isScheduled && job.since !== undefined && { since: run.begun }),
    runs: [...job.runs, run].slice(-runsMax),
  };
}

/** Infers whether the timer or a local user has started a run that the agent did not start. */
function inferStarter(
  { runs, schedule, since, zone }: JobSpec,
  begunMs: number,
): Pick<JobRunSpec, "by" | "due" | "leftOut"> {
  const calendar = hasTimes(schedule) ? parseCalendar(schedule) : undefined;
  if (calendar === undefined || since === undefined) return { by: starters.hand };
  const sinceMs = Date.parse(since);
  // Runs never overlap, so an earlier run with a later time means that the clock was set back.
  const isSetBack = sinceMs >= begunMs || Date.parse(runs.at(-1)?.ended ?? "") > begunMs;
  const dueMs = nextTime(calendar, isSetBack ? begunMs - timerDelayMsMax : sinceMs, zone);
  if (dueMs === undefined || dueMs > begunMs) return { by: starters.hand };
  return { by: starters.schedule, ...dueAt({ schedule, zone }, dueMs, begunMs) };
}

/** Returns a run's due time, and the number of missed runs that it replaces. */
export function dueAt(
  { schedule, zone }: Pick<JobSpec, "schedule" | "zone">,
  dueMs: number,
  nowMs: number,
): Pick<JobRunSpec, "due" | "leftOut"> {
  const calendar = parseCalendar(schedule)!;
  const span = { afterMs: dueMs, untilMs: nowMs, max: missedRunsMax };
  const leftOut = nowMs - dueMs > timerDelayMsMax ? countTimes(calendar, span, zone) : 0;
  return { due: formatRfc3339(dueMs), ...(leftOut > 0 && { leftOut }) };
}

function advance(
  run: JobRunSpec,
  observed: ObservedRun,
  { boot, nowMs }: RecordingFacts,
): JobRunSpec {
  if (run.result !== "running" || observed.isRunning) return run;
  const ended = formatRfc3339(observed.endedMs ?? nowMs);
  const { exit, signal } = observed;
  const outcome = {
    ended,
    ...(exit !== undefined && { exit }),
    ...(signal !== undefined && { signal }),
  };
  if (exit === 0) return { ...run, ...outcome, result: "succeeded" };
  if (run.canceledBy !== undefined) return { ...run, ...outcome, result: "canceled" };
  if (observed.isTimedOut) {
    return { ...run, ...outcome, result: "failed", why: "It took longer than its time limit" };
  }
  if (observed.isOutOfMemory) {
    return { ...run, ...outcome, result: "failed", why: "It ran out of memory" };
  }
  if (observed.isStopped && normalizeBootId(observed.boot ?? boot) !== normalizeBootId(boot)) {
    return { ...run, ...outcome, result: "interrupted", why: "Its host went down" };
  }
  if (observed.isStopped) {
    return { ...run, ...outcome, result: "canceled", canceledBy: starters.hand };
  }
  const isUnknown = exit === undefined && signal === undefined;
  return {
    ...run,
    ...outcome,
    result: "failed",
    ...(isUnknown && { why: "Its exit status is unknown" }),
  };
}

/** Records that the current version has succeeded, because old runs are eventually dropped from the history. */
function withDone(job: JobSpec): JobSpec {
  const { runs, version, done } = job;
  const isDone = runs.some((run) => run.result === "succeeded" && run.version === version);
  return isDone && done !== version ? { ...job, done: version } : job;
}

/** Normalizes a boot id to the journal's format, which has no dashes. */
function normalizeBootId(boot: string): string {
  return boot.replaceAll("-", "");
}

/** Reads the job records of a service, by host. */
export async function readJobs(
  store: Store,
  ref: ServiceRef,
): Promise<ReadonlyMap<string, Readonly<Record<string, JobSpec>>>> {
  const hosts = await store.jobHosts(ref);
  const specs = await Promise.all(
    hosts.map((host) => store.jobs(ref, host).read().catch(skipDamaged)),
  );
  return new Map(hosts.map((host, at) => [host, specs[at]?.jobs ?? {}]));
}

/** Returns a job's runs on the selected hosts, ordered by run number. */
export function runsOf(
  jobs: ReadonlyMap<string, Readonly<Record<string, JobSpec>>>,
  id: string,
  includesHost: (host: string) => boolean = () => true,
): (JobRunSpec & { readonly host: string })[] {
  return [...jobs].filter(([host]) => includesHost(host))
    .flatMap(([host, specs]) => (specs[id]?.runs ?? []).map((run) => ({ ...run, host })))
    .sort((a, b) => a.number - b.number);
}
