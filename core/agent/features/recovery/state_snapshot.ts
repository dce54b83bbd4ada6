/**
 * Reads the shared state as a tar stream. The program tar does not read the share, because only the store's file access has timeouts,
 * and takes no NFS delegations, which would block other hosts if this host died.
 */
import type { TarHeader, TarPackController } from "modern-tar";
import { FileError, type FileInfo, ifMissing } from "../../../ports/mod.ts";
import { sha256 } from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";

const partBytes = 4 * 1024 * 1024;

/**
 * A heartbeat is useless in a backup. Stored images are large, and their hosts publish them again after a restore. `sent` has only
 * further links to the files of packages. The other entries belong to the file server.
 */
const excluded =
  /^([.#@].*|lost\+found|sent|hosts\/[^/]+\/heartbeat|namespaces\/[^/]+\/service\/[^/]+\/images)$/;

/** A large file was removed or replaced after the stream had announced its size. */
export class FileChangedError extends Error {}

/** The state exceeds the size limit even without the uploaded folders. */
export class StateTooLargeError extends Error {}

interface Entry {
  /** Relative to the state's directory. */
  readonly path: string;
  readonly info: FileInfo;
}

type Context = Pick<AgentContext, "options" | "shutdown" | "stateFiles">;

export class StateSnapshot {
  /** Whether the uploaded folders are omitted, because they exceed the size limit. */
  omitsFolders = false;
  /** The first path of each file that has several links, by fingerprint. */
  readonly #linked = new Map<string, string>();

  constructor(private readonly context: Context, private leftBytes: number) {}

  async *bytes(): AsyncIterable<Uint8Array> {
    const { createTarPacker } = await import("modern-tar");
    const { controller: tar, readable } = createTarPacker();
    this.#addState(tar).then(() => tar.finalize()).catch((error) => tar.error(error));
    yield* readable;
  }

  async #addState(tar: TarPackController): Promise<void> {
    const { options, stateFiles } = this.context;
    // An unmounted share is an empty directory, so the cluster's document must be readable before and after the other files.
    const checkMounted = (): Promise<unknown> =>
      stateFiles.readBytes(`${options.state}/cluster.yaml`);
    await checkMounted();
    // In this order, the hosts' sequence numbers are read before the services that they refer to, and the services before their folders.
    const names = (await stateFiles.list(options.state)).filter((name) => name !== "chunks");
    await tar.add({ name: "./", type: "directory", size: 0, mode: 0o700 }).close();
    for await (const entry of this.#walk(names)) {
      await this.#add(tar, entry);
      if (this.leftBytes < 0) throw new StateTooLargeError();
    }
    for (const entry of await this.#listFolders()) await this.#add(tar, entry);
    await checkMounted();
  }

  /** Returns the chunks of the uploaded folders, or none if they do not all fit. */
  async #listFolders(): Promise<Entry[]> {
    const entries: Entry[] = [];
    let bytes = 0;
    for await (const entry of this.#walk(["chunks"])) {
      entries.push(entry);
      if (entry.info.kind === "file") bytes += entry.info.sizeBytes;
      this.omitsFolders = bytes > this.leftBytes;
      if (this.omitsFolders) return [];
    }
    return entries;
  }

  async *#walk(paths: readonly string[]): AsyncIterable<Entry> {
    const { stateFiles } = this.context;
    for (const path of paths.filter((each) => !excluded.test(each))) {
      const info = await this.#read(path, (from) => stateFiles.stat(from));
      if (info?.kind !== "file" && info?.kind !== "directory") continue;
      yield { path, info };
      if (info.kind === "file") continue;
      const names = await this.#read(path, (from) => stateFiles.list(from)) ?? [];
      yield* this.#walk(names.map((name) => `${path}/${name}`));
    }
  }

  async #add(tar: TarPackController, entry: Entry): Promise<void> {
    const { stateFiles } = this.context;
    const { info: { gid, kind, mode, modifiedMs, sizeBytes, uid }, path } = entry;
    const header: TarHeader = {
      name: `./${path}`,
      size: 0,
      mode,
      uid,
      gid,
      mtime: new Date(modifiedMs),
    };
    if (kind === "directory") {
      return await tar.add({ ...header, name: `./${path}/`, type: "directory" }).close();
    }
    const readPart = (offset: number): Promise<Uint8Array | undefined> =>
      this.#read(
        path,
        (from) => stateFiles.readPart(from, offset, Math.min(partBytes, sizeBytes - offset)),
      );
    // A document can be replaced at any time, so it is read in one piece.
    const isWhole = sizeBytes <= partBytes || path.endsWith(".yaml");
    const head =
      await (isWhole ? this.#read(path, (from) => stateFiles.readBytes(from)) : readPart(0));
    if (head === undefined) return;
    const linkname = this.#earlierLink(entry, head);
    if (linkname) return await tar.add({ ...header, type: "link", linkname }).close();
    const size = isWhole ? head.length : sizeBytes;
    this.leftBytes -= size;
    const body = tar.add({ ...header, size }).getWriter();
    await body.write(head);
    for (let offset = head.length; offset < size;) {
      const part = await readPart(offset);
      if (!part?.length) throw new FileChangedError(`"${path}" has changed during the backup`);
      await body.write(part);
      offset += part.length;
    }
    await body.close();
  }

  /** The versions of a template share their unchanged files. The fingerprint has more than the inode, which can be reused. */
  #earlierLink({ info, path }: Entry, head: Uint8Array): string | undefined {
    if (info.links === 1) return undefined;
    const fingerprint = [info.inode, info.sizeBytes, info.modifiedMs, sha256(head)].join();
    const first = this.#linked.getOrInsert(fingerprint, path);
    return first === path ? undefined : `./${first}`;
  }

  /** Returns `undefined` if another host has removed the path. Retries once if another host has replaced it. */
  #read<T>(path: string, read: (from: string) => Promise<T>): Promise<T | undefined> {
    const { options, shutdown } = this.context;
    shutdown.signal.throwIfAborted();
    const from = `${options.state}/${path}`;
    return read(from).catch((error) => {
      if (error instanceof FileError && error.code === "ESTALE") return read(from);
      throw error;
    }).catch(ifMissing(undefined));
  }
}
