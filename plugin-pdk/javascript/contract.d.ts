// Written by scripts/codegen/kit_types.ts from plugin-pdk/contract/schema.json.

/** A package file in the state directory. The step fails if the file's digest differs. */
export interface ArtifactSource {
  /** Absolute path in the state directory. */
  path: string;
  /** In the form `sha256:…`. */
  digest: string;
}

/** The prerequisites that a unit must declare, so that systemd can start the program safely without the agent. */
export interface BootNeeds {
  /** Whether the unit must wait at boot until the agent confirms that it may run here. Set if the item has data or secrets. */
  isChecked?: boolean;
  /** Directories whose file systems must be mounted before the program starts. */
  mounts?: string[];
  /** A shell script that runs before each start, with the agent's privileges. If the script fails, the program is not started. */
  script?: string;
}

/** The input of the host function `call_plugin`. */
export interface CallPluginInput {
  plugin: string;
  /** Each entry names one of the caller's items by `id`, and lists the fields to override. The item's identity, epoch and owned resources cannot be overridden. */
  request: CallPluginInputRequest;
}

/** Each entry names one of the caller's items by `id`, and lists the fields to override. The item's identity, epoch and owned resources cannot be overridden. */
export interface CallPluginInputRequest {
  verb: Verb;
  items: Record<string, any>[];
  options?: Record<string, any>;
}

/** The output of the host function `call_plugin`. */
export type CallPluginOutput = Response;

/** A claim that a plugin requests for an instance, in its reply to the verb `place`. */
export interface ClaimWanted {
  name: string;
  kind: string;
  /** Either exactly this key, or any free number in the inclusive `range`. */
  want: any;
}

/** One of `1`, `2`. */
export type ContractVersion = number;

/** The input of the host function `end`. */
export interface EndInput {
  pidPath: string;
  graceMs: number;
  step: StepHeader;
}

/** The input of the host function `exec`. */
export interface ExecInput {
  argv: string[];
  env?: Record<string, string>;
  cwd?: string;
  stdin?: string;
  /** The timeout of an observing command. A changing command has its timeout in `step`. */
  timeoutMs?: number;
  /** For a changing command: the exit codes that count as success. */
  okExit?: number[];
  /** For a changing command: allows batching with commands that differ only in the last argument. */
  joinable?: boolean;
  /** For a changing command: runs it in the background, for up to two hours. Since contract 2. */
  lasting?: boolean;
  /** For a changing command: marks it as atomic, so the item does not own the step's resources if it fails. Since contract 2. */
  whole?: boolean;
  step?: StepHeader;
}

/** The output of the host function `exec`. */
export interface ExecOutput {
  exit?: number;
  failure?: string;
  stdout: string;
  stderr: string;
}

/** The host to which the call applies. */
export interface HostFacts {
  id: string;
  /** One of `system`, `user`. */
  mode: string;
  /** The systemd instance that runs the host's units. `none` means that the agent supervises processes itself. One of `system`, `user`, `none`. */
  systemd: string;
  /** The address at which other hosts reach this host. */
  address: string;
  paths: HostPaths;
  /** The other hosts of the cluster, sorted by id, including hosts that are down. Since contract 2. */
  peers?: PeerHost[];
  /** Other host facts, such as `kernel`, `architecture`, `distribution` and `cpus`. */
  facts: Record<string, any>;
}

/** Absolute paths of directories on the host. `--root` relocates all of them. */
export interface HostPaths {
  /** The directory for systemd unit files. */
  units: string;
  /** Whether `units` is outside systemd's search path, so that each unit must be linked with `systemctl link`. */
  unitsLinked: boolean;
  /** The directory for podman quadlet files. Absent if podman's generator would not read it. Since contract 2. */
  quadlets?: string;
  /** The directory for files that last as long as their instance, such as unpacked artifacts and rendered files. The agent creates this directory. The other directories may not exist until a file is written to them. */
  data: string;
  /** The directory for pid files and sockets. A reboot empties it. */
  runtime: string;
  /** The directory for logs of processes that the agent supervises without systemd. */
  logs: string;
  /** A directory on shared storage. Files under `<kept>/<item.name>/` follow the item to any host, and are deleted when the item is removed from its service. Every host can read the directory, so secrets must be stored encrypted. Since contract 2. */
  kept?: string;
}

/** The input of the host function `http`. */
export interface HttpInput {
  method: string;
  url: string;
  headers?: Record<string, string>;
  body?: string;
  timeoutMs?: number;
}

/** The output of the host function `http`. */
export interface HttpOutput {
  status?: number;
  body?: string;
  failure?: string;
}

/** The unit of work for a plugin: one instance, or one side of an edge. */
export interface Item {
  /** An instance id such as `web-0`, or an edge id such as `client-0.server.0` (source instance, requirement, index). */
  id: string;
  /** One of `instance`, `edge`. */
  kind: string;
  /** One of `source`, `target`. */
  side?: string;
  /** The base name for the item's resources, such as `khutulun.shop.web-0`. Safe in file names and unit names. */
  name: string;
  namespace: string;
  service: string;
  epoch: number;
  /** The item's type and its ancestors, most specific first. */
  types: string[];
  want: Want;
  revision: number;
  /** The property values, with all function calls evaluated. Integers above 2^53 are decimal strings. During `place`, some values may not be known yet: such map entries are omitted, and such list entries are empty strings. */
  properties: Record<string, any>;
  attributes: Record<string, any>;
  /** Names of properties that the template's own type defines, although the profile uses the same names with another meaning. Only plugins for a template's own types receive these properties. */
  own?: string[];
  /** The keys of the item's claims, by claim name: `{"port": "23456"}`. */
  claims: Record<string, string>;
  capabilities: Record<string, ItemCapabilities>;
  artifacts: Record<string, ItemArtifact>;
  relations: Relation[];
  /** The resources that the item owns on this host, according to the agent's ledger. */
  owned: ResourceId[];
  /** Prerequisites for starts that systemd performs without the agent: at boot, or after the program exits. */
  boot?: BootNeeds;
  /** The node's script operations, keyed by interface and operation name, such as `standard.create`. Since contract 2. */
  operations?: Record<string, ItemOperation>;
  /** Whether the item is being removed from this host because it has moved to another host. Since contract 2. */
  isMoved?: boolean;
}

/** An artifact that is stored in the state directory. */
export interface ItemArtifact {
  types: string[];
  /** For a Folder, a local directory that exists only while a step's command that contains this path runs, so a plugin cannot read it while planning. A `write` step with a Folder as its source creates a directory. */
  path: string;
  digest: string;
  /** The artifact's file name, without a directory. */
  fileName: string;
  /** The path to which the plugin copies the artifact: `<paths.data>/<item.name>/<fileName>`. For an archive, the folder into which it is unpacked. `$get_artifact` returns this path in the item's properties. */
  hostPath: string;
  properties: Record<string, any>;
}

export interface ItemCapabilities {
  properties: Record<string, any>;
  attributes: Record<string, any>;
}

/** The script that implements an operation of a node's interface. */
export interface ItemOperation {
  /** The interface's type and its ancestors, most specific first. */
  types: string[];
  /** The script, followed by the files that it depends on. */
  files: ItemOperationFiles[];
  inputs: Record<string, any>;
  /** A digest of the files and the inputs. */
  digest: string;
}

export interface ItemOperationFiles {
  /** For a Folder, a local directory that exists only while a step's command that contains this path runs, so a plugin cannot read it while planning. A `write` step with a Folder as its source creates a directory. */
  path: string;
  digest: string;
  /** The artifact's file name, without a directory. */
  fileName: string;
}

export interface ItemResponse {
  id: string;
  phase?: Phase;
  /** A message for users that explains why the phase is not `ready`. */
  why?: string;
  /** Advice for fixing the problem, beyond reading the log. Since contract 2. In contract 1, set `fix` in `data`. */
  fix?: string;
  /** How the program exited: a message, and the exit code if there is one. A plugin sends this as `ended` in `data`. */
  ended?: ItemResponseEnded;
  /** Observed attributes, which replace stored attributes of the same name. `place` is called a second time with tentative claims. It then returns the attributes that follow from the placement alone (a port, an address, a path), so that other instances can use these values before anything runs. */
  attributes?: Record<string, any>;
  /** The resources that the item currently owns on this host. */
  owned?: ResourceId[];
  /** For `place`: the claims that the instance needs on any host. */
  claims?: ClaimWanted[];
  /** For `place`: commands that must be installed on the chosen host. */
  needsCommands?: string[];
  /** For `interact` and `logs`: the command that the agent runs and attaches the user to. */
  command?: ItemResponseCommand;
  /** Requests another call, either right after the steps have run or after a delay. */
  again?: any;
  /** Free-form data for `describe` and for answers to other plugins. */
  data?: any;
}

/** For `interact` and `logs`: the command that the agent runs and attaches the user to. */
export interface ItemResponseCommand {
  argv: string[];
  env?: Record<string, string>;
  cwd?: string;
  /** For `logs` with `times`: the timestamp format of the output. If absent, the lines have no timestamps. */
  lines?: TimedLines;
}

/** How the program exited: a message, and the exit code if there is one. A plugin sends this as `ended` in `data`. */
export interface ItemResponseEnded {
  how: string;
  exitCode?: number;
}

/** The input of the host function `list_dir`. */
export interface ListDirInput {
  path: string;
}

/** The output of the host function `list_dir`. */
export interface ListDirOutput {
  exists: boolean;
  entries: string[];
}

/** The input of the host function `log`. */
export interface LogInput {
  /** One of `debug`, `info`, `warning`, `error`. */
  level: string;
  message: string;
}

/** Finds instances in the items' own service, or in the named service of the same namespace (`*` for all services). `type` is a full type name, and also matches subtypes. The manifest's `sees` limits the scope. */
export interface LookupInput {
  service?: string;
  node?: string;
  type?: string;
}

/** Sorted by service and id. The result is a snapshot: to see later changes, a plugin must answer `again`. */
export interface LookupOutput {
  instances: SeenInstance[];
}

/** Aborts the call. A message of the form `ITEM_ID: REASON` rejects that item, because its template or its host is unsuitable. Any other message reports a bug in the plugin. `fix` (since contract 2) is advice for the user. With `unknown` (since version 0.2), the message is why the plugin cannot check the host, and the agent retries later. */
export interface PanicInput {
  message: string;
  fix?: string;
  unknown?: boolean;
}

/** Another host of the cluster, with its address. */
export interface PeerHost {
  id: string;
  address: string;
}

/** The status of an item. Dependent items wait until the item is `ready`. One of `pending`, `starting`, `ready`, `degraded`, `failed`, `stopped`, `absent`. */
export type Phase = string;

/** With `digestOnly`, returns the file's digest instead of its text, and accepts larger files. */
export interface ReadFileInput {
  path: string;
  digestOnly?: boolean;
}

/** The output of the host function `read_file`. */
export interface ReadFileOutput {
  exists: boolean;
  /** One of `file`, `directory`, `symlink`, `other`. */
  kind?: string;
  /** The content, if the path is a file. */
  text?: string;
  /** The digest (`sha256:…`), if the path is a file and `digestOnly` was set. */
  digest?: string;
  mode?: string;
  modifiedMs?: number;
  sizeBytes?: number;
}

/** An edge from the item's point of view: outgoing if `side` is `source`, incoming if it is `target`. An item of kind `edge` has exactly one relation, which is the edge itself. */
export interface Relation {
  /** One of `source`, `target`. */
  side: string;
  requirement: string;
  index: number;
  types: string[];
  /** The instance at the other end of the edge. */
  other: RelationOther;
  properties: Record<string, any>;
  attributes: Record<string, any>;
}

/** The instance at the other end of the edge. */
export interface RelationOther {
  id: string;
  host: string;
  address: string;
  types: string[];
  properties: Record<string, any>;
  attributes: Record<string, any>;
  /** The other instance's outgoing relations, one level deep. This is enough to find the port that a server reserved. */
  relations?: Relation[];
}

/** The input of the host function `remove_file`. */
export interface RemoveFileInput {
  path: string;
  recursive?: boolean;
  /** Preserves data: the directory is renamed to this sibling path instead, unless it contains only the files in `brought`. */
  aside?: string;
  /** The files in the directory that earlier steps wrote. */
  brought?: string[];
  step: StepHeader;
}

/** One plugin call: a verb applied to a batch of items of one service on one host. */
export interface Request {
  /** The contract version in the plugin's manifest. */
  contract: ContractVersion;
  verb: Verb;
  host: HostFacts;
  items: Item[];
  /** The number of this call, from 0. It increases each time the plugin answers `again`. */
  round: number;
  /** Options of the verb. For `interact`: `argv` is the command, `check` marks a recurring health check, and `terminal` (since contract 2) requests a terminal. The command always has a standard input, which may be empty. For `logs`: `lines` is the number of lines, `follow` streams new lines, and `own` omits the service manager's messages. `sinceMs` is the start time in milliseconds since 1970, and `all` requests every line since then instead of the last `lines`. `times` requests timestamps in the format that `command.lines` names. A plugin may ignore these options. For `observe` of a built-in node type with an image: `exportImageTo` asks for the command that exports the item's image to this directory of the cluster's image store. A plugin may ignore this option. For `doctor`: `programs` maps each installed program that the manifest lists to its path. `instances` has the `name` and `types` of each instance of the plugin's node types that should run on the host. For `checkDrift`: `resources` lists the owned resources to check, and `output` is the probe's standard output. `owners` lists all resources of each instance that owns one of `resources`. `memo` is from the previous answer. For `findContainer`: `name` is the argument of `khutulun adopt`. For a call from another plugin: any options that the caller passes. */
  options?: Record<string, any>;
}

/** A host resource that belongs to an instance: `unit:khutulun.shop.web-0.service`, `file:/…`, `claim:tcp/9001`. */
export type ResourceId = string;

/** A plugin's response. Steps are not part of it: the plugin adds steps by calling host functions. */
export interface Response {
  items: ItemResponse[];
}

/** A reference to a cluster secret. Steps never contain the value; the executor decrypts the secret. */
export interface SecretSource {
  namespace: string;
  name: string;
  /** A command that encrypts the value from stdin to stdout. If absent, the value is written as plain text. */
  through?: string[];
}

/** An instance that `lookup` returns. It comes from the current plan for the items' own service, and from the stored state for other services. */
export interface SeenInstance {
  service: string;
  node: string;
  id: string;
  host: string;
  address: string;
  want: Want;
  /** The instance's type and its ancestors, most specific first. */
  types: string[];
  /** The property values that are known so far. */
  properties: Record<string, any>;
  attributes: Record<string, any>;
}

/** The input of the host function `spawn`. */
export interface SpawnInput {
  argv: string[];
  env: Record<string, string>;
  cwd?: string;
  logPath: string;
  /** Contains `PID STARTTICKS REVISION` and a newline. Written immediately after the process starts. */
  pidPath: string;
  /** A digest of the process definition, used to detect that the running process is outdated. */
  revision: string;
  step: StepHeader;
}

/** The fields of a step that a plugin passes to a changing host function. The runtime fills in the other fields. */
export interface StepHeader {
  key: string;
  item: string;
  why: string;
  needs?: string[];
  owns?: ResourceId[];
  /** `start` delays the step until the item's dependencies are ready. `stop` delays the step until the item's dependents have stopped. Without a gate, the step runs as soon as its `needs` have run. One of `start`, `stop`. */
  gate?: string;
  /** A shared resource. The step runs only if no other item on the host owns this resource. Since contract 2. */
  sole?: ResourceId;
  /** Advice for the user if the step fails. Since contract 2. */
  fix?: string;
  timeoutMs?: number;
}

/** The timestamp format of log lines. With `timed`, each line starts with an RFC 3339 time (or `-` if unknown) and a space, as in `docker logs --timestamps`. `journal` is the output of `journalctl --output=json`. One of `timed`, `journal`. */
export type TimedLines = string;

/** The operation that a request asks of a plugin. `describe` returns a description of the plugin. `place` returns placement hints and claims before a host is chosen. `reconcile` brings the host to the desired state. `observe` reports the current state. `remove` deletes the items. `interact` and `logs` return the command to run for `exec` and `logs`. `doctor`, `checkDrift` and `findContainer` are sent only if the manifest declares them under `host_checks`. Their request has one item, `host`, and the result is the `data` of its answer: `{findings: [{check, status, message, fix}]}` for `doctor`, `{lost: [resource], faults, watch, memo}` for `checkDrift`, and `{container: {name, pid, since, ports, cgroup}}` or `{}` for `findContainer`. One of `describe`, `place`, `reconcile`, `observe`, `remove`, `interact`, `logs`, `doctor`, `checkDrift`, `findContainer`. */
export type Verb = string;

/** The desired state of an instance. An `absent` instance is a tombstone, which is kept until its host has removed the instance. One of `running`, `stopped`, `absent`. */
export type Want = string;

/** The input of the host function `write_file`. */
export interface WriteFileInput {
  path: string;
  /** In the octal form of chmod(1): `0644`. */
  mode: string;
  /** `user[:group]`. Defaults to the agent's user. */
  owner?: string;
  text?: string;
  artifact?: ArtifactSource;
  secret?: SecretSource;
  /** A command that must accept the new file before it replaces the old file. `%s` stands for the path of the new file. */
  check?: string[];
  step: StepHeader;
}
