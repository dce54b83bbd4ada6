import type { Json, JsonObject } from "../base/mod.ts";
import type { ClaimWanted, Effect, ResourceId, Step, Want } from "../plan/mod.ts";

/**
 * The supported contract versions, oldest first. The version in a plugin's manifest determines which fields the plugin
 * receives and may return.
 */
export const contractVersions = [1, 2] as const;
export type ContractVersion = typeof contractVersions[number];

/**
 * The operation that a request asks of a plugin.
 *
 * `describe` returns a description of the plugin. `place` returns placement hints and claims before a host is chosen.
 * `reconcile` brings the host to the desired state. `observe` reports the current state. `remove` deletes the items.
 * `interact` and `logs` return the command to run for `exec` and `logs`.
 *
 * `doctor`, `checkDrift` and `findContainer` are sent only if the manifest declares them under `host_checks`. Their
 * request has one item, `host`, and the result is the `data` of its answer: `{findings: [{check, status, message, fix}]}`
 * for `doctor`, `{lost: [resource], faults, watch, memo}` for `checkDrift`, and
 * `{container: {name, pid, since, ports, cgroup}}` or `{}` for `findContainer`.
 */
export type Verb =
  | "describe"
  | "place"
  | "reconcile"
  | "observe"
  | "remove"
  | "interact"
  | "logs"
  | "doctor"
  | "checkDrift"
  | "findContainer";

/** One plugin call: a verb applied to a batch of items of one service on one host. */
export interface Request {
  /** The contract version in the plugin's manifest. */
  readonly contract: ContractVersion;
  readonly verb: Verb;
  readonly host: HostFacts;
  readonly items: readonly Item[];
  /** The number of this call, from 0. It increases each time the plugin answers `again`. */
  readonly round: number;
  /**
   * Options of the verb.
   *
   * For `interact`: `argv` is the command, `check` marks a recurring health check, and `terminal` (since contract 2)
   * requests a terminal. The command always has a standard input, which may be empty.
   *
   * For `logs`: `lines` is the number of lines, `follow` streams new lines, and `own` omits the service manager's
   * messages. `sinceMs` is the start time in milliseconds since 1970, and `all` requests every line since then instead
   * of the last `lines`. `times` requests timestamps in the format that `command.lines` names. A plugin may ignore
   * these options.
   *
   * For `observe` of a built-in node type with an image: `exportImageTo` asks for the command that exports the item's
   * image to this directory of the cluster's image store. A plugin may ignore this option.
   *
   * For `doctor`: `programs` maps each installed program that the manifest lists to its path. `instances` has the `name`
   * and `types` of each instance of the plugin's node types that should run on the host.
   *
   * For `checkDrift`: `resources` lists the owned resources to check, and `output` is the probe's standard output.
   * `owners` lists all resources of each instance that owns one of `resources`. `memo` is from the previous answer.
   *
   * For `findContainer`: `name` is the argument of `khutulun adopt`.
   *
   * For a call from another plugin: any options that the caller passes.
   */
  readonly options?: JsonObject;
}

/** The host to which the call applies. */
export interface HostFacts {
  readonly id: string;
  readonly mode: "system" | "user";
  /** The systemd instance that runs the host's units. `none` means that the agent supervises processes itself. */
  readonly systemd: "system" | "user" | "none";
  /** The address at which other hosts reach this host. */
  readonly address: string;
  readonly paths: HostPaths;
  /** The other hosts of the cluster, sorted by id, including hosts that are down. Since contract 2. */
  readonly peers?: readonly PeerHost[];
  /** Other host facts, such as `kernel`, `architecture`, `distribution` and `cpus`. */
  readonly facts: JsonObject;
}

/** Another host of the cluster, with its address. */
export interface PeerHost {
  readonly id: string;
  readonly address: string;
}

/** Absolute paths of directories on the host. `--root` relocates all of them. */
export interface HostPaths {
  /** The directory for systemd unit files. */
  readonly units: string;
  /** Whether `units` is outside systemd's search path, so that each unit must be linked with `systemctl link`. */
  readonly unitsLinked: boolean;
  /** The directory for podman quadlet files. Absent if podman's generator would not read it. Since contract 2. */
  readonly quadlets?: string;
  /**
   * The directory for files that last as long as their instance, such as unpacked artifacts and rendered files. The
   * agent creates this directory. The other directories may not exist until a file is written to them.
   */
  readonly data: string;
  /** The directory for pid files and sockets. A reboot empties it. */
  readonly runtime: string;
  /** The directory for logs of processes that the agent supervises without systemd. */
  readonly logs: string;
  /**
   * A directory on shared storage. Files under `<kept>/<item.name>/` follow the item to any host, and are deleted when
   * the item is removed from its service. Every host can read the directory, so secrets must be stored encrypted. Since
   * contract 2.
   */
  readonly kept?: string;
}

/** The unit of work for a plugin: one instance, or one side of an edge. */
export interface Item {
  /**
   * An instance id such as `web-0`, or an edge id such as `client-0.server.0` (source instance, requirement, index).
   */
  readonly id: string;
  readonly kind: "instance" | "edge";
  readonly side?: "source" | "target";
  /** The base name for the item's resources, such as `khutulun.shop.web-0`. Safe in file names and unit names. */
  readonly name: string;
  readonly namespace: string;
  readonly service: string;
  readonly epoch: number;
  /** The item's type and its ancestors, most specific first. */
  readonly types: readonly string[];
  readonly want: Want;
  readonly revision: number;
  /**
   * The property values, with all function calls evaluated. Integers above 2^53 are decimal strings. During `place`,
   * some values may not be known yet: such map entries are omitted, and such list entries are empty strings.
   */
  readonly properties: JsonObject;
  readonly attributes: JsonObject;
  /**
   * Names of properties that the template's own type defines, although the profile uses the same names with another
   * meaning. Only plugins for a template's own types receive these properties.
   */
  readonly own?: readonly string[];
  /** The keys of the item's claims, by claim name: `{"port": "23456"}`. */
  readonly claims: Readonly<Record<string, string>>;
  readonly capabilities: Readonly<
    Record<string, { properties: JsonObject; attributes: JsonObject }>
  >;
  readonly artifacts: Readonly<Record<string, ItemArtifact>>;
  readonly relations: readonly Relation[];
  /** The resources that the item owns on this host, according to the agent's ledger. */
  readonly owned: readonly ResourceId[];
  /** Prerequisites for starts that systemd performs without the agent: at boot, or after the program exits. */
  readonly boot?: BootNeeds;
  /**
   * The node's script operations, keyed by interface and operation name, such as `standard.create`. Since contract 2.
   */
  readonly operations?: Readonly<Record<string, ItemOperation>>;
  /** Whether the item is being removed from this host because it has moved to another host. Since contract 2. */
  readonly isMoved?: boolean;
}

/** The script that implements an operation of a node's interface. */
export interface ItemOperation {
  /** The interface's type and its ancestors, most specific first. */
  readonly types: readonly string[];
  /** The script, followed by the files that it depends on. */
  readonly files: readonly Pick<ItemArtifact, "path" | "digest" | "fileName">[];
  readonly inputs: JsonObject;
  /** A digest of the files and the inputs. */
  readonly digest: string;
}

/** The prerequisites that a unit must declare, so that systemd can start the program safely without the agent. */
export interface BootNeeds {
  /**
   * Whether the unit must wait at boot until the agent confirms that it may run here. Set if the item has data or
   * secrets.
   */
  readonly isChecked?: boolean;
  /** Directories whose file systems must be mounted before the program starts. */
  readonly mounts?: readonly string[];
  /**
   * A shell script that runs before each start, with the agent's privileges. If the script fails, the program is not
   * started.
   */
  readonly script?: string;
}

/** An artifact that is stored in the state directory. */
export interface ItemArtifact {
  readonly types: readonly string[];
  /**
   * For a Folder, a local directory that exists only while a step's command that contains this path runs, so a plugin
   * cannot read it while planning. A `write` step with a Folder as its source creates a directory.
   */
  readonly path: string;
  readonly digest: string;
  /** The artifact's file name, without a directory. */
  readonly fileName: string;
  /**
   * The path to which the plugin copies the artifact: `<paths.data>/<item.name>/<fileName>`. For an archive, the folder
   * into which it is unpacked. `$get_artifact` returns this path in the item's properties.
   */
  readonly hostPath: string;
  readonly properties: JsonObject;
}

/**
 * An edge from the item's point of view: outgoing if `side` is `source`, incoming if it is `target`.
 *
 * An item of kind `edge` has exactly one relation, which is the edge itself.
 */
export interface Relation {
  readonly side: "source" | "target";
  readonly requirement: string;
  readonly index: number;
  readonly types: readonly string[];
  /** The instance at the other end of the edge. */
  readonly other: {
    readonly id: string;
    readonly host: string;
    readonly address: string;
    readonly types: readonly string[];
    readonly properties: JsonObject;
    readonly attributes: JsonObject;
    /**
     * The other instance's outgoing relations, one level deep. This is enough to find the port that a server reserved.
     */
    readonly relations?: readonly Relation[];
  };
  readonly properties: JsonObject;
  readonly attributes: JsonObject;
}

/**
 * An instance that `lookup` returns. It comes from the current plan for the items' own service, and from the stored
 * state for other services.
 */
export interface SeenInstance {
  readonly service: string;
  readonly node: string;
  readonly id: string;
  readonly host: string;
  readonly address: string;
  readonly want: Want;
  /** The instance's type and its ancestors, most specific first. */
  readonly types: readonly string[];
  /** The property values that are known so far. */
  readonly properties: JsonObject;
  readonly attributes: JsonObject;
}

/** The status of an item. Dependent items wait until the item is `ready`. */
export type Phase = "pending" | "starting" | "ready" | "degraded" | "failed" | "stopped" | "absent";

/** A plugin's response. Steps are not part of it: the plugin adds steps by calling host functions. */
export interface Response {
  readonly items: readonly ItemResponse[];
}

/**
 * The timestamp format of log lines. With `timed`, each line starts with an RFC 3339 time (or `-` if unknown) and a
 * space, as in `docker logs --timestamps`. `journal` is the output of `journalctl --output=json`.
 */
export type TimedLines = "timed" | "journal";

export interface ItemResponse {
  readonly id: string;
  readonly phase?: Phase;
  /** A message for users that explains why the phase is not `ready`. */
  readonly why?: string;
  /** Advice for fixing the problem, beyond reading the log. Since contract 2. In contract 1, set `fix` in `data`. */
  readonly fix?: string;
  /** How the program exited: a message, and the exit code if there is one. A plugin sends this as `ended` in `data`. */
  readonly ended?: { readonly how: string; readonly exitCode?: number };
  /**
   * Observed attributes, which replace stored attributes of the same name. `place` is called a second time with
   * tentative claims. It then returns the attributes that follow from the placement alone (a port, an address, a path),
   * so that other instances can use these values before anything runs.
   */
  readonly attributes?: JsonObject;
  /** The resources that the item currently owns on this host. */
  readonly owned?: readonly ResourceId[];
  /** For `place`: the claims that the instance needs on any host. */
  readonly claims?: readonly ClaimWanted[];
  /** For `place`: commands that must be installed on the chosen host. */
  readonly needsCommands?: readonly string[];
  /** For `interact` and `logs`: the command that the agent runs and attaches the user to. */
  readonly command?: {
    argv: readonly string[];
    env?: Readonly<Record<string, string>>;
    cwd?: string;
    /** For `logs` with `times`: the timestamp format of the output. If absent, the lines have no timestamps. */
    lines?: TimedLines;
  };
  /** Requests another call, either right after the steps have run or after a delay. */
  readonly again?: true | { readonly afterMs: number };
  /** Free-form data for `describe` and for answers to other plugins. */
  readonly data?: Json;
}

/** The fields of a step that a plugin passes to a changing host function. The runtime fills in the other fields. */
export interface StepHeader {
  readonly key: string;
  readonly item: string;
  readonly why: string;
  readonly needs?: readonly string[];
  readonly owns?: readonly ResourceId[];
  readonly gate?: Step["gate"];
  /** A shared resource. The step runs only if no other item on the host owns this resource. Since contract 2. */
  readonly sole?: ResourceId;
  /** Advice for the user if the step fails. Since contract 2. */
  readonly fix?: string;
  readonly timeoutMs?: number;
}

/**
 * The inputs of the host functions in module `extism:host/user`, by function name. All functions take and return JSON.
 *
 * Observing functions run immediately. Changing functions need a `step` header, append a step to the plan and return
 * `{}`. After the first step, observing is rejected for the rest of the call. The manifest's command rules determine
 * whether an `exec` call observes or changes.
 */
export interface HostFunctionInputs {
  exec: {
    argv: readonly string[];
    env?: Readonly<Record<string, string>>;
    cwd?: string;
    stdin?: string;
    /** The timeout of an observing command. A changing command has its timeout in `step`. */
    timeoutMs?: number;
    /** For a changing command: the exit codes that count as success. */
    okExit?: readonly number[];
    /** For a changing command: allows batching with commands that differ only in the last argument. */
    joinable?: boolean;
    /** For a changing command: runs it in the background, for up to two hours. Since contract 2. */
    lasting?: boolean;
    /**
     * For a changing command: marks it as atomic, so the item does not own the step's resources if it fails. Since
     * contract 2.
     */
    whole?: boolean;
    step?: StepHeader;
  };
  /** With `digestOnly`, returns the file's digest instead of its text, and accepts larger files. */
  read_file: { path: string; digestOnly?: boolean };
  list_dir: { path: string };
  write_file: { step: StepHeader } & Extract<Effect, { write: unknown }>["write"];
  remove_file: { step: StepHeader } & Extract<Effect, { remove: unknown }>["remove"];
  spawn: { step: StepHeader } & Extract<Effect, { spawn: unknown }>["spawn"];
  end: { step: StepHeader } & Extract<Effect, { end: unknown }>["end"];
  call_plugin: {
    plugin: string;
    /**
     * Each entry names one of the caller's items by `id`, and lists the fields to override. The item's identity, epoch
     * and owned resources cannot be overridden.
     */
    request: {
      verb: Verb;
      items: readonly (Pick<Item, "id"> & Partial<Item>)[];
      options?: JsonObject;
    };
  };
  /**
   * Finds instances in the items' own service, or in the named service of the same namespace (`*` for all services).
   * `type` is a full type name, and also matches subtypes. The manifest's `sees` limits the scope.
   */
  lookup: { service?: string; node?: string; type?: string };
  http: {
    method: string;
    url: string;
    headers?: Readonly<Record<string, string>>;
    body?: string;
    timeoutMs?: number;
  };
  log: { level: "debug" | "info" | "warning" | "error"; message: string };
  /**
   * Aborts the call. A message of the form `ITEM_ID: REASON` rejects that item, because its template or its host is
   * unsuitable. Any other message reports a bug in the plugin. `fix` (since contract 2) is advice for the user.
   * With `unknown` (since version 0.2), the message is why the plugin cannot check the host, and the agent retries later.
   */
  panic: { message: string; fix?: string; unknown?: boolean };
}

/** The results of the observing host functions. */
export interface HostFunctionOutputs {
  exec: { exit?: number; failure?: string; stdout: string; stderr: string };
  read_file: {
    exists: boolean;
    kind?: "file" | "directory" | "symlink" | "other";
    /** The content, if the path is a file. */
    text?: string;
    /** The digest (`sha256:…`), if the path is a file and `digestOnly` was set. */
    digest?: string;
    mode?: string;
    modifiedMs?: number;
    sizeBytes?: number;
  };
  list_dir: { exists: boolean; entries: readonly string[] };
  call_plugin: Response;
  /** Sorted by service and id. The result is a snapshot: to see later changes, a plugin must answer `again`. */
  lookup: { instances: readonly SeenInstance[] };
  http: { status?: number; body?: string; failure?: string };
}
