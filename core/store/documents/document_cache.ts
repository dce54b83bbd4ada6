import { LruCache } from "../../base/mod.ts";
import type { FileInfo } from "../../ports/mod.ts";

interface Entry {
  readonly identity: string;
  readonly document: unknown;
}

/** The cache limits. The weight is the size of the text; a parsed document needs several times as much memory. */
const bounds = { entriesMax: 8_000, weightMax: 4 * 1024 * 1024 };

/**
 * An LRU cache of parsed documents.
 *
 * An entry is valid only for the same file (device, inode, size and mtime), because a path can be reused, replaced or
 * edited by hand. Listings read all documents in sequence, which defeats an LRU cache that is too small, so the cache
 * holds thousands of small documents.
 */
export class DocumentCache {
  readonly #entries: LruCache<Entry>;

  /** @param textBytesMax The maximum total text size of the cached documents. */
  constructor(textBytesMax = bounds.weightMax) {
    this.#entries = new LruCache({ ...bounds, weightMax: textBytesMax });
  }

  get(path: string, info: FileInfo): unknown {
    const entry = this.#entries.get(path);
    return entry?.identity === identityOf(info) ? entry.document : undefined;
  }

  /** Like `get`, but the file may have changed. */
  peek(path: string): unknown {
    return this.#entries.get(path)?.document;
  }

  put(path: string, info: FileInfo, document: unknown): void {
    this.#entries.set(path, { identity: identityOf(info), document }, info.sizeBytes);
  }
}

function identityOf({ device, inode, sizeBytes, modifiedMs }: FileInfo): string {
  return `${device} ${inode} ${sizeBytes} ${modifiedMs}`;
}
