import { createHash } from "node:crypto";
import { LruCache } from "../../base/mod.ts";
import type { FileInfo, Files } from "../../ports/mod.ts";

/** The chunk size for reading large files. */
export const partBytes = 4 * 1024 * 1024;

/** The maximum number of cached digests. */
const knownMax = 1_000;

/** The coarsest mtime resolution of any supported file system (FAT). */
const tickMs = 2_000;

/** Reads a file of any size in chunks. */
export async function* readPieces(
  files: Pick<Files, "readPart">,
  path: string,
): AsyncGenerator<Uint8Array> {
  for (let offset = 0;;) {
    const piece = await files.readPart(path, offset, partBytes);
    if (piece.length > 0) yield piece;
    offset += piece.length;
    if (piece.length < partBytes) return;
  }
}

/**
 * Caches the digests of large files by inode, size and mtime. The digest of a recently written file is not cached,
 * because another write might not change the mtime.
 */
export class FileDigests {
  readonly #files: Pick<Files, "readPart">;
  readonly #nowMs: (path: string) => Promise<number | undefined>;
  readonly #known = new LruCache<string>({ entriesMax: knownMax });

  /**
   * `nowMs` returns the time on the file system's clock (see `fileClock`). If it returns `undefined`, the digest is not
   * cached.
   */
  constructor(
    files: Pick<Files, "readPart">,
    nowMs: (path: string) => Promise<number | undefined>,
  ) {
    this.#files = files;
    this.#nowMs = nowMs;
  }

  /** Returns the `sha256:…` digest of a file's content. */
  async of(path: string, info: FileInfo): Promise<string> {
    const { device, inode, sizeBytes, modifiedMs } = info;
    const key = [device, inode, sizeBytes, modifiedMs].join(" ");
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    const nowMs = await this.#nowMs(path);
    const hash = createHash("sha256");
    for await (const piece of readPieces(this.#files, path)) hash.update(piece);
    const digest = `sha256:${hash.digest("hex")}`;
    if (nowMs !== undefined && nowMs - modifiedMs > tickMs) this.#known.set(key, digest);
    return digest;
  }
}
