import { fail, formatServiceRef, toProblem } from "../../base/mod.ts";
import { noteFailure } from "../board/failures.ts";
import { timeText } from "../context/agent_context.ts";
import { findShared, sharedId } from "../data/moved_data.ts";
import type { BackupResult } from "../members/upkeep_requests.ts";
import type { ServiceState } from "../service/service_state.ts";
import { type BackupContext, repositoryOf, userOf, wordsOf } from "./backup_context.ts";
import { type Repository, whyFailed, withoutLogin } from "./repository.ts";
import {
  backupNamed,
  changeSeries,
  madeAt,
  type Series,
  storedName,
  surplusOf,
  wholeKeyOf,
} from "./series.ts";

const commandMsMax = 6 * 60 * 60 * 1_000;

/** One backup of directories of this host that belong together: all of them get it, or none. */
export class BackupRun {
  readonly #context: BackupContext;
  readonly #state: ServiceState;
  readonly #group: readonly Series[];
  readonly #signal: AbortSignal;

  /** The signal is given when the agent ends: the next one cleans up. */
  constructor(
    context: BackupContext,
    state: ServiceState,
    group: readonly Series[],
    signal: AbortSignal,
  ) {
    this.#context = context;
    this.#state = state;
    this.#group = group;
    this.#signal = signal;
  }

  /** Makes the backup, and records how that went. A directory that nothing has written to yet gets none. */
  async make(by?: string): Promise<BackupResult[]> {
    try {
      const results = await this.#make(by);
      for (const each of this.#group) await noteFailure(this.#context, wholeKeyOf(each), undefined);
      return results;
    } catch (error) {
      if (!this.#signal.aborted) await this.#noteFailed(error);
      throw error;
    }
  }

  /** Ends what an agent before has begun: runs `after`, and removes what there is of the backup. */
  async cleanUp(
    { backup, needsAfter }: { readonly backup: string; readonly needsAfter?: true },
  ): Promise<void> {
    if (needsAfter) await this.#after(backup).catch((error) => this.#warn(error));
    try {
      const repository = await repositoryOf(this.#context, this.#group[0], this.#signal);
      for (const each of this.#group) await repository.remove(this.#nameOf(each), [backup]);
    } catch (error) {
      this.#signal.throwIfAborted();
      this.#warn(error);
    }
    await changeSeries(this.#context, this.#group, ({ underway: _, ...rest }) => rest);
  }

  async #make(by: string | undefined): Promise<BackupResult[]> {
    const { clock } = this.#context;
    const [beganMs, since] = [clock.monotonicMs(), timeText(clock.nowMs())];
    // All that can be found wrong beforehand stops no program.
    const paths = await this.#paths();
    const repository = await repositoryOf(this.#context, this.#group[0], this.#signal);
    await repository.prepare();
    const backup = await this.#newName(repository);
    const { after } = this.#group[0].rule;
    const underway = { backup, ...(after !== undefined && { needsAfter: true as const }) };
    await changeSeries(this.#context, this.#group, (before) => ({ ...before, underway }));
    try {
      await this.#read(repository, backup, { paths, by });
    } catch (error) {
      if (!this.#signal.aborted) await this.cleanUp({ backup });
      throw error;
    }
    const tookMs = Math.round(clock.monotonicMs() - beganMs);
    return await this.#finish(repository, { backup, tookMs, since, paths, by });
  }

  async #read(
    repository: Repository,
    backup: string,
    { paths, by }: { readonly paths: ReadonlyMap<Series, string>; readonly by?: string },
  ): Promise<void> {
    if (paths.size === 0) return;
    const { stops } = this.#group[0].rule;
    const read = async () => {
      for (const [each, path] of paths) {
        if ((await this.#context.files.list(path)).length === 0) continue;
        await repository.add({ series: this.#nameOf(each), backup }, path, !stops);
      }
    };
    try {
      await this.#runCommand("before", this.#signal);
      const directories = this.#group.map(({ directory }) => directory);
      const options = { by, signal: this.#signal };
      if (stops) await this.#context.exports.whileStopped(this.#state, directories, read, options);
      else await read();
    } catch (error) {
      await this.#after(backup).catch((later) => this.#warn(later));
      throw error;
    }
    await this.#after(backup);
  }

  async #after(backup: string): Promise<void> {
    if (this.#group[0].rule.after === undefined) return;
    try {
      await this.#runCommand("after");
    } finally {
      await changeSeries(this.#context, this.#group, (was) => ({ ...was, underway: { backup } }));
    }
  }

  /** A program that is stopped writes nothing, and needs no command. */
  async #runCommand(name: "before" | "after", signal?: AbortSignal): Promise<void> {
    const { rule } = this.#group[0];
    const user = userOf(this.#state, this.#group);
    const isStopped = user?.want === "stopped" && user.stopped?.hold === undefined;
    if (rule[name] === undefined || user === undefined || isStopped) return;
    const words = await wordsOf(this.#context, this.#state, rule[name], user);
    const { argv, env, cwd } = await this.#context.inside(this.#state, user.id, words);
    const command = { argv, env, cwd, timeoutMs: commandMsMax };
    const result = await this.#context.processes.run(command, signal);
    if (result.exit === 0) return;
    const service = formatServiceRef(this.#state.ref);
    fail("AGENT_BACKUP_FAILED", {
      what: `The command "${name}" of policy "${rule.policy}" failed`,
      why: whyFailed(words[0], result),
      fix: `Try it: khutulun service exec ${service} ${user.id} -- ${words[0]} …`,
    });
  }

  /** Records the backup before older ones go: an agent that is killed in between must not take it for incomplete. */
  async #finish(
    repository: Repository,
    { backup, tookMs, since, paths, by }: {
      readonly backup: string;
      readonly tookMs: number;
      readonly since: string;
      readonly paths: ReadonlyMap<Series, string>;
      readonly by?: string;
    },
  ): Promise<BackupResult[]> {
    const { host, recorder } = this.#context;
    await changeSeries(this.#context, this.#group, ({ underway: _, why: __, ...rest }) => ({
      ...rest,
      since,
    }));
    const results: BackupResult[] = [];
    for (const [each, path] of paths) {
      const kept = await this.#prune(repository, each, backup);
      if (!kept.includes(backup)) continue;
      const where = await this.#isOnSameDisk(path) ? { isOnSameDisk: true as const } : {};
      const last = { backup, tool: repository.tool, tookMs, ...where };
      await changeSeries(this.#context, [each], (before) => ({ ...before, kept, last }));
      const { ref, directory: { id }, rule } = each;
      const data = { backup, to: withoutLogin(rule.to), tookMs };
      await recorder.record({ ref, item: id, type: "backed-up", by, data });
      results.push({ directory: id, host, made: madeAt(backup), ...data, ...where });
    }
    return results;
  }

  /** Returns the backups that there are then. Those that cannot be deleted now, as another host has the lock, go the next time. */
  async #prune(repository: Repository, series: Series, backup: string): Promise<string[]> {
    const all = await repository.list(this.#nameOf(series));
    const surplus = all.includes(backup) ? surplusOf(all, backup, series.rule.keep) : [];
    try {
      await repository.remove(this.#nameOf(series), surplus);
      return all.filter((each) => !surplus.includes(each));
    } catch (error) {
      this.#warn(error);
      return all;
    }
  }

  async #paths(): Promise<ReadonlyMap<Series, string>> {
    const { files, own } = this.#context;
    const { marks = [] } = await own.marks(this.#state.ref).read() ?? {};
    const paths = new Map<Series, string>();
    for (const each of this.#group) {
      const { ref, directory: { id }, rule: { to } } = each;
      const refuse = (why: string, fix: string): never =>
        fail("AGENT_BACKUP_FAILED", { what: `Cannot back up ${id}`, why, fix });
      const { path } = await findShared(this.#context, sharedId(ref, id)) ??
        refuse(
          "Its host has no data for it: no program has used it yet, or it is on a share",
          "Start the service; back up a share on its server",
        );
      if (`${to}/`.startsWith(`${path}/`)) refuse(`"${to}" is inside it`, "Choose another place");
      const hadFiles = marks.some((mark) => mark.directory.id === id && mark.hadFiles);
      // Backups of nothing would push out the good ones.
      if (hadFiles && (await files.list(path).catch(() => [])).length === 0) {
        refuse(
          `"${path}" had files, and has none now`,
          `See: khutulun why ${formatServiceRef(ref)}`,
        );
      }
      paths.set(each, path);
    }
    return paths;
  }

  /** Names are seconds. */
  async #newName(repository: Repository): Promise<string> {
    const { clock } = this.#context;
    const taken = new Set<string>();
    for (const each of this.#group) {
      for (const name of await repository.list(this.#nameOf(each))) taken.add(name);
    }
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

  async #noteFailed(error: unknown): Promise<void> {
    const { host, recorder } = this.#context;
    const found = toProblem(error, "make a backup");
    const why = found.why ? `${found.what}: ${found.why}` : found.what;
    await changeSeries(this.#context, this.#group, (before) => ({ ...before, why }));
    for (const each of this.#group) {
      const { ref, rule: { policy }, directory: { id } } = each;
      const service = formatServiceRef(ref);
      await recorder.record({ ref, item: id, type: "backup-failed", data: { policy, why } });
      await noteFailure(this.#context, wholeKeyOf(each), {
        kind: "backup",
        of: { ref, name: policy, instance: id },
        title: `The backup of ${id} of ${service} has failed on ${host}`,
        why,
        fix: `${found.fix ? `${found.fix}. Then` : "Try again"}: khutulun data backup ${service}`,
      });
    }
  }

  #nameOf(series: Series): string {
    return storedName(this.#context.cluster.name, series);
  }

  #warn(error: unknown): void {
    const { what, why } = toProblem(error, "clean up after a backup");
    this.#context.logger.log("warning", what, { ...this.#state.ref, why });
  }
}
