import { commonNamespace, joinBytes, Mutex, parentOf, toProblem } from "../../../base/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import { ifMissing, type Logger } from "../../../ports/mod.ts";
import { removeTree, type Store } from "../../../store/mod.ts";
import { folderCacheOf, foldersNamedIn } from "../../services/items/artifact_names.ts";
import { syncFolder, unpackFolder, type UnpackPorts } from "./unpack_folder.ts";
import { isImageBuild } from "./build_output.ts";

interface FolderPorts extends UnpackPorts {
  readonly store: Pick<Store, "chunks">;
  readonly logger: Logger;
}

/** The number of chunks that are read concurrently and written together. */
const chunksPerBatch = 32;

/**
 * Unpacks Folder artifacts on this host. Shared storage has only their chunks, so the `path` that plugins see is a local directory,
 * which exists while a step's command names it.
 */
export class HostFolders {
  readonly #ports: FolderPorts;
  readonly #cache: string;
  readonly #boot: string;
  /** The digests that each running command needs. */
  readonly #holds = new Set<readonly string[]>();
  readonly #mutex = new Mutex();

  constructor(ports: FolderPorts, data: string, boot: string) {
    this.#boot = boot;
    this.#ports = ports;
    this.#cache = folderCacheOf(data);
  }

  /** Keeps the folders of a step's command until the returned function is called, which removes all unneeded folders. */
  hold(step: Step): () => Promise<void> {
    const digests = foldersNamedIn(step.do);
    if (digests.length === 0) return () => Promise.resolve();
    this.#holds.add(digests);
    return () => {
      this.#holds.delete(digests);
      return this.prune();
    };
  }

  /** Removes the folders that no command holds. A failure is only logged. */
  prune(): Promise<void> {
    return this.#mutex.run(() => this.#removeUnheld()).catch((error) => {
      const { what, why } = toProblem(error, "remove an unpacked folder");
      this.#ports.logger.log("warning", what, { why: why ?? "" });
    });
  }

  /**
   * Unpacks the folders that a held step's command names. They are temporary, so they are not flushed to the disk. A
   * marker with the boot id shows that no power loss can have damaged a folder.
   */
  async provide(namespace: string, step: Step, signal?: AbortSignal): Promise<void> {
    const { files } = this.#ports;
    for (const digest of foldersNamedIn(step.do)) {
      const path = `${this.#cache}/${hexOf(digest)}`;
      // Only a build context may have links that leave the folder, so other steps do not reuse its copy.
      const marker = `${path}.${this.#boot}${isImageBuild(step) ? ".context" : ""}`;
      await this.#mutex.run(async () => {
        // A private file in a build context must not become readable for the host's users.
        await files.makeDirectory(this.#cache, { parents: true, mode: 0o700 });
        if (!await files.stat(marker)) await removeTree(this.#ports, path);
        await this.#create(path, this.#chunksOf(namespace, digest, signal), {
          isDurable: false,
          isBuildContext: isImageBuild(step),
        });
        await files.makeDirectory(marker, { parents: true });
      });
    }
  }

  /** Creates an instance's copy of a folder. */
  unpack(namespace: string, digest: string, path: string, signal?: AbortSignal): Promise<void> {
    return this.#create(path, this.#chunksOf(namespace, digest, signal), { isDurable: true });
  }

  /** Creates a directory atomically. An existing directory is kept, because its name is derived from the digest. */
  async #create(
    path: string,
    chunks: AsyncIterator<Uint8Array>,
    { isBuildContext, isDurable }: {
      readonly isBuildContext?: boolean;
      readonly isDurable: boolean;
    },
  ): Promise<void> {
    const { files } = this.#ports;
    if (await files.stat(path)) return;
    const temporary = path.replace(/[^/]+$/, ".$&.tmp");
    await files.makeDirectory(parentOf(path), { parents: true });
    await removeTree(this.#ports, temporary);
    try {
      await unpackFolder(this.#ports, chunks, temporary, isBuildContext);
      if (isDurable) await syncFolder(this.#ports, temporary);
    } catch (error) {
      await removeTree(this.#ports, temporary).catch(() => {}); // Report the original error.
      throw error;
    }
    await files.rename(temporary, path);
    if (isDurable) await files.syncDirectory(parentOf(path));
  }

  /** A service's templates and profiles are in its own namespace or in `common`. */
  async *#chunksOf(own: string, folder: string, signal?: AbortSignal): AsyncGenerator<Uint8Array> {
    const { chunks } = this.#ports.store;
    const isCommon = (await chunks.missing(commonNamespace, [folder])).length === 0;
    const isOwn = !isCommon || (await chunks.missing(own, [folder])).length === 0;
    const namespace = isOwn ? own : commonNamespace;
    const { data } = await chunks.listOf(namespace, folder);
    const read = (at: number): Promise<Uint8Array[]> =>
      Promise.all(data.slice(at, at + chunksPerBatch).map((each) => chunks.read(namespace, each)));
    for (let at = 0, next = read(0); at < data.length; at += chunksPerBatch) {
      const batch = await next;
      signal?.throwIfAborted();
      // The next batch is read while this batch is written. If the write fails, nothing awaits the read.
      (next = read(at + chunksPerBatch)).catch(() => {});
      yield joinBytes(batch);
    }
  }

  async #removeUnheld(): Promise<void> {
    const { files } = this.#ports;
    const held = new Set([...this.#holds].flat().map(hexOf));
    for (const name of await files.list(this.#cache).catch(ifMissing([]))) {
      if (held.has(name.split(".")[0])) continue;
      // Rename first, so that a partly removed folder is never taken for a complete one.
      const doomed = `${this.#cache}/${name.startsWith(".") ? name : `.${name}.old`}`;
      if (!name.startsWith(".")) await files.rename(`${this.#cache}/${name}`, doomed);
      await removeTree(this.#ports, doomed);
    }
  }
}

function hexOf(digest: string): string {
  return digest.slice("sha256:".length);
}
