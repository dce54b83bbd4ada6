import type { Connection, PlanView, TerminalSize } from "../api/mod.ts";
import type { Workbench } from "../author/mod.ts";
import type { Problem } from "../base/mod.ts";
import type { StartThread } from "../lsp/mod.ts";

/** One of the two places that text goes to. */
export interface TextOutput {
  /** Writes at once; a reader that went away ends the command quietly. */
  write(text: string): void;
  writeBytes(bytes: Uint8Array): void;
  readonly isTerminal: boolean;
  /** The terminal's width in characters. */
  columns(): number;
  /** Its height in lines. */
  rows(): number;
}

/** The terminal at which a command was typed. */
export interface UserTerminal {
  /** What it is called in `TERM`. */
  readonly type: string;
  size(): TerminalSize;
  /**
   * Lends it to a program elsewhere, until what is returned is called: output is shown as it comes and, with `keys`, each
   * key is handed on as it is typed, Ctrl-C among them. With `screen`, there is an empty screen meanwhile, without a cursor.
   */
  lend(options: { readonly keys: boolean; readonly screen?: boolean }): () => void;
  /** Shows nothing of what is typed, until what is returned is called; what was typed and not read is forgotten then. */
  hideTyping(): () => void;
  /** Calls back when it has another size, until what is returned is called. */
  onResize(callback: (size: TerminalSize) => void): () => void;
}

/** What a path is; see `SourceFolder.stat`. */
export interface SourceInfo {
  readonly kind: "file" | "directory";
  readonly sizeBytes: number;
  readonly executable: boolean;
  /** Only its owner can read it. */
  readonly isPrivate?: boolean;
}

/** A file that is written piece by piece. */
export interface BegunFile {
  write(bytes: Uint8Array): Promise<void>;
  /** Gives it its name, in place of a file that has it. */
  finish(): Promise<void>;
  /** Leaves nothing of it. */
  discard(): Promise<void>;
}

/** The files of whoever runs the command. Paths are as given: relative ones start at the working directory. */
export interface UserFiles {
  read(path: string): Promise<Uint8Array>;
  /** Returns bytes from an offset on; fewer where the file ends. */
  readPart(path: string, offset: number, length: number): Promise<Uint8Array>;
  write(path: string, text: string): Promise<void>;
  /** Begins a file, readable by this user alone, that takes its place when all of it is written. */
  begin(path: string): Promise<BegunFile>;
  list(path: string): Promise<string[]>;
  /** Follows symbolic links; nothing where there is nothing. */
  stat(path: string): Promise<SourceInfo | undefined>;
}

/** A file from a server, or half a sentence on why there is none. */
export type Download = { readonly bytes: Uint8Array } | { readonly failure: string };

/** The content of a file that is read piece by piece, as it may be larger than the memory. */
export interface LargeContent {
  readonly sizeBytes: number;
  /** Returns bytes from an offset on; fewer where the file ends. */
  readonly readPart: (offset: number, length: number) => Promise<Uint8Array>;
}

/** What `seed` was asked. */
export interface SeedOptions {
  readonly root?: string;
  readonly state?: string;
  readonly name?: string;
  readonly address?: string;
  readonly mode?: "system" | "user";
}

/** What `join` was asked. */
export interface JoinOptions extends Omit<SeedOptions, "name"> {
  readonly token: string;
  /** A host that has joined before is no failure: its agent may still be to be installed. */
  readonly mayBeMember?: boolean;
}

/** Contexts of whoever runs the command: files that this user alone can read. */
export interface ContextFiles {
  list(): Promise<string[]>;
  read(name: string): Promise<string | undefined>;
  write(name: string, text: string): Promise<void>;
  /** Writes a new file anywhere, readable by this user alone; one that is there is refused. */
  writeTo(path: string, text: string): Promise<void>;
  /**
   * Writes files that one user alone can read into a directory, which is made where it is missing: this user, or the owner of the directory
   * if root asks for it. Files from before are replaced.
   */
  writeFolder(path: string, files: Readonly<Record<string, string>>): Promise<void>;
  remove(name: string): Promise<void>;
  current(): Promise<string | undefined>;
  use(name: string | undefined): Promise<void>;
}

/** A step as plans have it. */
export type PlannedStep = PlanView["hosts"][number]["steps"][number];

/** The agent that is a unit of this host. */
export interface InstalledAgent {
  /** Where its executable is. */
  readonly program: string;
  /** Whether that belongs to a package of the distribution. */
  readonly isPackaged: boolean;
  /** Returns the file system that a directory is on, where other machines may have it too: `nfs4 from "server:/export"`. */
  sharedFrom(directory: string): Promise<string | undefined>;
  /** Returns a way to it, whatever context is in use. */
  connect(): Connection;
  /** Tells why it does not come up, once that is evident. */
  trouble(): Promise<Problem | undefined>;
}

/** Where the dashboard is served, and to whom. */
export interface DashboardOptions {
  /** A free port of a loopback address that no other server uses, where absent. */
  readonly at?: { readonly host: string; readonly port: number };
  /** The address of the proxy that browsers on other machines ask. */
  readonly proxy?: string;
  /** Called when a browser has used its address. */
  readonly onEntered: () => void;
}

export interface DashboardServer {
  readonly local: { readonly host: string; readonly port: number };
  /** Returns an address that lets one browser in; the one before it is good no longer. */
  invite(): string;
  close(): Promise<void>;
}

/** The SSH session in which a command was typed. */
export interface SshSession {
  /** The address of this machine to which it has come. */
  readonly address: string;
  /** Calls back when it has ended, until what is returned is called. */
  onEnd(callback: () => void): () => void;
}

/** How the program was built. */
export interface BuildView {
  readonly kind: "executable" | "bundle" | "checkout";
  readonly architecture: string;
  /** `Deno 2.9.5`. */
  readonly runtime: string;
  /** Names of the included plugins. */
  readonly plugins: readonly string[];
}

/** All that a command may see of the world: made by `main.ts`, and by tests. */
export interface Surroundings {
  readonly version: string;
  /** What a person types to run this program: `khutulun`, or a path where no shell would find that. */
  readonly program: string;
  /** The context that was typed before the command. */
  readonly context?: string;
  env(name: string): string | undefined;
  /** The whole path of the directory in which the command was typed. */
  directory(): string;
  readonly stdout: TextOutput;
  readonly stderr: TextOutput;
  stdin(): ReadableStream<Uint8Array>;
  /** Absent where standard input is no terminal. */
  readonly terminal?: UserTerminal;
  readonly files: UserFiles;
  /** Fetches a file over HTTP, within bounds. */
  download(
    url: string,
    limits: { readonly timeoutMs: number; readonly bytesMax: number },
  ): Promise<Download>;
  /** Fetches a file of any size; `timeoutMs` is how long the server may be silent. */
  downloadLarge(
    url: string,
    limits: { readonly timeoutMs: number; readonly bytesMax: number },
  ): Promise<LargeContent | { readonly failure: string }>;
  /** The time that people read; it may jump. */
  nowMs(): number;
  /** Milliseconds since an arbitrary start: for how long something takes. */
  monotonicMs(): number;
  /** Calls back at Ctrl-C instead of ending the process, until what is returned is called. */
  onInterrupt(callback: () => void): () => void;
  /** Returns a way to the agent of a root directory (`KHUTULUN_ROOT` where absent). */
  connect(root: string | undefined): Connection;
  /** Tells whether systemd is starting the agent of this host, so that it will answer soon. */
  isAgentStarting(root: string | undefined): Promise<boolean>;
  /** Serves the dashboard of an agent to browsers, which get what `connection` may have. */
  serveDashboard(connection: Connection, options: DashboardOptions): Promise<DashboardServer>;
  /** Returns the SSH session in which the command was typed, if it was one: at which address of this machine, and when it ends. */
  sshSession(): Promise<SshSession | undefined>;
  /** Opens an address in the browser of this user's desktop, and says whether there is one. */
  openBrowser(url: string): boolean;
  /** Returns a way to the cluster of a context. */
  connectContext(name: string): Connection;
  readonly contexts: ContextFiles;
  /** Makes the key of a context, and the request for its certificate (PEM). */
  makeContextKey(
    name: string,
    options: { readonly isReader: boolean },
  ): Promise<{ readonly request: string; readonly privateKey: string }>;
  /** Tells until when a certificate (PEM) is good, and whose it is. */
  certificateOf(
    certificate: string,
  ): Promise<{ readonly notAfterMs: number; readonly role?: string }>;
  /**
   * Makes this host one of a cluster; its agent is not run yet. `say` is told what is done before something that may take a
   * while. Without `by` the host had joined before.
   */
  join(
    options: JoinOptions,
    say: (doing: string) => void,
  ): Promise<{ readonly host: string; readonly cluster: string; readonly by?: string }>;
  /** Unpacks a backup into the empty state directory. */
  restoreState(
    backup: string,
    options: SeedOptions,
    warn: (line: string) => void,
  ): Promise<{ readonly cluster: string; readonly state: string }>;
  /** Runs the agent until it is told to end, and returns the exit code. */
  seed(options: SeedOptions): Promise<number>;
  /** The built-in profiles: name (`org.khutulun:1.0`) → path → bytes. */
  profiles(): Promise<ReadonlyMap<string, ReadonlyMap<string, Uint8Array>>>;
  /** Puts the files of a profile where the user's editor can open them, and returns the folder. */
  placeProfile(name: string, files: ReadonlyMap<string, Uint8Array>): Promise<string | undefined>;
  /** Starts the thread that checks templates for an editor. */
  readonly startChecker: StartThread;
  /** Installs, upgrades or removes the agent of this host; `say` is told each step before it is done. */
  install(
    kind: "install" | "upgrade" | "uninstall",
    options: SeedOptions,
    say: (why: string) => void,
  ): Promise<void>;
  /** Does some work during which the agent of this host restarts. Other hosts do not take the host for dead meanwhile. */
  whileUpgrading(options: SeedOptions, work: () => Promise<void>): Promise<void>;
  /** Has this host resolve names of a cluster's services, or no longer where none is told; returns whether there was anything to do. */
  installNames(
    names: { readonly cluster: string; readonly host: string } | undefined,
    options: SeedOptions,
    say: (step: PlannedStep) => void,
  ): Promise<boolean>;
  /** Returns why an agent cannot be installed here; nothing where it can. `foreground` is what to type after the program's name to run it without. */
  whyNotInstalled(options: SeedOptions, foreground: string): Promise<Problem | undefined>;
  /** The agent that was installed, right after it was started. */
  installedAgent(options: SeedOptions): Promise<InstalledAgent>;
  build(): Promise<BuildView>;
  /** Returns the licences of all that the program carries; nothing in a checkout that was not built. */
  licences(): Promise<string | undefined>;
  /** What authors of plugins work with. */
  workbench(): Promise<Workbench>;
  /** Plays the demo in a directory of its own, and returns its exit code. */
  demo(options: { readonly keep: boolean }): Promise<number>;
}
