/** The schemas of the documents on disk. Released versions read these files, so field names must not change. */
import type { Json, JsonObject, ProblemCode } from "../../base/mod.ts";
import type { Clout } from "../../clout/mod.ts";

/** The format version that this release writes. */
export const stateFormat = 1;

/** The envelope of every document. `Spec` is plain data. */
export interface StateDocument<Spec> {
  readonly format: number;
  readonly kind: string;
  /** Starts at 1 and increases by one with each write. */
  readonly generation: number;
  /** A fencing token: a takeover raises the epoch, and writers with a lower epoch are rejected. */
  readonly epoch: number;
  readonly writer: { readonly host: string; readonly boot: string };
  readonly spec: Spec;
}

/** `cluster.yaml`: written once, by `seed`. */
export interface ClusterSpec {
  readonly id: string;
  readonly name: string;
  readonly mode: "system" | "user";
  readonly format: number;
  /** RFC 3339. */
  readonly created: string;
}

/** The request for a service: its template, inputs and options. */
export interface ServiceSpec {
  readonly template: PackageRef & { readonly entry: string };
  /** The inputs as given, without defaults, in TOSCA's YAML form. */
  readonly inputs: JsonObject;
  /** The digest of each plugin that the service is pinned to, by plugin name. */
  readonly plugins: Readonly<Record<string, string>>;
  /** Replica counts that override the template, by node template. */
  readonly scale?: Readonly<Record<string, number>>;
  /** Rolling update settings that override the template's Update policies. */
  readonly update?: Partial<UpdateSpec>;
  /** Set if this request was restored by the automatic rollback of a failed update. */
  readonly rolledBack?: {
    /** The generation of the graph that failed. */
    readonly from: number;
    readonly item: string;
    readonly why: string;
    /**
     * The failed update was a restart. The template and inputs are unchanged, and instances that had not restarted yet
     * were left running.
     */
    readonly isRestart?: true;
  };
  /** Set once deletion is requested. The service is removed after every host has acknowledged. */
  readonly deleting?: true;
  /**
   * With `deleting`: the service is ejected, so its hosts leave it running. Stored so that any host can complete the
   * deletion.
   */
  readonly ejects?: true;
  readonly asked: AskedSpec;
}

/** The time (RFC 3339), author and origin of a request. */
export interface AskedSpec {
  readonly at: string;
  readonly by: string;
  /** The reason that the requesting instance gave. */
  readonly why?: string;
  /** A program of a service made the request. */
  readonly isProposed?: true;
  /** For a rollback, the generation of the request that was restored. */
  readonly rollbackTo?: number;
  /** Set if the service is a child of another service. */
  readonly parent?: ParentSpec;
  /** An earlier template allowed child services, so children may exist although the current template forbids them. */
  readonly hadChildren?: true;
  /** The inputs that this request or an earlier request has marked as secret. */
  readonly secretInputs?: readonly string[];
  /** The recent changes of each input that instances may change, oldest first. */
  readonly inputs?: Readonly<Record<string, readonly InputChange[]>>;
}

/**
 * The parent of a child service. A program of the parent deployed the child, and the child is deleted with the parent.
 */
export interface ParentSpec {
  /** The parent's name. The parent is in the same namespace. */
  readonly service: string;
  /** The instance that first deployed the child: `shop/operator-0`. */
  readonly by: string;
  /** The latest request from the parent's programs. A user may have changed the child since. */
  readonly wish: ChildRequestSpec;
  /** The latest changes by programs of the parent, oldest first. */
  readonly changes: readonly InputChange[];
}

/** The template and inputs that a parent requests for a child service. */
export interface ChildRequestSpec {
  /** The registered name of the template. `digest` is the version that the name referred to at the time. */
  readonly template: string;
  readonly digest: string;
  readonly inputs: JsonObject;
}

/** One entry in the change history of an input. */
export interface InputChange {
  readonly at: string;
  readonly by: string;
  readonly from: Json;
  readonly to: Json;
  /** An instance of the service requested the change. */
  readonly isProposed?: true;
  /** The change was part of the rollback of a failed update. */
  readonly isRolledBack?: true;
}

/** Rolling update settings. */
export interface UpdateSpec {
  /** The number of instances to update at once. */
  readonly parallel: number;
  /** The pause between one instance becoming ready and the update of the next instance. */
  readonly pauseMs: number;
  /** How long an instance must run without exiting before its update counts as successful. */
  readonly minUptimeMs: number;
  /** Whether the previous request is restored if an instance fails. */
  readonly rollback: boolean;
}

/**
 * The desired graph: the compiled service, and its instances with their hosts and claims.
 *
 * The type of `instances` is defined in `plan/` and is opaque to the store.
 */
export interface GraphSpec<Instances = readonly JsonObject[]> {
  /** The generation of the `service` document that this graph was compiled from. */
  readonly serviceGeneration: number;
  readonly clout: Clout;
  readonly instances: Instances;
  /** The digests of the built-in profiles at compile time, by profile name. */
  readonly profiles?: Readonly<Record<string, string>>;
  /** The last `service` generation that was ready, which is the rollback target if the current update fails. */
  readonly previous?: number;
  /** The `service` generation whose update was still in progress when a program made a newer request. */
  readonly trial?: number;
  /**
   * Marks the final generation of a removed service. Only the store sees this marker, and then deletes the remaining
   * files.
   */
  readonly isRemoved?: true;
}

/** The status of one service on one host. Only that host writes the document. */
export interface ObservedSpec {
  /** The last graph generation that the host has fully reconciled. */
  readonly acted: number;
  readonly items: readonly ObservedItem[];
  /** The ids and epochs of the instances that the host has finished removing. */
  readonly removed: readonly { readonly id: string; readonly epoch: number }[];
  /**
   * The directories on this host that may hold the service's data. Each directory is recorded before a program that
   * writes to it starts.
   */
  readonly holds?: readonly HeldDirectorySpec[];
  /**
   * The replicas on this host that are draining before a stop or restart, each with a number that identifies the drain:
   * `web-2@81234`. Clients stop sending traffic to these replicas and acknowledge in `letGo`.
   */
  readonly ending?: readonly string[];
  /**
   * The draining replicas, on any host, to which no instance on this host sends work any more. The entry for a replica of another
   * service starts with that service's name: `shop/web-2@81234`.
   */
  readonly letGo?: readonly string[];
}

/** Announces a change that moves an instance whose data directory has not been reported. */
export interface RelocationSpec {
  /** The generation of the graph on which the change is based. */
  readonly graph: number;
}

/**
 * The attributes that a service's instances on one host report about themselves. Only that host writes the document.
 */
export interface ReportedSpec {
  /** By instance id. */
  readonly attributes: Readonly<Record<string, JsonObject>>;
}

/** The history of a service's jobs on one host. Only that host writes the document. */
export interface JobsSpec {
  /** By instance id. */
  readonly jobs: Readonly<Record<string, JobSpec>>;
}

export interface JobSpec {
  /** The instance's epoch when it was last on this host. */
  readonly epoch: number;
  readonly schedule: string;
  /** The version of the job that is installed, or about to be installed, on the host. */
  readonly version: string;
  /** The time since which the host has had the job, RFC 3339. */
  readonly at: string;
  /** Runs that were due up to this time need no catch-up, RFC 3339. Absent while the job is stopped. */
  readonly since?: string;
  /** The host's time zone, which applies to schedules that specify no zone. */
  readonly zone: string;
  /** The version of the job that last completed successfully. */
  readonly done?: string;
  /** The run that is being started, until the run is observed. */
  readonly begins?: BeginningRun;
  /** Oldest first. */
  readonly runs: readonly JobRunSpec[];
}

/** The cause of a job run. */
export interface BeginningRun {
  /** `schedule`, `deploy`, or the name of the requester. */
  readonly by: string;
  /** The id of the request that the run fulfils. */
  readonly request?: string;
  readonly due?: string;
  /** The number of other due runs that were skipped. */
  readonly leftOut?: number;
  /** The number of the interrupted run that this run repeats. */
  readonly repeats?: number;
}

export interface JobRunSpec extends BeginningRun {
  readonly number: number;
  /** The service manager's invocation id. */
  readonly invocation?: string;
  readonly version: string;
  /** The boot id of the host during the run. */
  readonly boot: string;
  readonly begun: string;
  readonly ended?: string;
  readonly result: "running" | "succeeded" | "failed" | "canceled" | "interrupted";
  readonly exit?: number;
  readonly signal?: string;
  /** An optional explanation of the result. */
  readonly why?: string;
  /** The user who cancelled the run. */
  readonly canceledBy?: string;
}

/** The pending user requests to start or cancel runs of a service's jobs. */
export interface JobRequestsSpec {
  readonly requests: readonly JobRequestSpec[];
}

export interface JobRequestSpec {
  readonly id: string;
  readonly item: string;
  /** The number of the run to cancel. If absent, the request starts a run. */
  readonly cancel?: number;
  readonly by: string;
  readonly at: string;
}

/** A directory on a host that may hold a service's data. */
export interface HeldDirectorySpec {
  /** The directory's instance, as recorded in the graph. */
  readonly directory: {
    readonly id: string;
    readonly vertex: string;
    readonly index: number;
    readonly epoch: number;
    readonly plugin: string;
    readonly pluginDigest: string;
  };
  readonly users: readonly string[];
  readonly path: string;
  /** The copy that was last restored into the directory (see `Instance.restores`). */
  readonly restored?: string;
  /** The mount point of the directory's disk, set while the disk is not mounted. */
  readonly unmounted?: string;
}

/**
 * A host's local record of a data directory, used to verify that the directory is still the one that holds the data.
 */
export interface DataDirectorySpec extends HeldDirectorySpec {
  /** The mount point of the directory's file system. */
  readonly mount?: string;
  /** The inode of the directory when it was last used. */
  readonly inode?: number;
  /** The directory has contained files. */
  readonly hadFiles?: true;
  /** The directory was created for this service, and is removed with the service. */
  readonly isMade?: true;
  /** The directory's file system was mounted for this service, and is unmounted when the service is removed. */
  readonly isMountPoint?: true;
  /** The directory is unused, and is retained in case its instance returns. */
  readonly rests?: true;
  /** The target of a rename in progress. After a crash, the directory is at either the old path or this path. */
  readonly next?: string;
  /** The directory is being removed, or will be removed once its disk is mounted, so it may legitimately be missing. */
  readonly leaves?: true;
}

/** A file system that this host has used for data. */
export interface DiskSpec {
  /** The mount point. */
  readonly at: string;
  readonly type: string;
}

/** A script folder whose node was removed while the folder's disk was not mounted. */
export interface StaleFolderSpec {
  readonly id: string;
  readonly namespace: string;
  readonly service: string;
  readonly item: string;
  readonly path: string;
  /** The mount point of the disk. */
  readonly mount: string;
  /** The names of the files that the ledger listed in the folder. Absent until the removal is complete. */
  readonly ownedFiles?: readonly string[];
}

export interface ObservedItem {
  readonly id: string;
  readonly phase: string;
  readonly why?: string;
  /** The problem code or wait code for `why`. */
  readonly code?: ProblemCode | `WAIT_${string}`;
  /** The suggested fix, if any. */
  readonly fix?: string;
  /** The details of `why` if a long-running program exited. */
  readonly end?: EndSpec;
  /**
   * The number of automatic restarts since the last requested start. Absent if zero, or if an older agent wrote the
   * status.
   */
  readonly restarts?: number;
  readonly since: string;
  /** The time of the first failure, if the item has been retried since. Each retry resets `since`. */
  readonly failedSince?: string;
  readonly attributes: JsonObject;
  readonly epoch: number;
  readonly revision: number;
  /** The reason why the item still runs an older generation: it is waiting for its turn in the rolling update. */
  readonly outdated?: string;
  /**
   * The long-running command in progress for the item or its dependencies. While set, the item does not count as
   * overdue.
   */
  readonly busy?: string;
  /** The `service` generation that the item was last updated to, until the item passes the minimum-uptime check. */
  readonly trial?: number;
}

/** The details of a program's exit. */
export interface EndSpec {
  /** A message such as `It ended with exit code 3`. */
  readonly how: string;
  readonly exitCode?: number;
  /** The reason why the program is not restarted. */
  readonly givenUp?: string;
  /** The last log lines before the exit, oldest first. */
  readonly log?: readonly string[];
}

/** A content-addressed package of files. */
export interface PackageRef {
  readonly namespace: string;
  readonly kind: "profile" | "template" | "plugin";
  readonly name: string;
  /** `sha256:…` over the sorted paths, modes and contents. */
  readonly digest: string;
}

/** One line of an event log. */
export interface StateEvent {
  /** `<boot>-<sequence>`. Ids are unique and increasing per host. */
  readonly id: string;
  readonly at: string;
  readonly host: string;
  readonly namespace?: string;
  readonly service?: string;
  readonly item?: string;
  /** The event type, from the agent's `EventValues`. Other versions may write other types. */
  readonly type: string;
  readonly message: string;
  readonly data?: JsonObject;
}

/** The holder of a claim, as stored in the claim's file. */
export interface ClaimHolder {
  readonly namespace: string;
  readonly service: string;
  readonly instance: string;
  readonly epoch: number;
  readonly at: string;
  /**
   * The unique id of the deploy attempt that last took the claim. An aborted attempt releases only the claims that
   * still have its id.
   */
  readonly attempt: string;
}

/** The instance and epoch that a claim belongs to. */
export type ClaimOwner = Pick<ClaimHolder, "namespace" | "service" | "instance" | "epoch">;

/** A host's description of itself. */
export interface HostSpec {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  /** The gossip endpoint: `10.0.0.1:7946`. */
  readonly gossip: string;
  /** The API endpoint for other hosts. Empty while the API is not being served. */
  readonly api: string;
  readonly mode: "system" | "user";
  readonly systemd: "system" | "user" | "none";
  readonly version: string;
  readonly formats: readonly number[];
  /** The plugin contract versions that the agent supports. If absent, the agent supports only version 1. */
  readonly contracts?: readonly number[];
  /** A combined digest of the plugins and profiles built into the agent's executable. Older agents omit it. */
  readonly brings?: string;
  /** The agent can execute operations and workflows. Older agents cannot. */
  readonly runs?: true;
  /** The agent can eject a service. Older agents would delete the service instead. */
  readonly ejects?: true;
  /** The agent takes part in a restore of the state. Older agents do not. */
  readonly mirrors?: true;
  /** Whether the agent can run the services of confined namespaces. Older agents omit the field, and ignore confinements. */
  readonly confines?: boolean;
  readonly boot: string;
  readonly facts: JsonObject;
}

/** The record of a set-aside directory: a data directory that was renamed on its host instead of being deleted. */
export interface AsideSpec {
  /** The id of the set-aside copy, which is unique on its host and is the suffix of its path. */
  readonly copy: string;
  readonly namespace: string;
  readonly service: string;
  /** The instance that the directory was created for. */
  readonly item: string;
  /** The original path. `aside` is the current path. */
  readonly path: string;
  readonly aside: string;
  /** The mount point of the directory's file system. */
  readonly mount?: string;
  /** The time at which the directory was set aside, RFC 3339. */
  readonly at: string;
  /** The agent's run-time counter, in fractional hours, when the directory was set aside. */
  readonly hours: number;
  readonly sizeBytes?: number;
  /** The directory was in use until it was set aside, and no other host had newer data for the instance. */
  readonly wasNewest?: true;
  /** The backup from which the copy was created. Such a copy was never in use. */
  readonly from?: string;
  /** The copy is being deleted. */
  readonly purging?: true;
  /** The directory is still at `path` on an unmounted disk, and will be set aside when the disk is mounted again. */
  readonly isAwaited?: true;
  /** With `isAwaited`, the directory's inode, to detect a different directory at the same path. */
  readonly inode?: number;
}

/** The list of a host's set-aside directories in shared storage. Only that host writes the document. */
export interface HostDataSpec {
  readonly aside: readonly (Omit<AsideSpec, "hours" | "mount" | "isAwaited" | "inode"> & {
    /**
     * The minimum number of hours that the agent has run since the directory was set aside. Absent while the disk is
     * unmounted or before counting starts.
     */
    readonly ageHours?: number;
    /**
     * The earliest date of deletion. Absent while the disk is unmounted, because the retention period starts when the
     * disk is mounted.
     */
    readonly until?: string;
    /** The mount point of the directory's disk, set while the disk is not mounted. */
    readonly unmounted?: string;
  })[];
}

/** The desired state of a host, as set by an administrator. */
export interface HostWantedSpec {
  readonly labels: Readonly<Record<string, string>>;
  /** No new instances are placed on the host. */
  readonly cordoned: boolean;
  /** The host's instances are moved to other hosts. */
  readonly drained: boolean;
  /** The host was declared lost and will not return, so its instances are replaced elsewhere. */
  readonly lost?: boolean;
}

/**
 * The record of a host's outage. Every other host detects the outage, and this document ensures that only one host
 * records the event.
 */
export interface AbsenceSpec {
  /** The host's last heartbeat before the outage, which identifies the outage. */
  readonly heartbeat: string;
  readonly isBack?: true;
  /** The event has been written. If absent, the host that was to write the event may have crashed. */
  readonly isTold?: true;
}

/** The stored record of a join token. It contains only a hash of the secret, so it cannot be used to join. */
export interface TokenSpec {
  readonly id: string;
  readonly secretHash: string;
  readonly createdMs: number;
  readonly expiresMs: number;
  readonly isSingleUse: boolean;
  /** The creator of the token. */
  readonly by: string;
  readonly isRevoked: boolean;
  readonly revokedMs?: number;
  /** The hosts that joined with the token. */
  readonly uses: readonly { readonly host: string; readonly atMs: number }[];
}

/** A secret in shared storage: the ciphertext, and the hosts that can decrypt it. */
export interface SecretSpec {
  readonly sealed: JsonObject;
  /** The hosts that can decrypt the secret, each with the fingerprint of the certificate used for encryption. */
  readonly to: Readonly<Record<string, string>>;
  /** The hosts that are allowed to have the secret. If absent, all hosts are allowed. */
  readonly only?: readonly string[];
  /** The time at which the secret was set, RFC 3339. `by` is the author. */
  readonly at: string;
  readonly by: string;
  /** The service whose deploy set the value. Absent after `secret set`. */
  readonly service?: string;
  /** The processes that were running with an earlier value when the secret was set, by service. */
  readonly readers?: Readonly<Record<string, readonly string[]>>;
}

export interface SecretRef {
  readonly namespace: string;
  readonly name: string;
}

/**
 * The mutual TLS data of a service: one certificate authority per node, and the client certificates that each authority
 * has issued.
 */
export interface TrustedSpec {
  /** By node name. */
  readonly nodes: Readonly<Record<string, TrustedNodeSpec>>;
}

/** The certificate authority of one node. */
export interface TrustedNodeSpec {
  /** PEM. */
  readonly certificate: string;
  /** The encrypted private key. `to` lists the hosts that can decrypt it, as in `SecretSpec`. */
  readonly sealed: JsonObject;
  readonly to: Readonly<Record<string, string>>;
  /** The issued client certificates, by serial number. Each certificate is recorded before it is handed out. */
  readonly issued: Readonly<Record<string, IssuedSpec>>;
}

/** An issued client certificate. */
export interface IssuedSpec {
  readonly service: string;
  /** The relationship that uses the certificate: `web-0.connection.0`. */
  readonly connection: string;
  readonly host: string;
  /** The expiry time, RFC 3339. */
  readonly until: string;
}

/** The certificate whose public key is used to encrypt secrets for a host. Only that host writes the document. */
export interface SealSpec {
  /** PEM. */
  readonly certificate: string;
}

/** One line of the audit log: the caller, the operation and its outcome. */
export interface AuditEntry {
  /** RFC 3339. */
  readonly at: string;
  /** The host that received the request. */
  readonly host: string;
  /** The caller, such as `admin:root`, `host:alpha` or `nobody`. */
  readonly who: string;
  /** `socket`, or the address of the peer. */
  readonly from: string;
  /** The name of the API operation. */
  readonly what: string;
  readonly subject?: string;
  readonly outcome: "done" | "refused" | "failed";
  /** The problem code, if the operation was refused or failed. */
  readonly code?: string;
  /** Further facts about the subject, such as a context's role or the command of `exec`. Never a secret's or input's value. */
  readonly details?: Readonly<Record<string, string>>;
}

/** Whether a user made the request, rather than a program or an automatic rollback. Deletions are excluded. */
export function isUserRequest({ asked, rolledBack, deleting }: ServiceSpec): boolean {
  // Versions without `isProposed` recorded a reason only for requests from programs.
  const isProposed = asked.isProposed ?? asked.why !== undefined;
  return !isProposed && !rolledBack && !deleting;
}
