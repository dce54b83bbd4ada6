import { fail } from "../../base/mod.ts";
import {
  FileError,
  type FileInfo,
  type Files,
  isSameFile,
  type ReplaceOptions,
} from "../../ports/mod.ts";
import type { StoreContext } from "../files/context.ts";
import { readIfThere } from "../files/directories.ts";
import { isDamaged, parseObject } from "../documents/serialization.ts";
import { isFileError } from "../files/file_problems.ts";
import { filesOnGluster } from "./gluster.ts";
import { filesOnNfs } from "./nfs.ts";
import { Layout } from "../files/layout.ts";

/** Writes within this interval share one mount check. */
const checkIntervalMs = 500;

/**
 * The delays between retries after `ESTALE`. On GlusterFS, a file that another host removed is stale until the kernel's
 * cache entry expires, after one second by default (`entry-timeout` in mount.glusterfs(8)).
 */
const stalePausesMs = [0, 1_100, 1_100];

/**
 * Mount guard: wraps a store context so that operations fail unless this cluster's state is mounted.
 *
 * After an unmount, the mount point is an ordinary local directory in which documents appear missing and writes
 * succeed. The guard therefore checks `cluster.yaml` before each write, after each lookup that finds no file, and after
 * creating a file. If `cluster.yaml` is missing or names another cluster, the operation fails with `STATE_UNREACHABLE`
 * and removes any file that it created.
 */
export function whileMounted(context: StoreContext, cluster: string): StoreContext {
  const mounted = new MountGuard(context, cluster);
  const { files, locks } = context;
  const isOnNfs = (): boolean => mounted.isNfs;
  const onNfs = filesOnNfs({ ...context, isOnNfs, files: guardedFiles(mounted, files) });
  return {
    ...context,
    isOnNfs,
    files: filesOnGluster({ ...context, files: onNfs }, () => mounted.isGluster),
    locks: {
      tryLock: async (path) => {
        await mounted.checkBefore();
        const lock = await locks.tryLock(path);
        await mounted.checkAfterCreate(async () => {
          await lock?.release();
          await removeIfCreated(files, path, 0);
        });
        return lock;
      },
    },
  };
}

/** Checks that the state directory contains the expected cluster's state. */
class MountGuard {
  readonly #context: StoreContext;
  readonly #cluster: string;
  readonly #path: string;
  /** The metadata of `cluster.yaml` when its cluster id was last verified. */
  #known: FileInfo | undefined;
  #seenMs = -Infinity;

  constructor(context: StoreContext, cluster: string) {
    this.#context = context;
    this.#cluster = cluster;
    this.#path = new Layout(context.root).cluster;
    context.files.prefetchStat?.(this.#path);
  }

  get isNfs(): boolean {
    return this.#known?.isNfs === true;
  }

  get isGluster(): boolean {
    return this.#known?.isGluster === true;
  }

  /** Checks the mount before a write, unless it was checked recently. */
  async checkBefore(): Promise<void> {
    if (this.#context.clock.monotonicMs() - this.#seenMs >= checkIntervalMs) await this.check();
  }

  /** Checks the mount after a file was created. If the state is unmounted, calls `undo` to remove the file. */
  async checkAfterCreate(undo: () => Promise<void>): Promise<void> {
    try {
      await this.check();
    } catch (error) {
      if (error instanceof FileError) return; // The check itself failed, but the file was written.
      await undo().catch(() => {}); // Report the original error.
      throw error;
    }
  }

  async check(): Promise<void> {
    const { files, clock } = this.#context;
    const beganMs = clock.monotonicMs();
    const info = await files.stat(this.#path);
    if (!info) this.#refuseAbsence();
    if (!this.#known || !isSameFile(info, this.#known)) {
      const found = await this.#readId();
      if (found !== undefined && found !== this.#cluster) {
        this.#refuse(
          `"${this.#path}" belongs to cluster ${found}; this host belongs to ${this.#cluster}`,
        );
      }
      this.#known = info;
    }
    this.#seenMs = beganMs;
  }

  /**
   * Runs a read, with retries on `ESTALE`. Fails immediately if `cluster.yaml` is stale too, because then the whole
   * mount is stale.
   */
  async readFresh<T>(read: () => Promise<T>): Promise<T> {
    for (const pauseMs of stalePausesMs) {
      try {
        return await read();
      } catch (error) {
        if (!isFileError(error, "ESTALE")) throw error;
        if (pauseMs === 0) continue;
        await this.check();
        await this.#context.clock.sleep(pauseMs);
      }
    }
    return await read();
  }

  /** Returns the last verified metadata of `cluster.yaml`, which `replace()` compares before writing. */
  async witness(): Promise<NonNullable<ReplaceOptions["witness"]>> {
    if (!this.#known) await this.check();
    return { path: this.#path, info: this.#known! };
  }

  /**
   * Returns the cluster id from `cluster.yaml`, or `undefined` if the file is damaged. Damage does not indicate a
   * different file system.
   */
  async #readId(): Promise<unknown> {
    const text = await readIfThere(this.#context, this.#path);
    if (text === undefined) this.#refuseAbsence();
    try {
      return parseObject(text, this.#path).id;
    } catch (error) {
      if (isDamaged(error)) return undefined;
      throw error;
    }
  }

  #refuseAbsence(): never {
    this.#refuse(`"${this.#path}" is missing: the file system is probably not mounted`);
  }

  #refuse(why: string): never {
    this.#seenMs = -Infinity;
    fail("STATE_UNREACHABLE", {
      what: `Cannot use the state in "${this.#context.root}"`,
      where: { host: this.#context.writer.host, subject: this.#context.root },
      why,
      fix: "Mount the state of this host's cluster there; the host then continues automatically",
    });
  }
}

/** Removes a file if it contains only the bytes just written, which shows that this write created the file. */
async function removeIfCreated(files: Files, path: string, sizeBytes: number): Promise<void> {
  if ((await files.stat(path))?.sizeBytes === sizeBytes) await files.remove(path);
}

function sizeOf(content: string | Uint8Array): number {
  return typeof content === "string" ? new TextEncoder().encode(content).length : content.length;
}

function guardedFiles(mounted: MountGuard, files: Files): Files {
  /**
   * Runs a read, and checks the mount if the result is missing or empty, because a bare mount point may contain
   * directories too.
   */
  const guardedRead = async <T>(read: () => Promise<T>): Promise<T> => {
    try {
      const found = await mounted.readFresh(read);
      const isNothing = found === undefined || (Array.isArray(found) && found.length === 0);
      if (isNothing) await mounted.check();
      return found;
    } catch (error) {
      if (isFileError(error, "ENOENT")) await mounted.check();
      throw error;
    }
  };
  const change = async (work: () => Promise<void>): Promise<void> => {
    await mounted.checkBefore();
    try {
      await work();
    } catch (error) {
      if (isFileError(error, "ENOENT")) await mounted.check();
      throw error;
    }
  };
  return {
    readText: (path) => guardedRead(() => files.readText(path)),
    readBytes: (path) => guardedRead(() => files.readBytes(path)),
    readPart: (...args) => guardedRead(() => files.readPart(...args)),
    list: (path) => guardedRead(() => files.list(path)),
    stat: (path) => guardedRead(() => files.stat(path)),
    statMany: async (paths) => {
      const found = await mounted.readFresh(() => files.statMany(paths));
      if (found.some(Number.isNaN)) await mounted.check();
      return found;
    },
    realPath: (path) => guardedRead(() => files.realPath(path)),
    writeNew: async (path, ...args) => {
      await change(() => files.writeNew(path, ...args));
      await mounted.checkAfterCreate(() => files.remove(path));
    },
    append: async (path, content, ...args) => {
      await change(() => files.append(path, content, ...args));
      await mounted.checkAfterCreate(() => removeIfCreated(files, path, sizeOf(content)));
    },
    link: (...args) => change(() => files.link(...args)),
    rename: (...args) => change(() => files.rename(...args)),
    replace: async (path, content, options) => {
      const replace = async () =>
        await files.replace(path, content, { ...options, witness: await mounted.witness() });
      try {
        await replace();
      } catch (error) {
        if (!isFileError(error, "ENOENT", "ESTALE")) throw error;
        await mounted.check();
        // Retry only if the error concerns `cluster.yaml`. After any other error, the temporary file may already have
        // content.
        if ((error as FileError).path !== (await mounted.witness()).path) throw error;
        await replace(); // A user edited `cluster.yaml`, but the file still names this cluster.
      }
    },
    // The file cannot exist below the mount point, and the heartbeat must not wait for a check.
    overwrite: (...args) => files.overwrite(...args),
    recall: (path) => files.recall(path),
    remove: (path) => change(() => files.remove(path)),
    makeDirectory: (...args) => change(() => files.makeDirectory(...args)),
    removeDirectory: (path) => change(() => files.removeDirectory(path)),
    setMode: (...args) => change(() => files.setMode(...args)),
    setOwner: (...args) => change(() => files.setOwner(...args)),
    syncDirectory: (path) => change(() => files.syncDirectory(path)),
  };
}
