import { fail, visibleLine } from "../../base/mod.ts";
import type { BackupTool } from "../../plan/mod.ts";
import type { CommandResult, Processes } from "../../ports/mod.ts";

/** A backup where it is kept. */
export interface StoredBackup {
  /** See `storedName`. */
  readonly series: string;
  readonly backup: string;
}

/** Where backups are, by one tool. A backup is listed only when it is whole. */
export interface Repository {
  readonly tool: BackupTool;
  /** Makes the repository where there is none yet. */
  prepare(): Promise<void>;
  /** Returns names of backups, oldest first. */
  list(series: string): Promise<string[]>;
  /** @param isLive Programs write meanwhile: files may change or go. */
  add(stored: StoredBackup, path: string, isLive: boolean): Promise<void>;
  /** Fills an empty directory, and gives it the owner and mode that it had. */
  extract(stored: StoredBackup, path: string): Promise<void>;
  /** No error for those that are not there. */
  remove(series: string, backups: readonly string[]): Promise<void>;
}

const longMs = 24 * 60 * 60 * 1_000;
const shortMs = 15 * 60 * 1_000;
const outputBytesMax = 16 * 1024 * 1024;
const whyLinesMax = 3;
const whyCharactersMax = 500;

export interface RunOptions {
  readonly cwd?: string;
  /** It reads or writes all data. */
  readonly isLong?: boolean;
  /** An exit code that only says that files have changed or gone meanwhile. */
  readonly changedExit?: number;
}

/** Runs the commands for one repository. Even folders are read by commands: a mount that hangs must not hold up the agent. */
export class RepositoryCommands {
  constructor(
    readonly to: string,
    readonly parts: {
      readonly processes: Pick<Processes, "run">;
      readonly env: Readonly<Record<string, string>>;
      readonly signal: AbortSignal;
    },
  ) {}

  async attempt(argv: readonly string[], { cwd, isLong }: RunOptions = {}): Promise<CommandResult> {
    const { processes, env, signal } = this.parts;
    const timeoutMs = isLong ? longMs : shortMs;
    const command = { argv, env: { LC_ALL: "C.UTF-8", ...env }, cwd, timeoutMs, outputBytesMax };
    const result = await processes.run(command, signal);
    signal.throwIfAborted();
    return result;
  }

  /** Returns what a command prints; fails where it does. */
  async run(argv: readonly string[], options: RunOptions = {}): Promise<string> {
    const result = await this.attempt(argv, options);
    const isChanged = result.exit !== undefined && result.exit === options.changedExit &&
      !/permission denied|input\/output error/i.test(result.stderr);
    if (result.exit === 0 || isChanged) return result.stdout;
    this.refuseFailed(argv[0], result);
  }

  refuseFailed(program: string, result: CommandResult): never {
    const fix = result.failure === "not-found" ? `Install ${program} on each host` : undefined;
    this.refuse(whyFailed(program, result), fix);
  }

  refuse(why: string, fix = "Check that this host can read and write there, and has room"): never {
    fail("AGENT_BACKUP_FAILED", { what: `Cannot use "${withoutLogin(this.to)}"`, why, fix });
  }
}

/** Returns an address as people may see it. */
export function withoutLogin(to: string): string {
  return to.replace(/(:\/\/[^/:@]+):[^/@]+@/, "$1@");
}

/** Says how a command has failed, with its last words. */
export function whyFailed(name: string, { exit, failure, stdout, stderr }: CommandResult): string {
  if (failure === "not-found") return `${name} is not installed`;
  if (exit === undefined) {
    return `${name} ${failure === "timeout" ? "took too long" : "did not run"}`;
  }
  const lines = (stderr.trim() || stdout.trim()).split("\n").slice(-whyLinesMax);
  const said = visibleLine(lines.join("; ")).slice(0, whyCharactersMax);
  return `${name} ended with exit code ${exit}${said && `: ${said}`}`;
}
