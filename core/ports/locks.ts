export interface HeldLock {
  /** Releases the lock. Idempotent. */
  release(): Promise<void>;
}

/**
 * Advisory file locks (flock(2)).
 *
 * Locks only avoid duplicate work. Correctness must not depend on them, because network file systems can lose locks.
 * See `store/`.
 */
export interface Locks {
  /** Locks `path` without waiting, creating the file if necessary. Returns `undefined` if the lock is already held. */
  tryLock(path: string): Promise<HeldLock | undefined>;
}
