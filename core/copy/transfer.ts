import { type Difference, isHardLinked, mapId } from "./differences.ts";
import {
  decodeLatin1,
  encodeLatin1,
  type Entry,
  parentsOf,
  readableName,
  readLines,
} from "./entry.ts";
import type { ProgressTracker } from "./progress.ts";
import type { CopyRequest } from "./source.ts";
import { runTogether, type Stop } from "./run_together.ts";
import type { Complaints, Digest, OwnerMap, PieceRange, Trees } from "./trees.ts";
import { StreamWithResult } from "./stream_with_result.ts";

/** The maximum size of one request. A broken connection loses at most one batch. */
const batchBytes = 256 * 1024 * 1024;
const batchEntries = 8_192;
/** Files larger than this are compared and updated piece by piece, if the target already has a version. */
const largeBytes = 64 * 1024 * 1024;

const digestBytes = 32;

/** The dependencies of a transfer. */
export interface TransferParts {
  readonly trees: Trees;
  /** The staging directory on the target host. */
  readonly root: string;
  /** Sends a request to the source host. */
  readonly ask: (request: CopyRequest) => AsyncGenerator<Uint8Array, unknown>;
  readonly flow: ProgressTracker;
  readonly signal: AbortSignal;
  /** Aborts all running commands and requests. */
  readonly stop: Stop;
  readonly owners: OwnerMap;
  /** Whether this process can chown files to other users. */
  readonly canChown: boolean;
}

/** A file whose metadata matches the source, and whose digest is still to be compared. */
interface Compared {
  readonly name: string;
  readonly bytes: number;
  readonly isExact: boolean;
}

/**
 * Transfers source entries to the target in batches. Per-file errors are collected as warnings, because a later round
 * repairs them.
 */
export class Transfer {
  readonly complaints: string[] = [];
  readonly #parts: TransferParts;
  #sent: string[] = [];
  #compared: Compared[] = [];
  /** The directories in the current batch that already exist in the target, and those that are new. */
  #existingDirectories: string[] = [];
  #newDirectories: string[] = [];
  #sentBytes = 0;
  #comparedBytes = 0;

  constructor(parts: TransferParts) {
    this.#parts = parts;
  }

  async add({ action, source, dest }: Difference): Promise<void> {
    const entry = source!;
    if (canPatchInPlace(entry, dest)) return await this.#patchInPlace(entry);
    const bytes = contentBytes(entry);
    if (entry.kind === "d" && entry.name !== ".") {
      (dest?.kind === "d" ? this.#existingDirectories : this.#newDirectories).push(
        copyString(entry.name),
      );
    }
    if (action !== "compared") return await this.send([entry.name], bytes);
    // If the mtime matches only after rounding, send the file again to set the exact time.
    const isExact = dest!.modified === entry.modified;
    this.#compared.push({ name: copyString(entry.name), bytes, isExact });
    this.#comparedBytes += bytes;
    if (isFull(this.#compared, this.#comparedBytes)) await this.#compare();
  }

  /**
   * Queues an entry, or all hard links of one file. The links must be in one archive, which stores the content once.
   */
  async send(names: readonly string[], bytes: number): Promise<void> {
    this.#sent.push(...names.map(copyString));
    this.#sentBytes += bytes;
    if (isFull(this.#sent, this.#sentBytes)) await this.#flushSent();
  }

  /** Flushes the pending batches. */
  async end(): Promise<void> {
    await this.#compare();
    await this.#flushSent();
  }

  async #flushSent(): Promise<void> {
    const sent = this.#sent;
    const bytes = this.#sentBytes;
    this.#sent = [];
    this.#sentBytes = 0;
    if (sent.length === 0) return;
    await this.#renewDirectories();
    const { ask, flow, owners, root, signal, trees } = this.#parts;
    // Include the parent directories: their mtimes change, and a parent that was a symbolic link must not redirect
    // writes out of the copy.
    const names = new Set(sent.flatMap((name) => [...parentsOf(name), name]));
    // List new directories twice: tar clears an inherited setgid bit only on a directory that already exists.
    const newDirectories = this.#newDirectories;
    this.#newDirectories = [];
    const request = { ask: "files", names: [...names, ...newDirectories], owners } as const;
    const answer = new StreamWithResult<Complaints>(ask(request));
    const complaints = await trees.unpack(root, flow.receive(answer, signal));
    this.#addWarnings([...answer.end ?? [], ...complaints]);
    flow.finish(sent.length, bytes);
  }

  /**
   * Recreates directories that have extended attributes which the source lacks, because tar can add attributes but not
   * remove them.
   */
  async #renewDirectories(): Promise<void> {
    const { root, trees } = this.#parts;
    const directories = this.#existingDirectories;
    this.#existingDirectories = [];
    if (directories.length === 0) return;
    const suspects: string[] = [];
    for await (const { attributes, name } of trees.digests(root, directories)) {
      if (attributes !== "") suspects.push(name);
    }
    if (suspects.length === 0) return;
    // Innermost first, because recreating a directory moves its children.
    const others = [...await this.differing(suspects)].sort().reverse();
    for (const name of others) await trees.recreateDirectory(root, name);
  }

  /** Compares the digests of the queued files, and sends the files that differ. */
  async #compare(): Promise<void> {
    const compared = this.#compared;
    this.#compared = [];
    this.#comparedBytes = 0;
    if (compared.length === 0) return;
    const others = await this.differing(compared.map(({ name }) => name));
    for (const { name, bytes, isExact } of compared) {
      if (isExact && !others.has(name)) this.#parts.flow.finish(1, bytes);
      else await this.send([name], bytes);
    }
  }

  /** Returns the names whose digests differ between the source and the target, or are missing on either side. */
  async differing(names: readonly string[]): Promise<ReadonlySet<string>> {
    const { flow, root, stop, trees } = this.#parts;
    const remote = new Map<string, Digest>();
    const [, local] = await runTogether(
      stop,
      (async () => {
        for await (const each of this.#digests(names)) remote.set(each.name, each);
      })(),
      (async () => {
        const found = new Map<string, Digest>();
        const onRead = (bytes: number) => flow.advance(bytes);
        for await (const each of trees.digests(root, names, onRead)) found.set(each.name, each);
        return found;
      })(),
    );
    return new Set(names.filter((name) => !isSameDigest(remote.get(name), local.get(name))));
  }

  /** Updates a large file in place, by transferring only the pieces that differ. */
  async #patchInPlace(entry: Entry): Promise<void> {
    const { ask, canChown, flow, owners, root, signal, stop, trees } = this.#parts;
    const [remote, local] = await runTogether(
      stop,
      firstOf(this.#digests([entry.name])),
      firstOf(trees.digests(root, [entry.name], (bytes) => flow.advance(bytes))),
    );
    if (remote === undefined) return this.#addWarnings([`${entry.name} was deleted at the source`]);
    // Send the whole file if it has changed attributes, which only tar sets, or capabilities, which a write would
    // clear.
    const canPatch = remote.attributes === local?.attributes && !remote.isCapable;
    if (!canPatch) return await this.send([entry.name], contentBytes(entry));
    for (const run of differingRuns(remote, local)) {
      const answer = new StreamWithResult<Complaints>(
        ask({ ask: "pieces", name: entry.name, run }),
      );
      await trees.writePieces(root, entry.name, run.first, flow.receive(answer, signal));
      this.#addWarnings(answer.end ?? []);
    }
    await trees.setMetadata(root, entry.name, {
      sizeBytes: remote.sizeBytes,
      mode: entry.mode,
      ...(canChown && {
        owner: [mapId(entry.uid, owners.users), mapId(entry.gid, owners.groups)] as const,
      }),
      modified: entry.modified,
    });
    flow.finish(1, contentBytes(entry));
  }

  async *#digests(names: readonly string[]): AsyncGenerator<Digest> {
    const { ask } = this.#parts;
    for await (const lines of readLines(new StreamWithResult(ask({ ask: "digests", names })))) {
      for (const line of lines) yield JSON.parse(line) as Digest;
    }
  }

  #addWarnings(complaints: Complaints): void {
    this.complaints.push(...complaints);
    this.complaints.splice(complaintsMax);
  }
}

/** The maximum number of warnings that are kept per round. A few are enough for diagnosis. */
const complaintsMax = 20;

/** Returns the number of bytes to transfer for an entry, excluding holes. */
export function contentBytes({ kind, sizeBytes, diskBytes }: Entry): number {
  return kind === "f" ? Math.min(sizeBytes, Math.max(diskBytes, 1)) : 0;
}

/** Whether the entry is a large file that already exists in the target and can be updated in place. */
function canPatchInPlace(source: Entry, dest: Entry | undefined): boolean {
  return source.kind === "f" && source.sizeBytes > largeBytes && dest?.kind === "f" &&
    !isHardLinked(source) && !isHardLinked(dest) && readableName(source.name) !== undefined;
}

function isFull(entries: readonly unknown[], bytes: number): boolean {
  return entries.length >= batchEntries || bytes >= batchBytes;
}

function isSameDigest(a: Digest | undefined, b: Digest | undefined): boolean {
  return a !== undefined && a.sizeBytes === b?.sizeBytes && a.attributes === b.attributes &&
    a.pieces === b.pieces;
}

/** Returns the ranges of pieces that differ or are missing in the target file. */
function differingRuns(remote: Digest, local: Digest): PieceRange[] {
  const [wanted, there] = [remote, local].map(({ pieces }) => Uint8Array.fromBase64(pieces));
  const runs: PieceRange[] = [];
  for (let piece = 0; piece * digestBytes < wanted.length; piece++) {
    const at = piece * digestBytes;
    const isSame = at < there.length &&
      wanted.subarray(at, at + digestBytes).every((byte, index) => byte === there[at + index]);
    if (isSame) continue;
    const last = runs.at(-1);
    if (last && last.first + last.count === piece) {
      runs.push({ ...runs.pop()!, count: last.count + 1 });
    } else runs.push({ first: piece, count: 1 });
  }
  return runs;
}

/** Copies a string, because a slice of a listing would keep the whole chunk in memory. */
function copyString(text: string): string {
  return decodeLatin1(encodeLatin1(text));
}

async function firstOf<T>(values: AsyncGenerator<T>): Promise<T | undefined> {
  for await (const value of values) return value;
  return undefined;
}
