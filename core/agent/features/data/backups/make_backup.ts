import {
  backupNamed,
  madeAt,
  ownBackups,
  type Repository,
  type StoredBackup,
  surplusOf,
  whyFailed,
  withoutLogin,
} from "../../../../backup/mod.ts";
import {
  fail,
  formatServiceRef,
  type Message,
  message,
  type Problem,
  suggest,
  toProblem,
} from "../../../../base/mod.ts";
import { formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import { redactOutput } from "../../../runtime/context/commands.ts";
import type { BackupResult } from "../../../runtime/members/maintenance_requests.ts";
import { recordMaintenanceFailure } from "../../../services/overview/failures.ts";
import { loadRedactor } from "../../../services/state/redaction.ts";
import {
  phaseOf,
  readServiceState,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import { copySourceId, findCopySource } from "../directories/moved_data.ts";
import { realPathOf } from "../directories/local_directories.ts";
import { oldDataNotices } from "../directories/old_data.ts";
import { requireVolumePath } from "../directories/shared_volumes.ts";
import { recordFailure, recordWarning } from "./backup_alerts.ts";
import {
  type BackupContext,
  commandInstanceOf,
  evaluateCommand,
  repositoryOf,
} from "./backup_context.ts";
import {
  type PreparedRepository,
  type PrepareOptions,
  prepareRepository,
} from "./prepare_repository.ts";
import {
  changeSeries,
  clusterKeyOf,
  keyOf,
  readRecord,
  type Series,
  storedName,
} from "./series.ts";
import { hasNoFiles, noFilesFault, unmovedFault } from "./missing_content.ts";
import { PausedCopy } from "./paused_copy.ts";

export interface MakeOptions extends PrepareOptions {
  readonly by?: string;
}

const commandMsMax = 6 * 60 * 60 * 1_000;
const startMsMax = 5 * 60_000;
const startPollMs = 250;

/** One backup of a group of directories: all directories are saved, or none. The caller holds the queue claim. */
export class BackupRun {
  readonly #context: BackupContext;
  readonly #state: ServiceState;
  readonly #group: readonly Series[];
  /** The agent's shutdown. The agent cleans up the interrupted backup after it restarts. */
  readonly #signal: AbortSignal;
  readonly #pausedCopy: PausedCopy;
  #whyNotPaused: string | undefined;
  #wereStopped = false;
  /** The series whose directories had no file when they were read. */
  readonly #withoutFiles: Series[] = [];

  constructor(context: BackupContext, state: ServiceState, group: readonly Series[]) {
    this.#context = context;
    this.#state = state;
    this.#group = group;
    this.#pausedCopy = new PausedCopy(context, state, group);
    this.#signal = context.shutdown.signal;
  }

  /** Makes the backup and records the result. Skips directories that have never had files. */
  async make(options: MakeOptions): Promise<BackupResult[]> {
    try {
      const results = await this.#make(options);
      for (const each of this.#group) {
        await recordMaintenanceFailure(this.#context, clusterKeyOf(each), undefined);
      }
      return results;
    } catch (error) {
      if (!this.#signal.aborted) await recordFailure(this.#context, this.#group, error);
      throw error;
    }
  }

  /** Runs the `after` command of a failed or interrupted backup. This needs no queue claim. */
  async runAfter(backup: string): Promise<void> {
    await this.#runAfterCommand(backup).catch((error) => this.#warn(error));
  }

  /** Removes the parts of an incomplete backup. */
  async discard(backup: string): Promise<void> {
    try {
      await this.#pausedCopy.remove();
      const repository = await repositoryOf(this.#context, this.#group[0], this.#signal);
      const parts = this.#group.map((each) => this.#storedOf(each, backup));
      // An agent of an earlier release may have started the backup, without a cluster id.
      const untagged = parts.map((each) => ({ ...each, cluster: undefined }));
      if (await repository.open()) await repository.remove([...parts, ...untagged]);
    } catch (error) {
      this.#signal.throwIfAborted();
      this.#warn(error);
    }
    await changeSeries(this.#context, this.#group, ({ underway: _, ...rest }) => rest);
  }

  async #make({ by, ...options }: MakeOptions): Promise<BackupResult[]> {
    const { clock, host, recorder } = this.#context;
    const [startMs, since] = [clock.monotonicMs(), formatRfc3339(clock.nowMs())];
    const { after, to: address } = this.#group[0].rule;
    // Run all checks first, so that a backup that cannot succeed stops no instance.
    const paths = await this.#paths();
    const prepared = await prepareRepository(this.#context, this.#group, options);
    const { repository } = prepared;
    const damage = await repository.findDamage?.();
    const backup = await this.#newName(prepared);
    const underway = { backup, host, ...(after !== undefined && { needsAfter: true as const }) };
    await changeSeries(this.#context, this.#group, (before) => ({ ...before, underway }));
    const saved = await this.#saveDirectories(repository, backup, paths, by).catch(
      async (error) => {
        if (!this.#signal.aborted) await this.discard(backup);
        throw error;
      },
    );
    const tookMs = Math.round(clock.monotonicMs() - startMs);
    const to = withoutLogin(address);
    const results = new Map<Series, BackupResult>();
    for (const each of saved) {
      const where = await this.#isOnSameDisk(paths.get(each)!) && { isOnSameDisk: true as const };
      const made = madeAt(backup);
      results.set(each, { directory: each.directory.id, host, made, backup, to, tookMs, ...where });
    }
    // Record the backup before deleting older backups: after a crash, the next agent must not discard it as incomplete.
    await changeSeries(this.#context, this.#group, ({ underway: _, why: __, ...rest }, each) => {
      const result = results.get(each);
      if (result === undefined) return { ...rest, since, ageFrom: since };
      const last = { backup, tool: repository.tool, to, tookMs, isOnSameDisk: result.isOnSameDisk };
      return { ...rest, since, ageFrom: undefined, last, kept: [...rest.kept, backup] };
    });
    for (const { ref, directory: { id } } of saved) {
      await recorder.record({ ref, item: id, type: "backed-up", by, data: { backup, to, tookMs } });
    }
    const failedDeletion = await this.#prune(prepared, saved, backup);
    const warning = await recordWarning(this.#context, this.#group, {
      damage: damage && { what: `The repository "${to}" is damaged`, ...damage },
      // A stop moves the data into the directory.
      unmoved: this.#wereStopped ? undefined : unmovedFault(this.#state, this.#group),
      noFiles: noFilesFault(this.#withoutFiles),
      failedDeletion,
      ...(this.#whyNotPaused &&
        {
          missedPause: {
            what: "The programs were stopped instead of paused",
            why: this.#whyNotPaused,
          },
        }),
    });
    return [...results.values()].map((each) => ({ ...each, ...(warning && { warning }) }));
  }

  /** Adds the directories to the repository. Returns the saved series, which excludes empty directories. */
  async #saveDirectories(
    repository: Repository,
    backup: string,
    paths: ReadonlyMap<Series, string>,
    by?: string,
  ): Promise<Series[]> {
    const { pauses, stops } = this.#group[0].rule;
    const saved: Series[] = [];
    const read = async (sources = [...paths.values()]) => {
      for (const [at, each] of [...paths.keys()].entries()) {
        const path = sources[at];
        if (await hasNoFiles(this.#context.files, path)) this.#withoutFiles.push(each);
        if ((await this.#context.files.list(path)).length === 0) continue;
        await repository.add(this.#storedOf(each, backup), path, !stops);
        saved.push(each);
      }
    };
    try {
      await this.#runCommand("before", this.#signal);
      const directories = this.#group.map(({ directory }) => directory);
      const options = { by, signal: this.#signal };
      if (pauses) this.#whyNotPaused = await this.#pausedCopy.whyImpossible([...paths.values()]);
      if (pauses && this.#whyNotPaused === undefined) {
        await this.#pausedCopy.make([...paths.values()]).then(read).finally(() =>
          this.#pausedCopy.remove()
        );
      } else if (stops) {
        await this.#context.exports.whileStopped(this.#state, directories, read, options);
        this.#wereStopped = true;
      } else await read();
    } catch (error) {
      await this.runAfter(backup);
      throw error;
    }
    await this.#runAfterCommand(backup);
    return saved;
  }

  async #runAfterCommand(backup: string): Promise<void> {
    if (this.#group[0].rule.after === undefined) return;
    try {
      if (this.#group[0].rule.stops) await this.#waitUntilStarted();
      await this.#runCommand("after");
    } finally {
      await changeSeries(
        this.#context,
        this.#group,
        (before) => ({ ...before, underway: { backup, host: this.#context.host } }),
      );
    }
  }

  /** Waits for the restart of the instance in which the command runs. If the restart fails, so does the command. */
  async #waitUntilStarted(): Promise<void> {
    const { clock, membership, store } = this.#context;
    const deadlineMs = clock.monotonicMs() + startMsMax;
    while (clock.monotonicMs() < deadlineMs && !this.#signal.aborted) {
      const state = await readServiceState(store, this.#state.ref, membership, "newest");
      const user = state.graph && commandInstanceOf(state, this.#group);
      if (user?.want !== "running" || !/^(stopped|pending|starting)$/.test(phaseOf(state, user))) {
        return;
      }
      await clock.sleep(startPollMs);
    }
  }

  /** Runs a policy's command. Skips the command if a user has stopped the instance, which then writes no data. */
  async #runCommand(name: "before" | "after", signal?: AbortSignal): Promise<void> {
    const { rule } = this.#group[0];
    if (rule[name] !== undefined && rule.programs?.length === 0) {
      fail("AGENT_BACKUP_FAILED", {
        what: `Cannot run the command "${name}" of policy "${rule.policy}"`,
        why: `Node "${rule.node}" has no program that uses the policy's targets`,
        fix: 'Set "node" to a program that uses a target, or leave out "node"',
      });
    }
    const user = commandInstanceOf(this.#state, this.#group);
    const isStopped = user?.want === "stopped" && user.stopped?.hold === undefined;
    if (rule[name] === undefined || user === undefined || isStopped) return;
    const policyCommand = await evaluateCommand(this.#context, this.#state, rule[name], user);
    const { argv, env, cwd } = await this.#context.inside(this.#state, user.id, policyCommand);
    const command = { argv, env, cwd, timeoutMs: commandMsMax };
    const result = await this.#context.processes.run(command, signal);
    if (result.exit === 0) return;
    const service = formatServiceRef(this.#state.ref);
    const redactor = await loadRedactor(this.#context, this.#state);
    fail("AGENT_BACKUP_FAILED", {
      what: `The command "${name}" of policy "${rule.policy}" failed`,
      why: whyFailed(policyCommand[0], redactOutput(result, redactor)),
      fix: message(
        "Try it: ",
        suggest(`service exec ${service} ${user.id} -- ${policyCommand[0]} …`),
      ),
    });
  }

  /** Deletes this cluster's surplus backups of all saved series in one operation. Returns the problem if the deletion failed. */
  async #prune(
    { repository, listed }: PreparedRepository,
    saved: readonly Series[],
    backup: string,
  ): Promise<Problem | undefined> {
    const { cluster, store } = this.#context;
    const plans = new Map<string, { all: string[]; surplus: StoredBackup[] }>();
    for (const each of this.#group) {
      const recorded = (await readRecord(store, each))?.kept ?? [];
      const own = ownBackups(listed.get(each)!, cluster.id, recorded);
      const isSaved = saved.includes(each);
      const all = [...own.map((stored) => stored.backup), ...isSaved ? [backup] : []].sort();
      const names = isSaved ? surplusOf(all, backup, each.rule) : [];
      plans.set(keyOf(each), { all, surplus: own.filter((one) => names.includes(one.backup)) });
    }
    let failure: Problem | undefined;
    try {
      await repository.remove([...plans.values()].flatMap(({ surplus }) => surplus));
    } catch (error) {
      this.#signal.throwIfAborted();
      const what = `Cannot delete old backups from "${withoutLogin(this.#group[0].rule.to)}"`;
      failure = { ...toProblem(error, "delete old backups"), what };
    }
    await changeSeries(this.#context, this.#group, (before, each) => {
      const { all, surplus } = plans.get(keyOf(each))!;
      const deleted = failure ? [] : surplus.map((stored) => stored.backup);
      return { ...before, kept: all.filter((name) => !deleted.includes(name)) };
    });
    return failure;
  }

  async #paths(): Promise<ReadonlyMap<Series, string>> {
    const { files, host, own, store } = this.#context;
    const { marks = [] } = await own.marks(this.#state.ref).read() ?? {};
    const notices = await oldDataNotices(store, this.#state.ref);
    const paths = new Map<Series, string>();
    for (const each of this.#group) {
      const { ref, directory: { id }, rule: { to } } = each;
      const refuse = (why: string, fix: Message): never =>
        fail("AGENT_BACKUP_FAILED", { what: `Cannot back up ${id}`, why, fix });
      const { path } = each.isShared
        ? { path: await requireVolumePath(this.#context, this.#state, each.directory) }
        : await findCopySource(this.#context, copySourceId(ref, id)) ??
          refuse(
            "The directory has no local data: no instance has used it yet, or it is on a network share",
            "If no instance has used the directory yet, start the service. To back up a directory on a share, make it a shared volume",
          );
      if (each.directory.restoring !== undefined) {
        refuse("A restore of the shared volume is in progress", "Try again after the restore");
      }
      if (
        to.startsWith("/") &&
        `${await realPathOf(files, to)}/`.startsWith(`${await realPathOf(files, path)}/`)
      ) {
        refuse(
          `The repository "${to}" is inside the directory`,
          'Set "to" to a path outside the directory',
        );
      }
      const old = notices.find((notice) => notice.host === host && notice.of?.instance === id);
      if (old) refuse(old.title, old.fix!);
      const hadFiles = !each.isShared &&
        marks.some((mark) => mark.directory.id === id && mark.hadFiles);
      // Backups of an empty directory would displace the good backups under the retention rules.
      if (hadFiles && (await files.list(path).catch(() => [])).length === 0) {
        refuse(
          `"${path}" had files, and has none now`,
          message("See: ", suggest(`why ${formatServiceRef(ref)}`)),
        );
      }
      paths.set(each, path);
    }
    return paths;
  }

  /** Backup names are timestamps in seconds, so this waits until the current second's name is free. */
  async #newName({ listed }: PreparedRepository): Promise<string> {
    const { clock } = this.#context;
    const taken = new Set([...listed.values()].flat().map(({ backup }) => backup));
    while (taken.has(backupNamed(clock.nowMs()))) await clock.sleep(1_000, this.#signal);
    return backupNamed(clock.nowMs());
  }

  async #isOnSameDisk(path: string): Promise<boolean> {
    const { to } = this.#group[0].rule;
    if (!to.startsWith("/")) return false;
    const argv = ["stat", "--dereference", "--format=%d", path, to];
    const { exit, stdout } = await this.#context.processes.run({ argv, timeoutMs: 60_000 });
    const [data, backups] = stdout.split("\n");
    return exit === 0 && data === backups;
  }

  #storedOf(series: Series, backup: string): StoredBackup {
    const { cluster } = this.#context;
    return { series: storedName(cluster.name, series), backup, cluster: cluster.id };
  }

  #warn(error: unknown): void {
    const { what, why } = toProblem(error, "clean up after a backup");
    this.#context.logger.log("warning", what, { ...this.#state.ref, why });
  }
}
