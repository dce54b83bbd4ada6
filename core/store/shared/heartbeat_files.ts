import type { StoreContext } from "../files/context.ts";
import { makeDurableDirectory, readIfThere, removeIfThere } from "../files/directories.ts";
import { guarded, isFileError } from "../files/file_problems.ts";
import type { Layout } from "../files/layout.ts";

/**
 * Longer than any heartbeat, so that an overwrite covers all of the previous text. Readers of all versions trim the
 * padding.
 */
const paddedLength = 160;

/** Writes this host's heartbeat, and reads the heartbeats of other hosts. */
export class HeartbeatFiles {
  readonly #context: StoreContext;
  readonly #layout: Layout;
  /** Whether the previous heartbeat was written completely. */
  #isBeatWhole = false;

  constructor(context: StoreContext, layout: Layout) {
    this.#context = context;
    this.#layout = layout;
  }

  write(host: string, sequence: number, words?: string): Promise<void> {
    return guarded(this.#context, "write the heartbeat", async () => {
      const { files, clock, writer } = this.#context;
      const directory = this.#layout.host(host);
      const [path, temporary] = [`${directory}/heartbeat`, `${directory}/.heartbeat.tmp`];
      const added = words === undefined ? "" : `${words} `;
      // The time must be the last word, because readers of all versions expect it there.
      const text = `${writer.boot} ${sequence} ${added}${new Date(clock.nowMs()).toISOString()}\n`;
      if (this.#context.isOnNfs() && await this.#overwrite(path, text)) return;
      // Heartbeats are not synced, because they are useless after a power loss. Remove any temporary file left by a
      // crash or a failed write, because `replace` would append to it.
      if (!this.#isBeatWhole) await removeIfThere(this.#context, temporary);
      this.#isBeatWhole = false;
      try {
        await files.replace(path, text, { temporary });
      } catch (error) {
        if (!isFileError(error, "ENOENT")) throw error;
        await makeDurableDirectory(this.#context, directory);
        await files.replace(path, text, { temporary });
      }
      this.#isBeatWhole = true;
    });
  }

  /**
   * Costs an NFS server one synchronous write, where a replacement costs three. A reader may see a mix of two heartbeats, which counts
   * as a change like any other. Returns false if the file has to be created.
   */
  async #overwrite(path: string, text: string): Promise<boolean> {
    try {
      await this.#context.files.overwrite(path, `${text.trimEnd().padEnd(paddedLength)}\n`);
      return true;
    } catch (error) {
      if (isFileError(error, "ENOENT", "ESTALE")) return false;
      throw error;
    }
  }

  read(host: string): Promise<string | undefined> {
    const path = `${this.#layout.host(host)}/heartbeat`;
    return guarded(
      this.#context,
      `read the heartbeat of "${host}"`,
      () => readIfThere(this.#context, path),
    );
  }
}
