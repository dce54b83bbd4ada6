/** A command as an argument vector: never a shell string. */
export interface Command {
  /** `argv[0]` is a name to be found in `PATH`, or an absolute path. */
  readonly argv: readonly string[];
  /** The complete environment, except for the defaults that `Processes` adds (`PATH`, `LANG`). */
  readonly env?: Readonly<Record<string, string>>;
  /** Adds the agent's proxy variables. Background commands always get them. */
  readonly usesProxy?: boolean;
  /** The working directory; `/` by default. */
  readonly cwd?: string;
  readonly stdin?: string | Uint8Array;
  /** After this time, the command gets SIGTERM and then SIGKILL. */
  readonly timeoutMs: number;
  /** How many bytes from the start of each output stream are kept; 1 MiB by default. 0 halves the CPU time of a call. */
  readonly outputBytesMax?: number;
}

export interface CommandResult {
  /** The exit code, or 128 + N for signal N. Absent if the command could not start, timed out or was aborted. */
  readonly exit?: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly truncated: boolean;
  /** Why there is no exit code. */
  readonly failure?: "not-found" | "not-executable" | "timeout" | "aborted";
}

/** A long-running process that the agent supervises without systemd (see the `spawn` effect in `plugin/`). */
export interface DetachedCommand {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** Standard output and error are appended here. */
  readonly logPath: string;
  /**
   * The pid file. The process writes the line `PID STARTTICKS NOTE` atomically before it execs `argv`, so that an agent
   * crash cannot leave an untracked process. If the process exits while this agent is running, a second line records
   * the status: `exit 3` or `signal SIGKILL`.
   */
  readonly record?: { readonly path: string; readonly note: string };
}

/** Identifies a process uniquely. Pids are reused, but the combination of pid and start time is not. */
export interface ProcessIdentity {
  readonly pid: number;
  /** Field 22 of /proc/PID/stat: clock ticks since boot. */
  readonly startTicks: number;
}

/** A terminal's size in characters. */
export interface TerminalSize {
  readonly rows: number;
  readonly columns: number;
}

/** The pseudo-terminal to allocate for a process. */
export interface TerminalOptions extends TerminalSize {
  /** The value of `TERM`. */
  readonly type: string;
}

/** A command whose standard streams are connected to the caller. */
export interface AttachCommand extends Omit<Command, "stdin" | "timeoutMs" | "outputBytesMax"> {
  /** Runs the command in a pseudo-terminal, which merges its stderr into its stdout. */
  readonly terminal?: TerminalOptions;
}

/** The streams and controls of an attached process, as used by `exec` and `logs -f`. */
export interface AttachedProcess {
  readonly stdin: WritableStream<Uint8Array>;
  readonly stdout: ReadableStream<Uint8Array>;
  readonly stderr: ReadableStream<Uint8Array>;
  readonly exit: Promise<number>;
  /** `SIGHUP` also closes the process's terminal. */
  kill(signal: "SIGTERM" | "SIGKILL" | "SIGINT" | "SIGHUP"): void;
  /** Present only if the process has a terminal. */
  resize?(size: TerminalSize): void;
}

/** The processes of this host. */
export interface Processes {
  run(command: Command, signal?: AbortSignal): Promise<CommandResult>;
  /** Starts a process in a new session, so that it outlives this process. */
  spawnDetached(command: DetachedCommand): Promise<ProcessIdentity>;
  /** Starts a process whose standard streams are connected to the caller. It ends when this process does. */
  attach(command: AttachCommand): AttachedProcess;
  /** Whether the process with this pid and start time is running. A zombie does not count. */
  isRunning(identity: ProcessIdentity): Promise<boolean>;
  /**
   * Stops a process and its session with SIGTERM, and with SIGKILL after `graceMs`. Resolves when they have exited, or
   * immediately if they were not running.
   */
  end(identity: ProcessIdentity, graceMs: number): Promise<void>;
  /** Returns the path of a command, or `undefined` if it is not found. */
  which(name: string): Promise<string | undefined>;
}
