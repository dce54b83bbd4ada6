/** The records of data directories, their disks, and set-aside copies. */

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
  /** The host had reported the directory, and has lost both the files and its record of them. */
  readonly isLost?: true;
}

/**
 * A host's local record of a data directory, used to verify that the directory is still the one that holds the data.
 */
export interface DataDirectorySpec extends HeldDirectorySpec {
  /** The mount point of the directory's file system. */
  readonly mount?: string;
  /** The mount point of the file system on which a lost directory was last found without data. */
  readonly lostOn?: string;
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

/** A data directory whose node has left the template of a running service. */
export interface RemovedDataSpec extends Pick<HeldDirectorySpec, "directory" | "users"> {
  /** Identifies the removal. See `AsideSpec.removal`. */
  readonly key: string;
  readonly host: string;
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
  /** The key of the removal (`RemovedDataSpec`) for which the directory was set aside. */
  readonly removal?: string;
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
  /** The newest values of `removal`, including those of deleted copies. An empty directory leaves no copy, and therefore no key. */
  readonly removals?: readonly string[];
}

/** A directory that has stayed at its path after its service or its node was removed. */
export interface KeptDirectorySpec
  extends Pick<DataDirectorySpec, "directory" | "users" | "path" | "mount" | "isLost"> {
  /** Identifies the record on its host. */
  readonly copy: string;
  readonly namespace: string;
  readonly service: string;
  /** Khutulun has created the directory, and may therefore delete it on request. */
  readonly isMade?: true;
  /** The directory has no data. The record only allows a later purge to delete the directory. */
  readonly isEmpty?: true;
}

/** The kept directories of a host. Only that host writes the document. */
export interface KeptDataSpec {
  readonly directories: readonly KeptDirectorySpec[];
  /** The records with `isEmpty`. They have their own list, because they must not affect placement, even on older agents. */
  readonly empty?: readonly KeptDirectorySpec[];
}

/** A number that a host increases on its own disk and then in shared storage, to detect that the disk has returned to an older state. */
export interface DataCounterSpec {
  readonly counter: number;
}
