import type { Files } from "../../ports/mod.ts";
import { isFileError } from "./file_problems.ts";

/**
 * Links a temporary file to `path`, which only one writer can do. Returns false if another writer has won.
 *
 * A network file system may create the link, lose the reply, retry, and then report an error. The link count alone does not prove
 * that: on GlusterFS, a loser's link can succeed on one brick. So the inodes are compared too.
 */
export async function linkExclusively(
  files: Files,
  temporary: string,
  path: string,
): Promise<boolean> {
  try {
    await files.link(temporary, path);
    return true;
  } catch (error) {
    const ours = await files.stat(temporary);
    if (ours?.links === 2) {
      const linked = await files.stat(path);
      if (linked?.inode === ours.inode && linked.device === ours.device) return true;
    }
    if (isFileError(error, "EEXIST")) return false;
    throw error;
  }
}
