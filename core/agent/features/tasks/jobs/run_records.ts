import type { ServiceRef } from "../../../../base/mod.ts";
import { countTimes, hasTimes, nextTime, parseCalendar } from "../../../../plan/mod.ts";
import type { Item } from "../../../../plugin/mod.ts";
import { type JobRunSpec, type JobSpec, skipDamaged, type Store } from "../../../../store/mod.ts";
import { formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import type { ObservedRun } from "./observed_runs.ts";

/** The number of runs of a job that each host keeps, and that the history shows. */
export const runsMax = 50;

/** The normal delay of a systemd timer: one second of accuracy, plus the time to start the unit. */
const lateMsMax = 5_000;

/** Missed runs beyond this number are not counted. */
const leftOutMax = 1_000;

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
  seen: readonly ObservedRun[],
  facts: RecordingFacts,
): JobSpec {
  let now = job;
  let { lastNumber } = facts;
  for (const each of seen) {
    if (each.id === undefined) continue;
    const known = now.runs.find(({ invocation }) => invocation === each.id);
    if (known === undefined) now = begin(now, each, { ...facts, lastNumber: lastNumber++ });
    const runs = now.runs.map((run) =>
      run.invocation === each.id ? advance(run, each, facts) : run
    );
    now = { ...now, runs };
  }
  return withDone(now);
}

/** Marks unfinished runs from earlier boots as interrupted. */
export function endRunsOfEarlierBoots(job: JobSpec, boot: string): JobSpec {
  const isCut = ({ boot: then, result }: JobRunSpec) =>
    result === "running" && then !== normalizeBootId(boot);
  if (!job.runs.some(isCut)) return job;
  const runs = job.runs.map((run): JobRunSpec =>
    isCut(run) ? { ...run, result: "interrupted", why: "Its host went down" } : run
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
  now: Readonly<Record<string, JobSpec>>,
): JobRunSpec[] {
  return Object.entries(now).flatMap(([id, { runs }]) => {
    const known = new Map(before[id]?.runs.map((run) => [run.number, run.result]));
    return runs.filter(({ number, result }) =>
      result !== "running" && (known.get(number) ?? "running") === "running"
    );
  });
}

function begin(job: JobSpec, seen: ObservedRun, facts: RecordingFacts): JobSpec {
  const begunMs = seen.begunMs ?? facts.nowMs;
  const { begins, ...rest } = job;
  const why = begins ?? inferStarter(job, begunMs);
  const run: JobRunSpec = {
    ...why,
    number: facts.lastNumber + 1,
    invocation: seen.id,
    version: job.version,
    boot: normalizeBootId(seen.boot ?? facts.boot),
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
  const dueMs = nextTime(calendar, isSetBack ? begunMs - lateMsMax : sinceMs, zone);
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
  const span = { afterMs: dueMs, untilMs: nowMs, max: leftOutMax };
  const leftOut = nowMs - dueMs > lateMsMax ? countTimes(calendar, span, zone) : 0;
  return { due: formatRfc3339(dueMs), ...(leftOut > 0 && { leftOut }) };
}

function advance(run: JobRunSpec, seen: ObservedRun, { boot, nowMs }: RecordingFacts): JobRunSpec {
  if (run.result !== "running" || seen.isRunning) return run;
  const ended = formatRfc3339(seen.endedMs ?? nowMs);
  const { exit, signal } = seen;
  const how = {
    ended,
    ...(exit !== undefined && { exit }),
    ...(signal !== undefined && { signal }),
  };
  if (exit === 0) return { ...run, ...how, result: "succeeded" };
  if (run.canceledBy !== undefined) return { ...run, ...how, result: "canceled" };
  if (seen.isLate) {
    return { ...run, ...how, result: "failed", why: "It took longer than its time limit" };
  }
  if (seen.isStopped && normalizeBootId(seen.boot ?? boot) !== normalizeBootId(boot)) {
    return { ...run, ...how, result: "interrupted", why: "Its host went down" };
  }
  if (seen.isStopped) return { ...run, ...how, result: "canceled", canceledBy: starters.hand };
  const isUnknown = exit === undefined && signal === undefined;
  return {
    ...run,
    ...how,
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
export function normalizeBootId(boot: string): string {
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
  isMeant: (host: string) => boolean = () => true,
): (JobRunSpec & { readonly host: string })[] {
  return [...jobs].filter(([host]) => isMeant(host))
    .flatMap(([host, specs]) => (specs[id]?.runs ?? []).map((run) => ({ ...run, host })))
    .sort((a, b) => a.number - b.number);
}
