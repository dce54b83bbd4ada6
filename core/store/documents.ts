import type { Json, JsonObject, ProblemCode } from "../base/mod.ts";
import type { Clout } from "../clout/mod.ts";

/** The format that this version writes. */
export const stateFormat = 1;

/** The envelope of every document. `Spec` is plain data. */
export interface StateDocument<Spec> {
  readonly format: number;
  readonly kind: string;
  /** 1 for the first; each write makes the next. */
  readonly generation: number;
  /** Raised by takeovers; a writer with a lower one is refused. */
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

/** What was asked for a service. */
export interface ServiceSpec {
  readonly template: PackageRef & { readonly entry: string };
  /** Inputs as given, before defaults, in TOSCA's own YAML form. */
  readonly inputs: JsonObject;
  /** Digest of each plugin that the service is pinned to, by name. */
  readonly plugins: Readonly<Record<string, string>>;
  /** How many instances of a node there are to be, in place of what the template says, by node template. */
  readonly scale?: Readonly<Record<string, number>>;
  /** How instances change, in place of what the template's Update policies say. */
  readonly update?: Partial<UpdateSpec>;
  /** Set where this is what was asked before an update that failed. */
  readonly rolledBack?: {
    /** The generation of the graph that failed. */
    readonly from: number;
    readonly item: string;
    readonly why: string;
    /** It was a restart: template and inputs are the same, and those whose turn had not come were left as they ran. */
    readonly isRestart?: true;
  };
  /** Set when deletion was asked; the service goes when every host has acknowledged. */
  readonly deleting?: true;
  /** With `deleting`: its hosts leave what they have of it as it runs. Whoever completes the deletion has to know. */
  readonly ejects?: true;
  readonly asked: AskedSpec;
}

/** When something was asked for a service, RFC 3339, and by whom. */
export interface AskedSpec {
  readonly at: string;
  readonly by: string;
  /** The reason that an instance gave. */
  readonly why?: string;
  /** A program of a service has asked for it. */
  readonly isProposed?: true;
  /** Of a rollback: the request that it has restored. */
  readonly rollbackTo?: number;
  /** Set where the service is a child of another. */
  readonly parent?: ParentSpec;
  /** An earlier template let its programs have child services: there may be some, though this one lets them have none. */
  readonly hadChildren?: true;
  /** Of each input that instances may change: its latest changes, oldest first. */
  readonly inputs?: Readonly<Record<string, readonly InputChange[]>>;
}

/** The service that a child service belongs to: a program of it has deployed the child, and the child is deleted with it. */
export interface ParentSpec {
  /** Its name; it is in the same namespace. */
  readonly service: string;
  /** The instance that has deployed the child first: `shop/operator-0`. */
  readonly by: string;
  /** What programs of the parent have asked for last. A person may have changed the child since. */
  readonly wish: ChildWish;
  /** The latest changes by programs of the parent, oldest first. */
  readonly changes: readonly InputChange[];
}

/** What a child service is to be. */
export interface ChildWish {
  /** The name under which the template was registered, and what that meant then. */
  readonly template: string;
  readonly digest: string;
  readonly inputs: JsonObject;
}

/** How an input came to a value. */
export interface InputChange {
  readonly at: string;
  readonly by: string;
  readonly from: Json;
  readonly to: Json;
  /** An instance of the service has asked for it. */
  readonly isProposed?: true;
  /** It came with the end of an update that had failed. */
  readonly isRolledBack?: true;
}

/** How the instances of a node change while the others go on. */
export interface UpdateSpec {
  /** How many at a time. */
  readonly parallel: number;
  /** How long to wait between one that is ready and the next. */
  readonly pauseMs: number;
  /** How long one has to run without an end before it counts as changed. */
  readonly minUptimeMs: number;
  /** Whether what was asked before is taken up again where one of them fails. */
  readonly rollback: boolean;
}

/**
 * The desired graph: the compiled service and its instances with places and claims.
 *
 * `instances` is the plan's own type, kept opaque here: rooms below `plan/` do not look inside.
 */
export interface GraphSpec<Instances = readonly JsonObject[]> {
  /** The generation of the `service` document that this graph was made from. */
  readonly serviceGeneration: number;
  readonly clout: Clout;
  readonly instances: Instances;
  /** Digests of the profiles that agents had brought when it was made, by name. */
  readonly profiles?: Readonly<Record<string, string>>;
  /** The `service` generation that was ready last: it is taken up again where the update to this one fails. */
  readonly previous?: number;
  /** The `service` generation whose update continues, where a program has asked for something else in the middle of it. */
  readonly trial?: number;
  /** The last generation of a service that is gone: only a store sees it, and then removes what is left. */
  readonly isRemoved?: true;
}

/** What one host observes of one service; written by that host alone. */
export interface ObservedSpec {
  /** The graph generation that the host has acted on to the end. */
  readonly acted: number;
  readonly items: readonly ObservedItem[];
  /** Instance ids (with epoch) whose removal the host has completed. */
  readonly removed: readonly { readonly id: string; readonly epoch: number }[];
  /** The directories here that the service may have written to. It is told before anything is started that writes there. */
  readonly holds?: readonly HoldSpec[];
  /**
   * Copies here that are about to stop, or to start again, each with a number that tells this time from any other: `web-2@81234`. Who
   * sends work to them leaves them out, and says so.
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

/** What the instances of a service on one host tell of themselves; written by that host alone. */
export interface ReportedSpec {
  /** By instance. */
  readonly attributes: Readonly<Record<string, JsonObject>>;
}

/** What one host knows of the jobs of a service that it has run; written by that host alone. */
export interface JobsSpec {
  /** By instance. */
  readonly jobs: Readonly<Record<string, JobSpec>>;
}

export interface JobSpec {
  /** Of the instance, when the host had it last. */
  readonly epoch: number;
  readonly schedule: string;
  /** The version that the host has, or is about to have. */
  readonly version: string;
  /** Since when its host has it, RFC 3339. */
  readonly at: string;
  /** Runs that were due until then are not owed any more, RFC 3339; absent while the job is stopped. */
  readonly since?: string;
  /** By which time zone the host reads schedules that name none. */
  readonly zone: string;
  /** The version of the job that a run has ended with success of. */
  readonly done?: string;
  /** The run that is being started, until it is seen. */
  readonly begins?: BeginningRun;
  /** Oldest first. */
  readonly runs: readonly JobRunSpec[];
}

/** Why a run begins. */
export interface BeginningRun {
  /** `schedule`, `deploy`, or who has asked for it. */
  readonly by: string;
  /** The request that it carries out. */
  readonly request?: string;
  readonly due?: string;
  /** How many more were due by then, and were left out. */
  readonly leftOut?: number;
  /** The run that was cut off, and that this one repeats. */
  readonly repeats?: number;
}

export interface JobRunSpec extends BeginningRun {
  readonly number: number;
  /** What its service manager calls it. */
  readonly invocation?: string;
  readonly version: string;
  /** The boot of its host. */
  readonly boot: string;
  readonly begun: string;
  readonly ended?: string;
  readonly result: "running" | "succeeded" | "failed" | "canceled" | "interrupted";
  readonly exit?: number;
  readonly signal?: string;
  /** A sentence, where there is more to say than that. */
  readonly why?: string;
  /** Who has asked for its end. */
  readonly canceledBy?: string;
}

/** What people ask of the jobs of a service: only what is still to be done. */
export interface JobRequestsSpec {
  readonly requests: readonly JobRequestSpec[];
}

export interface JobRequestSpec {
  readonly id: string;
  readonly item: string;
  /** A run to cancel; else one is to begin. */
  readonly cancel?: number;
  readonly by: string;
  readonly at: string;
}

/** A directory on a host that instances may have written to. */
export interface HoldSpec {
  /** What the graph said of its instance. */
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
  /** What has taken the place of its content last (see `Instance.restores`). */
  readonly restored?: string;
  /** Where its disk belongs, while that is not mounted. */
  readonly unmounted?: string;
}

/** What a host knows of such a directory, to tell whether it still is the one that was written to. */
export interface MarkSpec extends HoldSpec {
  /** Where the file system is mounted that it is on. */
  readonly mount?: string;
  /** Of the directory that was used last. */
  readonly inode?: number;
  /** There was something in it. */
  readonly hadFiles?: true;
  /** It was made for this service, and goes with it. */
  readonly isMade?: true;
  /** Its file system was mounted for this service, and is unmounted with it. */
  readonly isMountPoint?: true;
  /** Nothing uses it now, and it waits for its user to come back. */
  readonly rests?: true;
  /** It is being renamed to this path: whoever was killed meanwhile finds it at one of the two. */
  readonly next?: string;
  /** It is being taken away, as nothing wants it here any more, or will be once its disk is mounted: nothing may be there then. */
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
  /** The code of `why`: of a problem, or of what it waits for. */
  readonly code?: ProblemCode | `WAIT_${string}`;
  /** What to do about that, where whoever has found it could say. */
  readonly fix?: string;
  /** `why` in parts, where something has ended that was to run on. */
  readonly end?: EndSpec;
  /** How often it was started again since that was asked last; absent where it was not, or an older agent has written this. */
  readonly restarts?: number;
  readonly since: string;
  /** Since when it fails, where it was tried again since: `since` is renewed then. */
  readonly failedSince?: string;
  readonly attributes: JsonObject;
  readonly epoch: number;
  readonly revision: number;
  /** Why it still is as an older generation wanted it: its turn in the update has not come. */
  readonly outdated?: string;
  /** Which command is under way for it, or for what it needs, that takes long: nobody takes it for late. */
  readonly busy?: string;
  /** The `service` generation that it was changed for last, until it has shown that it stays up. */
  readonly trial?: number;
}

/** How a program has ended. */
export interface EndSpec {
  /** In a sentence, such as `It ended with exit code 3`. */
  readonly how: string;
  readonly exitCode?: number;
  /** Why it is not started again. */
  readonly givenUp?: string;
  /** The last lines that it wrote before that, oldest first. */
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
  /** Unique and increasing for its host: `<boot>-<sequence>`. */
  readonly id: string;
  readonly at: string;
  readonly host: string;
  readonly namespace?: string;
  readonly service?: string;
  readonly item?: string;
  /** What happened, in a word of a closed list (`EventValues` of the agent); another version may have others. */
  readonly type: string;
  readonly message: string;
  readonly data?: JsonObject;
}

/** What a claim file says. */
export interface ClaimHolder {
  readonly namespace: string;
  readonly service: string;
  readonly instance: string;
  readonly epoch: number;
  readonly at: string;
  /** Which of several attempts at the same took it last (unique): who gives up frees what is still its own. */
  readonly attempt: string;
}

/** The instance, in one of its epochs, that a claim is for. */
export type ClaimOwner = Pick<ClaimHolder, "namespace" | "service" | "instance" | "epoch">;

/** What a host says of itself. */
export interface HostSpec {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  /** Where its gossip is reached: `10.0.0.1:7946`. */
  readonly gossip: string;
  /** Where its API is reached by other hosts; empty while nothing serves it. */
  readonly api: string;
  readonly mode: "system" | "user";
  readonly systemd: "system" | "user" | "none";
  readonly version: string;
  readonly formats: readonly number[];
  /** The versions of the contract with plugins that its agent knows; versions before this was written know the first alone. */
  readonly contracts?: readonly number[];
  /** One digest of the plugins and profiles that come with its executable; versions before this was written say none. */
  readonly brings?: string;
  /** Its agent does its part of runs; versions before this was written have none. */
  readonly runs?: true;
  /** Its agent lets go of what is ejected; versions before this was written would delete it. */
  readonly ejects?: true;
  /** Its agent takes part in a restore of the state. Released agents do not. */
  readonly mirrors?: true;
  readonly boot: string;
  readonly facts: JsonObject;
}

/** A directory that a service has written to, kept on its host under another name. */
export interface AsideSpec {
  /** Names it among all of its host, and is the end of its path. */
  readonly copy: string;
  readonly namespace: string;
  readonly service: string;
  /** The instance that it was made for. */
  readonly item: string;
  /** Where it was, and where it is. */
  readonly path: string;
  readonly aside: string;
  /** Where the file system is mounted that it is on. */
  readonly mount?: string;
  /** When that was, RFC 3339. */
  readonly at: string;
  /** For how many hours its host's agent had run by then, with the part of an hour. */
  readonly hours: number;
  readonly sizeBytes?: number;
  /** The service used it until then: no other host had newer data of this instance. */
  readonly wasNewest?: true;
  /** The backup that it was made of; nothing was in use then. */
  readonly from?: string;
  /** It is being deleted. */
  readonly purging?: true;
  /** It still is at `path`, on a disk that is not mounted: it is set aside once that is back. */
  readonly isAwaited?: true;
  /** Of a directory that is awaited: what is there in the end may be another one. */
  readonly inode?: number;
}

/** What a host has set aside; written by that host alone. */
export interface HostDataSpec {
  readonly aside: readonly (Omit<AsideSpec, "hours" | "mount" | "isAwaited" | "inode"> & {
    /** For how many hours the agent has run since, at least. Absent while its disk is awaited, or nothing has counted yet. */
    readonly ageHours?: number;
    /** The day on which it is deleted at the earliest. Absent while its disk is awaited: the days count from then on. */
    readonly until?: string;
    /** Where its disk belongs, while that is not mounted. */
    readonly unmounted?: string;
  })[];
}

/** What an administrator wants of a host; written by whoever administers it. */
export interface HostWantedSpec {
  readonly labels: Readonly<Record<string, string>>;
  /** Nothing new is placed on it. */
  readonly cordoned: boolean;
  /** What is placed on it is moved away. */
  readonly drained: boolean;
  /** It will not come back: what was on it is somewhere else by now. */
  readonly lost?: boolean;
}

/** What other hosts have told of one that was down: each of them finds the same, and one tells it. */
export interface AbsenceSpec {
  /** Its last heartbeat before: one absence is told from the next by it. */
  readonly heartbeat: string;
  readonly isBack?: true;
  /** The event is written. Where it is not, whoever was to write it may have died over it. */
  readonly isTold?: true;
}

/** What the state keeps of a join token: never what would let anybody join. */
export interface TokenSpec {
  readonly id: string;
  readonly secretHash: string;
  readonly createdMs: number;
  readonly expiresMs: number;
  readonly isSingleUse: boolean;
  /** Who made it. */
  readonly by: string;
  readonly isRevoked: boolean;
  readonly revokedMs?: number;
  /** Hosts that have joined by it. */
  readonly uses: readonly { readonly host: string; readonly atMs: number }[];
}

/** A secret as it lies where everybody reads: ciphertext, and who can open it. */
export interface SecretSpec {
  readonly sealed: JsonObject;
  /** Hosts that can open it, with the fingerprint of the certificate that it was sealed to. */
  readonly to: Readonly<Record<string, string>>;
  /** Hosts that may have it; all where absent. */
  readonly only?: readonly string[];
  /** When it was set, RFC 3339, and by whom. */
  readonly at: string;
  readonly by: string;
  /** By service: the processes that had started with an earlier value when it was set. */
  readonly readers?: Readonly<Record<string, readonly string[]>>;
}

/** A secret's name in the state. */
export interface SecretRef {
  readonly namespace: string;
  readonly name: string;
}

/**
 * What other programs prove to the nodes of one service that they may connect: of each node an authority of its own, and the
 * certificates that it has issued.
 */
export interface TrustedSpec {
  /** By the name of the node. */
  readonly nodes: Readonly<Record<string, TrustedNodeSpec>>;
}

/** The authority of one node. */
export interface TrustedNodeSpec {
  /** PEM. */
  readonly certificate: string;
  /** Its private key: ciphertext, and who can open it, as with a secret. */
  readonly sealed: JsonObject;
  readonly to: Readonly<Record<string, string>>;
  /** The certificates of those that connect, by serial number; each is here before anybody has it. */
  readonly issued: Readonly<Record<string, IssuedSpec>>;
}

/** A certificate of a program that connects. */
export interface IssuedSpec {
  readonly service: string;
  /** The relationship that it is for: `web-0.connection.0`. */
  readonly connection: string;
  readonly host: string;
  /** RFC 3339. */
  readonly until: string;
}

/** The certified key that secrets are sealed to for a host; written by that host alone. */
export interface SealSpec {
  /** PEM. */
  readonly certificate: string;
}

/** Who did what, from where, and how it ended: one line of the audit log. */
export interface AuditEntry {
  /** RFC 3339. */
  readonly at: string;
  /** The host that was asked. */
  readonly host: string;
  /** `admin:root`, `host:alpha`, `nobody`. */
  readonly who: string;
  /** `socket`, or the address of the peer. */
  readonly from: string;
  /** The name of the operation, as the API has it. */
  readonly what: string;
  readonly subject?: string;
  readonly outcome: "done" | "refused" | "failed";
  /** The problem's code where it was not done. */
  readonly code?: string;
}
