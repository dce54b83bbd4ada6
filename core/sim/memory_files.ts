import {
  FileError,
  type FileInfo,
  type Files,
  type HeldLock,
  isSameFile,
  type Locks,
  type ReplaceOptions,
} from "../ports/mod.ts";
import { type Fault, Faults } from "./faults.ts";
import type { MemoryDisk } from "./memory_disk.ts";

/** A disk and its mount point. */
export interface MemoryMount {
  readonly at: string;
  readonly disk: MemoryDisk;
}

/**
 * One process's file access, backed by in-memory disks and subject to fault injection.
 *
 * Paths are translated at mount points: `/mnt/khutulun/cluster.yaml` is `/cluster.yaml` on the disk mounted at
 * `/mnt/khutulun`.
 */
export class MemoryFiles implements Files {
  readonly #mounts: readonly MemoryMount[];
  readonly #faults: Faults;
  readonly #listings = new Map<string, { disk: MemoryDisk; atMs: number; names: string[] }>();

  /** `disk` is the host's root disk, and `mounts` are mounted on top of it. */
  constructor(disk: MemoryDisk, faults = new Faults(), mounts: readonly MemoryMount[] = []) {
    this.#faults = faults;
    this.#mounts = [...mounts, { at: "", disk }]
      .sort((a, b) => b.at.length - a.at.length);
  }

  readText(path: string): Promise<string> {
    return this.#read("readText", path, (disk, at) => decoder.decode(disk.readBytes(at)));
  }

  readBytes(path: string): Promise<Uint8Array> {
    return this.#read("readBytes", path, (disk, at) => disk.readBytes(at));
  }

  readPart(path: string, offset: number, length: number): Promise<Uint8Array> {
    const read = (disk: MemoryDisk, at: string) =>
      disk.readBytes(at).slice(offset, offset + length);
    return this.#read("readPart", path, read);
  }

  writeNew(
    path: string,
    content: string | Uint8Array,
    options: { mode?: number } = {},
  ): Promise<void> {
    const bytes = typeof content === "string" ? encoder.encode(content) : content;
    const mode = options.mode ?? 0o644;
    return this.#change(
      "writeNew",
      path,
      (disk, at) => void disk.writeNew(at, bytes, mode),
      (disk, at) => void disk.writeNew(at, bytes.slice(0, bytes.length >> 1), mode, false),
    );
  }

  append(
    path: string,
    content: string | Uint8Array,
    options: { mode?: number; sync?: boolean } = {},
  ): Promise<void> {
    const bytes = typeof content === "string" ? encoder.encode(content) : content;
    const { mode = 0o644, sync = false } = options;
    return this.#change(
      "append",
      path,
      (disk, at) => disk.append(at, bytes, mode, sync),
      (disk, at) => disk.append(at, bytes.slice(0, bytes.length >> 1), mode, false),
    );
  }

  link(from: string, to: string): Promise<void> {
    return this.#changeTwo("link", from, to, (disk, source, target) => disk.link(source, target));
  }

  rename(from: string, to: string): Promise<void> {
    return this.#changeTwo(
      "rename",
      from,
      to,
      (disk, source, target) => disk.rename(source, target),
    );
  }

  /** Replaces a file in separate operations, so that a fault can occur between any two of them. */
  async replace(
    path: string,
    content: string,
    { temporary, witness }: ReplaceOptions,
  ): Promise<void> {
    const check = async () => {
      if (witness === undefined || isSameFile(await this.stat(witness.path), witness.info)) return;
      throw new FileError("ESTALE", "replace", witness.path);
    };
    await check();
    await this.append(temporary, content);
    try {
      await check();
    } catch (error) {
      await this.remove(temporary).catch(() => {});
      throw error;
    }
    await this.rename(temporary, path);
  }

  overwrite(path: string, content: string): Promise<void> {
    const bytes = encoder.encode(content);
    return this.#change("overwrite", path, (disk, at) => disk.overwrite(at, bytes));
  }

  recall(path: string): Promise<void> {
    return this.#read("recall", path, (disk, at) => void disk.readBytes(at));
  }

  remove(path: string): Promise<void> {
    return this.#change("remove", path, (disk, at) => disk.remove(at));
  }

  makeDirectory(path: string, options: { mode?: number; parents?: boolean } = {}): Promise<void> {
    const { mode = 0o755, parents = false } = options;
    return this.#change(
      "makeDirectory",
      path,
      (disk, at) => disk.makeDirectory(at, mode, parents),
    );
  }

  removeDirectory(path: string): Promise<void> {
    return this.#change("removeDirectory", path, (disk, at) => disk.removeDirectory(at));
  }

  list(path: string): Promise<string[]> {
    return this.#read("list", path, (disk, at, _mount, fault) => {
      const known = this.#listings.get(path);
      const staleMs = fault && "staleListMs" in fault ? fault.staleListMs : 0;
      // The age can be negative if the clock was set back.
      const isStale = known?.disk === disk && Math.abs(disk.nowMs() - known.atMs) < staleMs;
      if (isStale) return [...known.names];
      const names = disk.list(at);
      this.#listings.set(path, { disk, atMs: disk.nowMs(), names });
      return [...names];
    });
  }

  stat(path: string): Promise<FileInfo | undefined> {
    return this.#read("stat", path, (disk, at) => disk.stat(at));
  }

  statMany(paths: readonly string[]): Promise<Float64Array> {
    return this.#read("stat", paths[0], () => {
      const found = paths.map((path) => {
        const { disk, at } = this.on(path);
        return disk.stat(at);
      });
      return Float64Array.from(
        found.flatMap((each) => [each?.inode ?? NaN, each?.modifiedMs ?? NaN]),
      );
    });
  }

  realPath(path: string): Promise<string> {
    return this.#read(
      "realPath",
      path,
      (disk, at, mount) => `${mount}${disk.realPath(at)}`.replace(/(?<=.)\/$/, ""),
    );
  }

  setMode(path: string, mode: number): Promise<void> {
    return this.#change("setMode", path, (disk, at) => disk.change(at, { mode }));
  }

  setOwner(path: string, uid: number, gid: number): Promise<void> {
    return this.#change("setOwner", path, (disk, at) => disk.change(at, { uid, gid }));
  }

  syncDirectory(path: string): Promise<void> {
    return this.#change("syncDirectory", path, (disk, at) => disk.syncDirectory(at));
  }

  /**
   * Returns the disk that holds a path, and the path on that disk. Operations call this when they begin, because mounts
   * can change before they finish.
   */
  on(path: string): { disk: MemoryDisk; at: string; mount: string } {
    const mount = this.#mounts.find(({ at }) => path === at || path.startsWith(`${at}/`))!;
    return { disk: mount.disk, at: path.slice(mount.at.length) || "/", mount: mount.at };
  }

  #read<T>(
    operation: string,
    path: string,
    read: (disk: MemoryDisk, at: string, mount: string, fault?: Fault) => T,
  ): Promise<T> {
    const { disk, at, mount } = this.on(path);
    return this.#faults.attempt({
      operation,
      subject: path,
      isEffect: false,
      perform: (fault) => read(disk, at, mount, fault),
    });
  }

  #change(
    operation: string,
    path: string,
    change: (disk: MemoryDisk, at: string) => void,
    torn?: (disk: MemoryDisk, at: string) => void,
  ): Promise<void> {
    const { disk, at } = this.on(path);
    return this.#faults.attempt({
      operation,
      subject: path,
      isEffect: true,
      perform: () => change(disk, at),
      ...(torn && { performTorn: () => torn(disk, at) }),
    });
  }

  #changeTwo(
    operation: string,
    from: string,
    to: string,
    change: (disk: MemoryDisk, from: string, to: string) => void,
  ): Promise<void> {
    const [source, target] = [this.on(from), this.on(to)];
    return this.#faults.attempt({
      operation,
      subject: `${from} ${to}`,
      isEffect: true,
      perform: () => {
        if (source.disk !== target.disk) throw new FileError("EXDEV", operation, to);
        change(source.disk, source.at, target.at);
      },
    });
  }
}

/** The file locks of one process, which are released when the process exits. */
export class MemoryLocks implements Locks {
  readonly #files: MemoryFiles;
  readonly #faults: Faults;

  constructor(files: MemoryFiles, faults = new Faults()) {
    this.#files = files;
    this.#faults = faults;
  }

  tryLock(path: string): Promise<HeldLock | undefined> {
    const { disk, at } = this.#files.on(path);
    return this.#faults.attempt({
      operation: "tryLock",
      subject: path,
      isEffect: false,
      perform: (fault) => {
        disk.checkWritable("tryLock", at);
        const { inode } = disk.find(at) ?? disk.writeNew(at, new Uint8Array(), 0o644);
        if (disk.locks.has(inode) && !(fault && "lostLock" in fault)) return undefined;
        return this.#hold(disk.locks, inode);
      },
    });
  }

  #hold(locks: Map<number, object>, inode: number): HeldLock {
    const holder = {};
    locks.set(inode, holder);
    const release = () => {
      if (locks.get(inode) === holder) locks.delete(inode);
    };
    this.#faults.onStop(release);
    return { release: () => Promise.resolve(release()) };
  }
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();
