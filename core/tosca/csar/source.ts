import { Gunzip } from "fflate";
import type { ExtractionBudget } from "./limits.ts";
import { ArchiveError } from "../../base/mod.ts";

/** Random access to the bytes of an archive, on disk or in memory. */
export interface ArchiveSource {
  readonly length: number;
  /** Reads `length` bytes at an offset, or fewer at the end of the source. */
  read(offset: number, length: number): Promise<Uint8Array>;
}

/** A file in an archive, extracted on demand. */
export interface ArchiveMember {
  readonly path: string;
  readonly sizeBytes: number;
  /** Extracts the file. Throws `ArchiveError` if the content is corrupt. */
  read(): Promise<Uint8Array>;
}

export function memorySource(bytes: Uint8Array): ArchiveSource {
  return {
    length: bytes.length,
    read: (offset, length) => Promise.resolve(bytes.subarray(offset, offset + length)),
  };
}

/** A sequential stream of bytes. */
export interface ByteStream {
  /** Reads the next `length` bytes, or fewer at the end of the stream. */
  take(length: number): Promise<Uint8Array>;
  skip(length: number): Promise<void>;
}

/** A sequential stream over an `ArchiveSource`. Skipped bytes are never read. */
export class SourceStream implements ByteStream {
  #at = 0;

  constructor(readonly source: ArchiveSource) {}

  async take(length: number): Promise<Uint8Array> {
    const bytes = await this.source.read(this.#at, length);
    this.#at += bytes.length;
    return bytes;
  }

  skip(length: number): Promise<void> {
    this.#at += length;
    return Promise.resolve();
  }
}

const packedStepBytes = 64 * 1024;

/** Decompresses a gzipped source on demand, with little buffering. Decompressed bytes count against the budget. */
export class GunzipStream implements ByteStream {
  readonly #chunks: Uint8Array[] = [];
  readonly #gunzip: Gunzip;
  #held = 0;
  #read = 0;

  constructor(readonly source: ArchiveSource, budget: ExtractionBudget) {
    this.#gunzip = new Gunzip((chunk) => {
      budget.addBytes(chunk.length);
      if (chunk.length === 0) return;
      this.#chunks.push(chunk);
      this.#held += chunk.length;
    });
  }

  async take(length: number): Promise<Uint8Array> {
    const taken = new Uint8Array(await this.#fill(length));
    this.#drop(taken.length, (part, at) => taken.set(part, at));
    return taken;
  }

  async skip(length: number): Promise<void> {
    for (let rest = length; rest > 0;) {
      const step = await this.#fill(Math.min(rest, packedStepBytes));
      if (step === 0) return;
      this.#drop(step, () => {});
      rest -= step;
    }
  }

  /**
   * Decompresses until `length` bytes are buffered or the source ends. Returns the number of available bytes, up to
   * `length`.
   */
  async #fill(length: number): Promise<number> {
    while (this.#held < length && this.#read < this.source.length) {
      const packed = await this.source.read(this.#read, packedStepBytes);
      if (packed.length === 0) break;
      this.#read += packed.length;
      try {
        this.#gunzip.push(packed, this.#read >= this.source.length);
      } catch (error) {
        if (error instanceof ArchiveError) throw error;
        throw new ArchiveError("its gzip content is damaged or cut off");
      }
    }
    return Math.min(length, this.#held);
  }

  #drop(length: number, each: (part: Uint8Array, at: number) => void): void {
    let at = 0;
    while (at < length) {
      const chunk = this.#chunks[0];
      const part = chunk.subarray(0, length - at);
      each(part, at);
      at += part.length;
      if (part.length === chunk.length) this.#chunks.shift();
      else this.#chunks[0] = chunk.subarray(part.length);
    }
    this.#held -= length;
  }
}
