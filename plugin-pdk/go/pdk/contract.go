// Code generated; DO NOT EDIT. Written by scripts/codegen/kit_types.ts from plugin-pdk/contract/schema.json.

package pdk

// JSON is any value of JSON.
type JSON = any

// Object is an object of JSON.
type Object = map[string]any

// ArtifactSource: A package file in the state directory. The step fails if the file's digest differs.
type ArtifactSource struct {
	// Absolute path in the state directory.
	Path string `json:"path"`
	// In the form `sha256:…`.
	Digest string `json:"digest"`
}

// BootNeeds: The prerequisites that a unit must declare, so that systemd can start the program safely without
// the agent.
type BootNeeds struct {
	// Whether the unit must wait at boot until the agent confirms that it may run here. Set if the item has data or
	// secrets.
	IsChecked bool `json:"isChecked,omitzero"`
	// Directories whose file systems must be mounted before the program starts.
	Mounts []string `json:"mounts,omitzero"`
	// A shell script that runs before each start, with the agent's privileges. If the script fails, the program is
	// not started.
	Script string `json:"script,omitzero"`
}

// CallPluginInput: The input of the host function `call_plugin`.
type CallPluginInput struct {
	Plugin string `json:"plugin"`
	// Each entry names one of the caller's items by `id`, and lists the fields to override. The item's identity,
	// epoch and owned resources cannot be overridden.
	Request CallPluginInputRequest `json:"request"`
}

// CallPluginInputRequest: Each entry names one of the caller's items by `id`, and lists the fields to override.
// The item's identity, epoch and owned resources cannot be overridden.
type CallPluginInputRequest struct {
	Verb    Verb     `json:"verb"`
	Items   []Object `json:"items"`
	Options Object   `json:"options,omitzero"`
}

// CallPluginOutput: The output of the host function `call_plugin`.
type CallPluginOutput = Response

// ClaimWanted: A claim that a plugin requests for an instance, in its reply to the verb `place`.
type ClaimWanted struct {
	Name string `json:"name"`
	Kind string `json:"kind"`
	// Either exactly this key, or any free number in the inclusive `range`.
	Want JSON `json:"want"`
}

// ContractVersion: One of `1`, `2`.
type ContractVersion = int64

// EndInput: The input of the host function `end`.
type EndInput struct {
	PidPath string     `json:"pidPath"`
	GraceMs int64      `json:"graceMs"`
	Step    StepHeader `json:"step"`
}

// ExecInput: The input of the host function `exec`.
type ExecInput struct {
	Argv  []string          `json:"argv"`
	Env   map[string]string `json:"env,omitzero"`
	Cwd   string            `json:"cwd,omitzero"`
	Stdin string            `json:"stdin,omitzero"`
	// The timeout of an observing command. A changing command has its timeout in `step`.
	TimeoutMs int64 `json:"timeoutMs,omitzero"`
	// For a changing command: the exit codes that count as success.
	OkExit []int64 `json:"okExit,omitzero"`
	// For a changing command: allows batching with commands that differ only in the last argument.
	Joinable bool `json:"joinable,omitzero"`
	// For a changing command: runs it in the background, for up to two hours. Since contract 2.
	Lasting bool `json:"lasting,omitzero"`
	// For a changing command: marks it as atomic, so the item does not own the step's resources if it fails. Since
	// contract 2.
	Whole bool        `json:"whole,omitzero"`
	Step  *StepHeader `json:"step,omitzero"`
}

// ExecOutput: The output of the host function `exec`.
type ExecOutput struct {
	Exit    *int64 `json:"exit,omitzero"`
	Failure string `json:"failure,omitzero"`
	Stdout  string `json:"stdout"`
	Stderr  string `json:"stderr"`
}

// HostFacts: The host to which the call applies.
type HostFacts struct {
	ID string `json:"id"`
	// One of `system`, `user`.
	Mode string `json:"mode"`
	// The systemd instance that runs the host's units. `none` means that the agent supervises processes itself. One
	// of `system`, `user`, `none`.
	Systemd string `json:"systemd"`
	// The address at which other hosts reach this host.
	Address string    `json:"address"`
	Paths   HostPaths `json:"paths"`
	// The other hosts of the cluster, sorted by id, including hosts that are down. Since contract 2.
	Peers []PeerHost `json:"peers,omitzero"`
	// Other host facts, such as `kernel`, `architecture`, `distribution` and `cpus`.
	Facts Object `json:"facts"`
}

// HostPaths: Absolute paths of directories on the host. `--root` relocates all of them.
type HostPaths struct {
	// The directory for systemd unit files.
	Units string `json:"units"`
	// Whether `units` is outside systemd's search path, so that each unit must be linked with `systemctl link`.
	UnitsLinked bool `json:"unitsLinked"`
	// The directory for podman quadlet files. Absent if podman's generator would not read it. Since contract 2.
	Quadlets string `json:"quadlets,omitzero"`
	// The directory for files that last as long as their instance, such as unpacked artifacts and rendered files.
	// The agent creates this directory. The other directories may not exist until a file is written to them.
	Data string `json:"data"`
	// The directory for pid files and sockets. A reboot empties it.
	Runtime string `json:"runtime"`
	// The directory for logs of processes that the agent supervises without systemd.
	Logs string `json:"logs"`
	// A directory on shared storage. Files under `<kept>/<item.name>/` follow the item to any host, and are deleted
	// when the item is removed from its service. Every host can read the directory, so secrets must be stored
	// encrypted. Since contract 2.
	Kept string `json:"kept,omitzero"`
}

// HttpInput: The input of the host function `http`.
type HttpInput struct {
	Method    string            `json:"method"`
	URL       string            `json:"url"`
	Headers   map[string]string `json:"headers,omitzero"`
	Body      string            `json:"body,omitzero"`
	TimeoutMs int64             `json:"timeoutMs,omitzero"`
}

// HttpOutput: The output of the host function `http`.
type HttpOutput struct {
	Status  *int64 `json:"status,omitzero"`
	Body    string `json:"body,omitzero"`
	Failure string `json:"failure,omitzero"`
}

// Item: The unit of work for a plugin: one instance, or one side of an edge.
type Item struct {
	// An instance id such as `web-0`, or an edge id such as `client-0.server.0` (source instance, requirement,
	// index).
	ID string `json:"id"`
	// One of `instance`, `edge`.
	Kind string `json:"kind"`
	// One of `source`, `target`.
	Side string `json:"side,omitzero"`
	// The base name for the item's resources, such as `khutulun.shop.web-0`. Safe in file names and unit names.
	Name      string `json:"name"`
	Namespace string `json:"namespace"`
	Service   string `json:"service"`
	Epoch     int64  `json:"epoch"`
	// The item's type and its ancestors, most specific first.
	Types    []string `json:"types"`
	Want     Want     `json:"want"`
	Revision int64    `json:"revision"`
	// The property values, with all function calls evaluated. Integers above 2^53 are decimal strings. During
	// `place`, some values may not be known yet: such map entries are omitted, and such list entries are empty
	// strings.
	Properties Object `json:"properties"`
	Attributes Object `json:"attributes"`
	// Names of properties that the template's own type defines, although the profile uses the same names with
	// another meaning. Only plugins for a template's own types receive these properties.
	Own []string `json:"own,omitzero"`
	// The keys of the item's claims, by claim name: `{"port": "23456"}`.
	Claims       map[string]string           `json:"claims"`
	Capabilities map[string]ItemCapabilities `json:"capabilities"`
	Artifacts    map[string]ItemArtifact     `json:"artifacts"`
	Relations    []Relation                  `json:"relations"`
	// The resources that the item owns on this host, according to the agent's ledger.
	Owned []ResourceId `json:"owned"`
	// Prerequisites for starts that systemd performs without the agent: at boot, or after the program exits.
	Boot *BootNeeds `json:"boot,omitzero"`
	// The node's script operations, keyed by interface and operation name, such as `standard.create`. Since contract
	// 2.
	Operations map[string]ItemOperation `json:"operations,omitzero"`
	// Whether the item is being removed from this host because it has moved to another host. Since contract 2.
	IsMoved bool `json:"isMoved,omitzero"`
}

// ItemArtifact: An artifact that is stored in the state directory.
type ItemArtifact struct {
	Types []string `json:"types"`
	// For a Folder, a local directory that exists only while a step's command that contains this path runs, so a
	// plugin cannot read it while planning. A `write` step with a Folder as its source creates a directory.
	Path   string `json:"path"`
	Digest string `json:"digest"`
	// The artifact's file name, without a directory.
	FileName string `json:"fileName"`
	// The path to which the plugin copies the artifact: `<paths.data>/<item.name>/<fileName>`. For an archive, the
	// folder into which it is unpacked. `$get_artifact` returns this path in the item's properties.
	HostPath   string `json:"hostPath"`
	Properties Object `json:"properties"`
}

type ItemCapabilities struct {
	Properties Object `json:"properties"`
	Attributes Object `json:"attributes"`
}

// ItemOperation: The script that implements an operation of a node's interface.
type ItemOperation struct {
	// The interface's type and its ancestors, most specific first.
	Types []string `json:"types"`
	// The script, followed by the files that it depends on.
	Files  []ItemOperationFiles `json:"files"`
	Inputs Object               `json:"inputs"`
	// A digest of the files and the inputs.
	Digest string `json:"digest"`
}

type ItemOperationFiles struct {
	// For a Folder, a local directory that exists only while a step's command that contains this path runs, so a
	// plugin cannot read it while planning. A `write` step with a Folder as its source creates a directory.
	Path   string `json:"path"`
	Digest string `json:"digest"`
	// The artifact's file name, without a directory.
	FileName string `json:"fileName"`
}

type ItemResponse struct {
	ID    string `json:"id"`
	Phase Phase  `json:"phase,omitzero"`
	// A message for users that explains why the phase is not `ready`.
	Why string `json:"why,omitzero"`
	// Advice for fixing the problem, beyond reading the log. Since contract 2. In contract 1, set `fix` in `data`.
	Fix string `json:"fix,omitzero"`
	// How the program exited: a message, and the exit code if there is one. A plugin sends this as `ended` in
	// `data`.
	Ended *ItemResponseEnded `json:"ended,omitzero"`
	// Observed attributes, which replace stored attributes of the same name. `place` is called a second time with
	// tentative claims. It then returns the attributes that follow from the placement alone (a port, an address, a
	// path), so that other instances can use these values before anything runs.
	Attributes Object `json:"attributes,omitzero"`
	// The resources that the item currently owns on this host.
	Owned []ResourceId `json:"owned,omitzero"`
	// For `place`: the claims that the instance needs on any host.
	Claims []ClaimWanted `json:"claims,omitzero"`
	// For `place`: commands that must be installed on the chosen host.
	NeedsCommands []string `json:"needsCommands,omitzero"`
	// For `interact` and `logs`: the command that the agent runs and attaches the user to.
	Command *ItemResponseCommand `json:"command,omitzero"`
	// Requests another call, either right after the steps have run or after a delay.
	Again JSON `json:"again,omitzero"`
	// Free-form data for `describe` and for answers to other plugins.
	Data JSON `json:"data,omitzero"`
}

// ItemResponseCommand: For `interact` and `logs`: the command that the agent runs and attaches the user to.
type ItemResponseCommand struct {
	Argv []string          `json:"argv"`
	Env  map[string]string `json:"env,omitzero"`
	Cwd  string            `json:"cwd,omitzero"`
	// For `logs` with `times`: the timestamp format of the output. If absent, the lines have no timestamps.
	Lines TimedLines `json:"lines,omitzero"`
}

// ItemResponseEnded: How the program exited: a message, and the exit code if there is one. A plugin sends this
// as `ended` in `data`.
type ItemResponseEnded struct {
	How      string `json:"how"`
	ExitCode *int64 `json:"exitCode,omitzero"`
}

// ListDirInput: The input of the host function `list_dir`.
type ListDirInput struct {
	Path string `json:"path"`
}

// ListDirOutput: The output of the host function `list_dir`.
type ListDirOutput struct {
	Exists  bool     `json:"exists"`
	Entries []string `json:"entries"`
}

// LogInput: The input of the host function `log`.
type LogInput struct {
	// One of `debug`, `info`, `warning`, `error`.
	Level   string `json:"level"`
	Message string `json:"message"`
}

// LookupInput: Finds instances in the items' own service, or in the named service of the same namespace (`*` for
// all services). `type` is a full type name, and also matches subtypes. The manifest's `sees` limits the scope.
type LookupInput struct {
	Service string `json:"service,omitzero"`
	Node    string `json:"node,omitzero"`
	Type    string `json:"type,omitzero"`
}

// LookupOutput: Sorted by service and id. The result is a snapshot: to see later changes, a plugin must answer
// `again`.
type LookupOutput struct {
	Instances []SeenInstance `json:"instances"`
}

// PanicInput: Aborts the call. A message of the form `ITEM_ID: REASON` rejects that item, because its template
// or its host is unsuitable. Any other message reports a bug in the plugin. `fix` (since contract 2) is advice
// for the user. With `unknown` (since version 0.2), the message is why the plugin cannot check the host, and
// the agent retries later.
type PanicInput struct {
	Message string `json:"message"`
	Fix     string `json:"fix,omitzero"`
	Unknown bool   `json:"unknown,omitzero"`
}

// PeerHost: Another host of the cluster, with its address.
type PeerHost struct {
	ID      string `json:"id"`
	Address string `json:"address"`
}

// Phase: The status of an item. Dependent items wait until the item is `ready`. One of `pending`, `starting`,
// `ready`, `degraded`, `failed`, `stopped`, `absent`.
type Phase = string

// ReadFileInput: With `digestOnly`, returns the file's digest instead of its text, and accepts larger files.
type ReadFileInput struct {
	Path       string `json:"path"`
	DigestOnly bool   `json:"digestOnly,omitzero"`
}

// ReadFileOutput: The output of the host function `read_file`.
type ReadFileOutput struct {
	Exists bool `json:"exists"`
	// One of `file`, `directory`, `symlink`, `other`.
	Kind string `json:"kind,omitzero"`
	// The content, if the path is a file.
	Text string `json:"text,omitzero"`
	// The digest (`sha256:…`), if the path is a file and `digestOnly` was set.
	Digest     string `json:"digest,omitzero"`
	Mode       string `json:"mode,omitzero"`
	ModifiedMs int64  `json:"modifiedMs,omitzero"`
	SizeBytes  int64  `json:"sizeBytes,omitzero"`
}

// Relation: An edge from the item's point of view: outgoing if `side` is `source`, incoming if it is `target`.
// An item of kind `edge` has exactly one relation, which is the edge itself.
type Relation struct {
	// One of `source`, `target`.
	Side        string   `json:"side"`
	Requirement string   `json:"requirement"`
	Index       int64    `json:"index"`
	Types       []string `json:"types"`
	// The instance at the other end of the edge.
	Other      RelationOther `json:"other"`
	Properties Object        `json:"properties"`
	Attributes Object        `json:"attributes"`
}

// RelationOther: The instance at the other end of the edge.
type RelationOther struct {
	ID         string   `json:"id"`
	Host       string   `json:"host"`
	Address    string   `json:"address"`
	Types      []string `json:"types"`
	Properties Object   `json:"properties"`
	Attributes Object   `json:"attributes"`
	// The other instance's outgoing relations, one level deep. This is enough to find the port that a server
	// reserved.
	Relations []Relation `json:"relations,omitzero"`
}

// RemoveFileInput: The input of the host function `remove_file`.
type RemoveFileInput struct {
	Path      string `json:"path"`
	Recursive bool   `json:"recursive,omitzero"`
	// Preserves data: the directory is renamed to this sibling path instead, unless it contains only the files in
	// `brought`.
	Aside string `json:"aside,omitzero"`
	// The files in the directory that earlier steps wrote.
	Brought []string   `json:"brought,omitzero"`
	Step    StepHeader `json:"step"`
}

// Request: One plugin call: a verb applied to a batch of items of one service on one host.
type Request struct {
	// The contract version in the plugin's manifest.
	Contract ContractVersion `json:"contract"`
	Verb     Verb            `json:"verb"`
	Host     HostFacts       `json:"host"`
	Items    []Item          `json:"items"`
	// The number of this call, from 0. It increases each time the plugin answers `again`.
	Round int64 `json:"round"`
	// Options of the verb. For `interact`: `argv` is the command, `check` marks a recurring health check, and
	// `terminal` (since contract 2) requests a terminal. The command always has a standard input, which may be
	// empty. For `logs`: `lines` is the number of lines, `follow` streams new lines, and `own` omits the service
	// manager's messages. `sinceMs` is the start time in milliseconds since 1970, and `all` requests every line
	// since then instead of the last `lines`. `times` requests timestamps in the format that `command.lines` names.
	// A plugin may ignore these options. For `observe` of a built-in node type with an image: `exportImageTo` asks
	// for the command that exports the item's image to this directory of the cluster's image store. A plugin may
	// ignore this option. For `doctor`: `programs` maps each installed program that the manifest lists to its path.
	// `instances` has the `name` and `types` of each instance of the plugin's node types that should run on the
	// host. For `checkDrift`: `resources` lists the owned resources to check, and `output` is the probe's standard
	// output. `owners` lists all resources of each instance that owns one of `resources`. `memo` is from the
	// previous answer. For `findContainer`: `name` is the argument of `khutulun adopt`. For a call from another
	// plugin: any options that the caller passes.
	Options Object `json:"options,omitzero"`
}

// ResourceId: A host resource that belongs to an instance: `unit:khutulun.shop.web-0.service`, `file:/…`,
// `claim:tcp/9001`.
type ResourceId = string

// Response: A plugin's response. Steps are not part of it: the plugin adds steps by calling host functions.
type Response struct {
	Items []ItemResponse `json:"items"`
}

// SecretSource: A reference to a cluster secret. Steps never contain the value; the executor decrypts the
// secret.
type SecretSource struct {
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// A command that encrypts the value from stdin to stdout. If absent, the value is written as plain text.
	Through []string `json:"through,omitzero"`
}

// SeenInstance: An instance that `lookup` returns. It comes from the current plan for the items' own service,
// and from the stored state for other services.
type SeenInstance struct {
	Service string `json:"service"`
	Node    string `json:"node"`
	ID      string `json:"id"`
	Host    string `json:"host"`
	Address string `json:"address"`
	Want    Want   `json:"want"`
	// The instance's type and its ancestors, most specific first.
	Types []string `json:"types"`
	// The property values that are known so far.
	Properties Object `json:"properties"`
	Attributes Object `json:"attributes"`
}

// SpawnInput: The input of the host function `spawn`.
type SpawnInput struct {
	Argv    []string          `json:"argv"`
	Env     map[string]string `json:"env"`
	Cwd     string            `json:"cwd,omitzero"`
	LogPath string            `json:"logPath"`
	// Contains `PID STARTTICKS REVISION` and a newline. Written immediately after the process starts.
	PidPath string `json:"pidPath"`
	// A digest of the process definition, used to detect that the running process is outdated.
	Revision string     `json:"revision"`
	Step     StepHeader `json:"step"`
}

// StepHeader: The fields of a step that a plugin passes to a changing host function. The runtime fills in the
// other fields.
type StepHeader struct {
	Key   string       `json:"key"`
	Item  string       `json:"item"`
	Why   string       `json:"why"`
	Needs []string     `json:"needs,omitzero"`
	Owns  []ResourceId `json:"owns,omitzero"`
	// `start` delays the step until the item's dependencies are ready. `stop` delays the step until the item's
	// dependents have stopped. Without a gate, the step runs as soon as its `needs` have run. One of `start`,
	// `stop`.
	Gate string `json:"gate,omitzero"`
	// A shared resource. The step runs only if no other item on the host owns this resource. Since contract 2.
	Sole ResourceId `json:"sole,omitzero"`
	// Advice for the user if the step fails. Since contract 2.
	Fix       string `json:"fix,omitzero"`
	TimeoutMs int64  `json:"timeoutMs,omitzero"`
}

// TimedLines: The timestamp format of log lines. With `timed`, each line starts with an RFC 3339 time (or `-` if
// unknown) and a space, as in `docker logs --timestamps`. `journal` is the output of `journalctl
// --output=json`. One of `timed`, `journal`.
type TimedLines = string

// Verb: The operation that a request asks of a plugin. `describe` returns a description of the plugin. `place`
// returns placement hints and claims before a host is chosen. `reconcile` brings the host to the desired state.
// `observe` reports the current state. `remove` deletes the items. `interact` and `logs` return the command to
// run for `exec` and `logs`. `doctor`, `checkDrift` and `findContainer` are sent only if the manifest declares
// them under `host_checks`. Their request has one item, `host`, and the result is the `data` of its answer:
// `{findings: [{check, status, message, fix}]}` for `doctor`, `{lost: [resource], faults, watch, memo}` for
// `checkDrift`, and `{container: {name, pid, since, ports, cgroup}}` or `{}` for `findContainer`. One of
// `describe`, `place`, `reconcile`, `observe`, `remove`, `interact`, `logs`, `doctor`, `checkDrift`,
// `findContainer`.
type Verb = string

// Want: The desired state of an instance. An `absent` instance is a tombstone, which is kept until its host has
// removed the instance. One of `running`, `stopped`, `absent`.
type Want = string

// WriteFileInput: The input of the host function `write_file`.
type WriteFileInput struct {
	Path string `json:"path"`
	// In the octal form of chmod(1): `0644`.
	Mode string `json:"mode"`
	// `user[:group]`. Defaults to the agent's user.
	Owner    string          `json:"owner,omitzero"`
	Text     *string         `json:"text,omitzero"`
	Artifact *ArtifactSource `json:"artifact,omitzero"`
	Secret   *SecretSource   `json:"secret,omitzero"`
	// A command that must accept the new file before it replaces the old file. `%s` stands for the path of the new
	// file.
	Check []string   `json:"check,omitzero"`
	Step  StepHeader `json:"step"`
}

//go:wasmimport extism:host/env input_length
func inputLength() uint64

//go:wasmimport extism:host/env input_load_u8
func inputLoadU8(at uint64) uint32

//go:wasmimport extism:host/env input_load_u64
func inputLoadU64(at uint64) uint64

//go:wasmimport extism:host/env output_set
func outputSet(block uint64, length uint64)

//go:wasmimport extism:host/env alloc
func alloc(length uint64) uint64

//go:wasmimport extism:host/env length
func length(block uint64) uint64

//go:wasmimport extism:host/env load_u8
func loadU8(at uint64) uint32

//go:wasmimport extism:host/env load_u64
func loadU64(at uint64) uint64

//go:wasmimport extism:host/env store_u8
func storeU8(at uint64, value uint32)

//go:wasmimport extism:host/env store_u64
func storeU64(at uint64, value uint64)

//go:wasmimport extism:host/user exec
func hostExec(input uint64) uint64

//go:wasmimport extism:host/user read_file
func hostReadFile(input uint64) uint64

//go:wasmimport extism:host/user list_dir
func hostListDir(input uint64) uint64

//go:wasmimport extism:host/user write_file
func hostWriteFile(input uint64) uint64

//go:wasmimport extism:host/user remove_file
func hostRemoveFile(input uint64) uint64

//go:wasmimport extism:host/user spawn
func hostSpawn(input uint64) uint64

//go:wasmimport extism:host/user end
func hostEnd(input uint64) uint64

//go:wasmimport extism:host/user call_plugin
func hostCallPlugin(input uint64) uint64

//go:wasmimport extism:host/user lookup
func hostLookup(input uint64) uint64

//go:wasmimport extism:host/user http
func hostHttp(input uint64) uint64

//go:wasmimport extism:host/user log
func hostLog(input uint64) uint64

//go:wasmimport extism:host/user panic
func hostPanic(input uint64) uint64
