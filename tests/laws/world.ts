/** The cluster on which cases run. The simulator and the lab implement this interface. */

/** The user's files, by path. A `.deb` or `.tar` file has a description, from which the world builds the file. */
export type Files = Readonly<Record<string, string>>;

/** The record of a witness, which is the program of every generated node. See `lab/witness.py`. */
export interface WitnessRecord {
  readonly role: string;
  readonly version: string;
  readonly host: string;
  readonly pid: number;
  /** The systemd unit of a running witness, if Khutulun has started it. */
  readonly unit?: string;
  /** Whether the witness checks the logins of its clients. */
  readonly hasAccounts?: boolean;
  readonly cwd: string;
  readonly uid: number;
  /** The variables whose names start with `LAW_`. */
  readonly variables: Readonly<Record<string, string>>;
  /** The texts of the files that the witness has read at its start, by label. */
  readonly files: Readonly<Record<string, string>>;
  /** The token in each directory, or an error that starts with `!`. */
  readonly data: Readonly<Record<string, string>>;
  /** The last answer of each endpoint of each peer, or an error that starts with `!`. */
  readonly peers: Readonly<Record<string, readonly string[]>>;
}

/** The state of the hosts, as read without Khutulun. */
export interface Observation {
  readonly programs: readonly WitnessRecord[];
  /** The records of the jobs that have run. */
  readonly jobs: readonly WitnessRecord[];
  /** The files that scripts have created. */
  readonly marks: readonly {
    readonly host: string;
    readonly name: string;
    readonly text: string;
  }[];
}

/** A record of a source folder's command, or of a witness. */
export interface BuildEvent {
  /**
   * `install` and `build`: that command has started. `built`: either command has succeeded. `start`, `stop`: a witness has started or stopped.
   * `incomplete`: a program has started or run without its whole folder.
   */
  readonly kind: "install" | "build" | "built" | "start" | "stop" | "incomplete";
  /** The id of the source folder, the role of the witness, or the unit that could not start. */
  readonly role: string;
  readonly host: string;
  readonly atMs: number;
  /** The unit of a witness. Only the simulator records it. */
  readonly unit?: string;
  /** The user of a command. */
  readonly uid?: number;
  readonly why?: string;
}

/** The start of a relationship's script. */
export interface ScriptRun {
  readonly operation: string;
  /** The path of the script's mark, without the indexes. */
  readonly mark: string;
  /** The id of the source instance. */
  readonly source: string;
  readonly sourceAddress: string;
  /** The id of the target instance. */
  readonly target: string;
  readonly targetAddress: string;
  readonly atMs: number;
  readonly hasFailed: boolean;
}

/** The name for shared storage in place of a host. */
export const sharedStorage = "shared storage";

/** A folder with a release or with dependencies on a host, or a release in shared storage. It may be incomplete. */
export interface BuiltFolder {
  readonly host: string;
  readonly name: string;
}

/** A unit, container, network, rule, mount or file of the generated service. */
export interface Resource {
  readonly host: string;
  readonly kind: string;
  readonly name: string;
  /** The text of a unit file. */
  readonly text?: string;
}

/** The start of the answer of a witness that has never passed its health check. */
export const unprovenAnswer = "! unproven";

export interface LostRequest {
  /** The role of a witness, or `client` for a request to a site. */
  readonly from: string;
  /** The role of a witness, or the name of a site. */
  readonly to: string;
  readonly why: string;
}

/** A program that an administrator has started without Khutulun. */
export interface Existing {
  readonly kind: "unit" | "container";
  readonly name: string;
  readonly role: string;
  readonly hosts: readonly string[];
}

export interface SiteAnswer {
  /** The status for a client that has no login, and that no allow list admits. */
  readonly status: number;
  /** The witness's answer to a client that every restriction admits. Empty if no witness answers. */
  readonly body: string;
}

export interface CommandOutput {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface World {
  readonly front: {
    /** The argument after `service deploy front`, and the files that it names. */
    readonly template: string;
    readonly files: Files;
    /** A value for the input `address`, if the front is a witness that reports the input as `LAW_ADDRESS`. */
    readonly address?: string;
  };
  /** Whether the cluster runs a released executable, whose plans have no `impact`. */
  readonly isReleased: boolean;
  /** How long a correct state must last, so that a late teardown cannot hide. */
  readonly quietMs: number;
  /** The companions that earlier cases have deployed. */
  readonly prepared: Set<string>;
  nowMs(): number;
  sleep(durationMs: number): Promise<void>;
  /** Replaces the files of a folder in the working directory. */
  writeFolder(folder: string, files: Files): Promise<void>;
  /** Runs `khutulun` on the first host, in the working directory. */
  khutulun(args: readonly string[]): Promise<CommandOutput>;
  startExisting(existing: Existing): Promise<void>;
  /** Returns when the host's agent runs again. */
  reboot(host: string, how: "reboot" | "power-cut"): Promise<void>;
  /** Makes each witness write a new token to its directories. */
  overwriteData(): Promise<void>;
  observe(): Promise<Observation>;
  /** Returns the `programs` of an observation, which takes less time. */
  witnesses(): Promise<readonly WitnessRecord[]>;
  resources(): Promise<readonly Resource[]>;
  /** Returns the events since the start of the case. */
  buildEvents(): Promise<readonly BuildEvent[]>;
  builtFolders(): Promise<readonly BuiltFolder[]>;
  /** Returns the runs since the start of the case, in order. Only the simulator records them. */
  scriptRuns?(): readonly ScriptRun[];
  /** Requests a site through a front. Returns the answer, or an error that starts with `!`. */
  request(site: string): Promise<string>;
  /** Requests each `NAME` or `NAME/PATH` from the first host with a front. Returns `undefined` if no host has a front. */
  requestAll(addresses: readonly string[]): Promise<Record<string, SiteAnswer> | undefined>;
  /** Runs `work` while a client requests the sites. Returns the requests that this client and the witnesses have lost. */
  underLoad(sites: readonly string[], work: () => Promise<void>): Promise<readonly LostRequest[]>;
  /** Removes what a correct purge leaves: existing programs, packages, backups and the effects of `create`. */
  reset(): Promise<void>;
}
