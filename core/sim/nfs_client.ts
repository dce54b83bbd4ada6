/**
 * The model of Linux's NFS client, as measured (`docs/design/state.md`). Listings and the content of opened files are fresh. Missing
 * names and the results of `stat` are cached until they expire, or until the client opens or changes their directory.
 */
import { parentOf } from "../base/mod.ts";
import { type Clock, FileError, type FileInfo, type Files, type Locks } from "../ports/mod.ts";
import type { MemoryDisk } from "./memory_disk.ts";
import type { NfsServer } from "./nfs_server.ts";

/** `acregmax` and `acdirmax` in nfs(5). */
const cacheMs = 60_000;

/** The deadline of `IsolatedFiles`. */
const deadlineMs = 10_000;

const pollMs = 1_000;

interface CachedName {
  /** `undefined` if the name was missing. */
  readonly info: FileInfo | undefined;
  readonly untilMs: number;
}

export interface NfsMount {
  readonly client: string;
  readonly at: string;
  readonly disk: MemoryDisk;
  readonly server: NfsServer;
  readonly clock: Pick<Clock, "monotonicMs" | "sleep">;
  readonly isMounted: () => boolean;
}

/** One host's kernel. Its cache outlives the agent, but not a reboot. */
export class NfsClient {
  readonly #mount: NfsMount;
  /** By directory, then by path. */
  readonly #cache = new Map<string, Map<string, CachedName>>();

  constructor(mount: NfsMount) {
    this.#mount = mount;
  }

  powerOff(): void {
    this.#cache.clear();
    this.#mount.server.clientDied(this.#mount.client);
  }

  boot(): void {
    this.#mount.server.clientBooted(this.#mount.client);
  }

  /** Gives this host a read delegation regardless of the NFS version, as reading the file with `cat` would. */
  readByHand(path: string): void {
    const inode = this.#actual(path)?.inode;
    if (inode !== undefined) this.#mount.server.delegate(this.#mount.client, inode);
  }

  /** Returns the files and locks of one process, as seen through the mount. `sleep` must not return after the process has died. */
  wrap(files: Files, locks: Locks, sleep: Clock["sleep"]): { files: Files; locks: Locks } {
    /** Waits for the server, then performs the operation. An operation that misses its deadline still happens later. */
    const call = async <T>(
      operation: string,
      paths: readonly string[],
      recalled: readonly string[],
      perform: () => Promise<T>,
    ): Promise<T> => {
      const waitMs = () =>
        this.#mount.server.recall(recalled.flatMap((path) => this.#actual(path)?.inode ?? []));
      const wait = async (limitMs: number): Promise<boolean> => {
        for (let waitedMs = 0; waitMs() > 0; waitedMs += pollMs) {
          if (waitedMs >= limitMs) return false;
          await sleep(pollMs);
        }
        return true;
      };
      if (waitMs() === 0 || await wait(deadlineMs)) return await perform();
      wait(Infinity).then(perform).catch(() => {});
      throw new FileError("ETIMEDOUT", operation, paths[0]);
    };
    const open = <T>(
      operation: string,
      path: string,
      isWrite: boolean,
      perform: () => Promise<T>,
    ) => {
      if (!this.#covers(path)) return perform();
      return this.#ifFound(
        operation,
        path,
        () =>
          call(operation, [path], isWrite ? [path] : [], async () => {
            const result = await perform();
            const info = this.#actual(path);
            this.#remember(path, info && { ...info, isNfs: true });
            if (!isWrite && this.#mount.server.version === "4.0") this.readByHand(path);
            return result;
          }),
      );
    };
    const change = <T>(operation: string, paths: readonly string[], perform: () => Promise<T>) => {
      if (!this.#covers(paths[0])) return perform();
      // An existing target fails these operations before any recall.
      const recalled = operation === "link" || operation === "writeNew" ? [] : paths;
      return this.#ifFound(
        operation,
        parentOf(paths[0]),
        () =>
          call(
            operation,
            paths,
            recalled,
            () =>
              perform().finally(() => paths.forEach((path) => this.#cache.delete(parentOf(path)))),
          ),
      );
    };
    const viaMount: Files = {
      readText: (path) => open("readText", path, false, () => files.readText(path)),
      readBytes: (path) => open("readBytes", path, false, () => files.readBytes(path)),
      readPart: (...args) => open("readPart", args[0], false, () => files.readPart(...args)),
      overwrite: (...args) => open("overwrite", args[0], true, () => files.overwrite(...args)),
      recall: (path) => open("recall", path, true, () => files.recall(path)),
      writeNew: (...args) => change("writeNew", [args[0]], () => files.writeNew(...args)),
      append: (...args) => change("append", [args[0]], () => files.append(...args)),
      link: (...args) => change("link", args, () => files.link(...args)),
      rename: (...args) => change("rename", args, () => files.rename(...args)),
      replace: (...args) => change("replace", [args[0]], () => files.replace(...args)),
      remove: (path) => change("remove", [path], () => files.remove(path)),
      makeDirectory: (path, options) =>
        options?.parents
          ? files.makeDirectory(path, options).finally(() => this.#forgetAbove(path))
          : change("makeDirectory", [path], () => files.makeDirectory(path, options)),
      removeDirectory: (path) =>
        change("removeDirectory", [path], () => files.removeDirectory(path)),
      list: (path) =>
        this.#ifFound("list", path, () => files.list(path).finally(() => this.#revalidate(path))),
      stat: async (path) => this.#stat(path, await files.stat(path)),
      statMany: async (paths) => {
        const found = await files.statMany(paths);
        paths.forEach((path, index) => {
          if (this.#isCachedAsMissing(path)) found.fill(NaN, index * 2, index * 2 + 2);
          else this.#revalidate(path);
        });
        return found;
      },
      realPath: (path) => files.realPath(path),
      setMode: (...args) => files.setMode(...args),
      setOwner: (...args) => files.setOwner(...args),
      syncDirectory: (path) => files.syncDirectory(path),
    };
    const tryLock = (path: string) =>
      change("tryLock", [path], () => locks.tryLock(path)).then((lock) => {
        // Lock files are opened for reading and writing, for which every version 4 grants a delegation.
        if (this.#covers(path) && this.#mount.server.version !== "3") this.readByHand(path);
        return lock;
      });
    return { files: viaMount, locks: { tryLock } };
  }

  #covers(path: string): boolean {
    const { at, isMounted } = this.#mount;
    return (path === at || path.startsWith(`${at}/`)) && isMounted();
  }

  #actual(path: string): FileInfo | undefined {
    return this.#mount.disk.stat(path.slice(this.#mount.at.length) || "/");
  }

  #ifFound<T>(operation: string, path: string, perform: () => Promise<T>): Promise<T> {
    if (!this.#isCachedAsMissing(path)) return perform();
    return Promise.reject(new FileError("ENOENT", operation, path));
  }

  /** Resolves a path name by name. The first name that is missing on the server is cached, and is reported by the next lookup. */
  #isCachedAsMissing(path: string): boolean {
    if (!this.#covers(path)) return false;
    let walked = this.#mount.at;
    for (const name of path.slice(walked.length).split("/").slice(1)) {
      walked += `/${name}`;
      const cached = this.#cached(walked);
      if (cached && cached.info === undefined) return true;
    }
    if (this.#actual(path) !== undefined) return false;
    let missing = path;
    while (this.#actual(parentOf(missing)) === undefined) missing = parentOf(missing);
    this.#remember(missing, undefined);
    return false;
  }

  #stat(path: string, actual: FileInfo | undefined): FileInfo | undefined {
    if (!this.#covers(path)) return actual;
    const cached = this.#cached(path)?.info;
    if (cached) return cached;
    if (this.#isCachedAsMissing(path) || actual === undefined) return undefined;
    const info = { ...actual, isNfs: true } as const;
    if (info.kind === "file") this.#remember(path, info);
    return info;
  }

  #cached(path: string): CachedName | undefined {
    const cached = this.#cache.get(parentOf(path))?.get(path);
    return cached && cached.untilMs > this.#mount.clock.monotonicMs() ? cached : undefined;
  }

  #remember(path: string, info: FileInfo | undefined): void {
    const names = this.#cache.get(parentOf(path)) ?? new Map<string, CachedName>();
    const untilMs = this.#mount.clock.monotonicMs() + cacheMs;
    this.#cache.set(parentOf(path), names.set(path, { info, untilMs }));
  }

  /** Opening a directory refreshes its names, but not the attributes of a file that was changed in place. */
  #revalidate(directory: string): void {
    const names = this.#cache.get(directory);
    for (const [path, { info }] of names ?? []) {
      if (info === undefined || info.inode !== this.#actual(path)?.inode) names!.delete(path);
    }
  }

  #forgetAbove(path: string): void {
    for (let above = parentOf(path); this.#covers(above); above = parentOf(above)) {
      this.#cache.delete(above);
    }
  }
}
