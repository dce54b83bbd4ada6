import type { StoreContext } from "./context.ts";
import { fileNowMs } from "./file_time.ts";

/** A directory's mtime reliably reveals the next write only after the last write is this old. */
const settlesMs = 10_000;

/** For this long after a write, a cached directory listing may be stale although the directory's mtime is current. */
export const staleMsMax = 70_000;

/** The suffix of a stamp that was taken while listings could still be stale. */
const unsettledSuffix = " unsure";

/** The maximum number of directories per `statMany` call. */
const statBatchMax = 4_096;

/**
 * Returns a change stamp for each group of directories. The stamp changes whenever an entry in the group is created,
 * removed or replaced. It is `undefined` if the first directory is missing, or if a directory changed so recently that
 * another write could get the same mtime.
 *
 * The stamp changes once more when listings can no longer be stale; see `isSettled`.
 */
export async function stampsOf(
  context: StoreContext,
  groups: readonly (readonly string[])[],
): Promise<(string | undefined)[]> {
  const paths = groups.flat();
  if (paths.length === 0) return [];
  // Read the time first, so that a write during the stat calls counts as recent, however long the calls take.
  const nowMs = await fileNowMs(context);
  const marks = new Float64Array(paths.length * 2);
  for (let done = 0; done < paths.length;) {
    const found = await context.files.statMany(paths.slice(done, done + statBatchMax));
    marks.set(found, done * 2);
    done += found.length / 2;
  }
  let at = 0;
  return groups.map((group) => {
    const found = group.map(() => ({ inode: marks[at++], modifiedMs: marks[at++] }));
    const isOlder = (ageMs: number) =>
      nowMs !== undefined && !found.some((each) => each.modifiedMs > nowMs - ageMs);
    if (!isOlder(settlesMs) || Number.isNaN(found[0].inode)) return undefined;
    const text = found.map((each) => `${each.inode} ${each.modifiedMs}`).join();
    return isOlder(staleMsMax) ? text : text + unsettledSuffix;
  });
}

/** Whether a stamp was taken when listings could no longer be stale, so that later reads include all earlier writes. */
export function isSettled(stamp: string): boolean {
  return !stamp.endsWith(unsettledSuffix);
}
