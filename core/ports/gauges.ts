/** The used and total amount of a resource, in the same unit. */
export interface Usage {
  readonly used: number;
  readonly total: number;
}

/** The bytes of a file system. A file system without an inode table has a total of 0 inodes. */
export interface DiskUsage extends Usage {
  readonly inodes?: Usage;
}

/** The machine's resource usage. Each reading takes well under a millisecond, and never waits for the network. */
export interface Gauges {
  /** The time of all CPUs since boot. I/O wait counts as idle. */
  processors(): Usage;
  /** Memory usage. Reclaimable caches count as free. */
  memory(): Usage;
  /** The usage of the file system at a mount point, calculated like df(1). */
  disk(mountPoint: string): Promise<DiskUsage>;
  /** The resource usage of this process. */
  self(): {
    readonly cpuSeconds: number;
    readonly residentBytes: number;
    /** The process's start time, in seconds since 1970. */
    readonly startedSeconds: number;
  };
}
