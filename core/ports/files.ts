/** What a file is. */
export interface FileInfo {
  readonly kind: "file" | "directory" | "symlink" | "other";
  readonly sizeBytes: number;
  readonly modifiedMs: number;
  /** Permission bits, as `0o644`. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly device: number;
  readonly inode: number;
  /** How many names the file has. */
  readonly links: number;
  /** The file is on NFS, where the kernel caches missing names and the results of `stat()` for up to a minute. */
  readonly isNfs?: true;
}

/** POSIX names of the failures that callers tell apart; anything else is `EIO` with its own message. */
export type FileErrorCode =
  | "ENOENT"
  | "EEXIST"
  | "ENOTDIR"
  | "EISDIR"
  | "ENOTEMPTY"
  | "EACCES"
  | "EPERM"
  | "EROFS"
  | "ENOSPC"
  | "EDQUOT"
  | "EIO"
  | "ESTALE"
  | "EXDEV"
  | "ELOOP"
  | "ENAMETOOLONG"
  | "EMFILE"
  | "ENOTCONN"
  /** Ours: the operation did not come back before its deadline (a hung mount). */
  | "ETIMEDOUT";

/** A failed file operation. The state of the file is as the operation's own docstring says. */
export class FileError extends Error {
  override readonly name = "FileError";

  constructor(
    readonly code: FileErrorCode,
    readonly operation: string,
    readonly path: string,
    detail?: string,
  ) {
    super(`${code}: ${operation} "${path}"${detail ? `: ${detail}` : ""}`);
  }
}

/** How a file is replaced. */
export interface ReplaceOptions {
  readonly temporary: string;
  /** Another file, as it was seen. */
  readonly witness?: { readonly path: string; readonly info: FileInfo };
}

/** Whether two looks at a path have found one file, unchanged. */
export function isSameFile(a: FileInfo | undefined, b: FileInfo): boolean {
  return a !== undefined && a.device === b.device && a.inode === b.inode &&
    a.modifiedMs === b.modifiedMs && a.sizeBytes === b.sizeBytes;
}

/**
 * A file system. Paths are absolute. Every operation may throw a `FileError`.
 *
 * The operations are few and small so that a simulation can fail, or stop the host, between any two of them.
 */
export interface Files {
  readText(path: string): Promise<string>;
  readBytes(path: string): Promise<Uint8Array>;
  /** Returns bytes from an offset on; fewer than `length` where the file ends. */
  readPart(path: string, offset: number, length: number): Promise<Uint8Array>;
  /** Creates a new file with this content and fsyncs it; `EEXIST` where there is one. A crash may leave it torn. */
  writeNew(path: string, content: string | Uint8Array, options?: { mode?: number }): Promise<void>;
  /** Appends to a file, making it where it is missing, and fsyncs where asked. */
  append(
    path: string,
    content: string | Uint8Array,
    options?: { mode?: number; sync?: boolean },
  ): Promise<void>;
  /** Makes `to` another name of the file `from`; `EEXIST` where `to` exists. Atomic (link(2)). */
  link(from: string, to: string): Promise<void>;
  /** Renames, replacing what `to` was. Atomic. */
  rename(from: string, to: string): Promise<void>;
  /**
   * Appends to the file `temporary`, which should not be there, and renames it to `path`; nothing is fsynced. Where the
   * witness is not the file any more that it was, it fails with `ESTALE` and leaves nothing behind.
   *
   * All of it is one operation, so that a file can be written every few seconds at little cost.
   */
  replace(path: string, content: string, options: ReplaceOptions): Promise<void>;
  /** Writes over the start of an existing file, and fsyncs it. Not atomic for readers, but a single write for a file server. */
  overwrite(path: string, content: string): Promise<void>;
  /**
   * Opens a file for writing and closes it, so that an NFS server recalls the delegations of other clients. Unlike the change that
   * is to follow, this call has no late effect if it times out, and does not lock the file's directory while it waits.
   */
  recall(path: string): Promise<void>;
  /** Removes one name of a file. */
  remove(path: string): Promise<void>;
  /** Makes a directory; with `parents`, what is missing above it, and an existing one is no error. */
  makeDirectory(path: string, options?: { mode?: number; parents?: boolean }): Promise<void>;
  removeDirectory(path: string): Promise<void>;
  /** Returns the names in a directory, sorted. The list is fresh on NFS, but may be stale on other network file systems. */
  list(path: string): Promise<string[]>;
  /** Returns what a path is, without following a final symbolic link; nothing where there is none. */
  stat(path: string): Promise<FileInfo | undefined>;
  /**
   * Returns the inode and the time of the last change (in ms) of each directory, one pair after the other; `NaN` where there is none.
   * They are as up to date as a listing, where `stat()` may tell what a host remembers of a network file system.
   * All are one operation. Where a slow file system keeps it long, only the first paths are answered for: one at least.
   */
  statMany(paths: readonly string[]): Promise<Float64Array>;
  /** Returns the path with every symbolic link resolved. */
  realPath(path: string): Promise<string>;
  setMode(path: string, mode: number): Promise<void>;
  setOwner(path: string, uid: number, gid: number): Promise<void>;
  /** Makes renames, links and removals in a directory last through a power loss. */
  syncDirectory(path: string): Promise<void>;
}
