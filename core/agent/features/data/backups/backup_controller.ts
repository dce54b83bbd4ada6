/**
 * Backups of data directories. A `Series` is the backups of one directory by one policy.
 *
 * `BackupHandler` sends requests to hosts, `BackupController` runs requested and scheduled backups, `BackupQueue`
 * orders the hosts that share a repository, and `BackupRun` makes one backup.
 */
import { formatServiceRef, Mutex, type ServiceRef, toProblem } from "../../../../base/mod.ts";
import { hasBackups } from "../../../../plan/mod.ts";
import { formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import { LongTasks } from "../../../runtime/context/long_tasks.ts";
import {
  afterMs,
  type Controller,
  onMembership,
  onTimeZone,
} from "../../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../../runtime/controllers/work_queue.ts";
import type { BackupResult, BackupTask } from "../../../runtime/members/maintenance_requests.ts";
import { readServiceState, type ServiceState } from "../../../services/state/service_state.ts";
import { isHostDown } from "../directories/data_context.ts";
import { takeoverOrder } from "../directories/volume_hosts.ts";
import { clearCauses } from "./backup_alerts.ts";
import type { BackupContext } from "./backup_context.ts";
import { readClaims } from "./backup_queue.ts";
import { recordEarlierBackups } from "./earlier_backups.ts";
import { BackupRun } from "./make_backup.ts";
import { claimOf, isChanging, makeQueuedBackup, makeRequestedBackup } from "./queued_backup.ts";
import { readBackup } from "./read_backup.ts";
import {
  changeSeries,
  clusterKeyOf,
  dueMs,
  findSeries,
  groupsOf,
  keyOf,
  readRecord,
  type Series,
  seriesOf,
} from "./series.ts";

const minuteMs = 60_000;

/** The longest sleep between schedule checks, so that a change of the wall clock is noticed. */
const checkIntervalMs = 15 * minuteMs;

/**
 * The delays between retries of a failed backup. There are only two retries, because each attempt may stop instances.
 */
const retryDelaysMs = [5 * minuteMs, 30 * minuteMs];

/** The delay while the service is changing or shared storage is unreachable. */
const busyRetryMs = 15_000;

/** A due backup waits at most this long for a change of the service to finish. */
const changeWaitMsMax = 10 * minuteMs;

/** Runs the scheduled backups of this host's directories, and the backup tasks that other hosts request. */
export class BackupController {
  readonly #context: BackupContext;
  readonly #tasks: LongTasks<readonly BackupResult[]>;
  readonly #queue: WorkQueue<ServiceRef>;
  /** The services that may have directories to back up on this host, with the last generation that was seen. */
  readonly #services = new Map<string, { ref: ServiceRef; generation: number }>();
  /** The services whose shared volumes another host backs up. This host may take over if that host goes down. */
  readonly #standingBy = new Map<string, ServiceRef>();
  /** By series: the number of failed attempts, and the monotonic time of the next attempt. */
  readonly #failed = new Map<string, { readonly count: number; readonly nextMs: number }>();
  /** By service: the run of the `after` command for backups that an agent restart has interrupted. */
  readonly #recoveries = new Map<string, Promise<void>>();
  /** A host makes one backup at a time, whether scheduled or requested. */
  readonly #mutex = new Mutex();

  constructor(context: BackupContext) {
    this.#context = context;
    this.#queue = new WorkQueue(context.clock, formatServiceRef);
    this.#tasks = new LongTasks(context.clock);
  }

  onServiceChanged(state: ServiceState): void {
    const { ref, graph } = state;
    const name = formatServiceRef(ref);
    if (graph === undefined || !hasBackups(graph.spec.clout)) return;
    if (this.#services.get(name)?.generation === graph.generation) return;
    this.#services.set(name, { ref, generation: graph.generation });
    void this.#recover(state);
    this.#queue.add(ref);
  }

  /** Returns the services that may have a directory to back up on this host. */
  services(): ServiceRef[] {
    return [...this.#services.values()].map(({ ref }) => ref);
  }

  controller(): Controller<ServiceRef> {
    return {
      name: "backups",
      action: "run scheduled backups",
      queue: this.#queue,
      triggers: [
        (enqueue) => onTimeZone(this.#context.bus)(() => this.services().forEach(enqueue)),
        (enqueue) =>
          onMembership(this.#context.membership)(() =>
            this.#standingBy.forEach((ref) => enqueue(ref))
          ),
      ],
      retryDelay: { ms: busyRetryMs },
      reconcile: async (ref) => {
        const name = formatServiceRef(ref);
        const seen = this.#services.get(name);
        const waitMs = await this.#mutex.run(() => this.#runDue(ref));
        if (waitMs === undefined && this.#services.get(name) === seen) this.#services.delete(name);
        return afterMs(waitMs);
      },
      stop: () => this.#mutex.idle(),
    };
  }

  /** Returns `undefined` while the task is running. A backup continues even if the client has disconnected. */
  runTask(task: BackupTask): Promise<readonly BackupResult[] | undefined> {
    // The client chooses the id, so the key includes the service: a request must not get another service's results.
    return this.#tasks.poll(`${formatServiceRef(task.ref)} ${task.id}`, {
      run: (abandoned) =>
        task.do === "make" ? this.#mutex.run(() => this.#make(task)) : this.#read(task, abandoned),
      drop: (results) =>
        this.#context.setAsideStore.purge(results.flatMap(({ copy }) => copy?.copy ?? [])),
    });
  }

  async #make(task: BackupTask): Promise<BackupResult[]> {
    const { state, series } = await findSeries(this.#context, task);
    const { by, newRepository } = task;
    const results: BackupResult[] = [];
    for (const group of groupsOf(state, series)) {
      await this.#cleanUp(state, group);
      results.push(
        ...await makeRequestedBackup(this.#context, state, group, { by, newRepository }),
      );
      this.#failed.delete(clusterKeyOf(group[0]));
    }
    return results;
  }

  async #read(task: BackupTask, abandoned: AbortSignal): Promise<BackupResult[]> {
    const { state, series } = await findSeries(this.#context, task);
    const signal = AbortSignal.any([abandoned, this.#context.shutdown.signal]);
    const reading = { backup: task.backup ?? "latest", isTrial: task.do === "trial", signal };
    const results: BackupResult[] = [];
    try {
      for (const each of series) {
        results.push(await readBackup(this.#context, state, each, reading));
      }
      return results;
    } catch (error) {
      await this.#context.setAsideStore.purge(results.flatMap(({ copy }) => copy?.copy ?? []));
      throw error;
    }
  }

  /**
   * Runs due backups. Returns the delay until the next check, or `undefined` if this host has no directory to back up.
   */
  async #runDue(ref: ServiceRef): Promise<number | undefined> {
    const { host, membership, store } = this.#context;
    const state = await readServiceState(store, ref, membership, "newest");
    const name = formatServiceRef(ref);
    const all = seriesOf(state);
    const here = all.filter(({ directory }) => directory.host === host);
    const isStandingBy = all.some(({ directory, isShared }) =>
      isShared && takeoverOrder(state, directory.vertex).some((each) => each.host === host)
    );
    if (isStandingBy) this.#standingBy.set(name, ref);
    else this.#standingBy.delete(name);
    if (here.length === 0) {
      this.#recoveries.delete(name);
      return isStandingBy ? checkIntervalMs : undefined;
    }
    const waits = [checkIntervalMs];
    for (const group of groupsOf(state, here)) waits.push(await this.#runIfDue(state, group));
    return Math.min(...waits);
  }

  async #runIfDue(state: ServiceState, group: readonly Series[]): Promise<number> {
    const { clock } = this.#context;
    if (await this.#isMadeElsewhere(group)) return busyRetryMs;
    const since = await this.#cleanUp(state, group);
    const key = clusterKeyOf(group[0]);
    const leftMs = (dueMs(group[0].rule, since, clock.nowMs()) ?? Infinity) - clock.nowMs();
    if (leftMs > 0) return leftMs;
    const { count = 0, nextMs = 0 } = this.#failed.get(key) ?? {};
    if (nextMs > clock.monotonicMs()) return nextMs - clock.monotonicMs();
    if (isChanging(state, this.#context.host) && -leftMs < changeWaitMsMax) return busyRetryMs;
    this.#failed.delete(key);
    try {
      await makeQueuedBackup(this.#context, state, group);
    } catch {
      this.#context.shutdown.signal.throwIfAborted();
      const retryMs = retryDelaysMs.at(count);
      const now = formatRfc3339(clock.nowMs());
      if (retryMs) {
        this.#failed.set(key, { count: count + 1, nextMs: clock.monotonicMs() + retryMs });
      } else await changeSeries(this.#context, group, (before) => ({ ...before, since: now }));
    }
    return 0;
  }

  /** Creates missing records and discards an interrupted backup. Returns the time from which the schedule counts. */
  async #cleanUp(state: ServiceState, group: readonly Series[]): Promise<string> {
    const { clock, queue, shutdown, store } = this.#context;
    await this.#recover(state);
    const { series = {} } = (await store.maintenance.backups(state.ref).newest())?.spec ?? {};
    const now = formatRfc3339(clock.nowMs());
    const unscheduled = group.filter((each) => !(series[keyOf(each)]?.since <= now));
    if (unscheduled.length > 0) {
      await changeSeries(this.#context, unscheduled, (before) => ({ ...before, since: now }));
    }
    for (const each of unscheduled.filter((one) => !(keyOf(one) in series))) {
      await clearCauses(this.#context, each);
      await recordEarlierBackups(this.#context, each);
    }
    const records = group.flatMap((each) => series[keyOf(each)] ?? []);
    const underway = records.find((each) => each.underway)?.underway;
    if (underway && !await this.#isMadeElsewhere(group)) {
      const run = new BackupRun(this.#context, state, group);
      if (underway.needsAfter) await run.runAfter(underway.backup);
      await queue.hold(claimOf(group), shutdown.signal, async () => {
        // Another host may have completed the backup meanwhile.
        const current = await Promise.all(group.map((each) => readRecord(store, each)));
        if (current.some((each) => each?.underway?.backup === underway.backup)) {
          await run.discard(underway.backup);
        }
      });
    }
    return [now, ...records.map(({ since }) => since)].sort()[0];
  }

  /** Whether the previous host of a shared volume is still making a backup, as after a drain. */
  async #isMadeElsewhere(group: readonly Series[]): Promise<boolean> {
    const { host, store } = this.#context;
    for (const series of group.filter(({ isShared }) => isShared)) {
      const other = (await readRecord(store, series))?.underway?.host ?? host;
      if (other === host || isHostDown(this.#context, other)) continue;
      const isClaimed = (await readClaims(store)).some(({ host, policy, ref }) =>
        host === other && policy === series.rule.policy &&
        formatServiceRef(ref) === formatServiceRef(series.ref)
      );
      if (isClaimed) return true;
    }
    return false;
  }

  /**
   * Runs the `after` command of interrupted backups without queueing, because `before` may have locked a database. Runs
   * once for each service, before this agent's first backup of the service. After a failure, `#cleanUp` retries.
   */
  #recover(state: ServiceState): Promise<void> {
    const run = async () => {
      const here = seriesOf(state).filter(({ directory }) => directory.host === this.#context.host);
      for (const group of groupsOf(state, here)) {
        const { underway } = await readRecord(this.#context.store, group[0]) ?? {};
        if (!underway?.needsAfter || await this.#isMadeElsewhere(group)) continue;
        await new BackupRun(this.#context, state, group).runAfter(underway.backup);
      }
    };
    const name = formatServiceRef(state.ref);
    return this.#recoveries.getOrInsertComputed(name, () =>
      run().catch((error) => {
        const { what, why } = toProblem(error, "finish an interrupted backup");
        this.#context.logger.log("warning", what, { ...state.ref, why });
      }));
  }
}
