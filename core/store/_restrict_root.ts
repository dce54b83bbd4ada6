import type { StoreContext } from "./_context.ts";
import { listNames } from "./_directories.ts";
import { isFileError } from "./_file_problems.ts";

const groupAndOthers = 0o077;

/**
 * Makes the state directory accessible only to its owner, because it holds inputs, template files and log excerpts. All
 * agents run as the same user. If the root belongs to another user, as the top of a share may, its subdirectories are
 * restricted instead.
 */
export async function restrictRoot(context: StoreContext): Promise<void> {
  if (await restrict(context, await context.files.realPath(context.root))) return;
  for (const name of await listNames(context, context.root)) {
    await restrict(context, `${context.root}/${name}`);
  }
}

/** Returns false if the file system refuses the change. */
async function restrict({ files }: StoreContext, path: string): Promise<boolean> {
  const found = await files.stat(path);
  if (found?.kind !== "directory" || (found.mode & groupAndOthers) === 0) return true;
  try {
    await files.setMode(path, found.mode & ~groupAndOthers);
    return true;
  } catch (error) {
    if (isFileError(error, "EPERM", "EACCES", "EROFS", "EIO")) return false;
    throw error;
  }
}
