/**
 * Compensates for two properties of NFS, so that the rest of the store can treat a share like a local disk.
 *
 * 1. The kernel caches missing names and the results of `stat` for up to a minute. Opening a directory revalidates its names.
 * 2. A change to a file waits until other clients have returned their delegations, and a dead client never does. The kernel locks the
 *    directory during that wait, so the delegations are recalled by a separate call first.
 */
import { LruCache, parentOf } from "../../base/mod.ts";
import type { Files } from "../../ports/mod.ts";
import type { StoreContext } from "../files/context.ts";
import { isFileError } from "../files/file_problems.ts";
import { isTemporary } from "../files/temporary_files.ts";
import { ignoreAbsence } from "../files/directories.ts";

/** `stat()` trusts the names of a directory for this long after the directory was opened. Missing names are never trusted. */
const revalidatedMs = 1_000;

const directoriesMax = 4_096;

/** Returns files that behave as described above while `context.isOnNfs()` is true, and are unchanged otherwise. */
export function filesOnNfs(
  { clock, files, isOnNfs, root }: Pick<StoreContext, "clock" | "files" | "isOnNfs" | "root">,
): Files {
  const openedMs = new LruCache<number>({ entriesMax: directoriesMax });

  /** Opens a directory. If the directory itself is missing, that answer may come from the cache of its parent. */
  const revalidate = async (directory: string): Promise<void> => {
    const beganMs = clock.monotonicMs();
    const isMissing = async () => Number.isNaN((await files.statMany([directory]))[0]);
    if (await isMissing()) {
      if (!directory.startsWith(`${root}/`)) return;
      await revalidate(parentOf(directory));
      if (await isMissing()) return;
    }
    openedMs.set(directory, beganMs);
  };

  /** Repeats a call that found a name missing, after revalidating the name. */
  const confirmed = async <T>(paths: readonly string[], call: () => Promise<T>): Promise<T> => {
    try {
      return await call();
    } catch (error) {
      if (!isOnNfs() || !isFileError(error, "ENOENT")) throw error;
    }
    for (const directory of new Set(paths.map(parentOf))) await revalidate(directory);
    return await call();
  };

  /**
   * Recalls a file's delegations. Only a timeout matters: any other error is irrelevant or is also reported by the
   * change itself.
   */
  const recall = async (path: string): Promise<void> => {
    if (!isOnNfs() || isTemporary(path.slice(path.lastIndexOf("/") + 1))) return;
    await files.recall(path).catch((error) => {
      if (isFileError(error, "ETIMEDOUT")) throw error;
    });
  };

  const recalled = async (paths: readonly string[], change: () => Promise<void>): Promise<void> => {
    if (isOnNfs()) { for (const path of paths) await recall(path); }
    await confirmed(paths, change);
  };

  return {
    ...files,
    readText: (path) => confirmed([path], () => files.readText(path)),
    readBytes: (path) => confirmed([path], () => files.readBytes(path)),
    readPart: (...args) => confirmed([args[0]], () => files.readPart(...args)),
    list: async (path) => {
      const beganMs = clock.monotonicMs();
      const names = await confirmed([path], () => files.list(path));
      if (isOnNfs()) openedMs.set(path, beganMs);
      return names;
    },
    stat: async (path) => {
      const directory = parentOf(path);
      const isRecent = clock.monotonicMs() - (openedMs.get(directory) ?? -Infinity) < revalidatedMs;
      const cached = await files.stat(path);
      if (!isOnNfs()) return cached;
      // A log grows in place, which does not change its directory. Opening the log refreshes its size.
      const isLog = cached !== undefined && path.endsWith(".jsonl");
      if (isLog) await files.readPart(path, 0, 0).catch(ignoreAbsence);
      else if (cached !== undefined && isRecent) return cached;
      else await revalidate(directory);
      return await files.stat(path);
    },
    writeNew: (...args) => confirmed([args[0]], () => files.writeNew(...args)),
    makeDirectory: (...args) => confirmed([args[0]], () => files.makeDirectory(...args)),
    link: (...args) => confirmed(args, () => files.link(...args)),
    append: (...args) => recalled([args[0]], () => files.append(...args)),
    rename: (...args) => recalled(args, () => files.rename(...args)),
    remove: (path) => recalled([path], () => files.remove(path)),
  };
}
