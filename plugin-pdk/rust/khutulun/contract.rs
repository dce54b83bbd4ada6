// Written by scripts/codegen/kit_types.ts from plugin-pdk/contract/schema.json.
use super::form::{Form, Json, Object, messages};
use std::collections::BTreeMap;

messages! {
    /// A package file in the state directory. The step fails if the file's digest differs.
    ArtifactSource {
        /// Absolute path in the state directory.
        "path" path: String,
        /// In the form `sha256:…`.
        "digest" digest: String,
    }
}

messages! {
    /// The prerequisites that a unit must declare, so that systemd can start the program safely without the agent.
    BootNeeds {
        /// Whether the unit must wait at boot until the agent confirms that it may run here. Set if the item has data or
        /// secrets.
        "isChecked" is_checked: Option<bool>,
        /// Directories whose file systems must be mounted before the program starts.
        "mounts" mounts: Option<Vec<String>>,
        /// A shell script that runs before each start, with the agent's privileges. If the script fails, the program is
        /// not started.
        "script" script: Option<String>,
    }
}

messages! {
    /// The input of the host function `call_plugin`.
    CallPluginInput {
        "plugin" plugin: String,
        /// Each entry names one of the caller's items by `id`, and lists the fields to override. The item's identity,
        /// epoch and owned resources cannot be overridden.
        "request" request: CallPluginInputRequest,
    }
}

messages! {
    /// Each entry names one of the caller's items by `id`, and lists the fields to override. The item's identity,
    /// epoch and owned resources cannot be overridden.
    CallPluginInputRequest {
        "verb" verb: Verb,
        "items" items: Vec<Object>,
        "options" options: Option<Object>,
    }
}

/// The output of the host function `call_plugin`.
pub type CallPluginOutput = Response;

messages! {
    /// A claim that a plugin requests for an instance, in its reply to the verb `place`.
    ClaimWanted {
        "name" name: String,
        "kind" kind: String,
        /// Either exactly this key, or any free number in the inclusive `range`.
        "want" want: Json,
    }
}

/// One of `1`, `2`.
pub type ContractVersion = i64;

messages! {
    /// The input of the host function `end`.
    EndInput {
        "pidPath" pid_path: String,
        "graceMs" grace_ms: i64,
        "step" step: StepHeader,
    }
}

messages! {
    /// The input of the host function `exec`.
    ExecInput {
        "argv" argv: Vec<String>,
        "env" env: Option<BTreeMap<String, String>>,
        "cwd" cwd: Option<String>,
        "stdin" stdin: Option<String>,
        /// The timeout of an observing command. A changing command has its timeout in `step`.
        "timeoutMs" timeout_ms: Option<i64>,
        /// For a changing command: the exit codes that count as success.
        "okExit" ok_exit: Option<Vec<i64>>,
        /// For a changing command: allows batching with commands that differ only in the last argument.
        "joinable" joinable: Option<bool>,
        /// For a changing command: runs it in the background, for up to two hours. Since contract 2.
        "lasting" lasting: Option<bool>,
        /// For a changing command: marks it as atomic, so the item does not own the step's resources if it fails. Since
        /// contract 2.
        "whole" whole: Option<bool>,
        "step" step: Option<StepHeader>,
    }
}

messages! {
    /// The output of the host function `exec`.
    ExecOutput {
        "exit" exit: Option<i64>,
        "failure" failure: Option<String>,
        "stdout" stdout: String,
        "stderr" stderr: String,
    }
}

messages! {
    /// The host to which the call applies.
    HostFacts {
        "id" id: String,
        /// One of `system`, `user`.
        "mode" mode: String,
        /// The systemd instance that runs the host's units. `none` means that the agent supervises processes itself. One
        /// of `system`, `user`, `none`.
        "systemd" systemd: String,
        /// The address at which other hosts reach this host.
        "address" address: String,
        "paths" paths: HostPaths,
        /// The other hosts of the cluster, sorted by id, including hosts that are down. Since contract 2.
        "peers" peers: Option<Vec<PeerHost>>,
        /// Other host facts, such as `kernel`, `architecture`, `distribution` and `cpus`.
        "facts" facts: Object,
    }
}

messages! {
    /// Absolute paths of directories on the host. `--root` relocates all of them.
    HostPaths {
        /// The directory for systemd unit files.
        "units" units: String,
        /// Whether `units` is outside systemd's search path, so that each unit must be linked with `systemctl link`.
        "unitsLinked" units_linked: bool,
        /// The directory for podman quadlet files. Absent if podman's generator would not read it. Since contract 2.
        "quadlets" quadlets: Option<String>,
        /// The directory for files that last as long as their instance, such as unpacked artifacts and rendered files.
        /// The agent creates this directory. The other directories may not exist until a file is written to them.
        "data" data: String,
        /// The directory for pid files and sockets. A reboot empties it.
        "runtime" runtime: String,
        /// The directory for logs of processes that the agent supervises without systemd.
        "logs" logs: String,
        /// A directory on shared storage. Files under `<kept>/<item.name>/` follow the item to any host, and are deleted
        /// when the item is removed from its service. Every host can read the directory, so secrets must be stored
        /// encrypted. Since contract 2.
        "kept" kept: Option<String>,
    }
}

messages! {
    /// The input of the host function `http`.
    HttpInput {
        "method" method: String,
        "url" url: String,
        "headers" headers: Option<BTreeMap<String, String>>,
        "body" body: Option<String>,
        "timeoutMs" timeout_ms: Option<i64>,
    }
}

messages! {
    /// The output of the host function `http`.
    HttpOutput {
        "status" status: Option<i64>,
        "body" body: Option<String>,
        "failure" failure: Option<String>,
    }
}

messages! {
    /// The unit of work for a plugin: one instance, or one side of an edge.
    Item {
        /// An instance id such as `web-0`, or an edge id such as `client-0.server.0` (source instance, requirement,
        /// index).
        "id" id: String,
        /// One of `instance`, `edge`.
        "kind" kind: String,
        /// One of `source`, `target`.
        "side" side: Option<String>,
        /// The base name for the item's resources, such as `khutulun.shop.web-0`. Safe in file names and unit names.
        "name" name: String,
        "namespace" namespace: String,
        "service" service: String,
        "epoch" epoch: i64,
        /// The item's type and its ancestors, most specific first.
        "types" types: Vec<String>,
        "want" want: Want,
        "revision" revision: i64,
        /// The property values, with all function calls evaluated. Integers above 2^53 are decimal strings. During
        /// `place`, some values may not be known yet: such map entries are omitted, and such list entries are empty
        /// strings.
        "properties" properties: Object,
        "attributes" attributes: Object,
        /// Names of properties that the template's own type defines, although the profile uses the same names with
        /// another meaning. Only plugins for a template's own types receive these properties.
        "own" own: Option<Vec<String>>,
        /// The keys of the item's claims, by claim name: `{"port": "23456"}`.
        "claims" claims: BTreeMap<String, String>,
        "capabilities" capabilities: BTreeMap<String, ItemCapabilities>,
        "artifacts" artifacts: BTreeMap<String, ItemArtifact>,
        "relations" relations: Vec<Relation>,
        /// The resources that the item owns on this host, according to the agent's ledger.
        "owned" owned: Vec<ResourceId>,
        /// Prerequisites for starts that systemd performs without the agent: at boot, or after the program exits.
        "boot" boot: Option<BootNeeds>,
        /// The node's script operations, keyed by interface and operation name, such as `standard.create`. Since contract
        /// 2.
        "operations" operations: Option<BTreeMap<String, ItemOperation>>,
        /// Whether the item is being removed from this host because it has moved to another host. Since contract 2.
        "isMoved" is_moved: Option<bool>,
    }
}

messages! {
    /// An artifact that is stored in the state directory.
    ItemArtifact {
        "types" types: Vec<String>,
        /// For a Folder, a local directory that exists only while a step's command that contains this path runs, so a
        /// plugin cannot read it while planning. A `write` step with a Folder as its source creates a directory.
        "path" path: String,
        "digest" digest: String,
        /// The artifact's file name, without a directory.
        "fileName" file_name: String,
        /// The path to which the plugin copies the artifact: `<paths.data>/<item.name>/<fileName>`. For an archive, the
        /// folder into which it is unpacked. `$get_artifact` returns this path in the item's properties.
        "hostPath" host_path: String,
        "properties" properties: Object,
    }
}

messages! {
    ItemCapabilities {
        "properties" properties: Object,
        "attributes" attributes: Object,
    }
}

messages! {
    /// The script that implements an operation of a node's interface.
    ItemOperation {
        /// The interface's type and its ancestors, most specific first.
        "types" types: Vec<String>,
        /// The script, followed by the files that it depends on.
        "files" files: Vec<ItemOperationFiles>,
        "inputs" inputs: Object,
        /// A digest of the files and the inputs.
        "digest" digest: String,
    }
}

messages! {
    ItemOperationFiles {
        /// For a Folder, a local directory that exists only while a step's command that contains this path runs, so a
        /// plugin cannot read it while planning. A `write` step with a Folder as its source creates a directory.
        "path" path: String,
        "digest" digest: String,
        /// The artifact's file name, without a directory.
        "fileName" file_name: String,
    }
}

messages! {
    ItemResponse {
        "id" id: String,
        "phase" phase: Option<Phase>,
        /// A message for users that explains why the phase is not `ready`.
        "why" why: Option<String>,
        /// Advice for fixing the problem, beyond reading the log. Since contract 2. In contract 1, set `fix` in `data`.
        "fix" fix: Option<String>,
        /// How the program exited: a message, and the exit code if there is one. A plugin sends this as `ended` in
        /// `data`.
        "ended" ended: Option<ItemResponseEnded>,
        /// Observed attributes, which replace stored attributes of the same name. `place` is called a second time with
        /// tentative claims. It then returns the attributes that follow from the placement alone (a port, an address, a
        /// path), so that other instances can use these values before anything runs.
        "attributes" attributes: Option<Object>,
        /// The resources that the item currently owns on this host.
        "owned" owned: Option<Vec<ResourceId>>,
        /// For `place`: the claims that the instance needs on any host.
        "claims" claims: Option<Vec<ClaimWanted>>,
        /// For `place`: commands that must be installed on the chosen host.
        "needsCommands" needs_commands: Option<Vec<String>>,
        /// For `interact` and `logs`: the command that the agent runs and attaches the user to.
        "command" command: Option<ItemResponseCommand>,
        /// Requests another call, either right after the steps have run or after a delay.
        "again" again: Option<Json>,
        /// Free-form data for `describe` and for answers to other plugins.
        "data" data: Option<Json>,
    }
}

messages! {
    /// For `interact` and `logs`: the command that the agent runs and attaches the user to.
    ItemResponseCommand {
        "argv" argv: Vec<String>,
        "env" env: Option<BTreeMap<String, String>>,
        "cwd" cwd: Option<String>,
        /// For `logs` with `times`: the timestamp format of the output. If absent, the lines have no timestamps.
        "lines" lines: Option<TimedLines>,
    }
}

messages! {
    /// How the program exited: a message, and the exit code if there is one. A plugin sends this as `ended` in
    /// `data`.
    ItemResponseEnded {
        "how" how: String,
        "exitCode" exit_code: Option<i64>,
    }
}

messages! {
    /// The input of the host function `list_dir`.
    ListDirInput {
        "path" path: String,
    }
}

messages! {
    /// The output of the host function `list_dir`.
    ListDirOutput {
        "exists" exists: bool,
        "entries" entries: Vec<String>,
    }
}

messages! {
    /// The input of the host function `log`.
    LogInput {
        /// One of `debug`, `info`, `warning`, `error`.
        "level" level: String,
        "message" message: String,
    }
}

messages! {
    /// Finds instances in the items' own service, or in the named service of the same namespace (`*` for all
    /// services). `type` is a full type name, and also matches subtypes. The manifest's `sees` limits the scope.
    LookupInput {
        "service" service: Option<String>,
        "node" node: Option<String>,
        "type" r#type: Option<String>,
    }
}

messages! {
    /// Sorted by service and id. The result is a snapshot: to see later changes, a plugin must answer `again`.
    LookupOutput {
        "instances" instances: Vec<SeenInstance>,
    }
}

messages! {
    /// Aborts the call. A message of the form `ITEM_ID: REASON` rejects that item, because its template or its host
    /// is unsuitable. Any other message reports a bug in the plugin. `fix` (since contract 2) is advice for the
    /// user. With `unknown` (since version 0.2), the message is why the plugin cannot check the host, and the agent
    /// retries later.
    PanicInput {
        "message" message: String,
        "fix" fix: Option<String>,
        "unknown" unknown: Option<bool>,
    }
}

messages! {
    /// Another host of the cluster, with its address.
    PeerHost {
        "id" id: String,
        "address" address: String,
    }
}

/// The status of an item. Dependent items wait until the item is `ready`. One of `pending`, `starting`, `ready`,
/// `degraded`, `failed`, `stopped`, `absent`.
pub type Phase = String;

messages! {
    /// With `digestOnly`, returns the file's digest instead of its text, and accepts larger files.
    ReadFileInput {
        "path" path: String,
        "digestOnly" digest_only: Option<bool>,
    }
}

messages! {
    /// The output of the host function `read_file`.
    ReadFileOutput {
        "exists" exists: bool,
        /// One of `file`, `directory`, `symlink`, `other`.
        "kind" kind: Option<String>,
        /// The content, if the path is a file.
        "text" text: Option<String>,
        /// The digest (`sha256:…`), if the path is a file and `digestOnly` was set.
        "digest" digest: Option<String>,
        "mode" mode: Option<String>,
        "modifiedMs" modified_ms: Option<i64>,
        "sizeBytes" size_bytes: Option<i64>,
    }
}

messages! {
    /// An edge from the item's point of view: outgoing if `side` is `source`, incoming if it is `target`. An item of
    /// kind `edge` has exactly one relation, which is the edge itself.
    Relation {
        /// One of `source`, `target`.
        "side" side: String,
        "requirement" requirement: String,
        "index" index: i64,
        "types" types: Vec<String>,
        /// The instance at the other end of the edge.
        "other" other: RelationOther,
        "properties" properties: Object,
        "attributes" attributes: Object,
    }
}

messages! {
    /// The instance at the other end of the edge.
    RelationOther {
        "id" id: String,
        "host" host: String,
        "address" address: String,
        "types" types: Vec<String>,
        "properties" properties: Object,
        "attributes" attributes: Object,
        /// The other instance's outgoing relations, one level deep. This is enough to find the port that a server
        /// reserved.
        "relations" relations: Option<Vec<Relation>>,
    }
}

messages! {
    /// The input of the host function `remove_file`.
    RemoveFileInput {
        "path" path: String,
        "recursive" recursive: Option<bool>,
        /// Preserves data: the directory is renamed to this sibling path instead, unless it contains only the files in
        /// `brought`.
        "aside" aside: Option<String>,
        /// The files in the directory that earlier steps wrote.
        "brought" brought: Option<Vec<String>>,
        "step" step: StepHeader,
    }
}

messages! {
    /// One plugin call: a verb applied to a batch of items of one service on one host.
    Request {
        /// The contract version in the plugin's manifest.
        "contract" contract: ContractVersion,
        "verb" verb: Verb,
        "host" host: HostFacts,
        "items" items: Vec<Item>,
        /// The number of this call, from 0. It increases each time the plugin answers `again`.
        "round" round: i64,
        /// Options of the verb. For `interact`: `argv` is the command, `check` marks a recurring health check, and
        /// `terminal` (since contract 2) requests a terminal. The command always has a standard input, which may be
        /// empty. For `logs`: `lines` is the number of lines, `follow` streams new lines, and `own` omits the service
        /// manager's messages. `sinceMs` is the start time in milliseconds since 1970, and `all` requests every line
        /// since then instead of the last `lines`. `times` requests timestamps in the format that `command.lines` names.
        /// A plugin may ignore these options. For `observe` of a built-in node type with an image: `exportImageTo` asks
        /// for the command that exports the item's image to this directory of the cluster's image store. A plugin may
        /// ignore this option. For `doctor`: `programs` maps each installed program that the manifest lists to its path.
        /// `instances` has the `name` and `types` of each instance of the plugin's node types that should run on the
        /// host. For `checkDrift`: `resources` lists the owned resources to check, and `output` is the probe's standard
        /// output. `owners` lists all resources of each instance that owns one of `resources`. `memo` is from the
        /// previous answer. For `findContainer`: `name` is the argument of `khutulun adopt`. For a call from another
        /// plugin: any options that the caller passes.
        "options" options: Option<Object>,
    }
}

/// A host resource that belongs to an instance: `unit:khutulun.shop.web-0.service`, `file:/…`, `claim:tcp/9001`.
pub type ResourceId = String;

messages! {
    /// A plugin's response. Steps are not part of it: the plugin adds steps by calling host functions.
    Response {
        "items" items: Vec<ItemResponse>,
    }
}

messages! {
    /// A reference to a cluster secret. Steps never contain the value; the executor decrypts the secret.
    SecretSource {
        "namespace" namespace: String,
        "name" name: String,
        /// A command that encrypts the value from stdin to stdout. If absent, the value is written as plain text.
        "through" through: Option<Vec<String>>,
    }
}

messages! {
    /// An instance that `lookup` returns. It comes from the current plan for the items' own service, and from the
    /// stored state for other services.
    SeenInstance {
        "service" service: String,
        "node" node: String,
        "id" id: String,
        "host" host: String,
        "address" address: String,
        "want" want: Want,
        /// The instance's type and its ancestors, most specific first.
        "types" types: Vec<String>,
        /// The property values that are known so far.
        "properties" properties: Object,
        "attributes" attributes: Object,
    }
}

messages! {
    /// The input of the host function `spawn`.
    SpawnInput {
        "argv" argv: Vec<String>,
        "env" env: BTreeMap<String, String>,
        "cwd" cwd: Option<String>,
        "logPath" log_path: String,
        /// Contains `PID STARTTICKS REVISION` and a newline. Written immediately after the process starts.
        "pidPath" pid_path: String,
        /// A digest of the process definition, used to detect that the running process is outdated.
        "revision" revision: String,
        "step" step: StepHeader,
    }
}

messages! {
    /// The fields of a step that a plugin passes to a changing host function. The runtime fills in the other fields.
    StepHeader {
        "key" key: String,
        "item" item: String,
        "why" why: String,
        "needs" needs: Option<Vec<String>>,
        "owns" owns: Option<Vec<ResourceId>>,
        /// `start` delays the step until the item's dependencies are ready. `stop` delays the step until the item's
        /// dependents have stopped. Without a gate, the step runs as soon as its `needs` have run. One of `start`,
        /// `stop`.
        "gate" gate: Option<String>,
        /// A shared resource. The step runs only if no other item on the host owns this resource. Since contract 2.
        "sole" sole: Option<ResourceId>,
        /// Advice for the user if the step fails. Since contract 2.
        "fix" fix: Option<String>,
        "timeoutMs" timeout_ms: Option<i64>,
    }
}

/// The timestamp format of log lines. With `timed`, each line starts with an RFC 3339 time (or `-` if unknown)
/// and a space, as in `docker logs --timestamps`. `journal` is the output of `journalctl --output=json`. One of
/// `timed`, `journal`.
pub type TimedLines = String;

/// The operation that a request asks of a plugin. `describe` returns a description of the plugin. `place` returns
/// placement hints and claims before a host is chosen. `reconcile` brings the host to the desired state.
/// `observe` reports the current state. `remove` deletes the items. `interact` and `logs` return the command to
/// run for `exec` and `logs`. `doctor`, `checkDrift` and `findContainer` are sent only if the manifest declares
/// them under `host_checks`. Their request has one item, `host`, and the result is the `data` of its answer:
/// `{findings: [{check, status, message, fix}]}` for `doctor`, `{lost: [resource], faults, watch, memo}` for
/// `checkDrift`, and `{container: {name, pid, since, ports, cgroup}}` or `{}` for `findContainer`. One of
/// `describe`, `place`, `reconcile`, `observe`, `remove`, `interact`, `logs`, `doctor`, `checkDrift`,
/// `findContainer`.
pub type Verb = String;

/// The desired state of an instance. An `absent` instance is a tombstone, which is kept until its host has
/// removed the instance. One of `running`, `stopped`, `absent`.
pub type Want = String;

messages! {
    /// The input of the host function `write_file`.
    WriteFileInput {
        "path" path: String,
        /// In the octal form of chmod(1): `0644`.
        "mode" mode: String,
        /// `user[:group]`. Defaults to the agent's user.
        "owner" owner: Option<String>,
        "text" text: Option<String>,
        "artifact" artifact: Option<ArtifactSource>,
        "secret" secret: Option<SecretSource>,
        /// A command that must accept the new file before it replaces the old file. `%s` stands for the path of the new
        /// file.
        "check" check: Option<Vec<String>>,
        "step" step: StepHeader,
    }
}

/// Memory, input and output.
pub(super) mod kernel {
    #[link(wasm_import_module = "extism:host/env")]
    unsafe extern "C" {
        pub fn input_length() -> u64;
        pub fn input_load_u8(at: u64) -> u32;
        pub fn input_load_u64(at: u64) -> u64;
        pub fn output_set(block: u64, length: u64);
        pub fn alloc(length: u64) -> u64;
        pub fn length(block: u64) -> u64;
        pub fn load_u8(at: u64) -> u32;
        pub fn load_u64(at: u64) -> u64;
        pub fn store_u8(at: u64, value: u32);
        pub fn store_u64(at: u64, value: u64);
    }
}

/// The host functions, by their names in the contract.
pub(super) mod host {
    #[link(wasm_import_module = "extism:host/user")]
    unsafe extern "C" {
        pub fn exec(input: u64) -> u64;
        pub fn read_file(input: u64) -> u64;
        pub fn list_dir(input: u64) -> u64;
        pub fn write_file(input: u64) -> u64;
        pub fn remove_file(input: u64) -> u64;
        pub fn spawn(input: u64) -> u64;
        pub fn end(input: u64) -> u64;
        pub fn call_plugin(input: u64) -> u64;
        pub fn lookup(input: u64) -> u64;
        pub fn http(input: u64) -> u64;
        pub fn log(input: u64) -> u64;
        pub fn panic(input: u64) -> u64;
    }
}
