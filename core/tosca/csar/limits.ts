import { ArchiveError } from "../../base/mod.ts";

/** Size limits for archives. Exceeding a limit is reported as a problem instead of exhausting memory. */
export const archiveLimits = {
  /** The maximum number of files and folders in an archive. */
  entriesMax: 50_000,
  /** The maximum total size of the unpacked files. */
  bytesMax: 512 * 1024 * 1024,
} as const;

/**
 * Normalises an entry name to a path relative to the archive root. Returns `undefined` for folders.
 *
 * Names that escape the archive are rejected, to prevent path traversal during extraction.
 */
export function entryPath(name: string): string | undefined {
  if (name.includes("\\") || name.includes("\0")) {
    throw new ArchiveError("its name contains a backslash or a null character", name);
  }
  if (name.startsWith("/") || /^[A-Za-z]:/.test(name)) {
    throw new ArchiveError("its name is an absolute path", name);
  }
  const parts = name.split("/").filter((each) => each !== "" && each !== ".");
  if (parts.includes("..")) throw new ArchiveError("its name leaves the archive", name);
  return name.endsWith("/") || parts.length === 0 ? undefined : parts.join("/");
}

/** Counts entries and bytes during extraction, to stop a decompression bomb at the limit. */
export class ExtractionBudget {
  #bytes = 0;
  #entries = 0;

  addEntry(): void {
    if (++this.#entries > archiveLimits.entriesMax) {
      throw new ArchiveError(`it contains more than ${archiveLimits.entriesMax} entries`);
    }
  }

  addBytes(count: number): void {
    this.#bytes += count;
    if (this.#bytes > archiveLimits.bytesMax) {
      throw new ArchiveError(`it unpacks to more than ${archiveLimits.bytesMax >> 20} MiB`);
    }
  }
}
