import type { HeldLock } from "../../ports/mod.ts";
import type { StoreContext } from "./context.ts";

/**
 * Runs `work` under a best-effort lock. If the holder is dead or paused, `work` runs without the lock after a timeout,
 * so `work` must be correct without locking. Keep `work` short.
 *
 * No lock is taken on NFS: a dead host may hold a delegation on the lock file, and opening that file would block its
 * whole directory.
 */
export async function underLock<T>(
  context: StoreContext,
  path: string,
  work: () => Promise<T>,
): Promise<T> {
  const lock = context.isOnNfs() ? undefined : await takeLock(context, path);
  try {
    return await work();
  } finally {
    // If the release fails, the lock ends with the worker that holds it. Until then, other writers continue without the
    // lock.
    await lock?.release().catch(() => {});
  }
}

async function takeLock(
  { clock, random, locks, lockWaitMs }: StoreContext,
  path: string,
): Promise<HeldLock | undefined> {
  const deadlineMs = clock.monotonicMs() + lockWaitMs;
  for (let pauseMs = 2;; pauseMs = Math.min(pauseMs * 2, 30)) {
    let lock: HeldLock | undefined;
    try {
      lock = await locks.tryLock(path);
    } catch {
      // A mount without locks, a full disk or a timeout: the write continues, and reports its own errors.
      return undefined;
    }
    if (lock || clock.monotonicMs() >= deadlineMs) return lock;
    await clock.sleep(pauseMs * (0.5 + random.next()));
  }
}
