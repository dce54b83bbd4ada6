import { fail } from "../base/mod.ts";
import {
  FileError,
  type FileInfo,
  type Files,
  isSameFile,
  type ReplaceOptions,
} from "../ports/mod.ts";
import type { StoreContext } from "./_context.ts";
import { readIfThere } from "./_directories.ts";
import { isDamaged, parseObject } from "./_document_text.ts";
import { isFileError } from "./_file_problems.ts";
import { filesOnNfs } from "./_on_nfs.ts";
import { Layout } from "./layout.ts";

/** Changes that follow each other this closely share one look before them. */
const seenMsMax = 500;

/**
 * The pauses before a name with a stale handle is asked for again. On glusterfs, what another host has removed is stale until the
 * kernel forgets its name: after one second by default (`entry-timeout` in mount.glusterfs(8)).
 */
const stalePausesMs = [0, 1_100, 1_100];

/**
 * Returns the context of a store that is used only while the state of this cluster is in its directory.
 *
 * When a file system is unmounted, its mount point is an ordinary directory of the host's own disk: all documents are missing
 * there, and new ones can be written. So `cluster.yaml` is looked for before each change, after each thing that is not
 * found, and after each file that was made, which is taken away again where the unmount came first. Where `cluster.yaml` is
 * missing, or names another cluster, the operation fails with `STATE_UNREACHABLE` and leaves no file behind.
 */
export function whileMounted(context: StoreContext, cluster: string): StoreContext {
  const mounted = new MountedState(context, cluster);
  const { files, locks } = context;
  const isOnNfs = (): boolean => mounted.isNfs;
  return {
    ...context,
    isOnNfs,
    files: filesOnNfs({ ...context, isOnNfs, files: filesWhile(mounted, files) }),
    locks: {
      tryLock: async (path) => {
        await mounted.checkBefore();
        const lock = await locks.tryLock(path);
        await mounted.checkMade(async () => {
          await lock?.release();
          await removeIfMade(files, path, 0);
        });
        return lock;
      },
    },
  };
}

/** Knows whether the state of one cluster is in its directory. */
class MountedState {
  readonly #context: StoreContext;
  readonly #cluster: string;
  readonly #path: string;
  /** The file that was read last and names the cluster. */
  #known: FileInfo | undefined;
  #seenMs = -Infinity;

  constructor(context: StoreContext, cluster: string) {
    this.#context = context;
    this.#cluster = cluster;
    this.#path = new Layout(context.root).cluster;
  }

  get isNfs(): boolean {
    return this.#known?.isNfs === true;
  }

  /** Checks before a change. */
  async checkBefore(): Promise<void> {
    if (this.#context.clock.monotonicMs() - this.#seenMs >= seenMsMax) await this.check();
  }

  /** Checks after a file was made. `undo` takes it away where the state is gone. */
  async checkMade(undo: () => Promise<void>): Promise<void> {
    try {
      await this.check();
    } catch (error) {
      if (error instanceof FileError) return; // says nothing of the file, which is there
      await undo().catch(() => {}); // the first error says more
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

  /** Reads, and tries again after "Stale file handle". Fails at once if `cluster.yaml` is stale too: then the whole mount is. */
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

  /** Returns the file that names the cluster as it was last seen, for `replace()` to compare. */
  async witness(): Promise<NonNullable<ReplaceOptions["witness"]>> {
    if (!this.#known) await this.check();
    return { path: this.#path, info: this.#known! };
  }

  /** Returns the id in the file; nothing where a person has damaged it, which is no sign of another file system. */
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

/** Removes a file that holds no more than what was just written: it was not there before. */
async function removeIfMade(files: Files, path: string, sizeBytes: number): Promise<void> {
  if ((await files.stat(path))?.sizeBytes === sizeBytes) await files.remove(path);
}

function sizeOf(content: string | Uint8Array): number {
  return typeof content === "string" ? new TextEncoder().encode(content).length : content.length;
}

function filesWhile(mounted: MountedState, files: Files): Files {
  /** What is not found is missing only where the state is there; a mount point may hold directories of its own. */
  const look = async <T>(read: () => Promise<T>): Promise<T> => {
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
    readText: (path) => look(() => files.readText(path)),
    readBytes: (path) => look(() => files.readBytes(path)),
    readPart: (...args) => look(() => files.readPart(...args)),
    list: (path) => look(() => files.list(path)),
    stat: (path) => look(() => files.stat(path)),
    statMany: async (paths) => {
      const found = await mounted.readFresh(() => files.statMany(paths));
      if (found.some(Number.isNaN)) await mounted.check();
      return found;
    },
    realPath: (path) => look(() => files.realPath(path)),
    writeNew: async (path, ...args) => {
      await change(() => files.writeNew(path, ...args));
      await mounted.checkMade(() => files.remove(path));
    },
    append: async (path, content, ...args) => {
      await change(() => files.append(path, content, ...args));
      await mounted.checkMade(() => removeIfMade(files, path, sizeOf(content)));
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
        // Any other file that is stale may have left something in the temporary one.
        if ((error as FileError).path !== (await mounted.witness()).path) throw error;
        await replace(); // a person has changed `cluster.yaml`, and it names this cluster all the same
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
