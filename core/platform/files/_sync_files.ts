import { FileError, type FileInfo, isSameFile, type ReplaceOptions } from "../../ports/mod.ts";
import { pathOf, toFileError } from "./file_errors.ts";
import { nfsFiles } from "./_nfs_files.ts";
import { isOnNfs, shareTypeOf } from "./_share_types.ts";

/**
 * The time budget for one batch of operations. It keeps a slow network file system from delaying other calls or hitting
 * the deadline.
 */
export const batchBudgetMs = 100;

/**
 * Synchronous implementations of the `Files` operations, for the worker thread of `IsolatedFiles`.
 *
 * Asynchronous calls on a hung mount would exhaust the shared thread pool, and would still close files on the calling
 * thread. Deno's own API is used because Node's modules would add 5 MB to the worker.
 */
export const syncFiles = {
  readText: (path: string): string => Deno.readTextFileSync(path),

  readBytes: (path: string): Uint8Array => Deno.readFileSync(path),

  readPart(path: string, offset: number, length: number): Uint8Array {
    const file = Deno.openSync(path);
    try {
      file.seekSync(offset, Deno.SeekMode.Start);
      const bytes = new Uint8Array(length);
      let read = 0;
      while (read < length) {
        const count = file.readSync(bytes.subarray(read));
        if (count === null) break;
        read += count;
      }
      return bytes.slice(0, read);
    } finally {
      file.close();
    }
  },

  writeNew(path: string, content: string | Uint8Array, options?: { mode?: number }): void {
    const mode = options?.mode ?? 0o644;
    const file = Deno.openSync(path, { write: true, createNew: true, mode });
    try {
      try {
        writeAll(file, content);
        file.syncSync();
      } finally {
        file.close();
      }
    } catch (error) {
      removeQuietly(path); // a partial file would keep a full disk full
      throw error;
    }
  },

  append(
    path: string,
    content: string | Uint8Array,
    options?: { mode?: number; sync?: boolean },
  ): void {
    const file = Deno.openSync(path, {
      append: true,
      create: true,
      mode: options?.mode ?? 0o644,
    });
    try {
      writeAll(file, content);
      if (options?.sync) file.syncSync();
    } finally {
      file.close();
    }
  },

  link: (from: string, to: string): void => Deno.linkSync(from, to),
  rename: (from: string, to: string): void => Deno.renameSync(from, to),

  replace(path: string, content: string, { temporary, witness }: ReplaceOptions): void {
    const check = () => {
      if (witness === undefined || isSameFile(syncFiles.stat(witness.path), witness.info)) return;
      throw new FileError("ESTALE", "replace", witness.path);
    };
    check();
    (isOnNfs(path) ? nfsFiles : syncFiles).append(temporary, content);
    try {
      check();
    } catch (error) {
      removeQuietly(temporary);
      throw error;
    }
    Deno.renameSync(temporary, path);
  },

  overwrite(path: string, content: string): void {
    const file = Deno.openSync(path, { write: true });
    try {
      writeAll(file, content);
      file.syncDataSync();
    } finally {
      file.close();
    }
  },

  recall: (path: string): void => Deno.openSync(path, { write: true }).close(),

  remove(path: string): void {
    refuseDirectory(Deno.lstatSync(path), path);
    Deno.removeSync(path);
  },

  makeDirectory(path: string, options?: { mode?: number; parents?: boolean }): void {
    Deno.mkdirSync(path, { mode: options?.mode ?? 0o755, recursive: options?.parents ?? false });
  },

  removeDirectory(path: string): void {
    // Unlike rmdir(2), `Deno.removeSync` also removes files.
    if (!Deno.lstatSync(path).isDirectory) throw new FileError("ENOTDIR", "removeDirectory", path);
    Deno.removeSync(path);
  },

  list: (path: string): string[] => Array.from(Deno.readDirSync(path), ({ name }) => name).sort(),

  stat(path: string): FileInfo | undefined {
    try {
      return toFileInfo(Deno.lstatSync(path));
    } catch (error) {
      if (isAbsence(error)) return undefined;
      throw error;
    }
  },

  statMany(paths: readonly string[]): Float64Array {
    const stat = isOnNfs(`${paths[0]}/`) || isOnNfs(paths[0]) ? statOpened : Deno.lstatSync;
    const marks = new Float64Array(paths.length * 2).fill(NaN);
    const endMs = performance.now() + batchBudgetMs;
    let index = 0;
    do {
      const info = statIfExists(paths[index], stat);
      if (info) marks.set([info.ino ?? 0, info.mtime?.getTime() ?? 0], index * 2);
    } while (++index < paths.length && performance.now() < endMs);
    return marks.slice(0, index * 2);
  },

  realPath: (path: string): string => Deno.realPathSync(path),
  setMode: (path: string, mode: number): void => Deno.chmodSync(path, mode),

  /** Uses Node's lchown, because Deno's chown follows symbolic links. */
  setOwner: (path: string, uid: number, gid: number): void =>
    process.getBuiltinModule("node:fs").lchownSync(path, uid, gid),

  syncDirectory(path: string): void {
    const directory = Deno.openSync(path);
    try {
      directory.syncSync();
    } finally {
      directory.close();
    }
  },
};

export type FileOperation = keyof typeof syncFiles;

/** Runs one operation, and converts system errors to `FileError`s. */
export function runFileOperation(operation: FileOperation, args: readonly unknown[]): unknown {
  try {
    const isDirect = operation in nfsFiles && isOnNfs(pathOf(args));
    const files = isDirect ? nfsFiles as typeof syncFiles : syncFiles;
    return (files[operation] as (...args: readonly unknown[]) => unknown)(...args);
  } catch (error) {
    throw toFileError(error, operation, pathOf(args));
  }
}

export function toFileInfo(info: Deno.FileInfo): FileInfo {
  const { isFile, isDirectory, isSymlink } = info;
  const share = shareTypeOf(info.dev);
  return {
    kind: isFile ? "file" : isDirectory ? "directory" : isSymlink ? "symlink" : "other",
    sizeBytes: info.size,
    modifiedMs: info.mtime?.getTime() ?? 0,
    mode: (info.mode ?? 0) & 0o7777,
    uid: info.uid ?? 0,
    gid: info.gid ?? 0,
    device: info.dev,
    inode: info.ino ?? 0,
    links: info.nlink ?? 1,
    ...(share === "nfs" && { isNfs: true }),
    ...(share === "gluster" && { isGluster: true }),
  };
}

/** Calls the given stat function, and returns `undefined` if the path does not exist. */
function statIfExists(
  path: string,
  stat: (path: string) => Deno.FileInfo,
): Deno.FileInfo | undefined {
  try {
    return stat(path);
  } catch (error) {
    if (isAbsence(error)) return undefined;
    throw error;
  }
}

/**
 * Stats a directory through an open descriptor, which makes an NFS client revalidate its cached attributes with the
 * server.
 */
export function statOpened(path: string): Deno.FileInfo {
  const directory = Deno.openSync(path);
  try {
    return directory.statSync();
  } finally {
    directory.close();
  }
}

/** Throws `EISDIR` for a directory. Unlike unlink(2), Deno's remove would delete an empty directory. */
export function refuseDirectory({ isDirectory }: Deno.FileInfo, path: string): void {
  if (isDirectory) throw new FileError("EISDIR", "remove", path);
}

/** Whether an error means that the path does not exist. */
export function isAbsence(error: unknown): boolean {
  const code = (error as { code?: string }).code;
  return code === "ENOENT" || code === "ENOTDIR";
}

function writeAll(file: Deno.FsFile, content: string | Uint8Array): void {
  const bytes = typeof content === "string" ? new TextEncoder().encode(content) : content;
  for (let written = 0; written < bytes.length;) {
    written += file.writeSync(bytes.subarray(written));
  }
}

function removeQuietly(path: string): void {
  try {
    Deno.removeSync(path);
  } catch { /* the caller throws the original error */ }
}
