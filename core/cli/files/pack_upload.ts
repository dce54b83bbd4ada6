import { fail, formatBytes } from "../../base/mod.ts";
import type { Upload } from "../../api/mod.ts";
import type { LargeContent } from "../environment.ts";

/** Maximum size of the files in one request. Larger uploads send their big files beforehand, in chunks. */
const requestBytesMax = 64 * 1024 * 1024;
const filesMax = 2_000;

/** Smaller files always stay in the request, and are never pre-uploaded. */
const preUploadBytesMin = 1024 * 1024;

/** Files of at least this size are streamed instead of held in memory. */
export const largeBytesMin = 8 * 1024 * 1024;

/** The chunk size for reading and sending large files. */
export const chunkBytes = 4 * 1024 * 1024;

/** The manifest that marks the folder of a packed template. */
export const packName = "khutulun-pack.json";

/** A file's bytes, or a reader for a large file. */
export type Content = Uint8Array | LargeContent;

export interface PackedFile {
  readonly content: Content;
  readonly executable: boolean;
}

/** A large file that must be sent to the agent before the request that refers to it by digest. */
export interface PreUpload {
  readonly name: string;
  readonly digest: string;
  readonly executable: boolean;
  readonly content: LargeContent;
}

/** Encodes files, keyed by package path, for a request. Also returns the large files that must be pre-uploaded. */
export async function packFiles(
  files: ReadonlyMap<string, PackedFile>,
): Promise<{ readonly files: Upload["files"]; readonly ahead: readonly PreUpload[] }> {
  const totalBytes = [...files.values()].reduce((sum, { content }) => sum + sizeOf(content), 0);
  const needsPreUpload = (path: string, content: Content) =>
    totalBytes > requestBytesMax && sizeOf(content) >= preUploadBytesMin && !/\.ya?ml$/i.test(path);
  const packed: Record<string, Upload["files"][string]> = {};
  const ahead: PreUpload[] = [];
  let inlineBytes = 0;
  for (const [path, { content, executable }] of files) {
    if (needsPreUpload(path, content)) {
      const large = content instanceof Uint8Array ? largeContent(content) : content;
      const digest = await digestOf(large);
      ahead.push({ name: path, digest, executable, content: large });
      packed[path] = { digest, executable };
      continue;
    }
    inlineBytes += sizeOf(content);
    checkBounds(inlineBytes, files.size);
    const bytes = content instanceof Uint8Array
      ? content
      : await content.readPart(0, content.sizeBytes);
    packed[path] = { base64: bytes.toBase64(), executable };
  }
  return { files: packed, ahead };
}

/**
 * Fails if the files exceed the limits of one request. Large files do not count towards the size, because they are
 * pre-uploaded.
 */
export function checkContents(contents: ReadonlyMap<string, Content>): void {
  const here = [...contents.values()].filter((each) => sizeOf(each) < preUploadBytesMin);
  checkBounds(here.reduce((sum, each) => sum + sizeOf(each), 0), contents.size);
}

function checkBounds(bytes: number, files: number): void {
  if (bytes <= requestBytesMax && files <= filesMax) return;
  fail("CLI_FILE", {
    what: `Cannot upload the package: it has ${
      files > filesMax
        ? `more than ${filesMax} files`
        : `more than ${formatBytes(requestBytesMax)} in small files`
    }`,
    fix: "Pack them into one file, and unpack that when the program starts",
  });
}

/** Computes the `sha256:…` digest of a large file, chunk by chunk. */
export async function digestOf({ sizeBytes, readPart }: LargeContent): Promise<string> {
  const { createHash } = await import("node:crypto");
  const hash = createHash("sha256");
  for (let at = 0; at < sizeBytes; at += chunkBytes) hash.update(await readPart(at, chunkBytes));
  return `sha256:${hash.digest("hex")}`;
}

export function largeContent(bytes: Uint8Array): LargeContent {
  return {
    sizeBytes: bytes.length,
    readPart: (offset, length) => Promise.resolve(bytes.subarray(offset, offset + length)),
  };
}

export function readAll({ sizeBytes, readPart }: LargeContent): Promise<Uint8Array> {
  return readPart(0, sizeBytes);
}

function sizeOf(content: Content): number {
  return content instanceof Uint8Array ? content.length : content.sizeBytes;
}
