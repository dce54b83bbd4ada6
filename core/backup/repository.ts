import { compareStrings, fail, type Message, visibleLine } from "../base/mod.ts";
import type { BackupTool } from "../plan/mod.ts";
import type { CommandResult, Processes } from "../ports/mod.ts";
import { isBackupName } from "./names.ts";

/** Identifies a backup in a repository. */
export interface StoredBackup {
  /** Groups the backups of one directory. */
  readonly series: string;
  readonly backup: string;
  /** The id of the cluster that made the backup. Earlier releases stored none. */
  readonly cluster?: string;
}

export interface RepositoryLock {
  /** The process that holds the lock, such as `PID 812 on h2`. */
  readonly holder: string;
  /** The command line that removes the lock. */
  readonly unlock: string;
}

export interface Advice {
  readonly why: string;
  readonly fix: string;
}

/** The driver of a backup tool for one repository. Incomplete backups are never listed. */
export interface Repository {
  readonly tool: BackupTool;
  /** Returns whether the repository exists, and fails if it cannot be read. For a restore, later reads ignore locks. */
  open(options?: { readonly isRestore?: boolean }): Promise<boolean>;
  create(): Promise<void>;
  /** Returns the lock that would make `add` fail. */
  findLock(): Promise<RepositoryLock | undefined>;
  /** Returns damage that does not prevent backups yet. */
  findDamage?(): Promise<Advice | undefined>;
  /** Returns the backups of all clusters, oldest first. */
  list(series: string): Promise<StoredBackup[]>;
  /** @param isLive Programs keep writing during the backup, so files may change or disappear. */
  add(stored: StoredBackup, path: string, isLive: boolean): Promise<void>;
  /** Extracts a backup into an empty directory, and restores the directory's owner and mode. */
  extract(stored: StoredBackup, path: string): Promise<void>;
  /** Deletes the backups that match in series, name and cluster, then frees their space once. Ignores missing backups. */
  remove(backups: readonly StoredBackup[]): Promise<void>;
}

const longMs = 24 * 60 * 60 * 1_000;
const shortMs = 15 * 60 * 1_000;
const outputBytesMax = 16 * 1024 * 1024;
const whyLinesMax = 3;
const whyCharactersMax = 500;

export interface RunOptions {
  readonly cwd?: string;
  readonly stdin?: string | Uint8Array;
  /** The command reads or writes all data, and gets the long timeout. */
  readonly isLong?: boolean;
  /** The exit code with which the tool reports only that files changed or disappeared during the backup. */
  readonly changedExit?: number;
  /** The directory that the command backs up. A failure may be caused by either end. */
  readonly source?: string;
}

/**
 * Runs the commands for one repository. Commands also read its folders, so that a hung mount cannot block the agent.
 */
export class RepositoryCommands {
  constructor(
    readonly to: string,
    readonly parts: {
      readonly processes: Pick<Processes, "run">;
      readonly env: Readonly<Record<string, string>>;
      /** A directory of this host for caches and temporary files. */
      readonly caches: string;
      readonly signal: AbortSignal;
    },
  ) {}

  async attempt(
    argv: readonly string[],
    { cwd, stdin, isLong }: RunOptions = {},
  ): Promise<CommandResult> {
    const { processes, env, signal } = this.parts;
    const timeoutMs = isLong ? longMs : shortMs;
    const command = { argv, env: { LC_ALL: "C.UTF-8", ...env }, cwd, timeoutMs, outputBytesMax };
    const result = await processes.run({ ...command, stdin }, signal);
    signal.throwIfAborted();
    return result;
  }

  /** Returns a command's output, and throws if the command fails. */
  async run(argv: readonly string[], options: RunOptions = {}): Promise<string> {
    return this.outputOf(argv[0], await this.attempt(argv, options), options);
  }

  outputOf(program: string, result: CommandResult, options: RunOptions = {}): string {
    const isChanged = result.exit !== undefined && result.exit === options.changedExit &&
      !/permission denied|input\/output error/i.test(result.stderr);
    if (result.exit === 0 || isChanged) return result.stdout;
    if (options.source === undefined || result.failure) this.refuseFailed(program, result);
    fail("AGENT_BACKUP_FAILED", {
      what: `Cannot back up "${options.source}" to "${withoutLogin(this.to)}"`,
      why: whyFailed(program, result),
      fix:
        "Check that this host can read the directory, and that the destination is writable and has room",
    });
  }

  refuseFailed(program: string, result: CommandResult): never {
    const fix = result.failure === "not-found" ? `Install ${program} on each host` : undefined;
    this.refuse(whyFailed(program, result), fix);
  }

  refuse(
    why: string,
    fix: Message = "Check that this host can read and write there, and has room",
  ): never {
    fail("AGENT_BACKUP_FAILED", { what: `Cannot use "${withoutLogin(this.to)}"`, why, fix });
  }
}

/** Sorts backups by age, and drops entries that Khutulun did not name. */
export function sortBackups(all: readonly StoredBackup[]): StoredBackup[] {
  return all.filter(({ backup }) => isBackupName(backup))
    .sort((a, b) => compareStrings(a.backup, b.backup));
}

export function describeLock({ holder, unlock }: RepositoryLock): Advice {
  return {
    why: `The repository is locked by ${holder}`,
    fix: `If that process no longer runs, remove the lock: ${unlock}`,
  };
}

/** Removes the password from a repository's address, for use in messages. */
export function withoutLogin(to: string): string {
  return to.replace(/(:\/\/[^/:@]+):[^/@]+@/, "$1@");
}

/** Describes the failure of a command, including the last lines of its output. */
export function whyFailed(name: string, { exit, failure, stdout, stderr }: CommandResult): string {
  if (failure === "not-found") return `${name} is not installed`;
  if (exit === undefined) {
    return `${name} ${failure === "timeout" ? "took too long" : "did not run"}`;
  }
  const lines = (stderr.trim() || stdout.trim()).split("\n").slice(-whyLinesMax);
  const said = visibleLine(lines.join("; ")).slice(0, whyCharactersMax);
  return `${name} ended with exit code ${exit}${said && `: ${said}`}`;
}
