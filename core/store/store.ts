import type { JsonObject, ServiceRef } from "../base/mod.ts";
import type {
  AbsenceSpec,
  AsideSpec,
  AuditEntry,
  ClaimHolder,
  ClaimOwner,
  ClusterSpec,
  DiskSpec,
  GraphSpec,
  HostDataSpec,
  HostSpec,
  HostWantedSpec,
  JobRequestsSpec,
  JobsSpec,
  MarkSpec,
  ObservedSpec,
  PackageRef,
  RelocationSpec,
  ReportedSpec,
  SealSpec,
  SecretRef,
  SecretSpec,
  ServiceSpec,
  StaleFolderSpec,
  StateDocument,
  StateEvent,
  TokenSpec,
  TrustedSpec,
} from "./documents.ts";
import type { HandEdit } from "./hand_edits.ts";
import type { LocalMirror } from "./local_mirror.ts";
import type { MirrorFiles } from "./mirror_files.ts";
import type { PackageFile } from "./package_digest.ts";
import type { LeftSpec, ResultsSpec, RunSpec } from "./run_documents.ts";
import type { FilePart } from "./sent_files.ts";
import type { UpkeepFiles } from "./upkeep_files.ts";

/**
 * A document with generations: `<name>.<generation>`, made by link(2), which one writer wins.
 *
 * `write` says the generation it was decided on; a conflict is `STATE_CONFLICT` with nothing written, to be retried by
 * the caller that knows how to make its decision again.
 */
export interface Generations<Spec> {
  /** The highest generation that the directory lists: on a network's file system that may be a minute old. */
  listed(): Promise<StateDocument<Spec> | undefined>;
  /** The highest generation for sure: those above the listed one are asked for by name. */
  newest(): Promise<StateDocument<Spec> | undefined>;
  /** One generation by name; nothing where it was pruned (then list again). */
  at(generation: number): Promise<StateDocument<Spec> | undefined>;
  /** The generations that are there, lowest first. */
  history(): Promise<number[]>;
  /**
   * Returns the new document once it would survive a power loss. It keeps the epoch of the one before, or raises it to
   * `epoch`; a lower one is refused with `STATE_EPOCH`.
   */
  write(
    spec: Spec,
    base: number,
    options?: WriteOptions,
  ): Promise<StateDocument<Spec>>;
}

export interface WriteOptions {
  readonly epoch?: number;
  /** What the document belongs to has to be there: it is a conflict where that was removed meanwhile. */
  readonly isPart?: boolean;
  /**
   * The document of generation `base` that the change was decided on. It is a conflict where that number is another's by now, of
   * something that was removed and begun anew.
   */
  readonly read?: StateDocument<unknown>;
}

/** A document with a single natural writer: replaced as a whole, never merged. */
export interface OwnDocument<Spec> {
  read(): Promise<Spec | undefined>;
  write(spec: Spec): Promise<void>;
  /** No error where there is none. */
  remove(): Promise<void>;
}

/** The state that all hosts share. Every operation may throw a `ProblemError` of a `STATE_…` code. */
export interface Store {
  cluster(): Promise<ClusterSpec>;

  namespaces(): Promise<string[]>;
  /**
   * Every service of a namespace, or of all, by name. One whose very first write was cut short has no document: whoever
   * looks into it skips it.
   */
  services(namespace?: string): Promise<ServiceRef[]>;
  /**
   * Returns a text for each service that is another one once anything was written for it: what was read after it was taken is still
   * so while it is the same. Nothing where that cannot be told: there is no such service, or it has changed just now. It knows
   * of writes, not of a file that a person edits in place. A minute after the last write it becomes another one once more: what was
   * read before may be of a stale listing (`isSure`).
   */
  stamps(refs: readonly ServiceRef[]): Promise<(string | undefined)[]>;
  asked(ref: ServiceRef): Generations<ServiceSpec>;
  graph(ref: ServiceRef): Generations<GraphSpec>;
  relocation(ref: ServiceRef): Generations<RelocationSpec>;
  observed(ref: ServiceRef, host: string): OwnDocument<ObservedSpec>;
  reported(ref: ServiceRef, host: string): OwnDocument<ReportedSpec>;
  /** What a host knows of the jobs that it has run. */
  jobs(ref: ServiceRef, host: string): OwnDocument<JobsSpec>;
  /** Hosts that have run jobs of the service. */
  jobHosts(ref: ServiceRef): Promise<string[]>;
  jobRequests(ref: ServiceRef): Generations<JobRequestsSpec>;
  /** Hosts that have written an observation of the service. */
  observers(ref: ServiceRef): Promise<string[]>;
  /**
   * Removes all of a service; the last step of a deletion. Its events stay in the host's log. Where its graph is not the one any
   * more that this was decided on (nothing: there was none yet) nothing is removed, and it is a `STATE_CONFLICT`.
   */
  removeService(ref: ServiceRef, decidedOn: StateDocument<GraphSpec> | undefined): Promise<void>;

  /** Where the items of a service keep files that every host is to have; its directories are made by who writes there. */
  kept(ref: ServiceRef): string;
  /** Deletes what an item has kept there, by the item's name. */
  removeKept(ref: ServiceRef, name: string): Promise<void>;
  /** Returns the paths of what items had marked as not to be lost when they were removed. */
  rescued(): Promise<string[]>;

  /** Documents that were changed by another way than through here: those that are in force now, and their copies. */
  handEdits(): Promise<HandEdit[]>;

  readonly events: EventLog;
  readonly packages: Packages;
  readonly runs: RunStore;
  readonly upkeep: UpkeepFiles;
  readonly mirror: MirrorFiles;

  hosts(): Promise<string[]>;
  host(host: string): OwnDocument<HostSpec>;
  /** Removes all that is kept of a host. No error where there is nothing. */
  removeHost(host: string): Promise<void>;
  /** What an administrator wants of a host. */
  wanted(host: string): Generations<HostWantedSpec>;
  /** Whether a host was down last, and who has told of it. */
  absence(host: string): Generations<AbsenceSpec>;
  /** Writes this host's heartbeat: its content changes each time. Words may be added to it. */
  beat(host: string, sequence: number, words?: string): Promise<void>;
  heartbeat(host: string): Promise<string | undefined>;
  claims(host: string): Claims;
  /** Foreign listening sockets that the host has seen: `tcp/22` and who holds it. */
  listeners(
    host: string,
  ): OwnDocument<{ readonly listeners: readonly { key: string; holder: string; unit?: string }[] }>;

  /** Ids of join tokens. */
  tokens(): Promise<string[]>;
  token(id: string): Generations<TokenSpec>;
  /** Removes a join token with its history. No error where there is none. */
  removeToken(id: string): Promise<void>;
  /** Every secret of a namespace, or of all, by name. */
  secrets(namespace?: string): Promise<SecretRef[]>;
  secret(ref: SecretRef): Generations<SecretSpec>;
  /** Removes a secret with its history. */
  removeSecret(ref: SecretRef): Promise<void>;
  /** The services whose nodes have authorities. */
  trustedServices(): Promise<ServiceRef[]>;
  /** Goes with its service. */
  trusted(ref: ServiceRef): Generations<TrustedSpec>;
  /** Removes the authorities of a service that is gone. No error where there are none. */
  removeTrusted(ref: ServiceRef): Promise<void>;
  /** What secrets are sealed to for a host. */
  sealOf(host: string): OwnDocument<SealSpec>;
  readonly audit: AuditLog;
  /** What a host has set aside of what services wrote there, as it tells the others. */
  data(host: string): OwnDocument<HostDataSpec>;
}

/** What services were asked to carry out once. It goes with its service. */
export interface RunStore {
  /** Ids of the runs of a service. */
  list(ref: ServiceRef): Promise<string[]>;
  /** A first generation is a conflict where another has made the run before, or the service is gone. */
  of(ref: ServiceRef, id: string): Generations<RunSpec>;
  results(ref: ServiceRef, id: string, host: string): OwnDocument<ResultsSpec>;
  /** Makes empty results for hosts, before the run itself: on a network's file system one that was missed may seem to be missing on. */
  prepare(ref: ServiceRef, id: string, hosts: readonly string[]): Promise<void>;
  /** What came of a run so far on some hosts. */
  resultsOf(
    ref: ServiceRef,
    id: string,
    hosts: readonly string[],
  ): Promise<ReadonlyMap<string, ResultsSpec>>;
  /** Removes a run with all that came of it. No error where there is none. */
  remove(ref: ServiceRef, id: string): Promise<void>;
  /** What runs have left on a host for the time after them. */
  left(ref: ServiceRef, host: string): OwnDocument<LeftSpec>;
}

/** Who did what: appended by each host to its own log, never changed, rotated. */
export interface AuditLog {
  /** Lasting before it returns. */
  append(entry: AuditEntry): Promise<void>;
  /** The newest `limit` entries of all hosts, oldest first. */
  read(limit: number): Promise<AuditEntry[]>;
}

/** What became of taking a claim. */
export type ClaimResult =
  /** `isNew` where it was nobody's; `holder` is who has it now. */
  | { readonly taken: true; readonly isNew: boolean; readonly holder: ClaimHolder }
  | { readonly taken: false; readonly by: ClaimHolder };

/** Claims on one host: a file each, made by link(2). */
export interface Claims {
  /**
   * Takes a claim. Taking what the same instance has is a success, and nothing new; another's is returned.
   *
   * What the same instance has in the same epoch was taken by another attempt, which may give up and free it: it becomes
   * this attempt's. With `isPlaced` the newest graph has it, so that nobody will: it stays as it is, and nothing is written.
   */
  take(
    kind: string,
    key: string,
    holder: Omit<ClaimHolder, "attempt">,
    options?: { readonly isPlaced?: boolean },
  ): Promise<ClaimResult>;
  /**
   * Frees a claim; only if that very instance and epoch (or a lower one) holds it, and that attempt where one is named.
   *
   * Who frees because no graph has a claim names the attempt that it saw before it read the graph: an attempt that has
   * begun since then keeps it.
   */
  free(
    kind: string,
    key: string,
    holder: ClaimOwner & { readonly attempt?: string },
  ): Promise<boolean>;
  list(): Promise<{ kind: string; key: string; holder: ClaimHolder }[]>;
}

/** Events: appended by each host to its own log, rotated. */
export interface EventLog {
  append(event: Omit<StateEvent, "id" | "at" | "host">): Promise<StateEvent>;
  /** The newest events of all hosts, oldest first. */
  read(query: EventQuery): Promise<StateEvent[]>;
  /** Begins to follow what other hosts write; what is there at the first look is not told. */
  tail(options?: TailOptions): EventTail;
}

/** Which events are read. */
export interface EventQuery {
  readonly ref?: ServiceRef;
  readonly item?: string;
  /** Also those that are of no service, but of hosts and packages. */
  readonly withHosts?: boolean;
  readonly limit: number;
  /** A cursor as `nextCursor` makes it, or one id. */
  readonly after?: string;
  /** No more is read of the logs of all hosts than about this. */
  readonly bytesMax?: number;
}

export interface TailOptions {
  /** Also what this host writes. */
  readonly withOwn?: boolean;
}

/** What other hosts have written since the last look. */
export interface EventTail {
  next(): Promise<StateEvent[]>;
}

/** Content-addressed directories of files. */
export interface Packages {
  /** Stores files (path → bytes and mode) and points the name at them. Storing the same again changes nothing. */
  put(
    where: Omit<PackageRef, "digest">,
    files: ReadonlyMap<string, PackageFile>,
    facts: JsonObject,
    by?: PackageChooser,
  ): Promise<PackageRef>;
  /** What a name means: the digest that was registered for it last. */
  current(where: Omit<PackageRef, "digest">): Promise<PackageRef | undefined>;
  /** What each name of a namespace means. */
  currents(namespace: string, kind: PackageRef["kind"]): Promise<CurrentPackage[]>;
  /** Every digest that was registered for any name. */
  list(
    namespace: string,
    kind: PackageRef["kind"],
  ): Promise<(PackageRef & { facts: JsonObject; registered: string })[]>;
  /** The package's files; every digest is checked. */
  files(ref: PackageRef): Promise<ReadonlyMap<string, PackageFile>>;
  /** Takes a part of a large file that a package is to have. Returns how much of it is there. */
  takePart(part: FilePart): Promise<number>;
  /** Returns a file that was taken whole. */
  sentFile(digest: string, executable: boolean): Promise<PackageFile>;
  /** The absolute path of one file of the package. */
  path(ref: PackageRef, file: string): string;
  remove(ref: PackageRef): Promise<void>;
}

/** Who says what a package's name means: a person, or an agent that brought it. */
export type PackageChooser = "person" | "agent";

/** The package that agents have brought last under a name, and those whose place it has taken, the newest first. */
export interface Succession {
  readonly digest: string;
  readonly replaces: readonly string[];
}

export interface CurrentPackage extends PackageRef {
  readonly facts: JsonObject;
  readonly registered: string;
  /** Nobody knows of what was registered before this was written down. */
  readonly by?: PackageChooser;
  /** Where agents have brought several packages under this name. It holds also after a person has registered another. */
  readonly succession?: Succession;
  /** Nothing else was ever registered under the name. */
  readonly isFirst: boolean;
}

/** What is this host's own, outside the shared state. */
export interface OwnStore {
  readonly agent: OwnDocument<AgentSpec>;
  readonly ledger: Ledger;
  readonly aside: SetAside;
  readonly mirror: LocalMirror;
  /** The disks that this host has used for data. */
  readonly disks: OwnDocument<{ readonly disks: readonly DiskSpec[] }>;
  /** The script folders to clean up when their disks are mounted again. */
  readonly staleFolders: OwnDocument<{ readonly folders: readonly StaleFolderSpec[] }>;
  /** What the host was asked last to make of a service: enough to take it away when the state no longer tells. */
  placements(ref: ServiceRef): OwnDocument<PlacementsSpec>;
  /** The directories of a service on this host that hold data. */
  marks(ref: ServiceRef): OwnDocument<{ readonly marks: readonly MarkSpec[] }>;
  /** The services that have such directories. */
  marked(): Promise<ServiceRef[]>;
  /**
   * Returns the services that have a document of placements, and removes what a writer that died has left beside them. To be called
   * before anything is written there.
   */
  tidyPlacements(): Promise<ServiceRef[]>;
  /**
   * Makes the files durable that a crashed agent has created, renamed or removed without syncing their directories. The next agent
   * sees those changes, so it would not repeat them.
   */
  syncDirectories(): Promise<void>;
}

/** Directories that were set aside on this host: a file for each, `aside/<copy>.yaml`. */
export interface SetAside {
  /** Every record, in the order of their names. */
  list(): Promise<AsideSpec[]>;
  read(copy: string): Promise<AsideSpec | undefined>;
  /** Adds a record, or replaces it; lasting before it returns. */
  write(record: AsideSpec): Promise<void>;
  remove(copy: string): Promise<void>;
  /** For how many hours the agent has run on this host while there was anything set aside: what is kept ages by them. */
  readonly hours: OwnDocument<{ readonly hours: number }>;
}

/** What a host makes of a service. */
export interface PlacementsSpec {
  /** The newest generation that it was so in when it was written. */
  readonly generation: number;
  /** Digests of the service's plugins, by name. */
  readonly pins: Readonly<Record<string, string>>;
  /** Opaque to the store: instances and relationships, each with its plugin. */
  readonly items: readonly JsonObject[];
}

/** `agent.yaml`. */
export interface AgentSpec {
  readonly host: string;
  readonly cluster: string;
  readonly state: string;
  readonly address: string;
  /** A person has chosen the address; it is not that of the default route. */
  readonly isAddressGiven?: boolean;
  /** Tells the machine that the host is from all others. */
  readonly machine?: string;
}

/** Resources of an item. */
export interface Owned {
  readonly item: string;
  readonly resources: readonly string[];
}

/** A resource that items have no use for any more. */
export interface GivenUp {
  readonly items: readonly string[];
  readonly resource: string;
}

/** Every resource that the host has made, written before it is made. */
export interface Ledger {
  /** Adds resources of items, by one write; lasting before it returns. */
  add(ref: ServiceRef, additions: readonly Owned[]): Promise<void>;
  /** Replaces what items have, when a plugin has observed it, by one write. */
  set(ref: ServiceRef, changed: readonly Owned[]): Promise<void>;
  /** Takes resources from items, by one write. */
  strike(ref: ServiceRef, struck: readonly Owned[]): Promise<void>;
  /**
   * Takes a resource from items of a service, and has it removed before where no other item of any service has it: nobody can
   * begin to use it meanwhile. Returns whether it was removed. Where that fails the items keep it.
   *
   * Resources of a kind (`other:image:…`) are removed one after the other: two may be names of one thing, which goes with the last.
   */
  giveUp(ref: ServiceRef, given: GivenUp, remove: () => Promise<void>): Promise<boolean>;
  /** Items of a service with their resources. */
  of(ref: ServiceRef): Promise<ReadonlyMap<string, readonly string[]>>;
  services(): Promise<ServiceRef[]>;
}
