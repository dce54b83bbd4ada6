import { createHash, type Hash } from "node:crypto";
import { encodeLatin1 } from "./entry.ts";
import { type TarEntry, TarReader } from "./read_tar.ts";
import { type Chunks, type Digest, pieceBytes } from "./trees.ts";

/** Security labels that each host assigns by its own policy. Digests ignore them. */
const hostLabels = /^SCHILY\.xattr\.security\.(selinux|ima|evm)$/;

/** Yields the digest of each file in a tar stream, without storing the content. Holes hash like zeros. */
export async function* digestFiles(
  archive: Chunks,
  onRead: (bytes: number) => void = () => {},
): AsyncGenerator<Digest> {
  const reader = new TarReader(archive);
  for (let entry = await reader.next(); entry !== undefined; entry = await reader.next()) {
    const { name, sizeBytes, records } = entry;
    const pieces = entry.type === "0" ? await digestPieces(reader, entry, onRead) : "";
    const isCapable = records.has("SCHILY.xattr.security.capability");
    yield {
      name,
      sizeBytes,
      attributes: digestAttributes(records),
      pieces,
      ...(isCapable && { isCapable }),
    };
  }
}

/** Returns the concatenated SHA-256 hashes of a file's pieces, in base64. */
async function digestPieces(
  reader: TarReader,
  { sizeBytes, extents }: TarEntry,
  onRead: (bytes: number) => void,
): Promise<string> {
  const pieces = new Pieces(sizeBytes);
  for (const { offset, length } of extents) {
    pieces.skipTo(offset);
    await reader.content(length, (bytes) => {
      pieces.add(bytes);
      onRead(bytes.length);
    });
  }
  pieces.skipTo(sizeBytes);
  return pieces.digests.toBase64();
}

const digestBytes = 32;
const zeros = new Uint8Array(64 * 1024);
let digestOfZeros: Uint8Array | undefined;

class Pieces {
  readonly digests: Uint8Array;
  readonly #sizeBytes: number;
  #at = 0;
  #hash: Hash = createHash("sha256");

  constructor(sizeBytes: number) {
    this.#sizeBytes = sizeBytes;
    this.digests = new Uint8Array(digestBytes * Math.ceil(sizeBytes / pieceBytes));
  }

  add(bytes: Uint8Array): void {
    for (let from = 0; from < bytes.length;) {
      const part = bytes.subarray(from, from + this.#pieceEnd - this.#at);
      this.#hash.update(part);
      from += part.length;
      this.#advance(part.length);
    }
  }

  /** Hashes the hole between the current position and `offset` as zeros. */
  skipTo(offset: number): void {
    while (this.#at < offset) {
      const length = Math.min(this.#pieceEnd, offset) - this.#at;
      if (length === pieceBytes) {
        this.#end(digestOfZeros ??= hashZeros(createHash("sha256"), pieceBytes).digest());
        this.#at += length;
      } else {
        hashZeros(this.#hash, length);
        this.#advance(length);
      }
    }
  }

  get #pieceEnd(): number {
    return Math.min(this.#sizeBytes, (Math.floor(this.#at / pieceBytes) + 1) * pieceBytes);
  }

  #advance(length: number): void {
    const isWhole = this.#at + length === this.#pieceEnd;
    if (isWhole) {
      this.#end(this.#hash.digest());
      this.#hash = createHash("sha256");
    }
    this.#at += length;
  }

  #end(digest: Uint8Array): void {
    this.digests.set(digest, digestBytes * Math.floor(this.#at / pieceBytes));
  }
}

function hashZeros(hash: Hash, length: number): Hash {
  for (let left = length; left > 0; left -= zeros.length) {
    hash.update(left < zeros.length ? zeros.subarray(0, left) : zeros);
  }
  return hash;
}

/**
 * Hashes extended attributes and ACLs. Only the permissions of an ACL count, because its users can have different ids
 * or no names on the other host.
 */
function digestAttributes(records: ReadonlyMap<string, string>): string {
  const attributes = [...records].flatMap(([key, value]): string[] => {
    if (key.startsWith("SCHILY.acl.")) return [`${key}=${stripAclNames(value)}`];
    const isAccess = key.startsWith("SCHILY.xattr.system.posix_acl_");
    return key.startsWith("SCHILY.xattr.") && !isAccess && !hostLabels.test(key)
      ? [`${key}=${value}`]
      : [];
  });
  if (attributes.length === 0) return "";
  const text = attributes.sort().map((each) => `${each.length} ${each}`).join("");
  return createHash("sha256").update(encodeLatin1(text)).digest("base64");
}

function stripAclNames(access: string): string {
  return access.split(/[\n,]/).map((each) => each.replace(/^(user|group):[^:]+:/, "$1:?:"))
    .sort().join();
}
