/**
 * Content-defined chunking of a folder (see `core/base/folders.ts`). Chunk boundaries depend only on the nearby content, so a small
 * change yields few new chunks. Changing a constant here changes the digest of every folder, which rebuilds every image.
 */
import { createHash } from "node:crypto";
import { fail, type FolderEntry, folderLimits, joinBytes } from "../../base/mod.ts";
import type { LargeContent } from "../environment.ts";
import { ChunkCache, type Cut } from "./chunk_cache.ts";

export interface Chunk {
  readonly sizeBytes: number;
  /** Reads the chunk again, because a folder may not fit in memory. */
  readonly read: () => Promise<Uint8Array>;
}

export interface ChunkedFolder {
  /** For progress messages. */
  readonly name: string;
  readonly digest: string;
  readonly chunks: ReadonlyMap<string, Chunk>;
  /** The files that the chunks were made from. Absent for a folder of a packed template. */
  readonly local?: { readonly entries: readonly FolderEntry[]; readonly readPart: ReadPart };
}

export type ReadPart = (path: string, offset: number, length: number) => Promise<Uint8Array>;

/** Literal bytes, or a range of a file. */
type Segment = Uint8Array | readonly [path: string, offset: number, length: number];

/** Smaller files share chunks, and are never cut. */
const largeFileBytesMin = 64 * 1024;
const sharedBytesMean = 96 * 1024;
const cutBytesMin = 32 * 1024;
/** Leaves room for the line of the file's entry. */
const cutBytesMax = folderLimits.chunkBytesMax - 32 * 1024;
const windowBytes = 4 * 1024 * 1024;
const listEntriesMax = 2_048;
const parallelReadsMax = 32;

/** The table of the Gear rolling hash. */
const gear = Int32Array.from({ length: 256 }, (_, byte) => hashOf(String(byte)) | 0);

export async function chunkFolder(
  name: string,
  entries: readonly FolderEntry[],
  readPart: ReadPart,
  cache: ChunkCache = new ChunkCache(),
): Promise<ChunkedFolder> {
  const chunks = new Map<string, Chunk>();
  const order: string[] = [];
  const add = (digest: string, segments: readonly Segment[]): string => {
    chunks.set(digest, rereadable(name, digest, segments, readPart));
    return digest;
  };
  let shared: Segment[] = [];
  let sharedEntries: FolderEntry[] = [];
  let sharedBytes = 0;
  const flush = async (): Promise<void> => {
    if (shared.length === 0) return;
    const cut = async (): Promise<
      Cut[]
    > => [[digestOf(await readSegments(name, shared, readPart)), 0]];
    const [[digest]] = await cache.cutsOf(sharedEntries, cut);
    order.push(add(digest, shared));
    [shared, sharedEntries, sharedBytes] = [[], [], 0];
  };

  for (const entry of entries) {
    const [, path, size] = entry;
    const sizeBytes = typeof size === "number" ? size : 0;
    const header = new TextEncoder().encode(`${JSON.stringify(entry)}\n`);
    const entryBytes = header.length + sizeBytes;
    if (sizeBytes >= largeFileBytesMin || sharedBytes + entryBytes > folderLimits.chunkBytesMax) {
      await flush();
    }
    if (sizeBytes < largeFileBytesMin) {
      shared.push(header, ...sizeBytes > 0 ? [[path, 0, sizeBytes] as const] : []);
      sharedEntries.push(entry);
      sharedBytes += entryBytes;
      if (hashOf(path) % sharedBytesMean < entryBytes) await flush();
      continue;
    }
    const read = (offset: number, length: number): Promise<Uint8Array> =>
      readSegments(name, [[path, offset, length]], readPart);
    const cuts = await cache.cutsOf([entry], () => cutFile(header, { sizeBytes, readPart: read }));
    let offset = 0;
    for (const [digest, length] of cuts) {
      order.push(add(digest, [...offset === 0 ? [header] : [], [path, offset, length]]));
      offset += length;
    }
  }
  await flush();

  const addList = (digests: readonly string[]): string => {
    const bytes = new TextEncoder().encode(digests.map((each) => `${each}\n`).join(""));
    return add(digestOf(bytes), [bytes]);
  };
  const lists: string[] = [];
  let start = 0;
  for (const [index, digest] of order.entries()) {
    const isLast = index === order.length - 1 || index + 1 - start === listEntriesMax;
    if (!isLast && !digest.endsWith("00")) continue;
    lists.push(addList(order.slice(start, index + 1)));
    start = index + 1;
  }
  return { name, digest: addList(lists), chunks, local: { entries, readPart } };
}

export function digestOf(bytes: Uint8Array): string {
  return `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
}

/** The first chunk begins with the file's header. */
async function cutFile(header: Uint8Array, { sizeBytes, readPart }: LargeContent): Promise<Cut[]> {
  const cuts: Cut[] = [];
  for (let offset = 0; offset < sizeBytes;) {
    let rest = await readPart(offset, Math.min(windowBytes, sizeBytes - offset));
    const isEnd = offset + rest.length === sizeBytes;
    while (rest.length >= (isEnd ? 1 : cutBytesMax)) {
      const bytes = rest.subarray(0, cutPoint(rest));
      cuts.push([digestOf(offset === 0 ? joinBytes([header, bytes]) : bytes), bytes.length]);
      offset += bytes.length;
      rest = rest.subarray(bytes.length);
    }
  }
  return cuts;
}

/** Returns the length of the next chunk. After the minimum, one position in 65,536 is a boundary. */
function cutPoint(bytes: Uint8Array): number {
  const end = Math.min(bytes.length, cutBytesMax);
  for (let at = cutBytesMin, hash = 0; at < end; at++) {
    hash = (hash << 1) + gear[bytes[at]] | 0;
    if (hash >>> 16 === 0) return at + 1;
  }
  return end;
}

function rereadable(
  name: string,
  digest: string,
  segments: readonly Segment[],
  readPart: ReadPart,
): Chunk {
  return {
    sizeBytes: segments.reduce(
      (sum, it) => sum + (it instanceof Uint8Array ? it.length : it[2]),
      0,
    ),
    async read(): Promise<Uint8Array> {
      const bytes = await readSegments(name, segments, readPart);
      return digestOf(bytes) === digest ? bytes : failChanged(name);
    },
  };
}

async function readSegments(
  name: string,
  segments: readonly Segment[],
  readPart: ReadPart,
): Promise<Uint8Array> {
  const read = async (segment: Segment): Promise<Uint8Array> => {
    if (segment instanceof Uint8Array) return segment;
    const bytes = await readPart(...segment);
    return bytes.length === segment[2] ? bytes : failChanged(name);
  };
  const parts: Uint8Array[] = [];
  for (let at = 0; at < segments.length; at += parallelReadsMax) {
    parts.push(...await Promise.all(segments.slice(at, at + parallelReadsMax).map(read)));
  }
  return joinBytes(parts);
}

function hashOf(text: string): number {
  return createHash("sha256").update(text).digest().readUInt32BE(0);
}

function failChanged(name: string): never {
  fail("CLI_FILE", {
    what: `Cannot upload "${name}": a file in it changed meanwhile`,
    fix: "Retry when no program writes to the folder, or add the file to .dockerignore",
  });
}
