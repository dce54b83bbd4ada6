import type { Problem, ServiceRef } from "../../../../base/mod.ts";

/** A directory that a service uses or has used. */
export interface DataView {
  readonly ref: ServiceRef;
  /** The instance of the directory: `data-0`; of files beside a program, that of the program. */
  readonly directory: string;
  readonly host: string;
  /** Where it is now; absent where its host has not said so. */
  readonly path?: string;
  /**
   * `used` by instances of the service; `rest`: in its place, for instances that may come back; `left` on a host that does not live,
   * or on a disk that is not mounted, and to be set aside when that returns; `aside`: kept under another name until it is restored,
   * purged or old; `purging`: being deleted.
   */
  readonly state: "used" | "rest" | "left" | "aside" | "purging";
  /** The instances that use it, or did. */
  readonly usedBy: readonly string[];
  /** Names data that was set aside among all of its host. */
  readonly copy?: string;
  /** When it was set aside, RFC 3339. */
  readonly at?: string;
  /** For how many hours the agent of its host has run since, at least: its age for `olderThanMs` and `until`. */
  readonly ageHours?: number;
  /** The day on which it is deleted at the earliest: `2027-01-17`. */
  readonly until?: string;
  /** Of what was set aside, once it is measured. */
  readonly sizeBytes?: number;
  /** Where its disk belongs, while that is not mounted: `/srv/disk`. */
  readonly unmounted?: string;
}

export interface RestoreDataOptions {
  /** All that the service has set aside where absent. */
  readonly directory?: string;
  /** Which of several; needed only where there are. */
  readonly copy?: string;
  /** Begins without data: what there is is set aside, or left where its host is down. It wants a `directory`. */
  readonly empty?: true;
  /** On this host, by id or name; where the directory is now where absent. */
  readonly to?: string;
  /** Takes a folder or a tar file on that host. It wants a `directory`. */
  readonly from?: {
    /** Its whole path. */
    readonly path: string;
    /** Any text, the same each time: it is asked again while the answer says `underway`. */
    readonly id: string;
  };
}

export interface ExportOptions {
  /** As `data-0`. */
  readonly directory: string;
  /** Reads it while programs write to it. */
  readonly isRunning?: boolean;
  /** Is told what is done, in sentences. */
  readonly tell: (line: string) => void;
}

/** All that is given has to be true of what is deleted. */
export interface PurgeDataFilter {
  readonly namespace?: string;
  readonly service?: string;
  readonly directory?: string;
  readonly copy?: string;
  /** Set aside at least so long ago, by `ageHours`. */
  readonly olderThanMs?: number;
}

export interface PurgeDataAnswer {
  /** Gone from every list; its disk space is freed in the background. */
  readonly purged: readonly DataView[];
  /** Hosts that could not be asked: what they have stays. */
  readonly problems: readonly Problem[];
}

export interface MoveOptions {
  readonly instance: string;
  /** A host, by id or name; where there is room for it elsewhere where absent. */
  readonly to?: string;
  /** How much is copied in a second at most. */
  readonly bytesPerSecond?: number;
  /** Whether all content is compared in the end, however large it is. */
  readonly isThorough?: true;
}
