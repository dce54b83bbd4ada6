import { FileError, type Files } from "../../../../ports/mod.ts";
import { type Mount, parseMounts } from "../../../../store/mod.ts";

/** Returns the host's mounts (proc_pid_mountinfo(5)), or an empty list if the kernel does not provide the file. */
export async function readMounts(files: Pick<Files, "readText">): Promise<readonly Mount[]> {
  try {
    return parseMounts(await files.readText("/proc/self/mountinfo"));
  } catch (error) {
    if (error instanceof FileError && error.code === "ENOENT") return [];
    throw error;
  }
}

/** Whether the disk of a path is missing: `mount` is not mounted, or the disk cannot be read. */
export async function isDiskMissing(
  files: Pick<Files, "stat">,
  mounts: readonly Mount[],
  { path, mount }: { readonly path: string; readonly mount?: string },
): Promise<boolean> {
  if (mount === undefined) return false;
  return !mounts.some(({ at }) => at === mount) || await isUnreadable(files, path);
}

/** Whether a path cannot be read because of an I/O error, as on a broken disk. */
export async function isUnreadable(files: Pick<Files, "stat">, path: string): Promise<boolean> {
  try {
    await files.stat(path);
    return false;
  } catch (error) {
    if (error instanceof FileError && error.code === "EIO") return true;
    throw error;
  }
}
