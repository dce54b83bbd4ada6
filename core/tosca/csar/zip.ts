import { Inflate } from "fflate";
import { entryPath, type ExtractionBudget } from "./limits.ts";
import type { ArchiveMember, ArchiveSource } from "./source.ts";
import { readDirectory, viewOf, type ZipEntry } from "./zip_directory.ts";
import { ArchiveError } from "../../base/mod.ts";

/**
 * Lists the files of a zip archive (ISO/IEC 21320-1: stored or deflated, unencrypted, single volume).
 *
 * The central directory is authoritative; data between the listed entries is ignored.
 */
export async function readZip(
  source: ArchiveSource,
  budget: ExtractionBudget,
): Promise<ArchiveMember[]> {
  const members: ArchiveMember[] = [];
  for (const entry of await readDirectory(source)) {
    budget.addEntry();
    const path = entryPath(entry.name);
    if (entry.isLink) throw new ArchiveError("it is a symbolic link", entry.name);
    if (path === undefined) continue;
    if (entry.method !== 0 && entry.method !== 8) {
      throw new ArchiveError(
        `it uses the unsupported compression method ${entry.method}`,
        entry.name,
      );
    }
    budget.addBytes(entry.sizeBytes);
    members.push({
      path,
      sizeBytes: entry.sizeBytes,
      read: () => readContent(source, entry),
    });
  }
  return members;
}

async function readContent(source: ArchiveSource, entry: ZipEntry): Promise<Uint8Array> {
  const { offset, packedBytes, method, name, sizeBytes, crc } = entry;
  const header = await source.read(offset, 30);
  if (header.length < 30 || viewOf(header).getUint32(0, true) !== 0x04034b50) {
    throw new ArchiveError("its header is damaged", name);
  }
  const view = viewOf(header);
  const start = offset + 30 + view.getUint16(26, true) + view.getUint16(28, true);
  if (start + packedBytes > source.length) throw new ArchiveError("it is cut off", name);
  const packed = await source.read(start, packedBytes);
  if (packed.length < packedBytes) throw new ArchiveError("it is cut off", name);
  const content = method === 0 ? packed : inflate(packed, sizeBytes, name);
  if (content.length !== sizeBytes || crcOf(content) !== crc) {
    throw new ArchiveError("its content is damaged", name);
  }
  return content;
}

/** Inflates in chunks, so that a zip bomb fails the size check before it exhausts memory. */
function inflate(packed: Uint8Array, size: number, name: string): Uint8Array {
  const result = new Uint8Array(Math.min(size, packed.length * 1_100 + 1_024));
  let length = 0;
  const inflater = new Inflate((chunk) => {
    if (length + chunk.length > result.length) {
      throw new ArchiveError("it is larger than its declared size", name);
    }
    result.set(chunk, length);
    length += chunk.length;
  });
  try {
    const step = 64 * 1024;
    for (let at = 0; at < packed.length; at += step) {
      inflater.push(packed.subarray(at, at + step), at + step >= packed.length);
    }
  } catch (error) {
    if (error instanceof ArchiveError) throw error;
    throw new ArchiveError("its content is damaged", name);
  }
  return result.subarray(0, length);
}

const crcTable = Uint32Array.from({ length: 256 }, (_, index) => {
  let value = index;
  for (let bit = 0; bit < 8; bit++) value = value & 1 ? 0xedb88320 ^ (value >>> 1) : value >>> 1;
  return value;
});

/** Computes the CRC-32 checksum that zip archives use. */
function crcOf(bytes: Uint8Array): number {
  let crc = 0xffffffff;
  for (let at = 0; at < bytes.length; at++) {
    crc = crcTable[(crc ^ bytes[at]) & 0xff] ^ (crc >>> 8);
  }
  return (crc ^ 0xffffffff) >>> 0;
}
