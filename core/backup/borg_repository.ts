import { shellLine } from "../base/mod.ts";
import type { CommandResult } from "../ports/mod.ts";
import {
  describeLock,
  type Repository,
  type RepositoryCommands,
  type RepositoryLock,
  type RunOptions,
  sortBackups,
  type StoredBackup,
  withoutLogin,
} from "./repository.ts";

/** The lock timeout is short, because instances may be stopped. Longer waits happen before the backup starts. */
const lockWait = "--lock-wait=5";

/** Backups as archives of borg 1, named `SERIES.BACKUP`. The archive's comment has the cluster id. */
export class BorgRepository implements Repository {
  readonly tool = "borg";
  readonly #commands: RepositoryCommands;
  #bypassesLock = false;

  constructor(commands: RepositoryCommands) {
    this.#commands = commands;
  }

  async open({ isRestore = false } = {}): Promise<boolean> {
    await this.#checkVersion();
    const result = await this.#attempt("list", ["--last=1"]);
    // borg never removes another host's lock, and that host's failure may be the reason for the restore.
    this.#bypassesLock = isRestore && isLocked(result);
    if (result.exit === 0 || isLocked(result)) return true;
    if (/does not exist|is not a valid repository/.test(result.stderr)) return false;
    this.#commands.refuseFailed("borg", result);
  }

  async create(): Promise<void> {
    const encryption = this.#commands.parts.env.BORG_PASSPHRASE === undefined ? "none" : "repokey";
    await this.#run("init", [`--encryption=${encryption}`]);
  }

  async findLock(): Promise<RepositoryLock | undefined> {
    const result = await this.#attempt("with-lock", ["::", "true"]);
    if (isLocked(result)) return await this.#readLock();
    this.#commands.outputOf("borg", result);
  }

  async list(series: string): Promise<StoredBackup[]> {
    const words = ["--format={archive} {comment}{NL}", `--glob-archives=${series}.*`];
    return sortBackups(
      (await this.#run("list", words)).split("\n").map((line) => ({
        series,
        backup: line.split(" ")[0].slice(series.length + 1),
        cluster: / cluster=(\S+)$/.exec(line)?.[1],
      })),
    );
  }

  async add(stored: StoredBackup, path: string, isLive: boolean): Promise<void> {
    const words = ["--numeric-ids", "--exclude=lost+found", `--comment=cluster=${stored.cluster}`];
    await this.#run("create", [...words, `::${archiveOf(stored)}`, "."], {
      cwd: path,
      source: path,
      isLong: true,
      ...(isLive && { changedExit: 1 }),
    });
  }

  async extract(stored: StoredBackup, path: string): Promise<void> {
    const words = ["--numeric-ids", "--sparse", `::${archiveOf(stored)}`];
    await this.#run("extract", words, { cwd: path, isLong: true });
  }

  async remove(backups: readonly StoredBackup[]): Promise<void> {
    const archives: string[] = [];
    for (const [series, wanted] of Map.groupBy(backups, ({ series }) => series)) {
      const found = (await this.list(series)).filter(({ backup, cluster }) =>
        wanted.some((each) => each.backup === backup && each.cluster === cluster)
      );
      archives.push(...found.map(archiveOf));
    }
    // Without an archive, `borg delete` would delete the repository.
    if (archives.length === 0) return;
    await this.#run("delete", [`::${archives[0]}`, ...archives.slice(1)], { isLong: true });
    await this.#run("compact", [], { isLong: true });
  }

  /** borg 1.1 lacks `compact` and `--numeric-ids`, and borg 2 has different commands. */
  async #checkVersion(): Promise<void> {
    const version = (await this.#commands.run(["borg", "--version"])).trim();
    const [, major, minor] = /(\d+)\.(\d+)/.exec(version) ?? [];
    if (major === "1" && Number(minor) >= 2) return;
    this.#commands.refuse(
      `This host has ${version}, and backups need borg 1.2 or a later 1.x`,
      "Install such a version of borg on each host",
    );
  }

  /** Reads the lock's holder from borg's roster file, which is possible only for a local repository. */
  async #readLock(): Promise<RepositoryLock> {
    const { to } = this.#commands;
    const roster = to.startsWith("/")
      ? (await this.#commands.attempt(["cat", "--", `${to}/lock.roster`])).stdout
      : "";
    const [, host, pid] = /\["([^"@]+)[^"]*", *(\d+)/.exec(roster) ?? [];
    return {
      holder: host === undefined ? "another borg process" : `PID ${pid} on ${host}`,
      unlock: shellLine(["borg", "break-lock", withoutLogin(to)]),
    };
  }

  #attempt(verb: string, words: readonly string[], options?: RunOptions): Promise<CommandResult> {
    const lock = this.#bypassesLock ? "--bypass-lock" : lockWait;
    return this.#commands.attempt(["borg", verb, lock, ...words], options);
  }

  async #run(verb: string, words: readonly string[], options?: RunOptions): Promise<string> {
    const result = await this.#attempt(verb, words, options);
    if (!isLocked(result)) return this.#commands.outputOf("borg", result, options);
    const { why, fix } = describeLock(await this.#readLock());
    this.#commands.refuse(why, fix);
  }
}

function isLocked({ exit, stderr }: CommandResult): boolean {
  return exit !== 0 && /Failed to create\/acquire the lock .*\(timeout\)/.test(stderr);
}

function archiveOf({ series, backup }: StoredBackup): string {
  return `${series}.${backup}`;
}
