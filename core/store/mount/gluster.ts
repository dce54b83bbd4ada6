/**
 * Compensates for two properties of GlusterFS.
 *
 * 1. A brick ignores the sync of a directory, so a power cut of all hosts could undo a link or a rename. The sync of a new file
 *    commits the journals of the bricks' file systems, and thereby all earlier changes of names.
 * 2. A read can fail while a brick reconnects, or while the file heals.
 */
import type { Files } from "../../ports/mod.ts";
import type { StoreContext } from "../files/context.ts";
import { isFileError } from "../files/file_problems.ts";
import { temporaryPath } from "../files/temporary_files.ts";

const retryDelaysMs = [100, 1_100];

/** Returns files that behave as described above while `isOnGluster()` is true, and are unchanged otherwise. */
export function filesOnGluster(
  context: Pick<StoreContext, "clock" | "files" | "random" | "root" | "writer">,
  isOnGluster: () => boolean,
): Files {
  const { clock, files, root } = context;

  const retried = async <T>(read: () => Promise<T>): Promise<T> => {
    for (const delayMs of retryDelaysMs) {
      try {
        return await read();
      } catch (error) {
        if (!isFileError(error, "EIO", "ENOTCONN")) throw error;
      }
      await clock.sleep(delayMs);
    }
    return await read();
  };
  const reading = <T>(read: () => Promise<T>): Promise<T> => isOnGluster() ? retried(read) : read();

  return {
    ...files,
    readText: (path) => reading(() => files.readText(path)),
    readBytes: (path) => reading(() => files.readBytes(path)),
    readPart: (...args) => reading(() => files.readPart(...args)),
    list: (path) => reading(() => files.list(path)),
    stat: (path) => reading(() => files.stat(path)),
    async syncDirectory(path) {
      await files.syncDirectory(path);
      if (!isOnGluster()) return;
      // A file in `path` itself could make a concurrent removal of that directory fail.
      const barrier = temporaryPath(context, `${root}/sync`);
      await files.writeNew(barrier, "\n");
      await files.remove(barrier).catch(() => {}); // The sweep removes an abandoned file.
    },
  };
}
