import { type JsonObject, sameJson, type ServiceRef } from "../../../../base/mod.ts";
import { hostZone, scheduleOf } from "../../../../plan/mod.ts";
import type { Item } from "../../../../plugin/mod.ts";
import type { BeginningRun, JobRequestSpec, JobRunSpec, JobSpec } from "../../../../store/mod.ts";
import { type AgentContext, timeText } from "../../../runtime/context/agent_context.ts";
import type { BuiltItem, ServiceSnapshot } from "../../../services/items/built_item.ts";
import { jobVersion } from "./job_version.ts";
import { nextDueMs, nextRun } from "./next_run.ts";
import {
  cutOff,
  endEarlier,
  endedSince,
  endUnseen,
  noteRuns,
  type NotingFacts,
} from "./note_runs.ts";
import { readJobs, runsOf } from "./read_jobs.ts";
import { readJournal, readSeenRun, runsCommand, type SeenRun } from "./seen_runs.ts";
import { type AskedJob, strikeRequests } from "./strike_requests.ts";
import { type JobState, tellJob } from "./tell_job.ts";

/** What another host has run is not in the future because its clock is ahead a little. */
const aheadMsMax = 30_000;
/** How soon it is looked again for the end of a run that nobody has told yet: the journal is a moment late. */
const doubtMs = 500;

/** The host's clock may be set meanwhile: what is due by it is not slept for longer. */
const sleepMsMax = 15 * 60_000;

const journalMsMax = 20_000;

/** What a pass knows of one job on this host. */
interface Found {
  readonly item: Item;
  readonly schedule: string;
  readonly version: string;
}

/**
 * Knows the jobs of one service on this host: which runs there were, whether one is to begin, and how the job is.
 *
 * On hosts with systemd timers start what is due, whether the agent is there or not; what they have started meanwhile is in the
 * journal. All else the agent starts.
 */
export class JobKeeper {
  readonly #context: AgentContext;
  readonly #ref: ServiceRef;
  /** What the state has of the jobs here. */
  #jobs: Readonly<Record<string, JobSpec>> = {};
  #elsewhere = new Map<string, readonly JobRunSpec[]>();
  #orders = new Map<string, JsonObject>();
  /** Runs that this life of the agent has started, and not seen. */
  readonly #started = new Set<string>();
  /** Jobs whose run seems to be over, with no result known yet. */
  readonly #doubted = new Set<string>();
  readonly #hasLooked = new Set<string>();
  #units: ReadonlySet<string> = new Set();
  /** Those that have changed since they were looked at. */
  readonly #news = new Set<string>();

  constructor(context: AgentContext, ref: ServiceRef) {
    this.#context = context;
    this.#ref = ref;
  }

  /** What plugins are told of the jobs here, by instance. */
  get orders(): ReadonlyMap<string, JsonObject> {
    return this.#orders;
  }

  /**
   * Takes in how the jobs were found, and decides what is to be done. That is in the state before anything is done. Returns after
   * how long it is to be looked again, if it is.
   */
  async settle(
    snapshot: ServiceSnapshot,
    items: readonly BuiltItem[],
  ): Promise<number | undefined> {
    const found = items.flatMap(({ item }) => foundJob(snapshot, item) ?? []);
    this.#orders = new Map();
    this.#units = new Set(found.map(({ item }) => item.name));
    if (found.length === 0 && Object.keys(this.#jobs).length === 0) return undefined;
    const { host, store } = this.#context;
    const all = await readJobs(store, this.#ref);
    const requests = (await store.jobRequests(this.#ref).listed())?.spec.requests ?? [];
    const before = all.get(host) ?? {};
    const jobs: Record<string, JobSpec> = { ...before };
    const asked = new Map<string, AskedJob>();
    let againMs: number | undefined;
    for (const each of found) {
      const { id } = each.item;
      const others = new Map([...all].filter(([other]) => other !== host));
      this.#elsewhere.set(id, runsOf(others, id));
      const taken = this.#takeOver(
        each,
        before[id],
        [...others.values()].flatMap((it) => it[id] ?? []),
      );
      const seen = await this.#look(each, taken);
      const noted = this.#renew(each, this.#note(each, taken, seen));
      jobs[id] = this.#decide(each, noted, requests.filter(({ item }) => item === id));
      asked.set(id, {
        before: before[id],
        now: jobs[id],
        elsewhere: this.#elsewhere.get(id)!,
        want: each.item.want,
      });
      for (const afterMs of this.#againMs(each, jobs[id])) {
        againMs = Math.min(againMs ?? Infinity, afterMs);
      }
    }
    this.#jobs = jobs;
    if (!sameJson(before, jobs)) {
      await store.jobs(this.#ref, host).write({ jobs });
      this.#context.bus.publish({ kind: "jobs", ref: this.#ref });
      for (const { result } of endedSince(before, jobs)) this.#context.tallies.jobRuns.add(result);
    }
    await strikeRequests(store, this.#ref, requests, asked);
    return againMs;
  }

  /** Notes that a unit has changed. */
  noteChange(unit: string): void {
    if (this.#units.has(unit)) this.#news.add(unit);
  }

  /** Notes that a job's run was started as this said. */
  started(id: string): void {
    const { run, ...order } = this.#orders.get(id) ?? {};
    if (run !== true) return;
    this.#orders.set(id, order);
    this.#started.add(id);
  }

  /** How soon it is to be looked for runs that have begun since the last look: they may have ended, and nothing more changes. */
  get againMs(): number | undefined {
    return this.#started.size > 0 || this.#news.size > 0 ? doubtMs : undefined;
  }

  /** Returns how a job is that was found as its template says; nothing where it is none. */
  tell(id: string): JobState | undefined {
    const job = this.#orders.has(id) ? this.#jobs[id] : undefined;
    return job && tellJob(this.#ref, id, job, [...this.#elsewhere.get(id) ?? [], ...job.runs]);
  }

  /** Returns what is known of a job as it is wanted now; of one that is new here, what other hosts know of it counts. */
  #takeOver(
    { item: { epoch }, schedule, version }: Found,
    before: JobSpec | undefined,
    others: readonly JobSpec[],
  ): JobSpec {
    const nowMs = this.#context.clock.nowMs();
    const at = timeText(nowMs);
    const isHere = before?.epoch === epoch;
    const newest = isHere ? before : [...others, ...before ? [before] : []]
      .reduce<JobSpec | undefined>((a, b) => a && a.epoch > b.epoch ? a : b, undefined);
    const isSame = newest?.schedule === schedule;
    // What has run until now did so by the schedule and in the version of before: its units change after this.
    const { since } = isHere || isSame ? newest ?? { since: at } : { since: at };
    const job: JobSpec = {
      runs: before?.runs ?? [],
      ...(isHere && before.begins && { begins: before.begins }),
      ...(newest?.done && { done: newest.done }),
      at: isHere ? before.at : at,
      epoch,
      schedule: isHere ? before.schedule : schedule,
      version: isHere ? before.version : version,
      zone: hostZone(),
      ...(since !== undefined && { since }),
    };
    return withoutFuture(job, nowMs);
  }

  /** Takes up what the template says now. What was due while the job was stopped, or by another schedule, is not owed. */
  #renew({ item: { want }, schedule, version }: Found, { since, ...job }: JobSpec): JobSpec {
    const at = timeText(this.#context.clock.nowMs());
    const known = job.schedule === schedule ? since ?? at : at;
    return { ...job, schedule, version, ...(want === "running" && { since: known }) };
  }

  /** Returns the runs that the host tells of, oldest first. */
  async #look({ item }: Found, job: JobSpec): Promise<readonly SeenRun[]> {
    const told = readSeenRun(item.attributes);
    const isOpen = job.begins !== undefined || job.runs.some(({ result }) => result === "running");
    const isNews = isOpen || !this.#hasLooked.has(item.id) || this.#news.has(item.name) ||
      told.id !== undefined && !job.runs.some(({ invocation }) => invocation === told.id);
    const written = isNews ? await this.#readJournal(item, job) : [];
    this.#hasLooked.add(item.id);
    this.#news.delete(item.name);
    return written.some(({ id, isRunning }) => id === told.id && (!isRunning || told.isRunning))
      ? written
      : [...written, told];
  }

  async #readJournal({ name }: Item, { at, runs }: JobSpec): Promise<readonly SeenRun[]> {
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
    // Without a journal the unit itself tells of its last run.
    const { exit, stdout } = await processes.run({ argv, timeoutMs: journalMsMax });
    const known = new Set(runs.map(({ invocation }) => invocation));
    return exit !== 0
      ? []
      : readJournal(stdout).filter(({ id, begunMs = 0 }) =>
        known.has(id) || begunMs >= Date.parse(at)
      );
  }

  #note(
    { item: { attributes, id, want } }: Found,
    job: JobSpec,
    seen: readonly SeenRun[],
  ): JobSpec {
    const { clock, options } = this.#context;
    const numbers = [...this.#elsewhere.get(id) ?? [], ...job.runs].map(({ number }) => number);
    const lastNumber = Math.max(0, ...numbers);
    const facts = { nowMs: clock.nowMs(), boot: options.boot, lastNumber };
    let noted = endEarlier(noteRuns(job, seen, facts), options.boot);
    if (noted.begins === undefined) this.#started.delete(id);
    const isOpen = this.#started.has(id) || noted.runs.some(({ result }) => result === "running");
    if (!isOpen || readSeenRun(attributes).isRunning) this.#doubted.delete(id);
    else if (!this.#doubted.has(id)) this.#doubted.add(id);
    else noted = this.#endDoubted(id, noted, facts);
    if (want !== "running") noted = cutOff(noted, want, timeText(facts.nowMs));
    return noted;
  }

  /** Takes a run for over that the host does not know any more: what fails is remembered there. */
  #endDoubted(id: string, job: JobSpec, facts: NotingFacts): JobSpec {
    this.#doubted.delete(id);
    const isUnseen = this.#started.delete(id) && job.begins !== undefined;
    const seen = { id: `unseen-${facts.lastNumber + 1}`, isRunning: true };
    return endUnseen(isUnseen ? noteRuns(job, [seen], facts) : job, facts);
  }

  /** Says what the plugin is to do, and notes why. */
  #decide(
    { item: { id, want } }: Found,
    job: JobSpec,
    requests: readonly JobRequestSpec[],
  ): JobSpec {
    // Of one that is new here, systemd knows by itself when it was not due yet.
    const since: JsonObject = job.since === undefined || job.since === job.at
      ? {}
      : { since: Math.floor(Date.parse(job.since) / 1_000) };
    this.#orders.set(id, since);
    if (want !== "running") return job;
    const current = job.runs.findLast(({ result }) => result === "running");
    const ending = requests.find(({ cancel }) =>
      cancel !== undefined && cancel === current?.number
    );
    if (ending !== undefined) {
      this.#orders.set(id, { ...since, stop: true });
      const runs = job.runs.map((run) => run === current ? { ...run, canceledBy: ending.by } : run);
      return { ...job, runs };
    }
    if (this.#started.has(id)) return job;
    const begins = job.begins ?? this.#nextRun(id, job, requests);
    if (begins === undefined || current !== undefined) return job;
    this.#orders.set(id, { ...since, run: true });
    return { ...job, begins };
  }

  #nextRun(
    id: string,
    job: JobSpec,
    requests: readonly JobRequestSpec[],
  ): BeginningRun | undefined {
    return nextRun(job, {
      nowMs: this.#context.clock.nowMs(),
      elsewhere: this.#elsewhere.get(id) ?? [],
      requests,
      hasTimers: this.#context.options.systemd !== "none",
    });
  }

  #againMs({ item: { id, want } }: Found, job: JobSpec): number[] {
    const times = this.#doubted.has(id) || this.#started.has(id) ? [doubtMs] : [];
    const { clock, options } = this.#context;
    // What is due meanwhile begins after that run: its end is told.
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

function foundJob(
  { clout, artifact }: Pick<ServiceSnapshot, "clout" | "artifact">,
  item: Item,
): Found | undefined {
  if (item.kind !== "instance") return undefined;
  const node = item.id.slice(0, item.id.lastIndexOf("-"));
  const vertex = [...clout.vertexes.values()].find(({ name }) => name === node);
  const schedule = scheduleOf(vertex);
  if (vertex === undefined || schedule === undefined) return undefined;
  return { item, schedule, version: jobVersion(vertex, (file) => artifact(file)?.digest) };
}

/**
 * Returns what is known of a job, where a part of that is in the future: the clock was set back since. What is due from now on
 * counts, also where the clock has shown that time before: a timer of systemd takes it so, too.
 */
function withoutFuture(job: JobSpec, nowMs: number): JobSpec {
  const past = (time: string) => Date.parse(time) > nowMs + aheadMsMax ? timeText(nowMs) : time;
  return { ...job, at: past(job.at), ...(job.since !== undefined && { since: past(job.since) }) };
}
