/** The schema of a namespace's confinement. See `docs/design/confinement.md`. */

/** Each quota limits the reservations in the whole cluster, and the real use on each host. */
export interface Quotas {
  readonly memoryBytes?: number;
  readonly cpus?: number;
  /** Processes and threads. */
  readonly tasks?: number;
}

/** The host resources that the services of a confined namespace may use. */
export interface ConfinementGrants {
  /** The host ports that a template may name, inclusive. If absent, templates get only allocated ports. */
  readonly ports?: { readonly from: number; readonly to: number };
  /** The repositories that a Backup policy may write to. */
  readonly backupPlaces: readonly string[];
  /** The DNS names that a Certificate may have. `*.example.org` grants all names below `example.org`. */
  readonly certificateNames: readonly string[];
  /** The directories in which each service may have shared volumes, in a folder of its own. */
  readonly shares?: readonly string[];
  readonly quotas?: Quotas;
}

export interface ConfinementSpec extends ConfinementGrants {
  /**
   * In the stage `checking`, the rules already bind new requests, but the existing services have not been verified, so deployers are
   * still refused.
   */
  readonly stage: "checking" | "confined" | "unconfined";
  /** The time (RFC 3339) and author of the last change. */
  readonly at: string;
  readonly by: string;
}
