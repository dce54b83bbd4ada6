import { absoluteParentOf, fail } from "../base/mod.ts";
import { FileError, type Files } from "../ports/mod.ts";
import type { CopyState } from "./copy_state.ts";
import type { CopyParts } from "./source.ts";

/** The destination of a copy. */
export interface CopyTarget {
  /** Distinguishes this copy from other copies to the same path. */
  readonly id: string;
  /** The final path of the directory. */
  readonly path: string;
  /** A dedicated directory for the copy's state and listings. */
  readonly notes: string;
  /**
   * Users and groups that are mapped by name, because their ids can differ between the hosts. Other owners keep their
   * ids.
   */
  readonly users?: readonly string[];
  readonly groups?: readonly string[];
}

/**
 * Returns the staging directory for a new copy. Throws if the staging directory or the destination already contains
 * files.
 */
export async function chooseRoot(parts: CopyParts, target: CopyTarget): Promise<string> {
  const { files } = parts;
  const { path } = target;
  const root = await stagingPath(parts, target);
  for (const each of new Set([path, root])) {
    const info = await files.stat(each);
    if (info === undefined) continue;
    const names = info.kind === "directory" ? await files.list(each) : [each];
    if (names.every((name) => name === "lost+found")) continue;
    fail("COPY_IN_THE_WAY", {
      what: `Cannot copy to "${path}": "${each}" is not empty`,
      fix: "Move its files to another directory",
    });
  }
  return root;
}

/**
 * Returns the staging directory: a sibling of the destination, or the destination itself if it is a mount point, which
 * cannot be renamed.
 */
export async function stagingPath(
  { mountsAt }: CopyParts,
  { id, path }: CopyTarget,
): Promise<string> {
  const { isMount } = await mountsAt(path);
  return isMount ? path : `${path}.incoming-${id}`;
}

/**
 * Throws if the file system on which the copy was started is not mounted. Otherwise a second copy would be written
 * below the mount point, and be hidden when the file system is mounted again.
 */
export async function checkMounted(parts: CopyParts, notes: CopyState): Promise<void> {
  if (await isMounted(parts, notes)) return;
  fail("COPY_UNMOUNTED", {
    what: `Cannot continue the copy in "${notes.root}"`,
    why: `It is on the file system of "${notes.mount}", which is not mounted`,
    fix: "Mount it: the copy then continues automatically",
  });
}

/** Whether the file system on which the copy was started is mounted. */
export async function isMounted(
  { mountsAt }: CopyParts,
  { root, mount }: CopyState,
): Promise<boolean> {
  const { at } = await mountsAt(root);
  // Both paths are ancestors of `root`. If the current mount point is shorter, the recorded file system is unmounted.
  return mount === undefined || at === undefined || at.length >= mount.length;
}

/** Renames a directory durably, by syncing the parent directories. */
export async function moveDirectory(files: Files, from: string, to: string): Promise<void> {
  try {
    await files.rename(from, to);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    fail("COPY_IN_THE_WAY", {
      what: `Cannot put the copy in place: renaming "${from}" to "${to}" failed`,
      why: error.message,
    });
  }
  await files.syncDirectory(absoluteParentOf(to));
  if (absoluteParentOf(from) !== absoluteParentOf(to)) {
    await files.syncDirectory(absoluteParentOf(from));
  }
}

/** Returns the path if it exists, or else its nearest existing ancestor. */
export async function nearestExisting(files: Files, path: string): Promise<string> {
  let at = path;
  while (at !== "/" && await files.stat(at) === undefined) at = absoluteParentOf(at);
  return at;
}
