/** When and where a host backs up the shared state. */
export interface StateBackupSchedule {
  /** An absolute path on that host. */
  readonly to: string;
  /** A calendar expression, as in a `Backup` policy. */
  readonly schedule: string;
  readonly keep: number;
}

export interface StateBackupView extends StateBackupSchedule {
  readonly host: string;
  /** The path and the time of the newest backup. */
  readonly last?: { readonly path: string; readonly at: string };
  readonly next?: string;
  /** The reason for the failure of the last attempt. */
  readonly why?: string;
}

export interface StateBackupOutcome {
  readonly host: string;
  /** Absent while the backup is in progress. The client then repeats the request with the same id. */
  readonly path?: string;
}

/** Backups of the shared state. The host that receives a request makes the backups. */
export interface StateBackupUseCases {
  list(): Promise<StateBackupView[]>;
  create(request: { readonly id: string; readonly to: string }): Promise<StateBackupOutcome>;
  /** Sets or replaces this host's schedule. */
  schedule(schedule: StateBackupSchedule): Promise<StateBackupView>;
  unschedule(host: string): Promise<void>;
}
