/** A stream of bytes. */
export type Chunks = AsyncIterable<Uint8Array>;

/**
 * A stream of bytes that returns the producing command's warnings at its end. Warnings are expected while a program
 * writes to the directory.
 */
export type Output = AsyncGenerator<Uint8Array, Complaints>;
export type Complaints = readonly string[];

/** Uids and gids by name. */
export interface OwnerIds {
  readonly users: Readonly<Record<string, number>>;
  readonly groups: Readonly<Record<string, number>>;
}

/** Maps the source host's uids and gids to the target host's. */
export interface OwnerMap {
  readonly users: readonly (readonly [from: number, to: number])[];
  readonly groups: readonly (readonly [from: number, to: number])[];
}

/** Hashes for comparing two files without transferring them. */
export interface Digest {
  readonly name: string;
  readonly sizeBytes: number;
  /** The hash of the extended attributes and ACLs. Empty if the file has none. */
  readonly attributes: string;
  /** The concatenated SHA-256 hashes of the file's pieces of `pieceBytes`, in base64. */
  readonly pieces: string;
  /** Set if the file has capabilities(7), which any write to the file clears. */
  readonly isCapable?: true;
}

/** A range of consecutive pieces of a large file. */
export interface PieceRange {
  readonly first: number;
  readonly count: number;
}

/** The unit in which large files are compared and transferred. */
export const pieceBytes = 4 * 1024 * 1024;

/** The metadata to set on a file. */
export interface FileMetadata {
  readonly sizeBytes: number;
  readonly mode: string;
  /** Absent if this process cannot chown files. */
  readonly owner?: readonly [uid: number, gid: number];
  readonly modified: string;
}

/**
 * Operations on whole directory trees. `GnuTrees` implements them with the host's commands. The simulator implements
 * them in memory, with fault injection.
 *
 * `path` is a directory, and names are relative to it, as in `Entry`. If the signal that was passed to `OpenTrees`
 * aborts, running operations stop and reject with the signal's reason.
 */
export interface Trees {
  /**
   * Throws `COPY_TOOLS` if the required commands are missing. Returns whether this process can chown files to other
   * users.
   */
  check(): Promise<{ readonly canChown: boolean }>;
  /** Looks up uids and gids by name, omitting unknown names. */
  lookUpIds(users: readonly string[], groups: readonly string[]): Promise<OwnerIds>;
  /** Flushes the file system to disk, so that every later change updates the changed file's timestamps. */
  flush(path: string): Promise<void>;
  /** Lists a directory recursively, including itself, as unsorted NUL-terminated `Entry` lines. */
  list(path: string): Output;
  /** Sorts NUL-terminated lines bytewise into a file. The input may be larger than memory. */
  sort(lines: Chunks, file: string): Promise<void>;
  /** Streams a file's content. */
  read(file: string): Chunks;
  /** Streams a tar archive of exactly these entries, without recursing into directories. */
  pack(path: string, names: readonly string[], owners?: OwnerMap): Output;
  /** Streams a standard tar archive of the whole directory, for export by a user. */
  archive(path: string): Output;
  /** Streams the tar archive in a file, decompressing it if necessary. */
  readArchive(file: string): Output;
  /** Extracts an archive over the existing files. Throws `COPY_DISK_FULL` if the disk is full. */
  unpack(path: string, archive: Chunks): Promise<Complaints>;
  /** Removes entries recursively. */
  remove(path: string, names: AsyncIterable<readonly string[]>): Promise<Complaints>;
  /**
   * Replaces a directory with a new one that has the same children. This is the only way to drop its extended
   * attributes.
   */
  recreateDirectory(path: string, name: string): Promise<void>;
  /** Yields the digests of files in the order of `names`, omitting missing files. `onRead` reports progress. */
  digests(
    path: string,
    names: readonly string[],
    onRead?: (bytes: number) => void,
  ): AsyncGenerator<Digest>;
  /** Streams a range of a file's pieces. The stream ends early if the file has shrunk. */
  readPieces(path: string, name: string, run: PieceRange): Output;
  /** Overwrites pieces of an existing file, starting at piece `first`. */
  writePieces(path: string, name: string, first: number, bytes: Chunks): Promise<void>;
  /** Sets a file's size, owner, mode and mtime. */
  setMetadata(path: string, name: string, facts: FileMetadata): Promise<void>;
  /** Returns a directory's disk usage in bytes. */
  sizeOf(path: string): Promise<number>;
  /** Returns the free bytes and inodes of the file system that contains the path. */
  freeSpace(path: string): Promise<{ readonly bytes: number; readonly files: number }>;
}

/** Creates a `Trees` whose operations stop when the signal aborts. */
export type OpenTrees = (signal: AbortSignal) => Trees;
