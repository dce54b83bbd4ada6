import { assert, fail } from "../../base/mod.ts";
import type { FileInfo } from "../../ports/mod.ts";
import type { StoreContext } from "../files/context.ts";
import { makeDurableDirectory, removeIfThere } from "../files/directories.ts";
import { listAndSweep } from "../files/temporary_files.ts";
import { type FileDigests, readPieces } from "../files/file_digests.ts";
import { Layout } from "../files/layout.ts";
import { checkPackageSize, type LargeFile, type PackageFile } from "./package_digest.ts";
import { sha256 } from "../files/sha256.ts";

/** An uploaded file is deleted after this host has seen it unused by any package for this long. */
const unusedMsMax = 24 * 60 * 60 * 1_000;

/** One chunk of the upload of a large package file. */
export interface FilePart {
  /** The digest of the whole file. */
  readonly digest: string;
  readonly executable: boolean;
  readonly sizeBytes: number;
  /** A unique id of the upload, so that concurrent uploads of the same file do not collide. */
  readonly attempt: string;
  readonly offset: number;
  /** An empty chunk only queries the number of bytes received so far. */
  readonly bytes: Uint8Array;
  /** A sender must upload the whole file once, even if the store already has the file. */
  readonly sender?: string;
}

const receiptSuffix = ".by-";

/** Returns the path of the empty file that records that a sender has uploaded the file at `path`. */
function receiptOf(path: string, sender: string): string {
  return `${path}${receiptSuffix}${sha256(new TextEncoder().encode(sender)).slice(-32)}`;
}

/** Returns a `LargeFile` that streams its content from `path`. */
export async function largeFile(
  { files }: Pick<StoreContext, "files">,
  digests: FileDigests,
  path: string,
  info: FileInfo,
): Promise<LargeFile> {
  const digest = await digests.of(path, info);
  return { path, digest, sizeBytes: info.sizeBytes, pieces: () => readPieces(files, path) };
}

/**
 * Stores large files, by digest, that are uploaded before their package. Packages hard-link these files, so each file
 * is stored once and need not be uploaded again while any package uses it.
 */
export class UploadedFiles {
  readonly #context: StoreContext;
  readonly #digests: FileDigests;
  readonly #directory: string;

  constructor(context: StoreContext, digests: FileDigests) {
    this.#context = context;
    this.#digests = digests;
    this.#directory = new Layout(context.root).sent;
  }

  /**
   * Appends a chunk if its offset matches. Returns the number of bytes received, which is the offset for the next
   * chunk.
   */
  async take(part: FilePart): Promise<number> {
    const { files } = this.#context;
    const { digest, executable, attempt, sizeBytes, offset, bytes, sender } = part;
    checkPackageSize(sizeBytes);
    const path = this.#pathOf(digest, executable);
    if (await this.#isSentBy(path, sender) && await this.#verifiedAt(path, digest)) {
      return sizeBytes;
    }
    const temporary = path.replace(/[^/]+$/, (name) => `.${name}.${attempt}.tmp`);
    const thereBytes = (await files.stat(temporary))?.sizeBytes ?? 0;
    if (bytes.length === 0 || thereBytes !== offset) return thereBytes;
    if (offset === 0) await this.#begin();
    const isLast = offset + bytes.length >= sizeBytes;
    try {
      // Sync every chunk, because syncing the whole file at the end could exceed the storage timeout.
      await files.append(temporary, bytes, { mode: executable ? 0o755 : 0o644, sync: true });
      if (isLast) await this.#finish(temporary, path, digest);
      if (isLast && sender !== undefined) {
        await files.append(receiptOf(path, sender), new Uint8Array(), { mode: 0o644, sync: true });
      }
    } catch (error) {
      await removeIfThere(this.#context, temporary).catch(() => {}); // Remove the partial upload, which could keep a full disk full.
      throw error;
    }
    return offset + bytes.length;
  }

  /** Returns a completely uploaded file as a package file. With `sender`, only a file that this sender has uploaded. */
  async find(digest: string, executable: boolean, sender?: string): Promise<PackageFile> {
    const path = this.#pathOf(digest, executable);
    const large = await this.#isSentBy(path, sender)
      ? await this.#verifiedAt(path, digest)
      : undefined;
    if (large === undefined) {
      fail("STATE_PACKAGE_MISSING", {
        what: `Cannot find the file of digest "${digest}" of the package`,
        why: "The file was not uploaded, or the upload has expired",
        fix: "Upload the file again",
      });
    }
    return { bytes: new Uint8Array(), executable, large };
  }

  /**
   * Returns the uploaded file if it matches its digest. A file that was modified through a package's hard link is
   * deleted, and must be uploaded again.
   */
  async #verifiedAt(path: string, digest: string): Promise<LargeFile | undefined> {
    const info = await this.#context.files.stat(path);
    if (info === undefined) return undefined;
    const found = await largeFile(this.#context, this.#digests, path, info);
    if (found.digest === digest) return found;
    await removeIfThere(this.#context, path);
    return undefined;
  }

  async #isSentBy(path: string, sender: string | undefined): Promise<boolean> {
    return sender === undefined ||
      await this.#context.files.stat(receiptOf(path, sender)) !== undefined;
  }

  async #begin(): Promise<void> {
    await makeDurableDirectory(this.#context, this.#directory);
    await this.removeUnused();
  }

  async removeUnused(): Promise<void> {
    const { files, observedAge: knownSince } = this.#context;
    for (const name of await listAndSweep(this.#context, this.#directory)) {
      const path = `${this.#directory}/${name}`;
      // A receipt stays as long as its file.
      const [file] = name.split(receiptSuffix);
      if (file !== name && await files.stat(`${this.#directory}/${file}`)) continue;
      const info = await files.stat(path);
      const isUnused = info?.links === 1 && knownSince.fileMs(path, info) > unusedMsMax;
      if (isUnused) await removeIfThere(this.#context, path);
    }
  }

  async #finish(temporary: string, path: string, digest: string): Promise<void> {
    const { files } = this.#context;
    const found = await this.#digests.of(temporary, (await files.stat(temporary))!);
    if (found !== digest) {
      fail("STATE_PACKAGE_DAMAGED", {
        what: "Cannot store an uploaded file",
        why: `Its digest is "${found}", not "${digest}": it changed during the upload`,
        fix: "Upload the file again",
      });
    }
    // Keep an existing copy, which packages share by hard links.
    if (await this.#verifiedAt(path, digest)) return await removeIfThere(this.#context, temporary);
    await files.rename(temporary, path);
    await files.syncDirectory(this.#directory);
  }

  #pathOf(digest: string, executable: boolean): string {
    assert(/^sha256:[0-9a-f]{64}$/.test(digest), "the caller has validated the digest");
    return `${this.#directory}/${digest.replace(":", "-")}${executable ? ".x" : ""}`;
  }
}
