import { decodeLatin1 } from "./entry.ts";
import type { Chunks } from "./trees.ts";
import { blockBytes, readPaxRecords, readTarHeader, type TarHeader } from "../base/mod.ts";

/** The header of a tar entry. The content follows in the stream. */
export interface TarEntry {
  readonly name: string;
  /** `0` is a regular file, `1` a hard link, `2` a symbolic link, `5` a directory. */
  readonly type: string;
  /** The whole size of a file, holes included. */
  readonly sizeBytes: number;
  /** The records of the pax(1) extended header, such as extended attributes and long names. */
  readonly records: ReadonlyMap<string, string>;
  /**
   * The file's data regions; the gaps between them are holes. `TarReader.content()` returns the regions in this order.
   */
  readonly extents: readonly Extent[];
}

export interface Extent {
  readonly offset: number;
  readonly length: number;
}

/**
 * A streaming reader for archives that GNU tar writes with `--format=posix`, including sparse files ("PAX Format,
 * Version 1.0" in its manual). Only headers are held in memory.
 */
export class TarReader {
  readonly #bytes: ByteReader;
  /** Unread content bytes of the current entry. `#padding` bytes follow them to fill the last block. */
  #left = 0;
  #padding = 0;

  constructor(bytes: Chunks) {
    this.#bytes = new ByteReader(bytes);
  }

  /**
   * Returns the next entry, or `undefined` at the end of the archive. Drains the stream at the end, so that the
   * producer's errors are thrown.
   */
  async next(): Promise<TarEntry | undefined> {
    await this.#bytes.skip(this.#left + this.#padding);
    let records: ReadonlyMap<string, string> = new Map();
    for (;;) {
      const header = readTarHeader(await this.#bytes.take(blockBytes), decodeLatin1);
      if (header === undefined) return await this.#bytes.end();
      const { type } = header;
      const size = Number(records.get("size") ?? header.sizeBytes);
      const isFile = type === "0" || type === "7";
      this.#left = isFile || type === "x" || type === "g" ? size : 0;
      this.#padding = paddingOf(this.#left);
      if (type !== "x" && type !== "g") return await this.#entry(header, records);
      const bytes = await this.#bytes.take(size);
      if (type === "x") records = readPaxRecords(bytes, decodeLatin1);
      await this.#bytes.skip(this.#padding);
    }
  }

  /** Passes the next `length` bytes of the entry's content to the callback. */
  async content(length: number, take: (bytes: Uint8Array) => void): Promise<void> {
    this.#left -= length;
    await this.#bytes.pass(length, take);
  }

  async #entry(
    { name, type }: TarHeader,
    records: ReadonlyMap<string, string>,
  ): Promise<TarEntry> {
    const plain = records.get("path") ?? name;
    const entry = { name: plain.replace(/(.)\/$/, "$1"), type, records };
    if (records.get("GNU.sparse.major") !== "1") {
      const sizeBytes = this.#left;
      const extents = sizeBytes > 0 ? [{ offset: 0, length: sizeBytes }] : [];
      return { ...entry, sizeBytes, extents };
    }
    return {
      ...entry,
      name: records.get("GNU.sparse.name") ?? entry.name,
      sizeBytes: Number(records.get("GNU.sparse.realsize")),
      extents: await this.#readMap(),
    };
  }

  /** Reads the map of a sparse file: decimal numbers, one per line, padded to whole blocks before the data. */
  async #readMap(): Promise<Extent[]> {
    let text = "";
    const numbers: number[] = [];
    let wanted = 1;
    while (numbers.length < wanted) {
      text += decodeLatin1(await this.#bytes.take(blockBytes));
      this.#left -= blockBytes;
      const lines = text.split("\n");
      text = lines.pop()!;
      for (const line of lines) {
        if (numbers.length === wanted) break;
        numbers.push(Number(line));
        wanted = 1 + 2 * numbers[0];
      }
    }
    const extents: Extent[] = [];
    for (let at = 1; at < numbers.length; at += 2) {
      if (numbers[at + 1] > 0) extents.push({ offset: numbers[at], length: numbers[at + 1] });
    }
    return extents;
  }
}

function paddingOf(length: number): number {
  return (blockBytes - length % blockBytes) % blockBytes;
}

/** Reads exact numbers of bytes from a stream of chunks. */
class ByteReader {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #chunk = new Uint8Array();

  constructor(bytes: Chunks) {
    this.#chunks = bytes[Symbol.asyncIterator]();
  }

  async take(length: number): Promise<Uint8Array> {
    if (this.#chunk.length >= length) return this.#cut(length);
    const taken = new Uint8Array(length);
    let at = 0;
    await this.pass(length, (bytes) => {
      taken.set(bytes, at);
      at += bytes.length;
    });
    return taken;
  }

  skip(length: number): Promise<void> {
    return this.pass(length, () => {});
  }

  async pass(length: number, take: (bytes: Uint8Array) => void): Promise<void> {
    for (let left = length; left > 0;) {
      if (this.#chunk.length === 0) {
        const next = await this.#chunks.next();
        if (next.done) {
          throw new Error("The archive is incomplete: it ends in the middle of a file");
        }
        this.#chunk = next.value as Uint8Array<ArrayBuffer>;
      }
      const bytes = this.#cut(Math.min(left, this.#chunk.length));
      left -= bytes.length;
      take(bytes);
    }
  }

  /** Drains the stream. */
  async end(): Promise<undefined> {
    while (!(await this.#chunks.next()).done);
  }

  #cut(length: number): Uint8Array {
    const bytes = this.#chunk.subarray(0, length);
    this.#chunk = this.#chunk.subarray(length);
    return bytes;
  }
}
