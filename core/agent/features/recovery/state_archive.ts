/**
 * A directory with backups of the shared state. A backup is a `.tar.gz` file that is named after its time. gzip adds a checksum.
 *
 * - In a user's directory: `CLUSTER.HOST.20261227T013000Z.tar.gz`
 * - The automatic backups on this host's disk: `state-backups/CLUSTER_ID/20261227T013000Z.tar.gz`
 */
import {
  backupNamed,
  checkMounted,
  isBackupName,
  RepositoryCommands,
} from "../../../backup/mod.ts";
import { fail, formatBytes, joinBytes, message, shellLine, suggest } from "../../../base/mod.ts";
import { FileError, type Files, ifMissing } from "../../../ports/mod.ts";
import { isShared, mountAt } from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { FileChangedError, StateSnapshot, StateTooLargeError } from "./state_snapshot.ts";

const ending = ".tar.gz";
const attemptsMax = 3;

/** Each block of the tar stream is appended as one gzip member, so a backup needs neither a temporary copy nor much memory. */
const blockBytes = 8 * 1024 * 1024;

/** The limit for all automatic backups of a host, and for the state in one of them. */
const automaticBytesMax = 500_000_000;
/** The limit is lower on a small disk. */
const freeFractionMax = 0.1;

export interface CreatedBackup {
  readonly path: string;
  readonly omitsFolders: boolean;
}

/** Returns the paths of the automatic backups in a directory, newest first. */
export async function listLocalBackups(files: Files, directory: string): Promise<string[]> {
  return backupPaths(directory, "", await files.list(directory).catch(ifMissing([]))).reverse();
}

export class StateArchives {
  readonly #commands: RepositoryCommands;
  #bytesMax = Infinity;
  /** The mount point of a user's directory. */
  mount?: string;

  /** @param prefix Empty for the automatic backups. */
  private constructor(
    private readonly context: AgentContext,
    readonly directory: string,
    private readonly prefix: string,
  ) {
    const { options, processes, shutdown: { signal } } = context;
    this.#commands = new RepositoryCommands(directory, {
      processes,
      env: {},
      caches: options.own,
      signal,
    });
  }

  /** Opens a user's directory. Fails unless the directory can hold backups that survive the loss of the state. */
  static async open(context: AgentContext, directory: string): Promise<StateArchives> {
    const { cluster, files, host, options } = context;
    const prefix = `${cluster.name}.${host}.`.replaceAll(/[^\w.-]/g, "_");
    const archives = new StateArchives(context, directory, prefix);
    const commands: RepositoryCommands = archives.#commands;
    const { exit } = await commands.attempt(["test", "-d", `${directory}/.`]);
    await checkMounted(commands);
    if (exit !== 0) commands.refuse(`Host "${host}" has no such directory`, "Create or mount it");
    const [to, state] = (await commands.run(["realpath", "-z", "--", directory, options.state]))
      .split("\0");
    const [mount, share] = [await mountAt(files, to), await mountAt(files, state)];
    if (`${to}/`.startsWith(`${state}/`) || share && isShared(share) && mount?.at === share.at) {
      const fix = "Choose a directory on this host's disk, or on another server";
      commands.refuse("The backups would be lost together with the state", fix);
    }
    archives.mount = mount?.at;
    return archives;
  }

  /** Opens or creates the directory of the automatic backups, which has a size limit. */
  static async openAutomatic(context: AgentContext, directory: string): Promise<StateArchives> {
    await context.files.makeDirectory(directory, { mode: 0o700, parents: true });
    const archives = new StateArchives(context, directory, "");
    const report = await archives.#commands.run(["df", "-B1", "--output=avail", directory]);
    archives.#bytesMax = Math.min(
      automaticBytesMax,
      Number(report.split("\n")[1]) * freeFractionMax,
    );
    return archives;
  }

  /** Fails if the file system that was mounted at `earlier` is gone, so that the directory is now on the file system below. */
  requireMount(earlier: string | undefined): void {
    const { directory, mount } = this;
    if (earlier === undefined || mount === undefined || mount === earlier) return;
    if (mount !== "/" && !earlier.startsWith(`${mount}/`)) return;
    this.#commands.refuse(
      `The earlier backups are on "${earlier}", which is no longer mounted`,
      message(
        "Mount the file system. To use the directory without it: ",
        suggest(shellLine(["cluster", "backup", "schedule", directory])),
      ),
    );
  }

  async create(): Promise<CreatedBackup> {
    const { context: { clock }, prefix } = this;
    const commands = this.#commands;
    const taken = await this.#list();
    const nextPath = (): string => `${commands.to}/${prefix}${backupNamed(clock.nowMs())}${ending}`;
    while (taken.includes(nextPath())) await clock.sleep(1_000, commands.parts.signal);
    const [path, partial] = [nextPath(), `${commands.to}/${prefix || "."}partial`];
    try {
      const { omitsFolders } = await this.#write(partial);
      await commands.run(["sync", "--", partial], { isLong: true });
      await commands.run(["mv", "--", partial, path]);
      await commands.run(["sync", "--", commands.to]);
      return { path, omitsFolders };
    } catch (error) {
      await commands.attempt(["rm", "-f", "--", partial]).catch(() => {}); // The next backup replaces the file.
      throw error;
    }
  }

  /**
   * Deletes this host's oldest backups, beyond `keep` or the size limit. Backups dated after `newest` come from a wrong clock, and
   * count as oldest. Such automatic backups are always deleted, because a restore would prefer them.
   */
  async prune(newest: string, keep: number): Promise<void> {
    const all = (await this.#list()).reverse();
    const future = this.prefix === "" ? [] : all.filter((each) => each > newest);
    const candidates = [...all.filter((each) => each <= newest), ...future].slice(0, keep);
    const sizes = await this.#commands.run(["stat", "--format=%s", "--", ...candidates]);
    let bytes = 0;
    const count =
      sizes.trim().split("\n").filter((size) => (bytes += Number(size)) <= this.#bytesMax).length;
    const kept = new Set([newest, ...candidates.slice(0, count)]);
    const surplus = all.filter((each) => !kept.has(each));
    if (surplus.length > 0) await this.#commands.run(["rm", "-f", "--", ...surplus]);
  }

  async #write(path: string, attempt = 1): Promise<StateSnapshot> {
    const commands: RepositoryCommands = this.#commands;
    const snapshot = new StateSnapshot(this.context, this.#bytesMax);
    // An earlier release may have left a directory with this name.
    await commands.run(["rm", "-rf", "--", path]);
    await commands.run(["install", "-m", "0600", "--", "/dev/null", path]);
    try {
      for await (const stdin of inBlocks(snapshot.bytes())) {
        const append = ["sh", "-c", 'exec nice gzip >> "$0"', path];
        commands.outputOf("gzip", await commands.attempt(append, { stdin }));
      }
      return snapshot;
    } catch (error) {
      if (error instanceof StateTooLargeError) {
        commands.refuse(
          `The state is larger than ${formatBytes(this.#bytesMax)}, the limit on this disk`,
          message(
            "Free disk space, or choose a directory: ",
            suggest("cluster backup schedule DIR"),
          ),
        );
      }
      if (error instanceof FileChangedError && attempt < attemptsMax) {
        return await this.#write(path, attempt + 1);
      }
      if (!(error instanceof FileChangedError || error instanceof FileError)) throw error;
      fail("AGENT_BACKUP_FAILED", {
        what: "Cannot read the shared state",
        why: error.message,
        fix: message("Check the shared storage, and repeat the backup: ", suggest("doctor")),
      });
    }
  }

  /** Returns this host's backups, oldest first. */
  async #list(): Promise<string[]> {
    const { to } = this.#commands;
    const names = (await this.#commands.run(["ls", "-A", "--", `${to}/`])).split("\n");
    return backupPaths(to, this.prefix, names);
  }
}

function backupPaths(directory: string, prefix: string, names: readonly string[]): string[] {
  return names.filter((name) =>
    name.startsWith(prefix) && name.endsWith(ending) &&
    isBackupName(name.slice(prefix.length, -ending.length))
  ).sort().map((name) => `${directory}/${name}`);
}

async function* inBlocks(stream: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  const parts: Uint8Array[] = [];
  let bytes = 0;
  for await (const part of stream) {
    parts.push(part);
    bytes += part.length;
    if (bytes < blockBytes) continue;
    bytes = 0;
    yield joinBytes(parts.splice(0));
  }
  if (bytes > 0) yield joinBytes(parts);
}
