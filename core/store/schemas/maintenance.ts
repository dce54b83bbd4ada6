/** The schemas of the maintenance documents: alerts, backups, reboots and certificates. Times are RFC 3339. */
import type { JsonObject, ServiceRef, WithParts } from "../../base/mod.ts";

/** The services that were deployed from a folder. */
export interface FolderSpec {
  /**
   * By `NAMESPACE/NAME`: the time of the folder's latest request for the service, or an empty string before the first
   * deploy.
   */
  readonly services: Readonly<Record<string, string>>;
  /** By `NAMESPACE/NAME`: the file that describes the service, relative to the folder. */
  readonly files?: Readonly<Record<string, string>>;
}

/** The receivers of alerts. */
export interface ReceiversSpec {
  readonly receivers: readonly ReceiverSpec[];
}

/** An alert receiver. One of `command`, `mail`, `webhook` and `webhookSecret` selects the delivery method. */
export interface ReceiverSpec {
  readonly name: string;
  /** Limits the alerts to those that a viewer of this namespace sees. */
  readonly namespace?: string;
  /** A shell command line. */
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
  /** Quiet hours, during which notifications are delayed. `from` and `to` are minutes since midnight in `zone`. */
  readonly quiet?: { readonly from: number; readonly to: number; readonly zone: string };
}

/** The alerting state: the known causes of failures, and the pending notifications. */
export interface AlertsSpec {
  /** By cause id. */
  readonly causes: Readonly<Record<string, KnownCauseSpec>>;
  /** By receiver name. */
  readonly outboxes: Readonly<Record<string, OutboxSpec>>;
}

export interface KnownCauseSpec {
  readonly title: string;
  readonly since: string;
  /** The number of times that the alert's cause has ended and occurred again. */
  readonly returns: number;
  readonly isGone?: true;
  /**
   * The number of notifications sent about the cause. Absent before the first notification and after the resolution is
   * sent.
   */
  readonly told?: number;
  /** The affected nodes that receivers know of, as `SERVICE/NODE`. */
  readonly nodes?: readonly string[];
}

export interface OutboxSpec {
  /** The pending notifications, oldest first. */
  readonly news: readonly NotificationSpec[];
  /** The number of notifications that preceded the first entry of `news`. */
  readonly passed: number;
  /** The number of notifications that were dropped because the outbox was full. The receiver gets only this count. */
  readonly dropped?: number;
  /** Incremented at the start and at the end of each delivery attempt. */
  readonly serial: number;
  /** The minimum delay between the last message and the next message. */
  readonly pauseMs: number;
  readonly sent?: string;
  /** Set from the start of a delivery attempt until an attempt succeeds. */
  readonly attempts?: { readonly count: number; readonly host: string; readonly why?: string };
}

export interface NotificationSpec {
  readonly kind: "begun" | "lasts" | "ended";
  readonly cause: string;
  readonly at: string;
  readonly title: string;
  readonly lines: readonly string[];
}

/** Failed maintenance tasks that need an administrator, under keys that the reporting feature chooses. */
export interface FailuresSpec {
  readonly failures: Readonly<Record<string, FailureSpec>>;
}

export interface FailureSpec extends WithParts {
  readonly kind:
    | "backup"
    | "certificate"
    | "reboot"
    | "site"
    | "path"
    | "disk"
    | "memory"
    | "heal"
    | "data"
    | "tasks";
  /** The host that has observed the failure. The failure applies only while that host is up. */
  readonly host?: string;
  /** For `heal`: the name of the host whose brick is behind, if that is known. */
  readonly subjectHost?: string;
  /** A sentence about services of any namespace, which a caller with limited namespaces may not read. */
  readonly details?: string;
  /** The failure applies only while the service still has this policy or node, and this instance. */
  readonly of?: { readonly ref: ServiceRef; readonly name: string; readonly instance?: string };
  /** For `path`, `disk` and `certificate`: the services that the failure degrades. */
  readonly services?: readonly ServiceRef[];
  /** The host gets no new instances. */
  readonly blocksPlacement?: true;
  /** For `site` and `certificate`: the service's sites that do not work. An older agent does not record them. */
  readonly urls?: readonly string[];
  /** A probe has found the failure without knowing its cause, so the other failures are shown first. */
  readonly isSymptom?: true;
  /** For a symptom: the host at the other end of the path. */
  readonly peer?: string;
  readonly title: string;
  readonly why: string;
  readonly fix?: string;
  readonly since: string;
}

/** The packet paths of a service that its template does not require. */
export interface PathsSpec {
  /** The names of the paths that have worked, oldest first. */
  readonly passed: readonly string[];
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
  /** The mount point of the file system that has the last backup. */
  readonly mount?: string;
  /** The reason for the failure of the last attempt. */
  readonly why?: string;
  /** The time of the next attempt after a failure. */
  readonly retryAt?: string;
}

/** The backup status of a service. A backup is named after its time: `20261225T013000Z`. */
export interface BackupsSpec {
  /** By `POLICY/DIRECTORY`. */
  readonly series: Readonly<Record<string, SeriesSpec>>;
  /** The backup that was last restored, by directory. `key` is the restore's value of `Instance.restores`, which older versions did not record. */
  readonly restored?: Readonly<
    Record<string, { readonly backup: string; readonly at: string; readonly key?: string }>
  >;
  /** By shared volume: the last restore (`Instance.restoring`) that has begun to rename its copy into place. */
  readonly replacing?: Readonly<Record<string, string>>;
}

/** The backups of one directory by one policy. */
export interface SeriesSpec {
  /** Backups that were due up to this time need no catch-up. */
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
  /** The reason why the last attempt failed. */
  readonly why?: string;
  /** A fault of the repository that the last successful backup found. */
  readonly warning?: string;
  /** Set before a backup starts, so that the agent can clean up after a crash. Earlier releases omit `host`. */
  readonly underway?: {
    readonly backup: string;
    readonly needsAfter?: true;
    readonly host?: string;
  };
  /** The last successful test restore. */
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
  /** The backup destination (`to` in the Backup policy), without its password. */
  readonly repository: string;
  /** The backup stops programs of the service. */
  readonly stops?: true;
  /** The claim is granted at once, and only delays later claims. */
  readonly skipsQueue?: true;
  /** The cause of a wait that occurs after the claim was granted. */
  readonly waitsFor?: string;
}

/** A rolling reboot of hosts. Each host performs its own reboot and records its progress here. */
export interface RebootSpec {
  readonly id: string;
  readonly at: string;
  readonly by: string;
  /** A shell command that runs on each host after the host is drained. */
  readonly run?: string;
  /** Reboot only the hosts that need a reboot. */
  readonly ifNeeded?: true;
  /** Move instances together with their data. */
  readonly withData?: true;
  /** The timeout of each stage. */
  readonly waitMs: number;
  /** The services and hosts that were already unhealthy and are not waited for: `service shop`, `host beta`. */
  readonly unwell: readonly string[];
  readonly hosts: readonly RebootTurnSpec[];
  readonly state: "running" | "done" | "stopped" | "canceled";
  /** The reason why the rolling reboot stopped. */
  readonly why?: string;
}

export interface RebootTurnSpec {
  readonly host: string;
  readonly stage: "waiting" | "draining" | "running" | "rebooting" | "returning" | "done";
  /** The host's desired state before the drain, which is restored afterwards. */
  readonly before?: { readonly cordoned: boolean; readonly drained: boolean };
  /** The host's boot id before the reboot. */
  readonly boot?: string;
  /** The reason for the current wait, or the final result. */
  readonly note?: string;
}

/**
 * A private key with its certificate, for a Certificate node or its certificate authority. An ACME account key has no
 * certificate.
 */
export interface KeySpec {
  /** The encrypted private key. `to` lists the hosts that can decrypt it, as in `SecretSpec`. */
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

/** The issuance and renewal status of a node's certificate. */
export interface ServedSpec {
  /**
   * The service and node for which the certificate was last issued. Other nodes in the namespace may share the
   * certificate.
   */
  readonly ref: ServiceRef;
  readonly node: string;
  /** The ACME server that should issue the certificate. */
  readonly acme?: string;
  /** The issuer chain, PEM. */
  readonly issuers: string;
  readonly issued: string;
  readonly renewals: number;
  /**
   * A temporary certificate from the cluster's certificate authority, used until the ACME server issues a certificate.
   */
  readonly isStandIn?: true;
  /** A user has requested a renewal. */
  readonly isRenewalRequested?: true;
  /** ACME Renewal Information (RFC 9773): the next check, and the suggested renewal time. */
  readonly renewalInfo?: { readonly next: string; readonly renew?: string };
  /** Set from the start of an ACME order until an order succeeds. No host starts another order before `next`. */
  readonly attempts?: {
    readonly count: number;
    readonly next: string;
    /** A digest of the certificate's settings in the template. */
    readonly asked: string;
    readonly why?: string;
    /** The length of the backoff that ends at `next`. */
    readonly pauseMs?: number;
    /** The server's `Retry-After`. Neither a corrected template nor a user's request overrides it. */
    readonly notBefore?: string;
  };
}

/** The latest rotation of the cluster's certificate authority. The private key is never stored in shared storage. */
export interface RotationSpec {
  /** The fingerprint of the new CA certificate. */
  readonly fingerprint: string;
  /** Each stage is complete on all hosts before the next is written. */
  readonly stage: "add" | "use" | "drop" | "done";
}
