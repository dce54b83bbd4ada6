import type { ServiceRef } from "../../../../base/mod.ts";
import type { Asking } from "../../../runtime/context/progress.ts";
import type { DeployAnswer } from "../../../engine/deploy/requests.ts";
import type { BackupResult } from "../../../runtime/members/upkeep_requests.ts";

/** The backups of one directory by one policy. Times are RFC 3339. */
export interface BackupView {
  readonly ref: ServiceRef;
  readonly directory: string;
  readonly policy: string;
  readonly host: string;
  readonly to: string;
  readonly schedule: string;
  /** Names of the backups that there were after the last one, oldest first. */
  readonly kept: readonly string[];
  readonly last?: string;
  readonly tool?: string;
  readonly tookMs?: number;
  readonly next?: string;
  /** When a trial restore has succeeded last. */
  readonly tried?: string;
  /** Why the last attempt has failed. */
  readonly why?: string;
  /** A fault of the repository that the last successful backup found. */
  readonly warning?: string;
  /** The cause of the current backup's wait. */
  readonly waitsFor?: string;
  /** They are on the file system of the data, and are lost with it. */
  readonly isOnSameDisk?: true;
}

export interface BackupOptions {
  /** Any text, the same each time: it is asked again while the answer says `underway`. */
  readonly id: string;
  /** All that a policy names where absent. */
  readonly directory?: string;
  /** Where absent, all policies make a backup, and the first one is read from. */
  readonly policy?: string;
  /** Which one is read: a name, or `latest`. */
  readonly backup?: string;
  /** The host that reads it, by id or name; that of the directory where absent. */
  readonly to?: string;
  /** Makes the backup even if the repository lacks the earlier backups. */
  readonly newRepository?: boolean;
}

export interface BackupOutcome {
  readonly underway?: true;
  /** With `underway`: the hosts that are waiting, and the cause of each wait. */
  readonly waits?: readonly { readonly host: string; readonly waitsFor: string }[];
  readonly results: readonly BackupResult[];
  /** Of a restore. */
  readonly change?: DeployAnswer;
}

/** What an agent does with the backups of Backup policies. */
export interface BackupUseCases {
  list(filter: { readonly namespace?: string; readonly service?: string }): Promise<BackupView[]>;
  make(ref: ServiceRef, options: BackupOptions & Asking): Promise<BackupOutcome>;
  /** Restores a backup beside the directory, checks it, and deletes that copy. The service runs on. */
  trial(ref: ServiceRef, options: BackupOptions): Promise<BackupOutcome>;
  /** Puts a backup in the place of the directory, whose data is set aside. */
  restore(ref: ServiceRef, options: BackupOptions & Asking): Promise<BackupOutcome>;
}
