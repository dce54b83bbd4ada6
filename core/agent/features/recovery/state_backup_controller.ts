/** Backs up the shared state on request and on this host's schedule. A failed scheduled backup becomes an alert. */
import { didYouMean, fail, message, Mutex, suggest, toProblem } from "../../../base/mod.ts";
import { isEverDue, parseCalendar } from "../../../plan/mod.ts";
import { changeDocument, type StateBackupSpec } from "../../../store/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../runtime/context/agent_context.ts";
import { LongTasks } from "../../runtime/context/long_tasks.ts";
import {
  afterMs,
  type Controller,
  onStart,
  onTimeZone,
} from "../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../runtime/controllers/work_queue.ts";
import { recordMaintenanceFailure } from "../../services/overview/failures.ts";
import { dueMs } from "../data/backups/series.ts";
import { StateArchives } from "./state_archive.ts";
import type { StateBackupOutcome, StateBackupSchedule, StateBackupView } from "./views.ts";

const retryMs = 5 * 60_000;

/** The controller wakes up this often to notice a change of the wall clock. */
const sleepMsMax = 15 * 60_000;

export class StateBackupController {
  readonly #tasks: LongTasks<string>;
  readonly #queue: WorkQueue;
  readonly #mutex = new Mutex();

  constructor(private readonly context: AgentContext) {
    this.#queue = new WorkQueue(context.clock);
    this.#tasks = new LongTasks(context.clock);
  }

  list(): Promise<StateBackupView[]> {
    return this.context.isolation.guard(async () =>
      Object.entries(await this.#schedules()).map(([host, spec]) => this.#view(host, spec))
    );
  }

  async create({ id, to }: { id: string; to: string }): Promise<StateBackupOutcome> {
    const path = await this.#tasks.poll(id, { run: () => this.#backUp(to) });
    return { host: this.context.host, ...(path && { path }) };
  }

  schedule(schedule: StateBackupSchedule): Promise<StateBackupView> {
    return this.context.isolation.guard(async () => {
      const { clock, host } = this.context;
      const calendar = parseCalendar(schedule.schedule);
      if (calendar === undefined || !isEverDue(calendar)) {
        fail("AGENT_BACKUP_FAILED", {
          what: `Cannot schedule backups at "${schedule.schedule}"`,
          why: calendar ? "That time never comes" : "It is not a calendar expression",
          fix: 'Use the syntax of systemd timers, such as "hourly" or "*-*-* 01:30"',
        });
      }
      await StateArchives.open(this.context, schedule.to, this.context.shutdown.signal);
      const spec = { ...schedule, since: formatRfc3339(clock.nowMs()) };
      await this.#update(host, () => spec);
      await recordMaintenanceFailure(this.context, failureKey(host), undefined);
      this.#queue.add();
      return this.#view(host, spec);
    });
  }

  unschedule(host: string): Promise<void> {
    return this.context.isolation.guard(async () => {
      const hosts = Object.keys(await this.#schedules());
      if (!hosts.includes(host)) {
        fail("AGENT_HOST_UNKNOWN", {
          what: `Host "${host}" has no schedule for backups of the state`,
          fix: didYouMean(host, hosts) ?? message("See: ", suggest("cluster backup list")),
        });
      }
      await this.#update(host, () => undefined);
      await recordMaintenanceFailure(this.context, failureKey(host), undefined);
    });
  }

  controller(): Controller {
    return {
      name: "state-backups",
      action: "back up the state",
      queue: this.#queue,
      triggers: [
        onStart,
        onTimeZone(this.context.bus),
        (enqueue) => this.context.isolation.onLifted(() => enqueue()),
      ],
      retryDelay: { ms: retryMs },
      reconcile: async () => afterMs(await this.#runIfDue()),
      stop: () => this.#mutex.idle(),
    };
  }

  /** Returns the delay until the next check, or `undefined` if this host has no schedule. */
  async #runIfDue(): Promise<number | undefined> {
    const { clock, host } = this.context;
    const spec = (await this.#schedules())[host];
    if (spec === undefined) return undefined;
    const leftMs = (dueMs(spec, spec.since, clock.nowMs()) ?? Infinity) - clock.nowMs();
    if (leftMs > 0) return Math.min(leftMs, sleepMsMax);
    try {
      await this.#backUp(spec.to);
      return 0;
    } catch (error) {
      if (this.context.shutdown.signal.aborted) throw error;
      const { what, why: cause, fix } = toProblem(error, "back up the state");
      const why = cause ? `${what}: ${cause}` : what;
      await this.#update(host, (before) => before && { ...before, why });
      const title = `The backup of the cluster's state has failed on ${host}`;
      await recordMaintenanceFailure(this.context, failureKey(host), {
        kind: "backup",
        title,
        why,
        fix,
      });
      throw error;
    }
  }

  /** A backup into the directory of this host's schedule counts for that schedule, even if a person has requested it. */
  #backUp(to: string): Promise<string> {
    const { clock, host } = this.context;
    const backUp = async (): Promise<string> => {
      const archives = await StateArchives.open(this.context, to, this.context.shutdown.signal);
      const at = formatRfc3339(clock.nowMs());
      const path = await archives.create();
      const spec = (await this.#schedules())[host];
      if (spec?.to !== to) return path;
      await archives.prune(path, spec.keep);
      const done = { since: at, last: { path, at }, why: undefined };
      await this.#update(host, (before) => before && { ...before, ...done });
      await recordMaintenanceFailure(this.context, failureKey(host), undefined);
      return path;
    };
    return this.#mutex.run(() => this.context.isolation.guard(backUp));
  }

  async #schedules(): Promise<Readonly<Record<string, StateBackupSpec>>> {
    return (await this.context.store.maintenance.stateBackups().newest())?.spec.hosts ?? {};
  }

  async #update(
    host: string,
    change: (before: StateBackupSpec | undefined) => StateBackupSpec | undefined,
  ): Promise<void> {
    await changeDocument(this.context.store.maintenance.stateBackups(), (before) => {
      const { [host]: current, ...others } = before?.hosts ?? {};
      const changed = change(current);
      return { hosts: { ...others, ...(changed && { [host]: changed }) } };
    });
  }

  #view(host: string, { since, ...spec }: StateBackupSpec): StateBackupView {
    const nextMs = dueMs(spec, since, this.context.clock.nowMs());
    return { host, ...spec, ...(nextMs !== undefined && { next: formatRfc3339(nextMs) }) };
  }
}

function failureKey(host: string): string {
  return `state backup ${host}`;
}
