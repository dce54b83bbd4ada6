import {
  fail,
  formatServiceRef,
  ProblemError,
  type ServiceRef,
  toProblem,
} from "../../base/mod.ts";
import { hasBackups } from "../../plan/mod.ts";
import { noteFailure } from "../board/failures.ts";
import { timeText } from "../context/agent_context.ts";
import { LongTasks } from "../context/long_tasks.ts";
import { Nudge } from "../context/nudge.ts";
import type { Isolation } from "../fencing/isolation.ts";
import type { BackupResult, BackupTask } from "../members/upkeep_requests.ts";
import { readServiceState, requireService, type ServiceState } from "../service/service_state.ts";
import type { BackupContext } from "./backup_context.ts";
import { BackupRun } from "./make_backup.ts";
import { readBackup } from "./read_backup.ts";
import {
  changeSeries,
  dueMs,
  groupsOf,
  keyOf,
  type Series,
  seriesOf,
  wholeKeyOf,
} from "./series.ts";

const minuteMs = 60_000;

/** A clock that was set is noticed after so long. */
const lookEveryMs = 15 * minuteMs;

/** After a failure a backup is tried again after these times, and then when it is due next: each attempt may stop programs. */
const retriesMs = [5 * minuteMs, 30 * minuteMs];

/** How soon it is looked again at a service that changes, or whose state does not answer. */
const busyMs = 15_000;

/** A service that never comes to rest is backed up all the same. */
const patienceMs = 10 * minuteMs;

/** Makes the backups of directories on this host when they are due, one at a time, and does what other hosts ask for. */
export class BackupKeeper {
  readonly #context: BackupContext;
  readonly #isolation: Pick<Isolation, "problem" | "consider">;
  readonly #tasks: LongTasks<readonly BackupResult[]>;
  readonly #nudge = new Nudge();
  readonly #ended = new AbortController();
  /** Services with such directories: the generation that was seen, and when (monotonic) to look at them. */
  readonly #services = new Map<string, { ref: ServiceRef; generation: number; nextMs: number }>();
  /** By series: how many attempts have failed, and when (monotonic) the next one is. */
  readonly #failed = new Map<string, { readonly count: number; readonly nextMs: number }>();
  #last: Promise<unknown> = Promise.resolve();

  constructor(context: BackupContext, isolation: Pick<Isolation, "problem" | "consider">) {
    this.#context = context;
    this.#isolation = isolation;
    this.#tasks = new LongTasks(context.clock);
  }

  see({ ref, graph }: ServiceState): void {
    const name = formatServiceRef(ref);
    if (graph === undefined || !hasBackups(graph.spec.clout)) return;
    if (this.#services.get(name)?.generation === graph.generation) return;
    this.#services.set(name, { ref, generation: graph.generation, nextMs: 0 });
    this.#nudge.now();
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#context;
    signal.addEventListener("abort", () => this.#ended.abort(), { once: true });
    while (!signal.aborted) {
      for (const [name, service] of [...this.#services]) {
        if (signal.aborted || service.nextMs > clock.monotonicMs()) continue;
        const waitMs = await this.#inTurn(() => this.#look(service.ref));
        service.nextMs = clock.monotonicMs() + (waitMs ?? 0);
        if (waitMs === undefined && this.#services.get(name) === service) {
          this.#services.delete(name);
        }
      }
      const nextMs = Math.min(...[...this.#services.values()].map((each) => each.nextMs));
      const leftMs = Math.max(0, nextMs - clock.monotonicMs());
      await (nextMs === Infinity
        ? this.#nudge.only(signal)
        : this.#nudge.unless((woken) => clock.sleep(leftMs, woken), signal));
    }
    await this.#last;
  }

  /** Returns nothing while the task is running. A backup is finished even if the command that asked for it has ended. */
  answer(task: BackupTask): Promise<readonly BackupResult[] | undefined> {
    return this.#tasks.ask(task.id, {
      run: (over) =>
        task.do === "make" ? this.#inTurn(() => this.#make(task)) : this.#read(task, over),
      drop: (results) =>
        this.#context.copies.purge(results.flatMap(({ copy }) => copy?.copy ?? [])),
    });
  }

  async #make(task: BackupTask): Promise<BackupResult[]> {
    const { state, series } = await this.#find(task);
    const results: BackupResult[] = [];
    for (const group of groupsOf(state, series)) {
      await this.#cleanUp(state, group);
      results.push(...await this.#runOf(state, group).make(task.by));
      this.#failed.delete(wholeKeyOf(group[0]));
    }
    return results;
  }

  async #read(task: BackupTask, over: AbortSignal): Promise<BackupResult[]> {
    const { state, series } = await this.#find(task);
    const reading = {
      backup: task.backup ?? "latest",
      isTrial: task.do === "trial",
      signal: AbortSignal.any([over, this.#ended.signal]),
    };
    const results: BackupResult[] = [];
    try {
      for (const each of series) {
        results.push(await readBackup(this.#context, state, each, reading));
      }
      return results;
    } catch (error) {
      await this.#context.copies.purge(results.flatMap(({ copy }) => copy?.copy ?? []));
      throw error;
    }
  }

  async #find({ ref, policy, directories, do: verb }: BackupTask) {
    const { host, membership, store } = this.#context;
    const state = await requireService(store, ref, membership, "newest");
    const series = seriesOf(state).filter(({ rule, directory }) =>
      rule.policy === policy && directories.includes(directory.id) &&
      (verb !== "make" || directory.host === host)
    );
    if (series.length === directories.length) return { state, series };
    fail("STATE_CONFLICT", {
      what: `Service "${formatServiceRef(ref)}" has changed meanwhile`,
      fix: "Try again",
    });
  }

  /** Makes what is due of a service. Returns after how long to look again; nothing where this host has nothing of it to back up. */
  async #look(ref: ServiceRef): Promise<number | undefined> {
    const { host, logger, membership, store } = this.#context;
    if (this.#isolation.problem) return busyMs;
    try {
      const state = await readServiceState(store, ref, membership, "newest");
      const here = seriesOf(state).filter(({ directory }) => directory.host === host);
      if (here.length === 0) return undefined;
      const waits = [lookEveryMs];
      for (const group of groupsOf(state, here)) waits.push(await this.#lookAt(state, group));
      return Math.min(...waits);
    } catch (error) {
      if (error instanceof ProblemError) this.#isolation.consider(error.problem);
      const { what, why } = toProblem(error, "see to backups");
      if (!this.#ended.signal.aborted) logger.log("warning", what, { ...ref, why });
      return busyMs;
    }
  }

  async #lookAt(state: ServiceState, group: readonly Series[]): Promise<number> {
    const { clock } = this.#context;
    const since = await this.#cleanUp(state, group);
    const key = wholeKeyOf(group[0]);
    const leftMs = (dueMs(group[0].rule, since, clock.nowMs()) ?? Infinity) - clock.nowMs();
    if (leftMs > 0) return leftMs;
    const { count = 0, nextMs = 0 } = this.#failed.get(key) ?? {};
    if (nextMs > clock.monotonicMs()) return nextMs - clock.monotonicMs();
    if (isChanging(state, this.#context.host) && -leftMs < patienceMs) return busyMs;
    this.#failed.delete(key);
    try {
      await this.#runOf(state, group).make();
    } catch {
      this.#ended.signal.throwIfAborted();
      const retryMs = retriesMs.at(count);
      const now = timeText(clock.nowMs());
      if (retryMs) {
        this.#failed.set(key, { count: count + 1, nextMs: clock.monotonicMs() + retryMs });
      } else await changeSeries(this.#context, group, (before) => ({ ...before, since: now }));
    }
    return 0;
  }

  /** Begins records that are missing, and ends a backup that was cut short. Returns since when backups are owed. */
  async #cleanUp(state: ServiceState, group: readonly Series[]): Promise<string> {
    const { clock, store } = this.#context;
    const { series = {} } = (await store.upkeep.backups(state.ref).newest())?.spec ?? {};
    const now = timeText(clock.nowMs());
    const fresh = group.filter((each) => !(series[keyOf(each)]?.since <= now));
    if (fresh.length > 0) {
      await changeSeries(this.#context, fresh, (was) => ({ ...was, since: now }));
    }
    for (const each of fresh.filter((one) => !(keyOf(one) in series))) {
      await noteFailure(this.#context, wholeKeyOf(each), undefined); // of an earlier service of this name
    }
    const records = group.flatMap((each) => series[keyOf(each)] ?? []);
    const underway = records.find((each) => each.underway)?.underway;
    if (underway) await this.#runOf(state, group).cleanUp(underway);
    return [now, ...records.map(({ since }) => since)].sort()[0];
  }

  #runOf(state: ServiceState, group: readonly Series[]): BackupRun {
    return new BackupRun(this.#context, state, group, this.#ended.signal);
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#last.then(work);
    this.#last = done.catch(() => {});
    return done;
  }
}

/** Whether the host has still to make what the newest generation says, which may be to put other data in place. */
function isChanging({ graph, observed, instances }: ServiceState, host: string): boolean {
  return (observed.get(host)?.acted ?? 0) < graph!.generation ||
    instances.some((each) =>
      each.host === host && (each.moves ?? each.stopped?.hold) !== undefined
    );
}
