/**
 * Runs a backup of the shared state for one of this host's schedules: writes the archive, applies the retention, and records the
 * result and the alert. A schedule decides only when and where (`automatic_schedule.ts`, `configured_schedule.ts`).
 */
import { toProblem } from "../../../base/mod.ts";
import { changeDocument, type StateBackupSpec, type Store } from "../../../store/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../runtime/context/agent_context.ts";
import { recordMaintenanceFailure } from "../../services/overview/failures.ts";
import type { StateArchives } from "./state_archive.ts";

/** The entries of one kind of schedule, by host. */
export type Schedules = Readonly<Record<string, StateBackupSpec>>;

export class BackupRunner {
  /**
   * @param builtIn The schedule of the automatic backups. Unlike a user's schedule, it has no entry before its first result, and
   * its entry ends with the host's membership.
   */
  constructor(
    private readonly context: AgentContext,
    private readonly builtIn?: Pick<StateBackupSpec, "keep" | "schedule" | "to">,
  ) {}

  async schedules(): Promise<Schedules> {
    return (await this.#document().newest())?.spec.hosts ?? {};
  }

  /** Returns the path of the new backup. Only a backup into the schedule's directory counts for the schedule. */
  async run(archives: StateArchives): Promise<string> {
    const { clock, host } = this.context;
    const at = formatRfc3339(clock.nowMs());
    archives.requireMount((await this.#scheduleFor(archives))?.mount);
    const { omitsFolders, path } = await archives.create();
    const schedule = await this.#scheduleFor(archives);
    if (schedule === undefined) return path;
    await archives.prune(path, schedule.keep);
    const why = omitsFolders
      ? "The uploaded folders exceed the size limit, and are left out"
      : undefined;
    await this.#record({
      since: at,
      last: { path, at },
      mount: archives.mount,
      why,
      retryAt: undefined,
    });
    await this.clearAlert(host);
    return path;
  }

  /** A failed automatic backup raises no alert if the cluster has scheduled backups. */
  async recordFailure(error: unknown, retryAt?: string): Promise<void> {
    const { builtIn, context } = this;
    const { what, why: cause, fix } = toProblem(error, "back up the state");
    const why = cause ? `${what}: ${cause}` : what;
    await this.#record({ why, retryAt });
    const isCovered = builtIn &&
      Object.keys(await new BackupRunner(context).schedules()).length > 0;
    if (isCovered) return await this.clearAlert(context.host);
    await recordMaintenanceFailure(context, this.#alertKey(context.host), {
      kind: "backup",
      ...(builtIn && { host: context.host }),
      title: `The ${
        builtIn ? "automatic " : ""
      }backup of the cluster's state has failed on ${context.host}`,
      why,
      fix,
    });
  }

  clearAlert(host: string): Promise<void> {
    return recordMaintenanceFailure(this.context, this.#alertKey(host), undefined);
  }

  /** Changes a host's entry. `undefined` stands for no entry. */
  async update(
    host: string,
    change: (before: StateBackupSpec | undefined) => StateBackupSpec | undefined,
  ): Promise<void> {
    const members = this.builtIn && await this.context.store.hosts();
    await changeDocument(this.#document(), (before) => {
      const { [host]: current, ...others } = before?.hosts ?? {};
      const changed = change(current);
      if (!current && !changed) return undefined;
      const kept = Object.entries(others).filter(([id]) => members?.includes(id) ?? true);
      return { hosts: { ...Object.fromEntries(kept), ...(changed && { [host]: changed }) } };
    });
  }

  async #scheduleFor(
    { directory }: StateArchives,
  ): Promise<Pick<StateBackupSpec, "keep" | "mount"> | undefined> {
    const schedule = this.builtIn ?? (await this.schedules())[this.context.host];
    return schedule?.to === directory ? schedule : undefined;
  }

  #record(result: Partial<StateBackupSpec>): Promise<void> {
    const { builtIn, context: { clock, host } } = this;
    return this.update(host, (before) => {
      const entry = builtIn
        ? { ...before, ...builtIn, since: formatRfc3339(clock.nowMs()) }
        : before;
      return entry && { ...entry, ...result };
    });
  }

  #document(): ReturnType<Store["maintenance"]["stateBackups"]> {
    const { maintenance } = this.context.store;
    return this.builtIn ? maintenance.automaticBackups() : maintenance.stateBackups();
  }

  #alertKey(host: string): string {
    return `${this.builtIn ? "automatic " : ""}state backup ${host}`;
  }
}
