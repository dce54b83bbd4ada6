/**
 * A client of a replicated GlusterFS volume, as measured with version 11.1.
 *
 * - A sync of a directory does not reach the bricks' disks. A sync of a file commits their journals.
 * - While a link between two hosts is broken, a `link(2)` that fails with `EEXIST` can still succeed on one brick, so the source
 *   has a link count of 2.
 */
import { FileError, type FileInfo } from "../ports/mod.ts";
import type { Faults } from "./faults.ts";
import type { MemoryDisk } from "./memory_disk.ts";
import { MemoryFiles } from "./memory_files.ts";

export class GlusterClient extends MemoryFiles {
  readonly #partlyLinked = new Set<string>();

  constructor(bricks: MemoryDisk, faults?: Faults) {
    super(bricks, faults);
    bricks.isJournaled = true;
  }

  override async link(from: string, to: string): Promise<void> {
    try {
      await super.link(from, to);
    } catch (error) {
      if (error instanceof FileError && error.code === "EEXIST") this.#partlyLinked.add(from);
      throw error;
    }
  }

  override async stat(path: string): Promise<FileInfo | undefined> {
    const info = await super.stat(path);
    return info && { ...info, isGluster: true, ...(this.#partlyLinked.has(path) && { links: 2 }) };
  }

  override async syncDirectory(path: string): Promise<void> {
    await this.list(path);
  }
}
