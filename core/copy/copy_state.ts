import { FileError, type Files } from "../ports/mod.ts";

/** The state of a copy that is persisted between rounds and across agent restarts. */
export interface CopyState {
  /** The staging directory in which the copy is built. */
  readonly root: string;
  /** The mount point of the file system that contains `root`. */
  readonly mount?: string;
  /** The source listing of the last completed round. */
  readonly known?: BaselineListing;
  /** Set if the copy was seeded from an existing directory. */
  readonly isTakenUp?: true;
  /** The inode of the staging directory, recorded before it is renamed to the destination. */
  readonly placed?: number;
}

export interface BaselineListing {
  readonly file: string;
  readonly syncedMs: number;
  readonly clockMs: number;
}

/** Stores the state of one copy in a dedicated directory, which also holds the listing files. */
export class CopyStateStore {
  readonly directory: string;
  readonly #files: Files;

  constructor(files: Files, directory: string) {
    this.#files = files;
    this.directory = directory;
  }

  async read(): Promise<CopyState | undefined> {
    try {
      const { known, ...notes } = JSON.parse(await this.#files.readText(this.#path)) as CopyState;
      // `remove()` deletes the listings first and can be interrupted, so the listing may be missing.
      const isKnown = known !== undefined && await this.#files.stat(known.file) !== undefined;
      return isKnown ? { ...notes, known } : notes;
    } catch (error) {
      if (error instanceof FileError && error.code === "ENOENT") return undefined;
      throw error;
    }
  }

  async write(notes: CopyState): Promise<void> {
    const files = this.#files;
    const next = `${this.#path}.next`;
    await files.makeDirectory(this.directory, { parents: true, mode: 0o700 });
    if (await files.stat(next)) await files.remove(next); // left by an interrupted write
    await files.writeNew(next, JSON.stringify(notes), { mode: 0o600 });
    await files.rename(next, this.#path);
    await files.syncDirectory(this.directory);
  }

  /** Deletes the state directory. The record is deleted last, because it proves that Khutulun owns the staged copy. */
  async remove(): Promise<void> {
    const files = this.#files;
    if (await files.stat(this.directory) === undefined) return;
    const names = (await files.list(this.directory)).filter((each) => each !== recordName);
    for (const name of names) await files.remove(`${this.directory}/${name}`);
    if (await files.stat(this.#path)) await files.remove(this.#path);
    await files.removeDirectory(this.directory);
  }

  get #path(): string {
    return `${this.directory}/${recordName}`;
  }
}

const recordName = "copy.json";
