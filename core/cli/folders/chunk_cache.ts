/** Remembers the chunks of unchanged files from one deploy to the next, as Git's index does, so that these files are not read again. */
import { createHash } from "node:crypto";
import type { FolderEntry } from "../../base/mod.ts";
import type { CliEnvironment } from "../environment.ts";

/** A chunk's digest, and the number of its bytes that come from a large file. */
export type Cut = readonly [digest: string, length: number];

/** A folder with fewer chunks is read quickly, and gets no cache file. */
const chunksMin = 64;

export class ChunkCache {
  /** `DirectoryEntry.stamp` by path. Files without a stamp are always read. */
  readonly stamps = new Map<string, string>();
  readonly #used = new Map<string, readonly Cut[]>();

  constructor(
    private readonly known: ReadonlyMap<string, readonly Cut[]> = new Map(),
    private readonly write?: (text: string) => Promise<void>,
  ) {}

  /** All folders share 256 cache files, which bounds the cache. A damaged file counts as empty. */
  static async open({ cache }: Pick<CliEnvironment, "cache">, folder: string): Promise<ChunkCache> {
    const name = `chunks-2/${hashOf(folder).slice(0, 2)}`;
    const [checksum, json = ""] = (await cache.read(name) ?? "").split("\n");
    const known = new Map<string, Cut[]>(checksum === hashOf(json) ? JSON.parse(json) : []);
    return new ChunkCache(known, (text) => cache.write(name, `${hashOf(text)}\n${text}`));
  }

  /** Returns the chunks of consecutive entries. Calls `cut` unless all their files are unchanged. */
  async cutsOf(
    entries: readonly FolderEntry[],
    cut: () => Promise<Cut[]>,
  ): Promise<readonly Cut[]> {
    const stamps = entries.map(([, path, size]) =>
      typeof size === "number" ? this.stamps.get(path) : ""
    );
    if (stamps.includes(undefined)) return await cut();
    const key = hashOf(JSON.stringify([entries, stamps]));
    const cuts = this.known.get(key) ?? await cut();
    // If a file server's clock is behind, a file can still change without a new stamp. A stamp is trusted after two equal reads.
    const isConfirmed = this.known.has(key) ||
      String(this.known.get(`once ${key}`)) === String(cuts);
    this.#used.set(isConfirmed ? key : `once ${key}`, cuts);
    return cuts;
  }

  async save(): Promise<void> {
    if ([...this.#used.values()].flat().length < chunksMin) return;
    await this.write?.(JSON.stringify([...this.#used]));
  }
}

function hashOf(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}
