import type { StoreContext } from "./context.ts";
import { isFileError } from "./file_problems.ts";
import { parentOf } from "../../base/mod.ts";

/**
 * Creates a directory and its missing parents, and syncs them so that they survive a power loss.
 *
 * An existing directory is also synced, once per process, because its creator may have crashed before syncing it.
 */
export async function makeDurableDirectory(
  { files, syncedDirectories, root }: Pick<StoreContext, "files" | "syncedDirectories" | "root">,
  path: string,
  mode?: number,
): Promise<void> {
  const missing: string[] = [];
  let found = path;
  for (; found !== "" && !(await files.stat(found)); found = parentOf(found)) {
    missing.unshift(found);
  }
  if (found.startsWith(`${root}/`) && !syncedDirectories.has(found)) {
    await files.syncDirectory(parentOf(found) || "/");
    syncedDirectories.add(found);
  }
  for (const each of missing) {
    await files.makeDirectory(each, { mode, parents: true }); // Another process may have created the directory concurrently.
    await files.syncDirectory(parentOf(each) || "/");
    syncedDirectories.add(each);
  }
}

/** Lists a directory, omitting dot files by default. Returns an empty list if the directory does not exist. */
export async function listNames(
  { files }: Pick<StoreContext, "files">,
  path: string,
  options: { readonly withHidden?: boolean } = {},
): Promise<string[]> {
  const names = await readOrUndefined(() => files.list(path)) ?? [];
  return options.withHidden ? names : names.filter((name) => !name.startsWith("."));
}

/** Removes a directory recursively. Tolerates a concurrent removal by another process. */
export async function removeTree(
  context: Pick<StoreContext, "files">,
  path: string,
): Promise<void> {
  const { files } = context;
  const info = await files.stat(path);
  if (!info) return;
  if (info.kind !== "directory") return await removeIfThere(context, path);
  const names = await files.list(path).catch(ignoreAbsence);
  for (const name of names ?? []) await removeTree(context, `${path}/${name}`);
  await files.removeDirectory(path).catch(ignoreAbsence);
}

/** Removes a file. A missing file is not an error. */
export async function removeIfThere(
  { files }: Pick<StoreContext, "files">,
  path: string,
): Promise<void> {
  await files.remove(path).catch(ignoreAbsence);
}

/** Reads a text file. Returns `undefined` if the file does not exist. */
export async function readIfThere(
  { files }: Pick<StoreContext, "files">,
  path: string,
): Promise<string | undefined> {
  return await readOrUndefined(() => files.readText(path));
}

/**
 * Runs a read and returns `undefined` on `ENOENT`. Retries once on `ESTALE`, which a network file system reports for a
 * cached handle of a removed or replaced file.
 */
async function readOrUndefined<T>(read: () => Promise<T>): Promise<T | undefined> {
  for (let isRetry = false;; isRetry = true) {
    try {
      return await read();
    } catch (error) {
      if (isFileError(error, "ENOENT")) return undefined;
      if (isRetry || !isFileError(error, "ESTALE")) throw error;
    }
  }
}

/** Ignores only `ENOENT`. Unlike in `ifMissing`, a file in place of a directory is an error. */
export function ignoreAbsence(error: unknown): undefined {
  if (!isFileError(error, "ENOENT")) throw error;
}
