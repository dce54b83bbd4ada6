/** Copies the state in passes. Each pass writes only the changes since the previous pass, and preserves hard links. */
import { createHash } from "node:crypto";
import { fail, mapConcurrently } from "../../base/mod.ts";
import { type FileInfo, type Files, ifMissing } from "../../ports/mod.ts";
import { removeIfThere, removeTree } from "../files/directories.ts";

const headBytes = 64 * 1024;
const partBytes = 4 * 1024 * 1024;
const filesAtOnce = 4;

/** The file system's own entries, the record of the move, and the heartbeats, which change during the pause. */
const excluded =
  /^\/([.#@][^/]*|lost\+found|hosts\/[^/]+\/(heartbeat|\.heartbeat\.tmp))$|\/\.nfs[0-9a-f]{16,}$/;

interface Tree {
  readonly files: Files;
  readonly root: string;
}

/** The copied entries of a directory: the fingerprint of each file, and the entries of each subdirectory. */
type Copied = Map<string, string | Copied>;

export class StateCopier {
  copiedBytes = 0;
  readonly #top: Copied = new Map();
  /** The copies of the files with several links that this pass has seen, by fingerprint. */
  readonly #linked = new Map<string, string>();

  constructor(
    private readonly source: Tree,
    private readonly target: Tree,
    private readonly signal: AbortSignal,
  ) {}

  /** The copy is exact and durable if the source did not change during the pass. */
  async pass(): Promise<void> {
    this.#linked.clear();
    await this.#copyDirectory("", this.#top);
  }

  async #copyDirectory(directory: string, copied: Copied): Promise<void> {
    const { source, target } = this;
    const before = new Map(copied);
    const listed = await source.files.list(source.root + directory).catch(ifMissing([]));
    const names = listed.filter((name) => !excluded.test(`${directory}/${name}`));
    for (const name of new Set(copied.keys()).difference(new Set(names))) {
      await removeTree(target, `${target.root}${directory}/${name}`);
      copied.delete(name);
    }
    // No write may be in progress after a failure, because the caller then removes the target.
    const errors: unknown[] = [];
    await mapConcurrently(names, filesAtOnce, async (name) => {
      if (errors.length > 0) return;
      await this.#copyEntry(`${directory}/${name}`, copied.get(name)).then(
        (entry) => entry ? copied.set(name, entry) : copied.delete(name),
        (error) => errors.push(error),
      );
    });
    if (errors.length > 0) throw errors[0];
    if (
      before.size !== copied.size || [...before].some(([name, entry]) => copied.get(name) !== entry)
    ) {
      await target.files.syncDirectory(target.root + directory);
    }
    for (const [name, entry] of copied) {
      if (entry instanceof Map) await this.#copyDirectory(`${directory}/${name}`, entry);
    }
  }

  async #copyEntry(path: string, known?: string | Copied): Promise<string | Copied | undefined> {
    this.signal.throwIfAborted();
    const { source, target } = this;
    const [from, to] = [source.root + path, target.root + path];
    const info = await source.files.stat(from);
    if (info?.kind === "directory" && known instanceof Map) return known;
    if (known instanceof Map || known && info?.kind !== "file") await removeTree(target, to);
    if (info === undefined) return undefined;
    if (info.kind === "directory") {
      await target.files.makeDirectory(to, { mode: info.mode | 0o700 });
      return new Map();
    }
    if (info.kind !== "file") {
      fail("STATE_MOVE_FAILED", {
        what: `Cannot copy "${from}"`,
        why: "The state may contain only regular files and directories",
        fix: "Remove it from the state directory",
      });
    }
    const fingerprint = await this.#copyFile(from, to, known);
    if (fingerprint === undefined) await removeIfThere(target, to);
    return fingerprint;
  }

  async #copyFile(from: string, to: string, known?: string | Copied): Promise<string | undefined> {
    const { source, target } = this;
    // Opening a file refreshes its cached attributes on NFS.
    const head = await source.files.readPart(from, 0, headBytes).catch(ifMissing(undefined));
    const info = await source.files.stat(from);
    if (head === undefined || info === undefined) return undefined;
    const digest = createHash("sha256").update(head).digest("base64");
    const fingerprint = [info.inode, info.sizeBytes, info.modifiedMs, info.mode, digest].join();
    if (fingerprint !== known) {
      if (known) await removeIfThere(target, to);
      const other = this.#linked.get(fingerprint);
      if (other) await target.files.link(other, to);
      else if (!await this.#copyContent(from, to, head, info)) return undefined;
    }
    if (info.links > 1) this.#linked.set(fingerprint, to);
    return fingerprint;
  }

  /** Returns false if the source was removed meanwhile. */
  async #copyContent(
    from: string,
    to: string,
    head: Uint8Array,
    { mode, sizeBytes }: FileInfo,
  ): Promise<boolean> {
    const { source, target: { files } } = this;
    this.copiedBytes += head.length;
    if (sizeBytes <= head.length) return await files.writeNew(to, head, { mode }).then(() => true);
    await files.writeNew(to, head, { mode: 0o600 });
    for (let offset = head.length; offset < sizeBytes; offset += partBytes) {
      this.signal.throwIfAborted();
      const part = await source.files.readPart(from, offset, partBytes).catch(ifMissing(undefined));
      if (part === undefined) return false;
      // A single sync of a large file could exceed the timeout of a file operation.
      await files.append(to, part, { sync: true });
      this.copiedBytes += part.length;
    }
    await files.setMode(to, mode);
    return true;
  }
}
