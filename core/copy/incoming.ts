import { absoluteParentOf, fail, ProblemError } from "../base/mod.ts";
import { FileError } from "../ports/mod.ts";
import { receiveResponse } from "./framing.ts";
import { compareCopy } from "./compare.ts";
import { parseEntry, readLines } from "./entry.ts";
import { type CopyState, CopyStateStore } from "./copy_state.ts";
import {
  checkMounted,
  chooseRoot,
  type CopyTarget,
  isMounted,
  moveDirectory,
  nearestExisting,
  stagingPath,
} from "./staging.ts";
import { type ProgressOptions, ProgressTracker } from "./progress.ts";
import { checkFreeSpace, type RoundParts, runRound } from "./round.ts";
import type { CopyParts, CopyRequest } from "./source.ts";
import { diskFull } from "./run_command.ts";
import type { Chunks, Complaints, OwnerIds, Trees } from "./trees.ts";
import { StreamWithResult } from "./stream_with_result.ts";

export interface IncomingParts extends CopyParts {
  /** Sends a request to the source host; see `CopySource.answer`. */
  readonly ask: (request: CopyRequest, signal: AbortSignal) => Promise<ReadableStream<Uint8Array>>;
}

export interface RoundOptions extends ProgressOptions {
  /** Set for the final round, when the source is no longer written to. Any warning then fails the round. */
  readonly isLast?: boolean;
}

export interface CompareOptions extends Pick<ProgressOptions, "onProgress"> {
  /** Compare file contents regardless of the directory's size. */
  readonly isThorough?: boolean;
}

export interface RoundReport {
  readonly durationMs: number;
  /** Bytes received over the network. */
  readonly receivedBytes: number;
  /**
   * Warnings about files that could not be read or written. These are expected while a program writes to the source.
   */
  readonly complaints: Complaints;
}

/**
 * The receiving side of a directory copy. Builds the copy in rounds, in a staging directory next to the destination,
 * and finally renames it into place. If the destination is a mount point, the copy is built directly in it.
 *
 * All state is persisted, so the process may be killed at any time. To resume, create a new instance with the same
 * target.
 */
export class IncomingCopy {
  readonly #parts: IncomingParts;
  readonly #target: CopyTarget;
  readonly #state: CopyStateStore;

  constructor(parts: IncomingParts, target: CopyTarget) {
    this.#parts = parts;
    this.#target = target;
    this.#state = new CopyStateStore(parts.files, target.notes);
  }

  /**
   * Preflight check that changes nothing. Throws if commands, owners or disk space are missing, or if the destination
   * is not empty.
   */
  async check(signal: AbortSignal): Promise<void> {
    const { files } = this.#parts;
    await this.#withRound(signal, {}, async (parts) => {
      if (await this.#state.read()) return;
      const root = await chooseRoot(this.#parts, this.#target);
      const size = new StreamWithResult<number>(parts.ask({ ask: "size" }));
      for await (const _ of size); // the response has a result but no data
      await checkFreeSpace(
        { trees: parts.trees, root: await nearestExisting(files, root) },
        size.end!,
        0,
      );
    });
  }

  /**
   * Seeds the copy with an outdated version of the directory, such as one that was set aside, so that only the
   * differences are sent. The directory is moved to the staging location.
   */
  async seedFrom(directory: string): Promise<void> {
    const { files } = this.#parts;
    const notes = await this.#read() ??
      { ...await this.#newState(await stagingPath(this.#parts, this.#target)), isTakenUp: true };
    await this.#state.write(notes);
    if (await files.stat(notes.root) === undefined) {
      await moveDirectory(files, directory, notes.root);
    }
  }

  /** Runs one round: copies the differences. The first round transfers all data, and later rounds only the changes. */
  async round(signal: AbortSignal, options: RoundOptions = {}): Promise<RoundReport> {
    const { clock } = this.#parts;
    const startMs = clock.monotonicMs();
    return await this.#withRound(signal, options, async (parts) => {
      const notes = await this.#begin();
      const { root } = notes;
      const result = await runRound({ ...parts, root }, this.#nextList(notes), notes.known);
      await this.#state.write({ ...notes, known: result.known });
      const { complaints } = result;
      if (options.isLast && complaints.length > 0) {
        fail("COPY_INCOMPLETE", {
          what: `Cannot copy all files to "${root}"`,
          why: complaints.join("; "),
        });
      }
      const durationMs = clock.monotonicMs() - startMs;
      return { durationMs, receivedBytes: parts.flow.receivedBytes, complaints };
    });
  }

  /**
   * Verifies the copy against its source, after writes to both have stopped. Compares the listings, and also the file
   * contents if they total at most 2 GB or `isThorough` is set. Throws `COPY_DIFFERS` on a mismatch, which another
   * round repairs.
   */
  async compare(signal: AbortSignal, options: CompareOptions = {}): Promise<void> {
    await this.#withRound(signal, options, async (parts) => {
      const { root } = await this.#begin();
      await compareCopy({ ...parts, root }, options.isThorough ?? false);
    });
  }

  /** Flushes the copy to disk and renames it to the destination. Idempotent. */
  async place(): Promise<void> {
    const { files, openTrees } = this.#parts;
    const { path } = this.#target;
    const notes = await this.#read();
    const info = notes && await files.stat(notes.root);
    if (info === undefined) return;
    await this.#discardIfDiskFull(async () => {
      await openTrees(new AbortController().signal).flush(notes!.root);
      await this.#state.write({ ...notes!, placed: info.inode });
      if (notes!.root !== path) await moveDirectory(files, notes!.root, path);
    });
  }

  /** Undoes `place()`, so that more rounds can run. Does nothing if the copy is not at the destination. */
  async unplace(): Promise<void> {
    const { files } = this.#parts;
    const { path } = this.#target;
    const notes = await this.#read();
    if (notes?.placed === undefined) return;
    const { placed, ...others } = notes;
    const isAway = await files.stat(notes.root) === undefined;
    if (isAway && (await files.stat(path))?.inode !== placed) return;
    if (isAway) await moveDirectory(files, path, notes.root);
    await this.#state.write(others);
  }

  /** Deletes the staged copy and its persisted state. A copy that is already at the destination is kept. */
  async discard(): Promise<void> {
    const { files, openTrees } = this.#parts;
    const notes = await this.#read();
    const root = notes?.root ?? "";
    // If the destination is a mount point, the staging directory is the destination itself.
    const isPlaced = notes?.placed !== undefined && root === this.#target.path;
    if (notes && !isPlaced && await files.stat(root)) {
      const trees = openTrees(new AbortController().signal);
      const complaints = await trees.remove(root, topNames(trees.list(root)));
      if (complaints.length > 0) {
        fail("COPY_INCOMPLETE", { what: `Cannot remove "${root}"`, why: complaints.join("; ") });
      }
      if (root !== this.#target.path) {
        await files.removeDirectory(root);
        await files.syncDirectory(absoluteParentOf(root));
      }
    }
    await this.#state.remove();
  }

  /** Returns the location of a placed copy whose disk is not mounted, or `undefined` in any other case. */
  async unmounted(): Promise<{ path: string; mount: string; inode: number } | undefined> {
    const notes = await this.#state.read();
    if (notes?.mount === undefined || notes.placed === undefined) return undefined;
    if (await isMounted(this.#parts, notes)) return undefined;
    return { path: this.#target.path, mount: notes.mount, inode: notes.placed };
  }

  /** Deletes the persisted state of a finished copy, and keeps the copied files. */
  async forget(): Promise<void> {
    await this.#state.remove();
  }

  async #read(): Promise<CopyState | undefined> {
    const notes = await this.#state.read();
    if (notes) await checkMounted(this.#parts, notes);
    return notes;
  }

  async #newState(root: string): Promise<CopyState> {
    const { at } = await this.#parts.mountsAt(root);
    return { root, ...(at !== undefined && { mount: at }) };
  }

  /** Runs `work`. If the disk is full, discards the partial copy unless it was seeded from an existing directory. */
  async #discardIfDiskFull<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (caught) {
      const error = toDiskFull(caught);
      const isFull = error instanceof ProblemError && fullCodes.has(error.problem.code);
      if (isFull && !(await this.#state.read())?.isTakenUp) await this.discard();
      throw error;
    }
  }

  /** Runs `work`, and stops all commands and requests that it started when it ends, fails or is aborted. */
  async #withRound<T>(
    signal: AbortSignal,
    options: ProgressOptions,
    work: (parts: Omit<RoundParts, "root">) => Promise<T>,
  ): Promise<T> {
    const { ask, clock, openTrees } = this.#parts;
    const aborter = new AbortController();
    const both = AbortSignal.any([signal, aborter.signal]);
    const trees = openTrees(both);
    try {
      return await this.#discardIfDiskFull(async () => {
        const { canChown } = await trees.check();
        return await work({
          trees,
          canChown,
          numbers: canChown ? await this.#findOwners(trees) : { users: {}, groups: {} },
          notes: this.#target.notes,
          flow: new ProgressTracker(clock, options),
          signal: both,
          stop: (why) => aborter.abort(why),
          ask: async function* (request) {
            return yield* receiveResponse(clock, await ask(request, both));
          },
        });
      });
    } finally {
      aborter.abort(new Error("The copy has ended"));
    }
  }

  async #findOwners(trees: Trees): Promise<OwnerIds> {
    const { users = [], groups = [] } = this.#target;
    const numbers = await trees.lookUpIds(users, groups);
    const user = users.find((each) => numbers.users[each] === undefined);
    const group = groups.find((each) => numbers.groups[each] === undefined);
    if (user === undefined && group === undefined) return numbers;
    const missing = user === undefined ? `group "${group}"` : `user "${user}"`;
    return fail("COPY_OWNER_MISSING", {
      what: `Cannot copy to "${this.#target.path}": this host has no ${missing}`,
      why: "Some of the files to copy have this owner",
      fix: `Create the missing owner on this host, for example: ${
        user === undefined ? "groupadd --system" : "useradd --system"
      } ${user ?? group}`,
    });
  }

  /** Loads or creates the copy's state, and creates the staging directory if it is missing. */
  async #begin(): Promise<CopyState> {
    const { files } = this.#parts;
    const before = await this.#read();
    const notes = before ?? await this.#newState(await chooseRoot(this.#parts, this.#target));
    if (!before) await this.#state.write(notes);
    const isThere = await files.stat(notes.root) !== undefined;
    if (notes.placed !== undefined && (!isThere || notes.root === this.#target.path)) {
      fail("COPY_IN_THE_WAY", {
        what: `Cannot copy to "${this.#target.path}": the copy is already in place`,
      });
    }
    if (!isThere) await files.makeDirectory(notes.root, { parents: true, mode: 0o700 });
    return notes;
  }

  /** Alternates between two listing files, so that the previous listing is kept until the next is complete. */
  #nextList({ known }: CopyState): string {
    const [one, other] = ["list-1", "list-2"].map((each) => `${this.#target.notes}/${each}`);
    return known?.file === one ? other : one;
  }
}

/** Problem codes that mean the target disk has no space for the copy. */
const fullCodes: ReadonlySet<string> = new Set(["COPY_DISK_FULL", "COPY_NO_ROOM"]);

/** Converts a full-disk error from writing the state files to `COPY_DISK_FULL`. */
function toDiskFull(error: unknown): unknown {
  const isFull = error instanceof FileError && /^(ENOSPC|EDQUOT)$/.test(error.code);
  return isFull ? new ProblemError(diskFull(absoluteParentOf(error.path), error.message)) : error;
}

/** Yields the paths of a listing that are direct children of the listed directory. */
async function* topNames(list: Chunks): AsyncGenerator<readonly string[]> {
  for await (const lines of readLines(list)) {
    yield lines.map((each) => parseEntry(each).name).filter((each) => /^\.\/[^/]+$/.test(each));
  }
}
