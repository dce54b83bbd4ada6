import type { Connection, PlanView, TerminalSize } from "../api/mod.ts";
import type { AuthorEnvironment } from "../author/mod.ts";
import type { Grant, Problem } from "../base/mod.ts";
import type { StartThread } from "../lsp/mod.ts";

/** Standard output or standard error. */
export interface TextOutput {
  /** Writes synchronously. If the reader has closed the pipe, the command exits silently. */
  write(text: string): void;
  writeBytes(bytes: Uint8Array): void;
  readonly isTerminal: boolean;
  /** The terminal's width in characters. */
  columns(): number;
  /** The terminal's height in lines. */
  rows(): number;
}

/** The user's interactive terminal. */
export interface UserTerminal {
  /** The value of `TERM`. */
  readonly type: string;
  size(): TerminalSize;
  /**
   * Hands the terminal to a remote or full-screen program, and returns a function that restores the terminal. Output is
   * passed through unchanged. `keys` passes on every key press, including Ctrl-C. `screen` switches to an empty screen
   * without a cursor.
   */
  lend(options: { readonly keys: boolean; readonly screen?: boolean }): () => void;
  /** Turns echo off. The returned function turns echo back on and discards unread input. */
  hideTyping(): () => void;
  /** Subscribes to terminal size changes. Returns a function that unsubscribes. */
  onResize(callback: (size: TerminalSize) => void): () => void;
}

/** The metadata that `UserFiles.stat` returns. */
export interface SourceInfo {
  readonly kind: "file" | "directory";
  readonly sizeBytes: number;
  readonly executable: boolean;
  /** Whether only the owner can read the file. */
  readonly isPrivate?: boolean;
}

/** An entry of a directory. A symbolic link is not followed. */
export interface DirectoryEntry extends Pick<SourceInfo, "sizeBytes" | "executable"> {
  readonly name: string;
  readonly kind: "file" | "directory" | "link" | "other";
  readonly target?: string;
  /** The permission bits. */
  readonly mode?: number;
  /** Changes whenever the file changes. Absent if the file is so new that a further change could have the same stamp. */
  readonly stamp?: string;
}

/** A file that is written in chunks under a temporary name. */
export interface PendingFile {
  write(bytes: Uint8Array): Promise<void>;
  /** Renames the file to its final path, replacing any existing file. */
  finish(): Promise<void>;
  /** Deletes the partial file. */
  discard(): Promise<void>;
}

/** The file system of the user who runs the command. Relative paths start at the working directory. */
export interface UserFiles {
  read(path: string): Promise<Uint8Array>;
  /** Reads `length` bytes from `offset`, or fewer at the end of the file. */
  readPart(path: string, offset: number, length: number): Promise<Uint8Array>;
  write(path: string, text: string): Promise<void>;
  /** Writes a new file, and creates its parent folders. Fails if the path exists. */
  create(path: string, bytes: Uint8Array, options: { readonly executable: boolean }): Promise<void>;
  /** Starts an atomic write of a file that only this user can read. */
  begin(path: string): Promise<PendingFile>;
  list(path: string): Promise<string[]>;
  /** Returns the entries of a directory, sorted by name. */
  entries(path: string): Promise<DirectoryEntry[]>;
  /** Follows symbolic links. Returns `undefined` if the path does not exist, and throws `CLI_FILE` if that is unknown. */
  stat(path: string): Promise<SourceInfo | undefined>;
}

/** A downloaded file, or the reason for the failure as a clause to embed in a message. */
export type Download = { readonly bytes: Uint8Array } | { readonly failure: string };

/** A file that is read in chunks, because it may not fit in memory. */
export interface LargeContent {
  readonly sizeBytes: number;
  /** Reads `length` bytes from `offset`, or fewer at the end of the file. */
  readonly readPart: (offset: number, length: number) => Promise<Uint8Array>;
}

/** A local program that has exited. The content is its standard output. */
export interface ProgramRun extends LargeContent {
  readonly exit: number;
}

/** A temporary directory. The methods take paths inside the directory, and create missing parents. */
export interface Scratch {
  /** The absolute path. */
  readonly path: string;
  makeDirectory(path: string): void;
  setMode(path: string, mode: number): void;
  append(path: string, bytes: Uint8Array, mode: number): void;
  link(path: string, target: string): void;
  /** Moves a directory out of the temporary directory, and replaces an existing `to`. */
  publish(path: string, to: string): void;
}

/** The options of `khutulun seed`. */
export interface SeedOptions {
  readonly root?: string;
  readonly state?: string;
  readonly name?: string;
  readonly address?: string;
  readonly mode?: "system" | "user";
}

/** The options of `khutulun join`. */
export interface JoinOptions extends Omit<SeedOptions, "name"> {
  readonly token: string;
  /** Succeed if the host has already joined, because its agent may still need to be installed. */
  readonly mayBeMember?: boolean;
}

/** Storage for the user's contexts, in files that only this user can read. */
export interface ContextFiles {
  list(): Promise<string[]>;
  read(name: string): Promise<string | undefined>;
  write(name: string, text: string): Promise<void>;
  /** Creates a file that only this user can read, at any path. Fails if the file exists. */
  writeTo(path: string, text: string): Promise<void>;
  /**
   * Writes private files into a directory, creating the directory if needed and replacing existing files. They belong
   * to this user, or to the directory's owner if this user is root.
   */
  writeFolder(path: string, files: Readonly<Record<string, string>>): Promise<void>;
  remove(name: string): Promise<void>;
  current(): Promise<string | undefined>;
  use(name: string | undefined): Promise<void>;
}

/** One step of a host's plan. */
export type PlannedStep = PlanView["hosts"][number]["steps"][number];

/** The agent that is installed as a systemd unit on this host. */
export interface InstalledAgent {
  /** The path of the installed executable. */
  readonly program: string;
  /** Whether a distribution package owns the executable. */
  readonly isPackaged: boolean;
  /**
   * Describes the shared file system of a directory, such as `nfs4 from "server:/export"`. Returns `undefined` for a
   * local one.
   */
  sharedFrom(directory: string): Promise<string | undefined>;
  /** Connects to the installed agent, ignoring the current context. */
  connect(): Connection;
  /** Returns why the agent's unit failed to start, or `undefined` if it has not failed. */
  trouble(): Promise<Problem | undefined>;
}

export interface DashboardOptions {
  /** The listen address. Defaults to a free port on a random loopback address. */
  readonly at?: { readonly host: string; readonly port: number };
  /** The public URL of the TLS proxy, for browsers on other machines. */
  readonly proxy?: string;
  /** Called when a browser has used its login URL. */
  readonly onEntered: () => void;
  /** If set, browsers sign in with this password instead of a login URL. `pepper` is a secret for signing sessions. */
  readonly login?: {
    readonly password: string;
    readonly pepper: string;
    readonly clock: Pick<CliEnvironment, "nowMs" | "monotonicMs">;
  };
}

export interface DashboardServer {
  readonly local: { readonly host: string; readonly port: number };
  /** Returns a single-use login URL, and invalidates the previous one. */
  invite(): string;
  close(): Promise<void>;
}

/** The SSH session in which the command runs. */
export interface SshSession {
  /** The address of this machine that the SSH client connected to. */
  readonly address: string;
  /** Subscribes to the end of the session. Returns a function that unsubscribes. */
  onEnd(callback: () => void): () => void;
}

/** Build details for `khutulun version`. */
export interface BuildView {
  readonly kind: "executable" | "bundle" | "checkout";
  readonly architecture: string;
  /** For example, `Deno 2.9.5`. */
  readonly runtime: string;
  /** Names of the included plugins. */
  readonly plugins: readonly string[];
}

/** The context, root and namespace that the running command uses, which the commands that it suggests must use too. */
export interface CommandScope {
  readonly context?: string;
  readonly root?: string;
  readonly namespace?: string;
}

/**
 * Everything that a command needs from the operating system. `main.ts` provides the real implementation, and tests
 * provide a fake.
 */
export interface CliEnvironment {
  readonly version: string;
  /** The command that runs this program, for hints: `khutulun`, or its path if it is not in PATH. */
  readonly program: string;
  /** The value of `--context`, if given. */
  readonly context?: string;
  /** Absent if the running command uses the default context, root and namespace. */
  readonly scope?: CommandScope;
  variable(name: string): string | undefined;
  /** Returns all environment variables, for the interpolation of compose files. */
  variables(): ReadonlyMap<string, string>;
  /** Returns the absolute path of the working directory. */
  directory(): string;
  readonly stdout: TextOutput;
  readonly stderr: TextOutput;
  stdin(): ReadableStream<Uint8Array>;
  /** Absent if stdin is not a terminal. */
  readonly terminal?: UserTerminal;
  readonly files: UserFiles;
  /** Downloads a file over HTTP into memory, within time and size limits. */
  download(
    url: string,
    limits: { readonly timeoutMs: number; readonly bytesMax: number },
  ): Promise<Download>;
  /** Downloads a file of any size. `timeoutMs` is an inactivity timeout. */
  downloadLarge(
    url: string,
    limits: { readonly timeoutMs: number; readonly bytesMax: number },
  ): Promise<LargeContent | { readonly failure: string }>;
  /**
   * Runs a local program. `onOutput` receives its standard error, and with `showsStdout` its standard output too. Returns `undefined`
   * if the program is not installed.
   */
  runProgram(
    argv: readonly string[],
    onOutput: (bytes: Uint8Array) => void,
    options?: { readonly showsStdout: boolean },
  ): Promise<ProgramRun | undefined>;
  /** Runs `work` with a temporary directory, in `parent` if given. The directory is removed afterwards, even after Ctrl-C. */
  withScratch<T>(parent: string | undefined, work: (scratch: Scratch) => Promise<T>): Promise<T>;
  /** The user's cache. Neither call fails. */
  readonly cache: {
    read(name: string): Promise<string | undefined>;
    write(name: string, text: string): Promise<void>;
  };
  /** Wall-clock time, for display. It may jump. */
  nowMs(): number;
  /** The monotonic time in milliseconds since the command started. */
  monotonicMs(): number;
  /** Handles Ctrl-C with a callback instead of exiting. Returns a function that removes the handler. */
  onInterrupt(callback: () => void): () => void;
  /** Connects to the agent with the given root directory, which defaults to `KHUTULUN_ROOT`. */
  connect(root: string | undefined): Connection;
  /** Whether systemd is starting this host's agent, so that the agent will respond soon. */
  isAgentStarting(root: string | undefined): Promise<boolean>;
  /** Serves an agent's dashboard. Browsers get the same permissions as `connection`. */
  serveDashboard(connection: Connection, options: DashboardOptions): Promise<DashboardServer>;
  /** Accepts TCP connections on the loopback address until `signal` aborts. Port 0 selects a free port. */
  listen(
    port: number,
    signal: AbortSignal,
  ): Promise<{ readonly port: number; readonly connections: AsyncIterable<LocalConnection> }>;
  /** Returns the SSH session in which the command runs, or `undefined` outside SSH. */
  sshSession(): Promise<SshSession | undefined>;
  /** Opens a URL in the user's desktop browser. Returns false if there is no browser. */
  openBrowser(url: string): boolean;
  /** Connects to the remote cluster of a named context. */
  connectContext(name: string): Connection;
  /** Returns the context that `context use` or `KHUTULUN_CONTEXT` has selected, unless a root overrides it. */
  selectedContext(root: string | undefined): string | undefined;
  readonly contexts: ContextFiles;
  /** Generates a context's private key and certificate signing request, in PEM format. */
  makeContextKey(
    name: string,
    grant: Grant,
  ): Promise<{ readonly request: string; readonly privateKey: string }>;
  /** Reads the expiry time, the role and the namespaces from a PEM certificate. */
  readCertificate(
    certificate: string,
  ): Promise<
    { readonly notAfterMs: number; readonly role?: string; readonly namespaces?: readonly string[] }
  >;
  /**
   * Joins this host to a cluster, without starting its agent. The callback receives a progress message before each slow
   * step. In the result, `by` is absent if the host had already joined, and `warnings` names its missing data.
   */
  join(
    options: JoinOptions,
    onProgress: (doing: string) => void,
  ): Promise<
    {
      readonly host: string;
      readonly cluster: string;
      readonly by?: string;
      readonly warnings?: readonly Problem[];
    }
  >;
  /** Unpacks a backup into the empty state directory. The default is this host's newest automatic backup. */
  restoreState(
    backup: string | undefined,
    options: SeedOptions,
    warn: (line: string) => void,
  ): Promise<RestoreOutcome>;
  /** Runs the agent until it receives a stop signal, and returns the exit code. */
  seed(options: SeedOptions): Promise<number>;
  /** The built-in profiles: name (`org.khutulun:1.0`) → path → bytes. */
  profiles(): Promise<ReadonlyMap<string, ReadonlyMap<string, Uint8Array>>>;
  /** The templates of the library, sorted by name: name (`front`) → path → bytes. */
  library(): Promise<ReadonlyMap<string, ReadonlyMap<string, Uint8Array>>>;
  /** The files of a folder of `examples/`: path → bytes. `undefined` if there is no such folder. */
  example(name: string): Promise<ReadonlyMap<string, Uint8Array> | undefined>;
  /** Writes a profile's files to a folder where the user's editor can open them, and returns the folder. */
  cacheProfile(name: string, files: ReadonlyMap<string, Uint8Array>): Promise<string | undefined>;
  /** Starts the worker thread that validates templates for the language server. */
  readonly startChecker: StartThread;
  /** Installs, upgrades or uninstalls this host's agent. The callback receives a description before each step. */
  install(
    kind: "install" | "upgrade" | "uninstall",
    options: SeedOptions,
    onProgress: (why: string) => void,
  ): Promise<void>;
  /**
   * Runs `work`, which restarts this host's agent, while writing heartbeats so that other hosts do not consider this
   * host dead. `warn` receives the first heartbeat failure.
   */
  whileUpgrading(
    options: SeedOptions,
    work: () => Promise<void>,
    warn: (line: string) => void,
  ): Promise<void>;
  /**
   * Enables DNS resolution of a cluster's service names on this host, or disables it if `names` is `undefined`. Returns
   * whether anything changed.
   */
  installNames(
    names: { readonly cluster: string; readonly host: string } | undefined,
    options: SeedOptions,
    onProgress: (step: PlannedStep) => void,
  ): Promise<boolean>;
  /**
   * Returns why the agent cannot be installed on this host, or `undefined` if it can. `foreground` has the arguments
   * that run the agent without installing it, for the fix.
   */
  whyNotInstalled(options: SeedOptions, foreground: string): Promise<Problem | undefined>;
  /** Returns a handle to the agent that was just installed and started. */
  installedAgent(options: SeedOptions): Promise<InstalledAgent>;
  build(): Promise<BuildView>;
  /** Returns the licence texts of all bundled software, or `undefined` in a checkout that was not built. */
  licences(): Promise<string | undefined>;
  /** Returns the tools for building and testing plugins. */
  workbench(): Promise<AuthorEnvironment>;
  /** Runs the demo in a temporary directory, and returns its exit code. */
  demo(options: { readonly keep: boolean }): Promise<number>;
}

export interface RestoreOutcome {
  readonly cluster: string;
  readonly state: string;
  readonly backup: string;
  /** This host's agent expects the state at another path. */
  readonly isNewPath: boolean;
  /** The agent is installed as a systemd unit. */
  readonly isUnit: boolean;
  /** Set if the directory is on this host's disk. */
  readonly disk?: { readonly server: string; readonly mode: "system" | "user" };
  /** The other hosts that wait for the state, and those that did not answer. Known only for an automatic backup. */
  readonly waiting?: readonly string[];
  readonly silent?: readonly string[];
}

export interface LocalConnection {
  readonly readable: ReadableStream<Uint8Array>;
  readonly writable: WritableStream<Uint8Array>;
  close(): void;
}
