import { type StoreContext, uniqueName } from "./context.ts";
import { isFileError } from "./file_problems.ts";
import { removeIfThere, removeTree } from "./directories.ts";
import { parentOf } from "../../base/mod.ts";

/** A temporary file that is unchanged for this long is removed, because its writer has died. */
const abandonedMs = 60 * 60 * 1_000;

/** Returns a unique temporary path in the same directory as `path`, so that the file can be linked or renamed. */
export function temporaryPath(
  context: Pick<StoreContext, "random" | "writer">,
  path: string,
): string {
  return `${parentOf(path)}/.${path.slice(path.lastIndexOf("/") + 1)}.${uniqueName(context)}.tmp`;
}

/** Whether a file name was created by `temporaryPath`. */
export function isTemporary(name: string): boolean {
  return name.startsWith(".") && name.endsWith(".tmp");
}

/** Replaces a file atomically: readers see either the complete old content or the complete new content. */
export async function replaceFile(
  context: Pick<StoreContext, "random" | "writer" | "files">,
  path: string,
  text: string,
  mode?: number,
): Promise<void> {
  const { files } = context;
  const temporary = temporaryPath(context, path);
  try {
    await files.writeNew(temporary, text, { mode });
    await files.rename(temporary, path);
  } catch (error) {
    await removeIfThere(context, temporary).catch(() => {}); // Report the original error.
    throw error;
  }
  await files.syncDirectory(parentOf(path));
}

/** Removes abandoned temporary files from a directory. */
export async function removeAbandonedFiles(
  context: Pick<StoreContext, "files" | "observedAge">,
  directory: string,
  names: readonly string[],
): Promise<void> {
  for (const name of names) {
    if (!isTemporary(name)) continue;
    const path = `${directory}/${name}`;
    const info = await context.files.stat(path);
    const isAbandoned = info && context.observedAge.fileMs(path, info) > abandonedMs;
    if (isAbandoned) await removeTree(context, path);
  }
}

/** Lists a directory like `listNames`, and removes abandoned temporary files. */
export async function listAndSweep(
  context: StoreContext,
  directory: string,
): Promise<string[]> {
  let names: string[];
  try {
    names = await context.files.list(directory);
  } catch (error) {
    if (isFileError(error, "ENOENT")) return [];
    throw error;
  }
  // Ignore cleanup errors, so that listing also works with read-only access.
  await removeAbandonedFiles(context, directory, names).catch(() => {});
  return names.filter((name) => !name.startsWith("."));
}
