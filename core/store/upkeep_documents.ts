/** The documents by which a cluster looks after itself. Times are RFC 3339. */
import type { JsonObject, ServiceRef } from "../base/mod.ts";

/** Which services a folder has deployed. */
export interface FolderSpec {
  /** By `NAMESPACE/NAME`: when the request was made that the folder has left; empty until it is deployed. */
  readonly services: Readonly<Record<string, string>>;
  /** By `NAMESPACE/NAME`: the file that describes the service, relative to the folder. */
  readonly files?: Readonly<Record<string, string>>;
}

/** Who is told of causes. */
export interface ReceiversSpec {
  readonly receivers: readonly ReceiverSpec[];
}

/** One of `command`, `mail`, `webhook` and `webhookSecret` says how it is reached. */
export interface ReceiverSpec {
  readonly name: string;
  /** A line for the shell. */
  readonly command?: string;
  readonly mail?: readonly string[];
  readonly from?: string;
  readonly webhook?: string;
  /** A secret of the namespace `default`, whose value is the address of the webhook. */
  readonly webhookSecret?: string;
  readonly form?: "json" | "slack" | "ntfy" | "alertmanager";
  /** A secret of the namespace `default`, whose value authenticates requests to the webhook. */
  readonly tokenSecret?: string;
  /** The header that carries the token. If absent, the token is sent as `Authorization: Bearer …`. */
  readonly tokenHeader?: string;
  /** Minutes of the day, in a time zone, between which messages wait. */
  readonly quiet?: { readonly from: number; readonly to: number; readonly zone: string };
}

/** What receivers know of causes, and what they are still to be told. */
export interface AlertsSpec {
  /** By id. */
  readonly causes: Readonly<Record<string, KnownCauseSpec>>;
  /** By receiver. */
  readonly outboxes: Readonly<Record<string, OutboxSpec>>;
}

export interface KnownCauseSpec {
  readonly title: string;
  readonly since: string;
  /** How often it has come back. */
  readonly returns: number;
  readonly isGone?: true;
  /** How many messages have told of it; absent until its begin is told, and once its end is. */
  readonly told?: number;
  /** The affected nodes that receivers know of, as `SERVICE/NODE`. */
  readonly nodes?: readonly string[];
}

export interface OutboxSpec {
  /** Oldest first. */
  readonly news: readonly NewsSpec[];
  /** How many news there were before the first one here. */
  readonly passed: number;
  /** How many of those found no room, and are still to be told as a number. */
  readonly dropped?: number;
  /** Counts attempts to send, and their ends. */
  readonly serial: number;
  /** How long after the last message the next one waits. */
  readonly pauseMs: number;
  readonly sent?: string;
  /** Set from the begin of an attempt until one has succeeded. */
  readonly attempts?: { readonly count: number; readonly host: string; readonly why?: string };
}

export interface NewsSpec {
  readonly kind: "begun" | "lasts" | "ended";
  readonly cause: string;
  readonly at: string;
  readonly title: string;
  readonly lines: readonly string[];
}

/** What has failed in the upkeep, and needs a person; by a key of whoever has found it. */
export interface FailuresSpec {
  readonly failures: Readonly<Record<string, FailureSpec>>;
}

export interface FailureSpec {
  readonly kind: "backup" | "certificate" | "reboot";
  /** It counts while the service has this policy or node, and this instance. */
  readonly of?: { readonly ref: ServiceRef; readonly name: string; readonly instance?: string };
  readonly title: string;
  readonly why: string;
  readonly fix?: string;
  readonly since: string;
}

/** The schedules for backups of the shared state, by the host that makes the backups. */
export interface StateBackupsSpec {
  readonly hosts: Readonly<Record<string, StateBackupSpec>>;
}

export interface StateBackupSpec {
  readonly to: string;
  readonly schedule: string;
  readonly keep: number;
  /** The next backup is due at the first scheduled time after this one. */
  readonly since: string;
  readonly last?: { readonly path: string; readonly at: string };
  /** The reason for the failure of the last attempt. */
  readonly why?: string;
}

/** What is known of the backups of a service. A backup is named by its time: `20261225T013000Z`. */
export interface BackupsSpec {
  /** By `POLICY/DIRECTORY`. */
  readonly series: Readonly<Record<string, SeriesSpec>>;
  /** By directory: the backup that has taken its place last. */
  readonly restored?: Readonly<Record<string, { readonly backup: string; readonly at: string }>>;
}

/** The backups of one directory by one policy. */
export interface SeriesSpec {
  /** What was due until then is not owed any more. */
  readonly since: string;
  /** The backup age counts from here if no backup is newer: the record's creation, or the last run that found the directory empty. */
  readonly ageFrom?: string;
  /** This cluster's backups in the repository after the last backup, oldest first. */
  readonly kept: readonly string[];
  readonly last?: {
    readonly backup: string;
    readonly tool: string;
    /** The repository, without its password. Absent in records of earlier releases. */
    readonly to?: string;
    readonly tookMs: number;
    readonly isOnSameDisk?: true;
  };
  /** Why the last attempt has failed. */
  readonly why?: string;
  /** A fault of the repository that the last successful backup found. */
  readonly warning?: string;
  /** Set before anything is done for a backup: if its agent is killed, the next one cleans up. */
  readonly underway?: { readonly backup: string; readonly needsAfter?: true };
  /** The last trial restore that has succeeded. */
  readonly tried?: { readonly backup: string; readonly at: string; readonly tookMs: number };
}

/** The hosts that use a backup repository or wait for one, in order. */
export interface BackupQueueSpec {
  readonly claims: readonly BackupClaimSpec[];
}

export interface BackupClaimSpec {
  readonly id: string;
  readonly host: string;
  readonly ref: ServiceRef;
  readonly policy: string;
  readonly purpose: "backup" | "trial" | "restore";
  /** The policy's `to`, without its password. */
  readonly repository: string;
  /** The backup stops programs of the service. */
  readonly stops?: true;
  /** The claim is granted at once, and only delays later claims. */
  readonly skipsQueue?: true;
  /** The cause of a wait that occurs after the claim was granted. */
  readonly waitsFor?: string;
}

/** A round of reboots, one host after the other. Each host does its own turn, and writes here how far it is. */
export interface RebootSpec {
  readonly id: string;
  readonly at: string;
  readonly by: string;
  /** A line for the shell, for each host once it is drained. */
  readonly run?: string;
  /** Only hosts reboot that need it. */
  readonly ifNeeded?: true;
  /** Instances with data move with their data. */
  readonly withData?: true;
  /** How long each stage may take. */
  readonly waitMs: number;
  /** What was not well before, and is not waited for: `service shop`, `host beta`. */
  readonly unwell: readonly string[];
  readonly hosts: readonly RebootTurnSpec[];
  readonly state: "running" | "done" | "stopped" | "canceled";
  /** Why it has stopped. */
  readonly why?: string;
}

export interface RebootTurnSpec {
  readonly host: string;
  readonly stage: "waiting" | "draining" | "running" | "rebooting" | "returning" | "done";
  /** What was wanted of the host before its drain: it gets that back. */
  readonly before?: { readonly cordoned: boolean; readonly drained: boolean };
  /** The boot that is to end. */
  readonly boot?: string;
  /** What it waits for; in the end, what has come of it. */
  readonly note?: string;
}

/** A private key with its certificate: of a Certificate node, of the authority for those, or of an account, which has none. */
export interface KeySpec {
  /** The key: ciphertext, and who can open it, as with a secret. */
  readonly sealed: JsonObject;
  readonly to: Readonly<Record<string, string>>;
  /** PEM. */
  readonly certificate?: string;
  readonly served?: ServedSpec;
  /** Set if this is the key of an ACME order, which a later attempt can resume. */
  readonly order?: {
    readonly url: string;
    /** Fingerprint of the certificate that the order replaces. */
    readonly replaces: string;
    readonly expires: string;
  };
}

/** What else is known of the certificate of a node. */
export interface ServedSpec {
  /** The node that it was issued for last; others of its namespace may ask for the same. */
  readonly ref: ServiceRef;
  readonly node: string;
  /** The ACME server that it is to be of. */
  readonly acme?: string;
  /** PEM. */
  readonly issuers: string;
  readonly issued: string;
  readonly renewals: number;
  /** It is of the cluster's own authority, until that server has issued one. */
  readonly isStandIn?: true;
  /** A user has requested a renewal. */
  readonly isRenewalRequested?: true;
  /** ACME Renewal Information (RFC 9773): the next check, and the suggested renewal time. */
  readonly renewalInfo?: { readonly next: string; readonly renew?: string };
  /** Set from the begin of an order until one has succeeded: no host begins another before `next`. */
  readonly attempts?: {
    readonly count: number;
    readonly next: string;
    /** A digest of how the template has asked for it. */
    readonly asked: string;
    readonly why?: string;
    /** The length of the backoff that ends at `next`. */
    readonly pauseMs?: number;
    /** The server's `Retry-After`. Neither a corrected template nor a user's request overrides it. */
    readonly notBefore?: string;
  };
}

/** The last rotation of the authority that hosts know each other by. Its key is never in the state. */
export interface RotationSpec {
  /** Of the new authority's certificate. */
  readonly fingerprint: string;
  /** Each stage is complete on all hosts before the next is written. */
  readonly stage: "add" | "use" | "drop" | "done";
}
