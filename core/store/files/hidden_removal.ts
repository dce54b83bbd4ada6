/** Removes a directory under a hidden name, so that a partly deleted directory is never listed. */
import { type StoreContext, uniqueName } from "./context.ts";
import { removeTree } from "./directories.ts";
import { isFileError } from "./file_problems.ts";
import { parentOf } from "../../base/mod.ts";

const prefix = ".removed-";

export async function hideAndRemove(context: StoreContext, path: string): Promise<void> {
  const parent = parentOf(path);
  try {
    await context.files.rename(path, `${parent}/${prefix}${uniqueName(context)}`);
    await context.files.syncDirectory(parent);
  } catch (error) {
    if (!isFileError(error, "ENOENT")) throw error;
  }
  await finishRemovals(context, parent);
}

/** Deletes the hidden directories in `parent`, including those of interrupted removals. */
export async function finishRemovals(context: StoreContext, parent: string): Promise<void> {
  for (const name of await context.files.list(parent).catch(() => [])) {
    if (name.startsWith(prefix)) await removeTree(context, `${parent}/${name}`);
  }
}
