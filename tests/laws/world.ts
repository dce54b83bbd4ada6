/** The cluster on which cases run. The simulator and the lab implement this interface. */

/** The user's files, by path. A `.deb` or `.tar` file has a description, from which the world builds the file. */
export type Files = Readonly<Record<string, string>>;

/** The record of a witness, which is the program of every generated node. See `lab/witness.py`. */
export interface WitnessRecord {
  readonly role: string;
  readonly version: string;
  readonly host: string;
  readonly pid: number;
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

/** A unit, container, network, rule, mount or file of the generated service. */
export interface Resource {
  readonly host: string;
  readonly kind: string;
  readonly name: string;
  /** The text of a unit file. */
  readonly text?: string;
}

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

export interface CommandOutput {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface World {
  /** The arguments after `service deploy front`, and the files that they name. */
  readonly front: { readonly template: string; readonly files: Files };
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
  resources(): Promise<readonly Resource[]>;
  /** Requests a site through a front. Returns the answer, or an error that starts with `!`. */
  request(site: string): Promise<string>;
  /** Runs `work` while a client requests the sites. Returns the requests that this client and the witnesses have lost. */
  underLoad(sites: readonly string[], work: () => Promise<void>): Promise<readonly LostRequest[]>;
  /** Removes what a correct purge leaves: existing programs, packages, backups and the effects of `create`. */
  reset(): Promise<void>;
}
