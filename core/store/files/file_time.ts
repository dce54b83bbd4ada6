import { ProblemError } from "../../base/mod.ts";
import { FileError } from "../../ports/mod.ts";
import { type StoreContext, uniqueName } from "./context.ts";
import { removeIfThere } from "./directories.ts";

/** How long a measurement of the file system's clock is cached. A failed measurement is retried after `retryMs`. */
const validMs = 10 * 60 * 1_000;
const retryMs = 10_000;

/**
 * Returns the current time on the file server's clock, or `undefined` if no file can be written. File ages must use
 * this clock, because the host's clock may differ by any amount.
 */
export async function fileNowMs(
  context: Pick<StoreContext, "clock" | "files" | "fileTime" | "random" | "root" | "writer">,
): Promise<number | undefined> {
  const { clock, fileTime } = context;
  const agoMs = clock.monotonicMs() - (fileTime.measuredMs ?? -Infinity);
  if (agoMs >= (fileTime.hasFailed ? retryMs : validMs)) {
    fileTime.measuredMs = clock.monotonicMs();
    fileTime.hasFailed = false;
    fileTime.offsetMs = measureOffset(context).catch((error) => {
      if (!(error instanceof FileError || error instanceof ProblemError)) throw error;
      fileTime.hasFailed = true;
      return undefined;
    });
  }
  const offsetMs = await fileTime.offsetMs;
  return offsetMs === undefined ? undefined : clock.monotonicMs() + offsetMs;
}

/** Returns a function like `fileNowMs` for the file system of any directory. */
export function fileClock(
  parts: Omit<Parameters<typeof fileNowMs>[0], "fileTime">,
): () => Promise<number | undefined> {
  const context = { ...parts, fileTime: {} };
  return () => fileNowMs(context);
}

async function measureOffset(
  context: Pick<StoreContext, "clock" | "files" | "random" | "root" | "writer">,
): Promise<number | undefined> {
  const { clock, files, root } = context;
  const path = `${root}/.time.${uniqueName(context)}.tmp`;
  try {
    await files.writeNew(path, "");
    const info = await files.stat(path);
    return info && info.modifiedMs - clock.monotonicMs();
  } finally {
    await removeIfThere(context, path).catch(() => {}); // A leftover file is cleaned up later.
  }
}
