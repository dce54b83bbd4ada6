/** The schedule that a user has configured for this host's backups of the state, and backups on request. */
import { didYouMean, fail, message, Mutex, suggest } from "../../../base/mod.ts";
import { isEverDue, parseCalendar } from "../../../plan/mod.ts";
import type { StateBackupSpec } from "../../../store/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../runtime/context/agent_context.ts";
import { LongTasks } from "../../runtime/context/long_tasks.ts";
import {
  afterMs,
  type Controller,
  onStart,
  onTimeZone,
} from "../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../runtime/controllers/work_queue.ts";
import { dueMs } from "../data/backups/series.ts";
import { StateArchives } from "./state_archive.ts";
import type { StateBackupOutcome, StateBackupSchedule, StateBackupView } from "./views.ts";
import { BackupRunner } from "./backup_runner.ts";

const retryMs = 5 * 60_000;

/** The controller wakes up this often to notice a change of the wall clock. */
const sleepMsMax = 15 * 60_000;

export class ConfiguredSchedule {
  readonly #runner: BackupRunner;
  readonly #tasks: LongTasks<string>;
  readonly #queue: WorkQueue;
  readonly #mutex = new Mutex();

  constructor(private readonly context: AgentContext) {
    this.#runner = new BackupRunner(context);
    this.#queue = new WorkQueue(context.clock);
    this.#tasks = new LongTasks(context.clock);
  }

  list(): Promise<StateBackupView[]> {
    return this.context.isolation.guard(async () =>
      Object.entries(await this.#runner.schedules()).map(([host, spec]) => this.#view(host, spec))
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
      await StateArchives.open(this.context, schedule.to);
      const spec = { ...schedule, since: formatRfc3339(clock.nowMs()) };
      await this.#runner.update(host, () => spec);
      await this.#runner.clearAlert(host);
      this.#queue.add();
      return this.#view(host, spec);
    });
  }

  unschedule(host: string): Promise<void> {
    return this.context.isolation.guard(async () => {
      const hosts = Object.keys(await this.#runner.schedules());
      if (!hosts.includes(host)) {
        fail("AGENT_HOST_UNKNOWN", {
          what: `Host "${host}" has no schedule for backups of the state`,
          fix: didYouMean(host, hosts) ?? message("See: ", suggest("cluster backup list")),
        });
      }
      await this.#runner.update(host, () => undefined);
      await this.#runner.clearAlert(host);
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
    const spec = (await this.#runner.schedules())[host];
    if (spec === undefined) return undefined;
    const leftMs = (dueMs(spec, spec.since, clock.nowMs()) ?? Infinity) - clock.nowMs();
    if (leftMs > 0) return Math.min(leftMs, sleepMsMax);
    try {
      await this.#backUp(spec.to);
      return 0;
    } catch (error) {
      const retryAt = formatRfc3339(clock.nowMs() + retryMs);
      if (!this.context.shutdown.signal.aborted) await this.#runner.recordFailure(error, retryAt);
      throw error;
    }
  }

  #backUp(to: string): Promise<string> {
    return this.#mutex.run(() =>
      this.context.isolation.guard(async () =>
        this.#runner.run(await StateArchives.open(this.context, to))
      )
    );
  }

  #view(host: string, { mount: _, retryAt, since, ...spec }: StateBackupSpec): StateBackupView {
    const nextMs = dueMs(spec, since, this.context.clock.nowMs());
    if (nextMs === undefined) return { host, ...spec };
    const retryAtMs = retryAt === undefined ? 0 : Date.parse(retryAt);
    return { host, ...spec, next: formatRfc3339(Math.max(nextMs, retryAtMs)) };
  }
}
