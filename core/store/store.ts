import type { JsonObject, ServiceRef, SlotMap } from "../base/mod.ts";
import type { Generations, SingleWriterDocument } from "./documents/types.ts";
import type { ClaimHolder, ClaimOwner } from "./schemas/claims.ts";
import type {
  AsideSpec,
  DataCounterSpec,
  DataDirectorySpec,
  DiskSpec,
  HostDataSpec,
  KeptDataSpec,
  StaleFolderSpec,
} from "./schemas/data.ts";
import type { StateDocument } from "./schemas/documents.ts";
import type { AbsenceSpec, ClusterSpec, HostSpec, HostWantedSpec } from "./schemas/hosts.ts";
import type {
  DuplicateMarkerSpec,
  MachineClaimSpec,
  MachineRecordSpec,
} from "./schemas/identity.ts";
import type { JobRequestsSpec, JobsSpec } from "./schemas/jobs.ts";
import type { AuditEntry, StateEvent } from "./schemas/logs.ts";
import type { ObservedSpec, ReportedSpec, RolloutSpec } from "./schemas/observed.ts";
import type { PackageRef } from "./schemas/packages.ts";
import type { GraphSpec, RelocationSpec, ServiceSpec } from "./schemas/services.ts";
import type { SealSpec, SecretRef, SecretSpec, TokenSpec, TrustedSpec } from "./schemas/trust.ts";
import type { HandEdit } from "./documents/hand_edits.ts";
import type { LocalMirror } from "./local/local_mirror.ts";
import type { ImageFiles } from "./shared/image_files.ts";
import type { MirrorFiles } from "./shared/mirror_files.ts";
import type { Chunks } from "./packages/chunks.ts";
import type { PackageFile } from "./packages/package_digest.ts";
import type { PersistedRunStateSpec, ResultsSpec, RunSpec } from "./schemas/runs.ts";
import type { FilePart } from "./packages/uploaded_files.ts";
import type { MaintenanceFiles } from "./shared/maintenance_files.ts";
import type { ReferenceFiles } from "./shared/reference_files.ts";

/** The shared storage of a cluster. Every operation may throw a `ProblemError` with a `STATE_…` code. */
export interface Store extends ServiceStore, HostStore, TrustStore {
  cluster(): Promise<ClusterSpec>;

  /**
   * Removes all files of a service, as the last step of a deletion. Events stay in the hosts' logs. Throws
   * `STATE_CONFLICT` if the graph is no longer `decidedOn`, which is `undefined` if there was no graph.
   */
  removeService(ref: ServiceRef, decidedOn: StateDocument<GraphSpec> | undefined): Promise<void>;

  /** Finds manual edits in current documents and in their readable copies. */
  handEdits(): Promise<HandEdit[]>;

  readonly events: EventLog;
  readonly packages: Packages;
  readonly chunks: Chunks;
  readonly runs: RunStore;
  readonly maintenance: MaintenanceFiles;
  readonly mirror: MirrorFiles;
  readonly references: ReferenceFiles;

  readonly audit: AuditLog;
}

export interface ServiceStore {
  namespaces(): Promise<string[]>;
  /**
   * Lists the services of one or all namespaces, sorted by name. A service whose first write was interrupted has no
   * documents, and callers must skip it.
   */
  services(namespace?: string): Promise<ServiceRef[]>;
  /**
   * Returns a change stamp for each service, for cache validation: data read after taking a stamp is current as long as
   * the stamp is unchanged. The stamp is `undefined` if the service does not exist or changed very recently.
   *
   * In-place manual edits are not detected. The stamp changes once more about a minute after the last write, because
   * earlier reads may have used a stale listing (see `isSettled`).
   */
  stamps(refs: readonly ServiceRef[]): Promise<(string | undefined)[]>;
  asked(ref: ServiceRef): Generations<ServiceSpec>;
  graph(ref: ServiceRef): Generations<GraphSpec>;
  relocation(ref: ServiceRef): Generations<RelocationSpec>;
  observed(ref: ServiceRef, host: string): SingleWriterDocument<ObservedSpec>;
  reported(ref: ServiceRef, host: string): SingleWriterDocument<ReportedSpec>;
  /** The history of the service's jobs on a host. */
  jobs(ref: ServiceRef, host: string): SingleWriterDocument<JobsSpec>;
  rollout(ref: ServiceRef): SingleWriterDocument<RolloutSpec>;
  /** Hosts that have run jobs of the service. */
  jobHosts(ref: ServiceRef): Promise<string[]>;
  jobRequests(ref: ServiceRef): Generations<JobRequestsSpec>;
  /** The hosts that have written a status for the service. */
  observers(ref: ServiceRef): Promise<string[]>;
  /** The images that the service's hosts have published. They are removed with the service. */
  images(ref: ServiceRef): ImageFiles;
  /**
   * Returns the directory in which the service's items store files that all hosts need. Writers must create the
   * directory.
   */
  kept(ref: ServiceRef): string;
  /** Deletes one item's folder in the `kept` directory. */
  removeKept(ref: ServiceRef, name: string): Promise<void>;
  /** Returns the paths of the item folders that were rescued from deletion because they had a keep marker. */
  rescued(): Promise<string[]>;
}

export interface HostStore {
  hosts(): Promise<string[]>;
  host(host: string): SingleWriterDocument<HostSpec>;
  /** Removes all files of a host. A missing host is not an error. */
  removeHost(host: string): Promise<void>;
  /** The desired state of a host, as set by an administrator. */
  wanted(host: string): Generations<HostWantedSpec>;
  /** The record of a host's latest outage. */
  absence(host: string): Generations<AbsenceSpec>;
  /** The machine that holds a host's identity. */
  machine(host: string): Generations<MachineClaimSpec>;
  /** Writes this host's heartbeat, whose content changes on every call. `words` is optional extra text. */
  beat(host: string, sequence: number, words?: string): Promise<void>;
  heartbeat(host: string): Promise<string | undefined>;
  claims(host: string): Claims;
  /** The listening sockets of unmanaged programs on a host, each with a key such as `tcp/22` and its program. */
  listeners(
    host: string,
  ): SingleWriterDocument<
    {
      readonly listeners: readonly { key: string; holder: string; unit?: string }[];
      readonly shares?: readonly { at: string; source: string }[];
    }
  >;
  /** The list of set-aside directories that a host publishes. */
  data(host: string): SingleWriterDocument<HostDataSpec>;
  keptData(host: string): SingleWriterDocument<KeptDataSpec>;
  dataCounter(host: string): SingleWriterDocument<DataCounterSpec>;
}

export interface TrustStore {
  /** Lists the ids of the join tokens. */
  tokens(): Promise<string[]>;
  token(id: string): Generations<TokenSpec>;
  /** Removes a join token with its history. A missing token is not an error. */
  removeToken(id: string): Promise<void>;
  /** Lists the secrets of one or all namespaces, sorted by name. */
  secrets(namespace?: string): Promise<SecretRef[]>;
  secret(ref: SecretRef): Generations<SecretSpec>;
  /** Removes a secret with its history. */
  removeSecret(ref: SecretRef): Promise<void>;
  /** Lists the services whose nodes have certificate authorities. */
  trustedServices(): Promise<ServiceRef[]>;
  /** The certificate authorities of a service's nodes. They are removed with the service. */
  trusted(ref: ServiceRef): Generations<TrustedSpec>;
  /** Removes the certificate authorities of a service, unless the service exists. Missing authorities are not an error. */
  removeTrusted(ref: ServiceRef): Promise<void>;
  /** The certificate used to encrypt secrets for a host. */
  sealOf(host: string): SingleWriterDocument<SealSpec>;
}

/** Stores the runs of operations and workflows. Runs are removed with their service. */
export interface RunStore {
  /** Lists the ids of a service's runs. */
  list(ref: ServiceRef): Promise<string[]>;
  /** Writing the first generation is a conflict if the run already exists or the service was removed. */
  of(ref: ServiceRef, id: string): Generations<RunSpec>;
  results(ref: ServiceRef, id: string, host: string): SingleWriterDocument<ResultsSpec>;
  /**
   * Creates empty results for the hosts before the run is written, because a network file system caches the absence of
   * a file.
   */
  prepare(ref: ServiceRef, id: string, hosts: readonly string[]): Promise<void>;
  /** Reads a run's current results on the given hosts. */
  resultsOf(
    ref: ServiceRef,
    id: string,
    hosts: readonly string[],
  ): Promise<ReadonlyMap<string, ResultsSpec>>;
  /** Removes a run with its results. A missing run is not an error. */
  remove(ref: ServiceRef, id: string): Promise<void>;
  /** The state that persists on a host after runs have finished. */
  left(ref: ServiceRef, host: string): SingleWriterDocument<PersistedRunStateSpec>;
}

/** The append-only audit log. Each host writes and rotates its own files. */
export interface AuditLog {
  /** Returns once the entry is durable. */
  append(entry: AuditEntry): Promise<void>;
  /** The newest `limit` entries of all hosts, oldest first. Refused requests displace at most a quarter of the changes. */
  read(limit: number, filter?: AuditFilter): Promise<AuditEntry[]>;
}

export interface AuditFilter {
  /** A caller, with or without the role: `admin:ann` or `ann`. */
  readonly who?: string;
  readonly outcome?: AuditEntry["outcome"];
}

/** The result of an attempt to take a claim. */
export type ClaimResult =
  | {
    readonly taken: true;
    /** The claim was free before. */
    readonly isNew: boolean;
    /** Another instance of the service held the claim before. */
    readonly isHandedOver?: true;
    /** The current holder. */
    readonly holder: ClaimHolder;
  }
  | { readonly taken: false; readonly by: ClaimHolder };

export interface ClaimOptions {
  /** The newest graph already contains the claim, so a claim of the same epoch needs no transfer. */
  readonly isPlaced?: boolean;
  /**
   * The claim's host is down, and may hold an NFS delegation that blocks changes to the claim file. An existing claim
   * of the same instance is therefore left unchanged, whatever its epoch.
   */
  readonly isHostDown?: boolean;
  /** The claim may pass from another instance of the same service. It is never free in between. */
  readonly allowsHandover?: boolean;
}

/** The claims on one host. Each claim is a file that is created atomically by link(2). */
export interface Claims {
  /**
   * Takes a claim. Succeeds if the same instance already holds the claim, and otherwise returns the other holder.
   *
   * A claim of the same instance and epoch is transferred to this attempt, so that the earlier attempt cannot release
   * the claim when it aborts.
   */
  take(
    kind: string,
    key: string,
    holder: Omit<ClaimHolder, "attempt">,
    options?: ClaimOptions,
  ): Promise<ClaimResult>;
  /**
   * Releases a claim if the given instance holds it in the given or an earlier epoch. If `attempt` is given, it must
   * match too.
   *
   * To release an orphaned claim, pass the attempt that was seen before reading the graph. A deploy that started since
   * then keeps the claim.
   */
  free(
    kind: string,
    key: string,
    holder: ClaimOwner & { readonly attempt?: string },
  ): Promise<boolean>;
  /** Returns the same array while the claims are known to be unchanged, so that callers can cache derived data by array. */
  list(): Promise<readonly { kind: string; key: string; holder: ClaimHolder }[]>;
}

/** The event log. Each host appends to and rotates its own file. */
export interface EventLog {
  append(event: Omit<StateEvent, "id" | "at" | "host">): Promise<StateEvent>;
  /** The newest events of all hosts, oldest first. */
  read(query: EventQuery): Promise<StateEvent[]>;
  /** Follows the events of other hosts. Events that exist at the first call of `next` are skipped. */
  tail(options?: TailOptions): EventTail;
}

/** A filter for reading events. */
export interface EventQuery {
  readonly ref?: ServiceRef;
  readonly item?: string;
  /** Also include events that belong to no service, such as host and package events. */
  readonly withHosts?: boolean;
  /** A further filter, which applies before the limit. */
  readonly accepts?: (event: StateEvent) => boolean;
  readonly limit: number;
  /** A cursor from `nextCursor`, or a single event id. */
  readonly after?: string;
  /** An approximate limit on the total bytes read from the logs of all hosts. */
  readonly bytesMax?: number;
}

export interface TailOptions {
  /** Also include the local host's events. */
  readonly withOwn?: boolean;
}

/** Each call of `next` returns the events that were written since the previous call. */
export interface EventTail {
  next(): Promise<StateEvent[]>;
}

/** Content-addressed directories of files. */
export interface Packages {
  /** Stores a package's files and points its name at the new digest. The call is idempotent. */
  put(
    where: Omit<PackageRef, "digest">,
    files: ReadonlyMap<string, PackageFile>,
    facts: JsonObject,
    by?: PackageChooser,
  ): Promise<PackageRef>;
  /** Resolves a package name to its most recently registered digest. */
  current(where: Omit<PackageRef, "digest">): Promise<PackageRef | undefined>;
  /** Resolves all package names of one kind in a namespace. */
  currents(namespace: string, kind: PackageRef["kind"]): Promise<CurrentPackage[]>;
  /** Lists all registered versions of all packages of one kind in a namespace. */
  list(
    namespace: string,
    kind: PackageRef["kind"],
  ): Promise<(PackageRef & { facts: JsonObject; registered: string })[]>;
  /** Reads a package's files and verifies the digest. */
  files(ref: PackageRef): Promise<ReadonlyMap<string, PackageFile>>;
  /** Reads one small file of a package without verifying it. Returns `undefined` if the package has no such file. */
  file(ref: PackageRef, path: string): Promise<Uint8Array | undefined>;
  /** Removes the uploaded large files that no package has used for a day. */
  removeUnusedFiles(): Promise<void>;
  /** Stores one chunk of a large file's upload. Returns the number of bytes received so far. */
  takePart(part: FilePart): Promise<number>;
  /** Returns a large file whose upload is complete. */
  sentFile(digest: string, executable: boolean, sender?: string): Promise<PackageFile>;
  /** The absolute path of one file of the package. */
  path(ref: PackageRef, file: string): string;
  remove(ref: PackageRef): Promise<void>;
}

/** The origin of a package version: a user registered it, or it is built into an agent. */
export type PackageChooser = "person" | "agent";

/** The latest built-in version of a package, and the earlier versions that it replaced, newest first. */
export interface Succession {
  readonly digest: string;
  readonly replaces: readonly string[];
}

export interface CurrentPackage extends PackageRef {
  /** Absent for packages that older releases registered. */
  readonly by?: PackageChooser;
  /**
   * Set if agents have registered several built-in versions under this name, even if a user has since registered
   * another version.
   */
  readonly succession?: Succession;
  /** Whether this is the only version ever registered under the name. */
  readonly isFirst: boolean;
}

/** The host's local storage, outside the shared state. */
export interface LocalStore {
  readonly agent: SingleWriterDocument<AgentSpec>;
  readonly machine: SingleWriterDocument<MachineRecordSpec>;
  readonly duplicate: SingleWriterDocument<DuplicateMarkerSpec>;
  readonly ledger: Ledger;
  readonly aside: SetAside;
  readonly mirror: LocalMirror;
  /** The disks that this host has used for data. */
  readonly disks: SingleWriterDocument<{ readonly disks: readonly DiskSpec[] }>;
  readonly keptData: SingleWriterDocument<KeptDataSpec>;
  readonly dataCounter: SingleWriterDocument<DataCounterSpec>;
  /** The script folders to clean up when their disks are mounted again. */
  readonly staleFolders: SingleWriterDocument<{ readonly folders: readonly StaleFolderSpec[] }>;
  /**
   * The last desired state of a service on this host, which is enough to remove the service if it disappears from
   * shared storage.
   */
  placements(ref: ServiceRef): SingleWriterDocument<PlacementsSpec>;
  /** The records of a service's data directories on this host. */
  marks(ref: ServiceRef): SingleWriterDocument<{ readonly marks: readonly DataDirectorySpec[] }>;
  /** Lists the services that have data directory records. */
  marked(): Promise<ServiceRef[]>;
  /**
   * Lists the services that have a placements document, and removes leftover temporary files. Call this before writing
   * any placements.
   */
  tidyPlacements(): Promise<ServiceRef[]>;
  /**
   * Makes the files durable that a crashed agent has created, renamed or removed without syncing their directories. The next agent
   * sees those changes, so it would not repeat them. Also removes the temporary files of the host's own documents, so call this
   * before writing any of them.
   */
  syncDirectories(): Promise<void>;
}

/** The records of this host's set-aside directories, one file each: `aside/<copy>.yaml`. */
export interface SetAside {
  /** Lists all records, sorted by name. */
  list(): Promise<AsideSpec[]>;
  read(copy: string): Promise<AsideSpec | undefined>;
  /** Adds or replaces a record, and returns once the record is durable. */
  write(record: AsideSpec): Promise<void>;
  remove(copy: string): Promise<void>;
  /**
   * The hours that the agent has run while any data was set aside. Set-aside data expires by this counter instead of
   * the wall clock.
   */
  readonly hours: SingleWriterDocument<{ readonly hours: number }>;
}

/** The items of a service that are placed on this host. */
export interface PlacementsSpec {
  /** The newest graph generation with these items when the document was written. */
  readonly generation: number;
  /** Digests of the service's plugins, by name. */
  readonly pins: Readonly<Record<string, string>>;
  /** The slots of the items. See `SlotMap`. */
  readonly slots?: Readonly<Record<string, string>>;
  /** The instances and relationships, each with its plugin. Opaque to the store. */
  readonly items: readonly JsonObject[];
}

/** The agent's configuration file, `agent.yaml`. */
export interface AgentSpec {
  readonly host: string;
  readonly cluster: string;
  readonly state: string;
  readonly address: string;
  /** A user chose the address, instead of it being detected from the default route. */
  readonly isAddressGiven?: boolean;
  /** A unique id of the machine that this host runs on. */
  readonly machine?: string;
  /** The newest copy of the state that this host has heard of, and a host that uses it. */
  readonly newestCopy?: { readonly serial: number; readonly host: string };
  /** A host that has reported this host's removal, and its last heartbeat in the copy of the state that it no longer uses. */
  readonly removedBy?: { readonly host: string; readonly heartbeat: string };
}

/** The resources that an item owns. */
export interface Owned {
  readonly item: string;
  readonly resources: readonly string[];
}

/** A resource that the given items no longer need. */
export interface ReleasedResource {
  readonly items: readonly string[];
  readonly resource: string;
}

/** A write-ahead record of every resource that the host creates. Each resource is recorded before it is created. */
export interface Ledger {
  /** Adds resources to items in one write, and returns once the write is durable. */
  add(ref: ServiceRef, additions: readonly Owned[]): Promise<void>;
  /** Replaces the resources of items in one write, after a plugin has observed them. */
  set(ref: ServiceRef, changed: readonly Owned[]): Promise<void>;
  /** Removes resources from items in one write. */
  removeResources(ref: ServiceRef, struck: readonly Owned[]): Promise<void>;
  /**
   * Releases shared resources of one kind. First calls `remove` with those that no other item of any service owns, and blocks new
   * owners meanwhile. Returns whether any was removed. If `remove` fails, the items keep the resources.
   *
   * Removals of one kind (`other:image:…`) are serialised, because two resources may be names of the same object.
   */
  release(
    ref: ServiceRef,
    given: readonly ReleasedResource[],
    remove: (unused: readonly string[]) => Promise<void>,
  ): Promise<boolean>;
  /** Returns the resources of each item of a service. `slots` overrides the mapping of `useSlots`. */
  of(ref: ServiceRef, slots?: SlotMap): Promise<ReadonlyMap<string, readonly string[]>>;
  /** Sets the mapping from the item ids in later calls to the slots under which resources are stored. */
  useSlots(ref: ServiceRef, slots: SlotMap): void;
  services(): Promise<ServiceRef[]>;
}
