import type { ServiceRef } from "../../../base/mod.ts";

/** What agents ask of each other so that their cluster looks after itself. */
export type UpkeepRequest =
  /** A document of the upkeep has changed: it is to be read now, not within a minute. */
  | { readonly ask: "look" }
  | { readonly ask: "state" }
  /** Fails if the host cannot be rebooted. An older agent, which would leave its data in place, rejects `withData`. */
  | { readonly ask: "reboot"; readonly withData?: true }
  | { readonly ask: "challenges"; readonly challenges: Challenges }
  /** Takes a new authority (PEM), and does with it what the state says of its rotation. */
  | { readonly ask: "authority"; readonly certificate: string; readonly privateKey: string }
  | { readonly ask: "backup"; readonly task: BackupTask };

/** What a host is to answer an ACME server for a few minutes. */
export interface Challenges {
  readonly port: number;
  /** By token; null for one that is over. */
  readonly answers: Readonly<Record<string, string | null>>;
}

/** Asked again and again, with the same `id`, until the answer has results. */
export interface BackupTask {
  readonly id: string;
  /** `fetch` makes a directory of a backup, among those that the host has set aside. */
  readonly do: "make" | "trial" | "fetch";
  readonly ref: ServiceRef;
  readonly policy: string;
  readonly directories: readonly string[];
  /** A name, or `latest`. */
  readonly backup?: string;
  readonly by?: string;
  readonly newRepository?: boolean;
}

/** A backup that was made or read. */
export interface BackupResult {
  readonly directory: string;
  readonly host: string;
  readonly backup: string;
  /** When it was made, RFC 3339. */
  readonly made: string;
  readonly to: string;
  readonly tookMs: number;
  readonly isOnSameDisk?: true;
  /** A fault of the repository that did not prevent the backup. */
  readonly warning?: string;
  /** Of a trial: how much it has, and the last line of the check, where there is one. */
  readonly sizeBytes?: number;
  readonly checked?: string;
  /** Of one that was fetched. */
  readonly copy?: { readonly copy: string; readonly at: string };
}

/** Each request has its own fields of this. */
export interface UpkeepAnswer {
  /** Of `state`: the host cannot write the shared state … */
  readonly hasLostState?: boolean;
  /** … and has tried in vain to tell receivers of it. */
  readonly cannotSend?: boolean;
  readonly needsReboot?: boolean;
  readonly backups?: readonly BackupResult[];
}
