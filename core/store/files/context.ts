import type { Clock, Files, Locks, Random } from "../../ports/mod.ts";
import { ObservedAge } from "./observed_age.ts";

/** The dependencies and caches that all parts of a store share. */
export interface StoreContext {
  readonly clock: Clock;
  readonly random: Random;
  readonly files: Files;
  readonly locks: Locks;
  /** The absolute path of the state directory, without a trailing slash. */
  readonly root: string;
  /** The writer's identity: the host id, and the id of the agent's current run. */
  readonly writer: { readonly host: string; readonly boot: string };
  /** How long to wait for a lock before continuing without the lock. */
  readonly lockWaitMs: number;
  /** The directories that are known to be synced to disk. */
  readonly syncedDirectories: Set<string>;
  readonly fileTime: FileTime;
  /** Whether the state was on NFS when its mount was last checked. */
  readonly isOnNfs: () => boolean;
  readonly observedAge: ObservedAge;
}

export interface StoreOptions {
  readonly clock: Clock;
  readonly random: Random;
  /** File access for shared storage. Operations that exceed their deadline fail with `ETIMEDOUT`. */
  readonly files: Files;
  readonly locks: Locks;
  /** The absolute path of the state directory. */
  readonly root: string;
  readonly writer: { readonly host: string; readonly boot: string };
  /** How long to wait for a lock before continuing without the lock. Defaults to 5 s. */
  readonly lockWaitMs?: number;
}

/** After this time, the holder of a lock is assumed to be dead or paused. */
export const lockWaitMsDefault = 5_000;

/** Returns a short, unique name for a temporary file. */
export function uniqueName(context: Pick<StoreContext, "random" | "writer">): string {
  const bytes = context.random.bytes(8);
  const text = Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
  return `${context.writer.host}-${text}`;
}

export function contextOf(options: StoreOptions): StoreContext {
  const { root, lockWaitMs = lockWaitMsDefault, clock, random, files, locks, writer } = options;
  const trimmed = root.length > 1 ? root.replace(/\/+$/, "") : root;
  return {
    clock,
    random,
    files,
    locks,
    writer,
    lockWaitMs,
    root: trimmed,
    syncedDirectories: new Set(),
    fileTime: {},
    isOnNfs: () => false,
    observedAge: new ObservedAge(clock),
  };
}

/** The cached measurement of a file system's clock. */
export interface FileTime {
  /** The monotonic time of the last measurement, if any. */
  measuredMs?: number;
  /**
   * The offset from the monotonic clock to the file system's clock. Resolves to `undefined` if no file could be
   * written.
   */
  offsetMs?: Promise<number | undefined>;
  hasFailed?: boolean;
}
