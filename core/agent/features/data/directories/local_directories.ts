import { FileError, type Files } from "../../../../ports/mod.ts";
import {
  type DataDirectorySpec,
  isInMemory,
  isShared,
  type Mount,
  mountOf,
} from "../../../../store/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { isDiskMissing, readMounts } from "./read_mounts.ts";

/**
 * Returns the names in a directory. What may not be read holds something: a container of a user's host writes as a user of its own,
 * and may let nobody else look.
 */
async function namesIn(files: Pick<Files, "list">, path: string): Promise<readonly string[]> {
  try {
    return await files.list(path);
  } catch (error) {
    if (error instanceof FileError && error.code === "EACCES") return ["unreadable"];
    throw error;
  }
}

/** The directories on this host and the file systems that they are on, as they are now. */
export class LocalDirectories {
  readonly #parts: Pick<AgentContext, "files" | "options">;
  #mounts: readonly Mount[] | undefined;
  /** The paths whose disks were missing when they were looked at last. */
  readonly #away = new Set<string>();

  constructor(parts: Pick<AgentContext, "files" | "options">) {
    this.#parts = parts;
  }

  /** Returns the inode of a directory and whether it has files; nothing where there is none. */
  async lookAt(path: string): Promise<Pick<DataDirectorySpec, "inode" | "hadFiles">> {
    const { files } = this.#parts;
    try {
      const real = await files.realPath(path);
      const names = await namesIn(files, real);
      const inode = (await files.stat(real))?.inode;
      // A new file system has "lost+found" from the start.
      const hadFiles = names.some((name) => name !== "lost+found");
      return { ...(inode !== undefined && { inode }), ...(hadFiles && { hadFiles }) };
    } catch (error) {
      if (error instanceof FileError && ["ENOENT", "ENOTDIR"].includes(error.code)) return {};
      throw error;
    }
  }

  /** Whether files in a directory are on this host alone, and survive a reboot. */
  async isKept(path: string): Promise<boolean> {
    const mount = await this.mountOf(path);
    if (mount === undefined) return true;
    if (isShared(mount)) return false;
    // A host that has nothing but memory keeps what it can.
    const own = await this.mountOf(this.#parts.options.own);
    return !isInMemory(mount) || (own !== undefined && isInMemory(own));
  }

  async mountOf(path: string): Promise<Mount | undefined> {
    const { files } = this.#parts;
    this.#mounts ??= await readMounts(files);
    return mountOf(this.#mounts, await realPathOf(files, path));
  }

  /** Whether a file system is mounted on a directory now. */
  async isMounted(path: string): Promise<boolean> {
    const { files } = this.#parts;
    this.#mounts = await readMounts(files);
    return (await this.mountOf(path))?.at === await realPathOf(files, path);
  }

  /** Returns the mount point of the disk that a directory is on now. An administrator may have moved it to another disk. */
  async mountNow({ path, inode }: DataDirectorySpec): Promise<string | undefined> {
    const isThere = inode !== undefined && (await this.lookAt(path)).inode === inode;
    return isThere ? (await this.mountOf(path))?.at : undefined;
  }

  /** Whether the disk of a directory is missing now. */
  async isAway(mark: DataDirectorySpec): Promise<boolean> {
    const { files } = this.#parts;
    this.#mounts = await readMounts(files);
    const isAway = await isDiskMissing(files, this.#mounts, mark);
    if (isAway) this.#away.add(mark.path);
    else this.#away.delete(mark.path);
    return isAway;
  }

  /** Whether the disk of a directory was missing when `isAway()` looked last. */
  wasAway(path: string): boolean {
    return this.#away.has(path);
  }

  /** Writes a directory's name to disk: if a power loss removed it, its data would count as lost. */
  async makeLast(path: string): Promise<void> {
    const { files } = this.#parts;
    for (let at = await realPathOf(files, path); at !== "/";) {
      at = at.slice(0, at.lastIndexOf("/")) || "/";
      // Some file systems do not support that, and some agents may not open all directories above.
      await files.syncDirectory(at).catch(ignoreFileError);
    }
  }
}

function ignoreFileError(error: unknown): void {
  if (!(error instanceof FileError)) throw error;
}

/** Returns a path without symbolic links; its last parts need not exist. */
export async function realPathOf(files: Files, path: string): Promise<string> {
  for (let above = path;;) {
    try {
      return await files.realPath(above) + path.slice(above.length);
    } catch (error) {
      if (!(error instanceof FileError) || above === "/") throw error;
      above = above.slice(0, above.lastIndexOf("/")) || "/";
    }
  }
}
