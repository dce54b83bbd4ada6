/** The headers of tar archives. */

/** Thrown if an archive cannot be read. `why` is a lower-case sentence fragment. */
export class ArchiveError extends Error {
  constructor(readonly why: string, readonly entry?: string) {
    super(why);
  }
}

type Decode = (bytes: Uint8Array) => string;

/** The 512-byte header of a tar entry (POSIX.1-2017, pax, "ustar Interchange Format"). */
export interface TarHeader {
  readonly name: string;
  /** The type flag: `0` for a file, `5` for a folder, `1` and `2` for links, `x` and `g` for extended headers. */
  readonly type: string;
  readonly sizeBytes: number;
  readonly linkName: string;
}

export const blockBytes = 512;

const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Parses a tar header. Returns `undefined` for an all-zero block, which marks the end of the archive. */
export function readTarHeader(
  block: Uint8Array,
  decode: Decode = decodeName,
): TarHeader | undefined {
  if (block.every((each) => each === 0)) return undefined;
  if (block.length < blockBytes) throw new ArchiveError("it is cut off in a header");
  const name = textAt(block, 0, 100, decode);
  if (readNumber(block, 148, 8) !== checksum(block)) {
    throw new ArchiveError("a header is damaged: its checksum is wrong", name || undefined);
  }
  // Accept an empty magic field: Automake creates release archives in the pre-POSIX (v7) format.
  if (!["ustar", ""].includes(textAt(block, 257, 5))) {
    throw new ArchiveError("a header is not of the ustar format", name);
  }
  // The GNU format pads the magic field with spaces and stores other data in the prefix field.
  const isPosix = block[262] === 0;
  const prefix = isPosix ? textAt(block, 345, 155, decode) : "";
  return {
    name: prefix === "" ? name : `${prefix}/${name}`,
    type: block[156] === 0 ? "0" : String.fromCharCode(block[156]),
    sizeBytes: readNumber(block, 124, 12),
    linkName: textAt(block, 157, 100, decode),
  };
}

function checksum(block: Uint8Array): number {
  let sum = 8 * 0x20;
  for (let at = 0; at < blockBytes; at++) if (at < 148 || at >= 156) sum += block[at];
  return sum;
}

/** Parses a numeric field: octal digits, or GNU base-256 if the high bit is set. */
function readNumber(block: Uint8Array, at: number, length: number): number {
  const field = block.subarray(at, at + length);
  let value = 0;
  if (field[0] & 0x80) {
    for (const [index, each] of field.entries()) value = value * 256 + (index ? each : each & 0x7f);
  } else {
    const digits = textAt(block, at, length).trim();
    if (!/^[0-7]*$/.test(digits)) throw new ArchiveError("a header is damaged: no octal number");
    value = digits === "" ? 0 : Number.parseInt(digits, 8);
  }
  if (!Number.isSafeInteger(value)) {
    throw new ArchiveError("a header declares an impossibly large size");
  }
  return value;
}

function textAt(
  block: Uint8Array,
  at: number,
  length: number,
  decode: Decode = decodeName,
): string {
  const field = block.subarray(at, at + length);
  const end = field.indexOf(0);
  return decode(end < 0 ? field : field.subarray(0, end));
}

/** Decodes a file name as UTF-8. Falls back to one character per byte, so that distinct names stay distinct. */
export function decodeName(bytes: Uint8Array): string {
  try {
    return utf8.decode(bytes);
  } catch {
    return Array.from(bytes, (each) => String.fromCharCode(each)).join("");
  }
}

/** Parses length-prefixed pax records, such as `25 path=a/long/name`. */
export function readPaxRecords(
  bytes: Uint8Array,
  decode: Decode = decodeName,
): ReadonlyMap<string, string> {
  const records = new Map<string, string>();
  for (let at = 0; at < bytes.length;) {
    const blank = bytes.indexOf(0x20, at);
    const length = blank < 0 ? NaN : Number(decodeName(bytes.subarray(at, blank)));
    const record = decode(bytes.subarray(blank + 1, at + length - 1));
    const equals = record.indexOf("=");
    if (!(length > 0) || at + length > bytes.length || equals < 0) {
      throw new ArchiveError("an extended header is damaged");
    }
    records.set(record.slice(0, equals), record.slice(equals + 1));
    at += length;
  }
  return records;
}
