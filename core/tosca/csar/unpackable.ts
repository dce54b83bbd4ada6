import { ExtractionBudget } from "./limits.ts";
import { type ArchiveSource, type ByteStream, GunzipStream } from "./source.ts";
import { headersOf } from "./tar.ts";
import { readDirectory } from "./zip_directory.ts";
import { ArchiveError } from "../../base/mod.ts";

/**
 * The number of unpacked bytes of a tar archive to inspect. Errors beyond this point are left to the extracting
 * program.
 */
const inspectedBytesMax = 64 * 1024 * 1024;

/** The chunk size for skipping file content. */
const skippedBytes = 64 * 1024;

/** The number of trailing bytes of a zip archive to buffer for its central directory, and the maximum entry count. */
const endBytes = 16 * 1024 * 1024;
const entriesMax = 1_000_000;

/** The magic bytes of xz, zstd and bzip2. Archives in these formats are not inspected. */
const uninspectedMagicBytes = ["fd377a58", "28b52ffd", "425a68"];

type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/**
 * Checks that a file is an archive that extracts safely into a folder. Returns the reason as a sentence if not,
 * otherwise `undefined`.
 */
export async function whyNotUnpackable(pieces: Chunks): Promise<string | undefined> {
  try {
    await inspect(new ChunkStream(pieces));
  } catch (error) {
    if (error instanceof InspectionLimitReached) return;
    if (!(error instanceof ArchiveError)) throw error;
    const { entry, why } = error;
    const sentence = why.charAt(0).toUpperCase() + why.slice(1);
    return entry === undefined ? sentence : `${sentence} ("${entry}")`;
  }
}

async function inspect(stream: ChunkStream): Promise<void> {
  const start = (await stream.peek(4)).toHex();
  if (uninspectedMagicBytes.some((each) => start.startsWith(each))) return;
  if (start === "504b0304" || start === "504b0506") {
    const entries = await readDirectory(await stream.end(), entriesMax);
    for (const { name } of entries) checkInside(name);
  } else if (start.startsWith("1f8b")) {
    const packed = { length: Infinity, read: (_: number, length: number) => stream.take(length) };
    await inspectTar(new GunzipStream(packed, new ExtractionBudget()));
  } else await inspectTar(stream);
}

async function inspectTar(stream: ByteStream): Promise<void> {
  const whole = new TruncationCheckingStream(stream);
  let isArchive = false;
  try {
    for await (const { header } of headersOf(whole)) {
      isArchive = true;
      checkInside(header.name);
      if (header.type === "1") checkInside(header.linkName);
    }
  } catch (error) {
    if (isArchive || !(error instanceof ArchiveError)) throw error;
    throw new ArchiveError("it is neither a tar nor a zip archive");
  }
  if (!isArchive) throw new ArchiveError("it has no files");
}

function checkInside(name: string): void {
  if (name.startsWith("/")) throw new ArchiveError("an entry has an absolute path", name);
  if (name.split("/").includes("..")) throw new ArchiveError("an entry leaves the folder", name);
}

/** Thrown to stop the inspection when its size limit is reached. */
class InspectionLimitReached extends Error {}

/** A stream that detects truncation, such as an incomplete download: `skip` throws if the stream ends early. */
class TruncationCheckingStream implements ByteStream {
  #read = 0;

  constructor(readonly stream: ByteStream) {}

  async take(length: number): Promise<Uint8Array> {
    const bytes = await this.stream.take(length);
    this.#read += bytes.length;
    return bytes;
  }

  async skip(length: number): Promise<void> {
    if (this.#read + length > inspectedBytesMax) throw new InspectionLimitReached();
    for (let rest = length; rest > 0;) {
      const { length: skipped } = await this.take(Math.min(rest, skippedBytes));
      if (skipped === 0) throw new ArchiveError("it is cut off");
      rest -= skipped;
    }
  }
}

/** Adapts an iterable of chunks to a `ByteStream`. */
class ChunkStream implements ByteStream {
  readonly #pieces: AsyncIterator<Uint8Array> | Iterator<Uint8Array>;
  #held = new Uint8Array();

  constructor(pieces: Chunks) {
    this.#pieces = Symbol.asyncIterator in pieces
      ? pieces[Symbol.asyncIterator]()
      : pieces[Symbol.iterator]();
  }

  async peek(length: number): Promise<Uint8Array> {
    while (this.#held.length < length && await this.#more());
    return this.#held.subarray(0, length);
  }

  async take(length: number): Promise<Uint8Array> {
    const taken = await this.peek(length);
    this.#held = this.#held.subarray(taken.length);
    return taken;
  }

  async skip(length: number): Promise<void> {
    await this.take(length);
  }

  /** Consumes the rest of the stream and returns a source that can read only the last `endBytes` bytes. */
  async end(): Promise<ArchiveSource> {
    const kept: Uint8Array[] = [this.#held];
    let length = this.#held.length;
    let start = 0;
    for (let next = await this.#pieces.next(); !next.done; next = await this.#pieces.next()) {
      kept.push(next.value);
      length += next.value.length;
      while (length - start - kept[0].length >= endBytes) start += kept.shift()!.length;
    }
    const end = joined(kept);
    return {
      length,
      read: (offset, length) =>
        offset < start
          ? Promise.reject(new InspectionLimitReached())
          : Promise.resolve(end.subarray(offset - start, offset - start + length)),
    };
  }

  async #more(): Promise<boolean> {
    const { done, value } = await this.#pieces.next();
    if (done) return false;
    this.#held = joined([this.#held, value]);
    return true;
  }
}

function joined(pieces: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const whole = new Uint8Array(pieces.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const piece of pieces) {
    whole.set(piece, at);
    at += piece.length;
  }
  return whole;
}
