/**
 * Jobs: instances that run to completion once, on a schedule or on request. `JobHandler` stores requests in shared
 * storage, and the `JobController` on the job's host starts and records the runs.
 */
import { type JsonObject, sameJson, type ServiceRef } from "../../../../base/mod.ts";
import { hostZone, partsOfInstanceId, scheduleOf } from "../../../../plan/mod.ts";
import type { Item } from "../../../../plugin/mod.ts";
import {
  changeDocument,
  type JobRequestSpec,
  type JobRunSpec,
  type JobSpec,
  type Store,
} from "../../../../store/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import type { BuiltItem, ServiceSnapshot } from "../../../services/items/built_item.ts";
import { buildVersion, firstBuildOf, jobVersion, withBuildVersion } from "./job_version.ts";
import { type JobState, jobStatus, nextDueMs, nextRun } from "./next_run.ts";
import {
  abortRun,
  endedSince,
  endRunsOfEarlierBoots,
  endUnseen,
  readJobs,
  type RecordingFacts,
  recordRuns,
  runsOf,
  starters,
} from "./run_records.ts";
import { type ObservedRun, readJournal, readObservedRun, runsCommand } from "./observed_runs.ts";

/** The tolerated clock skew for times that other hosts have recorded. */
const clockSkewMsMax = 30_000;
/** The delay before checking again for a run's result, because the journal lags slightly. */
const resultPollMs = 500;

/** The longest sleep before a scheduled run, because the wall clock may be changed in the meantime. */
const sleepMsMax = 15 * 60_000;

const journalMsMax = 20_000;

/** A job on this host, as observed by a reconcile pass. */
interface LocalJob {
  readonly item: Item;
  readonly schedule: string;
  readonly version: string;
  readonly build?: string;
}

/**
 * Tracks the jobs of one service on this host: records their runs, decides when a run starts, and reports status.
 *
 * systemd timers start scheduled runs even without the agent, which later reads them from the journal. The agent starts
 * all other runs.
 */
export class JobController {
  readonly #context: AgentContext;
  readonly #ref: ServiceRef;
  /** This host's job records, as last written to shared storage. */
  #jobs: Readonly<Record<string, JobSpec>> = {};
  #remoteRuns = new Map<string, readonly JobRunSpec[]>();
  #orders = new Map<string, JsonObject>();
  /** The jobs with a run that this agent process has started but not yet observed. */
  readonly #started = new Set<string>();
  /** The jobs whose run appears to have ended, but has no result yet. */
  readonly #awaitingResult = new Set<string>();
  readonly #observed = new Set<string>();
  #units: ReadonlySet<string> = new Set();
  /** The units that have changed since their journal was last read. */
  readonly #changedUnits = new Set<string>();

  constructor(context: AgentContext, ref: ServiceRef) {
    this.#context = context;
    this.#ref = ref;
  }

  /** The instructions for the jobs' plugins, by instance. */
  get orders(): ReadonlyMap<string, JsonObject> {
    return this.#orders;
  }

  /**
   * Records the observed runs, and persists the next action before it is taken. Returns the delay until the next check.
   */
  async reconcile(
    snapshot: ServiceSnapshot,
    items: readonly BuiltItem[],
  ): Promise<number | undefined> {
    const found = items.flatMap(({ item }) => toLocalJob(snapshot, item) ?? []);
    this.#orders = new Map();
    this.#units = new Set(found.map(({ item }) => item.name));
    if (found.length === 0 && Object.keys(this.#jobs).length === 0) return undefined;
    const { host, store } = this.#context;
    const all = await readJobs(store, this.#ref);
    const requests = (await store.jobRequests(this.#ref).listed())?.spec.requests ?? [];
    const before = all.get(host) ?? {};
    const jobs: Record<string, JobSpec> = { ...before };
    const transitions = new Map<string, JobTransition>();
    let requeueAfterMs: number | undefined;
    for (const local of found) {
      const { id } = local.item;
      const firstBuild = firstBuildOf(all, id) ?? local.build;
      const each = { ...local, version: withBuildVersion(local.version, local.build, firstBuild) };
      const others = new Map([...all].filter(([other]) => other !== host));
      this.#remoteRuns.set(id, runsOf(others, id));
      const inherited = this.#takeOver(
        each,
        before[id],
        [...others.values()].flatMap((hostJobs) => hostJobs[id] ?? []),
      );
      const observed = await this.#observe(each, inherited);
      const recorded = this.#applySchedule(each, this.#record(each, inherited, observed));
      jobs[id] = {
        ...this.#decide(each, recorded, requests.filter(({ item }) => item === id)),
        ...(firstBuild && { firstBuild }),
      };
      transitions.set(id, {
        before: before[id],
        now: jobs[id],
        remoteRuns: this.#remoteRuns.get(id)!,
        want: each.item.want,
      });
      for (const afterMs of this.#requeueDelaysMs(each, jobs[id])) {
        requeueAfterMs = Math.min(requeueAfterMs ?? Infinity, afterMs);
      }
    }
    this.#jobs = jobs;
    if (!sameJson(before, jobs)) {
      await store.jobs(this.#ref, host).write({ jobs });
      this.#context.bus.publish({ kind: "jobs", ref: this.#ref });
      for (const { result } of endedSince(before, jobs)) this.#context.counters.jobRuns.add(result);
    }
    await removeCompletedRequests(store, this.#ref, requests, transitions);
    return requeueAfterMs;
  }

  onUnitChanged(unit: string): void {
    if (this.#units.has(unit)) this.#changedUnits.add(unit);
  }

  /** Records that the plugin has started the run that was ordered. */
  started(id: string): void {
    const { run, ...order } = this.#orders.get(id) ?? {};
    if (run !== true) return;
    this.#orders.set(id, order);
    this.#started.add(id);
  }

  /** Requests another pass for new runs, because a short run may end without causing a further event. */
  get requeueAfterMs(): number | undefined {
    return this.#started.size > 0 || this.#changedUnits.size > 0 ? resultPollMs : undefined;
  }

  /** Returns a job's status, or `undefined` if the instance is not a job. */
  status(id: string): JobState | undefined {
    const job = this.#orders.has(id) ? this.#jobs[id] : undefined;
    return job && jobStatus(this.#ref, id, job, [...this.#remoteRuns.get(id) ?? [], ...job.runs]);
  }

  /** Returns a job's record for the current epoch. A job that has moved here inherits from the newest host's record. */
  #takeOver(
    { item: { epoch }, schedule, version }: LocalJob,
    before: JobSpec | undefined,
    others: readonly JobSpec[],
  ): JobSpec {
    const nowMs = this.#context.clock.nowMs();
    const at = formatRfc3339(nowMs);
    const isHere = before?.epoch === epoch;
    const newest = isHere ? before : [...others, ...before ? [before] : []]
      .reduce<JobSpec | undefined>((a, b) => a && a.epoch > b.epoch ? a : b, undefined);
    const isSame = newest?.schedule === schedule;
    // Earlier runs belong to the old schedule and version, because the units are updated only after this step.
    const { since } = isHere || isSame ? newest ?? { since: at } : { since: at };
    const job: JobSpec = {
      runs: before?.runs ?? [],
      ...(isHere && before.begins && { begins: before.begins }),
      ...(newest?.done && { done: newest.done }),
      ...(newest?.deployedAfter && { deployedAfter: newest.deployedAfter }),
      at: isHere ? before.at : at,
      epoch,
      schedule: isHere ? before.schedule : schedule,
      version: newest?.version ?? version,
      zone: hostZone(),
      ...(since !== undefined && { since }),
    };
    return withoutFuture(job, nowMs);
  }

  /**
   * Applies the current schedule and version. Runs that were missed while stopped or under another schedule are
   * dropped.
   */
  #applySchedule(
    { item: { id, want }, schedule, version }: LocalJob,
    { begins, since, ...job }: JobSpec,
  ): JobSpec {
    const at = formatRfc3339(this.#context.clock.nowMs());
    const known = job.schedule === schedule ? since ?? at : at;
    const ended = [...this.#remoteRuns.get(id) ?? [], ...job.runs].filter(({ result }) =>
      result !== "running"
    );
    const deployed = job.version !== version && ended.some((run) => run.version === version) &&
      { deployedAfter: Math.max(...ended.map(({ number }) => number)) };
    // A rollback must not inherit the run that the failed release has yet to start.
    const isObsolete = job.version !== version && begins?.by === starters.deploy &&
      !this.#started.has(id);
    return {
      ...job,
      ...(begins && !isObsolete && { begins }),
      ...deployed,
      schedule,
      version,
      ...(want === "running" && { since: known }),
    };
  }

  /** Returns the runs from the journal and from the plugin's observation, oldest first. */
  async #observe({ item }: LocalJob, job: JobSpec): Promise<readonly ObservedRun[]> {
    const reported = readObservedRun(item.attributes);
    const isOpen = job.begins !== undefined || job.runs.some(({ result }) => result === "running");
    const needsJournal = isOpen || !this.#observed.has(item.id) ||
      this.#changedUnits.has(item.name) ||
      reported.id !== undefined && !job.runs.some(({ invocation }) => invocation === reported.id);
    const journalRuns = needsJournal ? await this.#readJournal(item, job) : [];
    this.#observed.add(item.id);
    this.#changedUnits.delete(item.name);
    return journalRuns.some(({ id, isRunning }) =>
        id === reported.id && (!isRunning || reported.isRunning)
      )
      ? journalRuns
      : [...journalRuns, reported];
  }

  async #readJournal({ name }: Item, { at, runs }: JobSpec): Promise<readonly ObservedRun[]> {
    const { clock, options, processes } = this.#context;
    const { systemd } = options;
    if (systemd === "none") return [];
    const run = runs.findLast(({ result }) => result === "running") ?? runs.at(-1);
    const begunMs = Date.parse(run?.begun ?? at);
    const sinceMs = begunMs > clock.nowMs() ? Date.parse(at) : begunMs;
    const argv = runsCommand(`${name}.service`, {
      manager: systemd,
      uid: options.facts.uid,
      sinceMs: sinceMs - 1_000,
    });
    // If the journal is unavailable, the unit still reports its last run.
    const { exit, stdout } = await processes.run({ argv, timeoutMs: journalMsMax });
    const known = new Set(runs.map(({ invocation }) => invocation));
    return exit !== 0
      ? []
      : readJournal(stdout).filter(({ id, begunMs = 0 }) =>
        known.has(id) || begunMs >= Date.parse(at)
      );
  }

  #record(
    { item: { attributes, id, want } }: LocalJob,
    job: JobSpec,
    observed: readonly ObservedRun[],
  ): JobSpec {
    const { clock, options } = this.#context;
    const numbers = [...this.#remoteRuns.get(id) ?? [], ...job.runs].map(({ number }) => number);
    const lastNumber = Math.max(0, ...numbers);
    const facts = { nowMs: clock.nowMs(), boot: options.boot, lastNumber };
    let recorded = endRunsOfEarlierBoots(recordRuns(job, observed, facts), options.boot);
    if (recorded.begins === undefined) this.#started.delete(id);
    const isOpen = this.#started.has(id) ||
      recorded.runs.some(({ result }) => result === "running");
    if (!isOpen || readObservedRun(attributes).isRunning) this.#awaitingResult.delete(id);
    else if (!this.#awaitingResult.has(id)) this.#awaitingResult.add(id);
    else recorded = this.#endWithoutResult(id, recorded, facts);
    if (want !== "running") recorded = abortRun(recorded, want, formatRfc3339(facts.nowMs));
    return recorded;
  }

  /** Records a run that the service manager has forgotten as succeeded, because the manager remembers failures. */
  #endWithoutResult(id: string, job: JobSpec, facts: RecordingFacts): JobSpec {
    this.#awaitingResult.delete(id);
    const isUnseen = this.#started.delete(id) && job.begins !== undefined;
    const observed = { id: `unseen-${facts.lastNumber + 1}`, isRunning: true };
    return endUnseen(isUnseen ? recordRuns(job, [observed], facts) : job, facts);
  }

  /** Decides whether the plugin must start or stop a run, and records the reason. */
  #decide(
    { item: { id, want } }: LocalJob,
    job: JobSpec,
    requests: readonly JobRequestSpec[],
  ): JobSpec {
    // A newly created systemd timer does not catch up on earlier times, so it needs no start time.
    const since: JsonObject = job.since === undefined || job.since === job.at
      ? {}
      : { since: Math.floor(Date.parse(job.since) / 1_000) };
    this.#orders.set(id, since);
    if (want !== "running") return job;
    const current = job.runs.findLast(({ result }) => result === "running");
    const cancellation = requests.find(({ cancel }) =>
      cancel !== undefined && cancel === current?.number
    );
    if (cancellation !== undefined) {
      this.#orders.set(id, { ...since, stop: true });
      const runs = job.runs.map((run) =>
        run === current ? { ...run, canceledBy: cancellation.by } : run
      );
      return { ...job, runs };
    }
    if (this.#started.has(id)) return job;
    const begins = job.begins ?? nextRun(job, {
      nowMs: this.#context.clock.nowMs(),
      remoteRuns: this.#remoteRuns.get(id) ?? [],
      requests,
      hasTimers: this.#context.options.systemd !== "none",
    });
    if (begins === undefined || current !== undefined) return job;
    this.#orders.set(id, { ...since, run: true });
    return { ...job, begins };
  }

  #requeueDelaysMs({ item: { id, want } }: LocalJob, job: JobSpec): number[] {
    const times = this.#awaitingResult.has(id) || this.#started.has(id) ? [resultPollMs] : [];
    const { clock, options } = this.#context;
    // No timer is needed during a run, because the end of the run triggers a pass.
    const isUnderWay = job.begins !== undefined ||
      job.runs.some(({ result }) => result === "running");
    const isAwaited = want === "running" && options.systemd === "none" && !isUnderWay;
    const dueMs = isAwaited ? nextDueMs(job) : undefined;
    if (dueMs !== undefined) {
      times.push(Math.max(0, Math.min(dueMs - clock.nowMs(), sleepMsMax)));
    }
    return times;
  }
}

function toLocalJob(
  { clout, artifact }: Pick<ServiceSnapshot, "clout" | "artifact">,
  item: Item,
): LocalJob | undefined {
  if (item.kind !== "instance") return undefined;
  const { node } = partsOfInstanceId(item.id);
  const vertex = [...clout.vertexes.values()].find(({ name }) => name === node);
  const schedule = scheduleOf(vertex);
  if (vertex === undefined || schedule === undefined) return undefined;
  // The attributes under the id of a moved job describe the runs on its new host.
  const local = item.isMoved ? { ...item, attributes: {} } : item;
  return {
    item: local,
    schedule,
    version: jobVersion(vertex, (file) => artifact(file)?.digest),
    build: buildVersion(vertex),
  };
}

/**
 * Clamps future times after the clock was set back. Like a systemd timer, the job then runs again at repeated times.
 */
function withoutFuture(job: JobSpec, nowMs: number): JobSpec {
  const past = (time: string) =>
    Date.parse(time) > nowMs + clockSkewMsMax ? formatRfc3339(nowMs) : time;
  return { ...job, at: past(job.at), ...(job.since !== undefined && { since: past(job.since) }) };
}

/** A job's record before and after a pass. */
interface JobTransition {
  readonly before: JobSpec | undefined;
  readonly now: JobSpec;
  /** The job's runs on other hosts. */
  readonly remoteRuns: readonly JobRunSpec[];
  readonly want: Item["want"];
}

/** Removes completed job requests, which would otherwise run again once their runs have left the history. */
async function removeCompletedRequests(
  store: Pick<Store, "jobRequests">,
  ref: ServiceRef,
  requests: readonly JobRequestSpec[],
  jobs: ReadonlyMap<string, JobTransition>,
): Promise<void> {
  const completed = new Set(
    requests.filter((each) => {
      const job = jobs.get(each.item);
      return job !== undefined && isCompleted(each, job);
    }).map(({ id }) => id),
  );
  if (completed.size === 0) return;
  await changeDocument(store.jobRequests(ref), (before) => {
    const left = before?.requests.filter(({ id }) => !completed.has(id)) ?? [];
    return before && left.length < before.requests.length ? { requests: left } : undefined;
  });
}

/** Whether a request is completed or obsolete. Stopping a job discards its pending requests. */
function isCompleted(
  { id, cancel }: JobRequestSpec,
  { before, now, remoteRuns, want }: JobTransition,
): boolean {
  if (want === "stopped") return true;
  if (cancel !== undefined) {
    return !now.runs.some(({ number, result }) => number === cancel && result === "running");
  }
  // After a long agent outage, the requested run may already have left the history.
  const hasBegun = want === "running" && before?.epoch === now.epoch &&
    before.begins?.request === id && now.begins === undefined;
  return hasBegun || [...remoteRuns, ...now.runs].some(({ request }) => request === id);
}
