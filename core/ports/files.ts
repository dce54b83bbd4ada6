/** The result of stat(2). */
export interface FileInfo {
  readonly kind: "file" | "directory" | "symlink" | "other";
  readonly sizeBytes: number;
  readonly modifiedMs: number;
  /** Permission bits, such as `0o644`. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly device: number;
  readonly inode: number;
  /** The number of hard links. */
  readonly links: number;
  /** The file is on NFS, where the kernel caches missing names and the results of `stat()` for up to a minute. */
  readonly isNfs?: true;
  /** The file is on GlusterFS, which ignores a sync of a directory. */
  readonly isGluster?: true;
}

/** The POSIX error codes that callers distinguish. Any other error is reported as `EIO` with its original message. */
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
  /** Raised by Khutulun if an operation misses its deadline, as on a hung mount. */
  | "ETIMEDOUT";

/** A failed file operation. Each operation documents the state in which a failure leaves the file. */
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

/** Returns an error handler that gives `value` if the path does not exist, and rethrows every other error. */
export function ifMissing<T>(value: T): (error: unknown) => T {
  return (error) => {
    if (error instanceof FileError && ["ENOENT", "ENOTDIR"].includes(error.code)) return value;
    throw error;
  };
}

export interface ReplaceOptions {
  readonly temporary: string;
  /** A precondition: this other file must still match the given stat result. */
  readonly witness?: { readonly path: string; readonly info: FileInfo };
}

/** Whether two stat results describe the same, unmodified file. */
export function isSameFile(a: FileInfo | undefined, b: FileInfo): boolean {
  return a !== undefined && a.device === b.device && a.inode === b.inode &&
    a.modifiedMs === b.modifiedMs && a.sizeBytes === b.sizeBytes;
}

/**
 * A file system. Paths are absolute. Every operation can throw a `FileError`.
 *
 * The operations are few and small, so that the simulator can inject a fault or a crash between any two of them.
 */
export interface Files {
  readText(path: string): Promise<string>;
  readBytes(path: string): Promise<Uint8Array>;
  /** Reads up to `length` bytes at an offset. Returns fewer bytes at the end of the file. */
  readPart(path: string, offset: number, length: number): Promise<Uint8Array>;
  /** Creates a file and fsyncs it. Fails with `EEXIST` if the file exists. A crash can leave a partial file. */
  writeNew(path: string, content: string | Uint8Array, options?: { mode?: number }): Promise<void>;
  /** Appends to a file, creating it if necessary. Fsyncs the file if `sync` is set. */
  append(
    path: string,
    content: string | Uint8Array,
    options?: { mode?: number; sync?: boolean },
  ): Promise<void>;
  /** Atomically creates the hard link `to` (link(2)). Fails with `EEXIST` if `to` exists. */
  link(from: string, to: string): Promise<void>;
  /** Atomically renames a file or directory, replacing any existing `to`. */
  rename(from: string, to: string): Promise<void>;
  /**
   * Writes the file `temporary`, which should not exist, and renames it to `path`, without fsync. If the witness file
   * has changed, fails with `ESTALE` and leaves no temporary file.
   *
   * This is a single operation, so that rewriting a file every few seconds is cheap.
   */
  replace(path: string, content: string, options: ReplaceOptions): Promise<void>;
  /** Writes over the start of an existing file, and fsyncs it. Not atomic for readers, but a single write for a file server. */
  overwrite(path: string, content: string): Promise<void>;
  /**
   * Opens a file for writing and closes it, so that an NFS server recalls the delegations of other clients. Unlike the change that
   * is to follow, this call has no late effect if it times out, and does not lock the file's directory while it waits.
   */
  recall(path: string): Promise<void>;
  /** Unlinks a file. */
  remove(path: string): Promise<void>;
  /** Creates a directory. With `parents`, behaves like `mkdir -p`. */
  makeDirectory(path: string, options?: { mode?: number; parents?: boolean }): Promise<void>;
  removeDirectory(path: string): Promise<void>;
  /** Returns the names in a directory, sorted. The list is fresh on NFS, but may be stale on other network file systems. */
  list(path: string): Promise<string[]>;
  /** Like lstat(2), but returns `undefined` if the path does not exist. */
  stat(path: string): Promise<FileInfo | undefined>;
  /**
   * Returns the inode and mtime (in ms) of each directory as consecutive pairs, or `NaN` for a missing directory.
   * Unlike `stat()`, which can return cached attributes on a network file system, the results are as fresh as a
   * listing.
   *
   * This is a single operation. On a slow file system it may cover only the first paths, but always at least one.
   */
  statMany(paths: readonly string[]): Promise<Float64Array>;
  /** Returns the path with every symbolic link resolved. */
  realPath(path: string): Promise<string>;
  setMode(path: string, mode: number): Promise<void>;
  setOwner(path: string, uid: number, gid: number): Promise<void>;
  /** Fsyncs a directory, so that renames, links and removals in it survive a power loss. */
  syncDirectory(path: string): Promise<void>;
  /**
   * A hint that the caller will stat `path` after each file creation, and after each read that finds nothing. An implementation may
   * then stat the path directly after such an operation, and return that result.
   */
  prefetchStat?(path: string): void;
}
