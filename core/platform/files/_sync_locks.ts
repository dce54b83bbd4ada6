import { toFileError } from "./file_errors.ts";

/**
 * Takes a non-blocking flock(2) on `path`, creating the file if necessary. Returns a function that releases the lock,
 * or `undefined` if the lock is already held.
 *
 * The file has mode 0600, because any user who can read it could hold the lock indefinitely.
 *
 * A lock on a deleted file protects nothing, so the locked inode is compared with the inode at `path`.
 */
export function tryLockSync(path: string): (() => void) | undefined {
  const attemptsMax = 3;
  try {
    for (let attempt = 1; attempt <= attemptsMax; attempt++) {
      const file = Deno.openSync(path, { read: true, write: true, create: true, mode: 0o600 });
      let keep = false;
      try {
        restrictToOwner(file, path);
        if (!file.tryLockSync(true)) return undefined;
        keep = isSameFile(file.statSync(), path);
        if (keep) return releaseOnce(file);
      } finally {
        if (!keep) file.close();
      }
    }
    return undefined;
  } catch (error) {
    throw toFileError(error, "tryLock", path);
  }
}

/** Removes the group and other permissions from an existing lock file. */
function restrictToOwner(file: Deno.FsFile, path: string): void {
  if (((file.statSync().mode ?? 0) & 0o077) === 0) return;
  try {
    Deno.chmodSync(path, 0o600);
  } catch {
    // Another user owns the file, or the file system has no modes. The lock still works.
  }
}

function isSameFile(held: Deno.FileInfo, path: string): boolean {
  try {
    const named = Deno.statSync(path);
    return named.ino === held.ino && named.dev === held.dev;
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return false;
    throw error;
  }
}

function releaseOnce(file: Deno.FsFile): () => void {
  let held = true;
  return () => {
    if (!held) return;
    held = false;
    file.close(); // releases the lock, because no other descriptor shares this open file
  };
}
