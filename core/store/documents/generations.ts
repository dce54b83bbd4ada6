import { compareStrings, fail, LruCache, waitAtMost } from "../../base/mod.ts";
import type { StoreContext } from "../files/context.ts";
import {
  listNames,
  makeDurableDirectory,
  readIfThere,
  removeIfThere,
} from "../files/directories.ts";
import { linkExclusively } from "../files/exclusive_link.ts";
import type { DocumentCache } from "./document_cache.ts";
import {
  epochOf,
  formatDocument,
  parseDocument,
  skipDamaged,
  type SpecCodec,
} from "./serialization.ts";
import { guarded, isFileError } from "../files/file_problems.ts";
import { underLock } from "../files/lock.ts";
import { removeAbandonedFiles, temporaryPath } from "../files/temporary_files.ts";
import { isConflict } from "./change_document.ts";
import type { Generations, WriteOptions } from "./types.ts";
import { type StateDocument, stateFormat } from "../schemas/documents.ts";
import { decodeName } from "../files/layout.ts";

/** The newest generations, up to this number, are never pruned. */
const historyMin = 20;
/** Generations are kept at least this long, so that a writer with a stale listing cannot reuse a generation number. */
const historyMsDefault = 60 * 60 * 1_000;
/** A write removes at most this many old generations, so that it stays quick. */
const removedMax = 20;
/** The maximum number of old generations that `isKept` protects from pruning. */
const keptMax = 10;
/** The cleanup after a write continues in the background after this long: a dead NFS client may hold one of its files. */
const cleanupWaitMs = 1_000;
/** The maximum number of attempts to list a document whose listed generation has disappeared. */
const listAttemptsMax = 8;

/** The maximum number of generations above a stale listing that are probed by name. */
const behindMax = 1_000;

/**
 * The highest generation that this process has seen of each document, keyed by path. The epoch is included if the
 * content was read.
 */
export type SeenGenerations = LruCache<
  { readonly generation: number; readonly epoch?: number }
>;

export interface LinkedGenerationsOptions<Spec = never> {
  /**
   * Shared by all documents of a store, so that a stale listing never returns an older generation than was already
   * seen.
   */
  readonly seen?: SeenGenerations;
  /** Shared by all documents of a store. Callers must not modify the returned documents. */
  readonly cache?: DocumentCache;
  /** Adds each written document to the cache. Its spec must be what decoding would return, and must not be modified later. */
  readonly cachesWrites?: boolean;
  /** The minimum time to keep each generation. Defaults to one hour. */
  readonly historyMs?: number;
  /** Selects old generations to protect from pruning. Only the newest ten matches are protected. */
  readonly isKept?: (spec: Spec) => boolean;
  /**
   * The highest generation in the caller's recent listing, or 0. A directory with thousands of documents then needs no
   * listing for each of them. Use `newest()`, which probes for later generations.
   */
  readonly listed?: number;
}

/**
 * A versioned document, stored as one file `<name>.<generation>` per generation, plus a readable copy `<name>.yaml`.
 */
export class LinkedGenerations<Spec> implements Generations<Spec> {
  readonly #context: StoreContext;
  readonly #directory: string;
  readonly #name: string;
  readonly #codec: SpecCodec<Spec>;
  readonly #seen: SeenGenerations;
  readonly #cache: DocumentCache | undefined;
  readonly #cachesWrites: boolean;
  readonly #historyMs: number;
  readonly #isKept: ((spec: Spec) => boolean) | undefined;
  #givenListing: number | undefined;

  constructor(
    context: StoreContext,
    directory: string,
    name: string,
    codec: SpecCodec<Spec>,
    options: LinkedGenerationsOptions<Spec> = {},
  ) {
    this.#context = context;
    this.#directory = directory;
    this.#name = name;
    this.#codec = codec;
    this.#seen = options.seen ?? new LruCache({ entriesMax: 1 });
    this.#cache = options.cache;
    this.#cachesWrites = options.cachesWrites ?? false;
    this.#historyMs = options.historyMs ?? historyMsDefault;
    this.#isKept = options.isKept;
    this.#givenListing = options.listed;
  }

  listed(): Promise<StateDocument<Spec> | undefined> {
    return guarded(this.#context, `read "${this.#base}"`, () => this.#listed());
  }

  newest(): Promise<StateDocument<Spec> | undefined> {
    return guarded(this.#context, `read "${this.#base}"`, async () => {
      const found = await this.#listed();
      const isBehind = await this.#probeNewer(found?.generation ?? 0);
      return isBehind ? await this.#listed() : found;
    });
  }

  async #listed(): Promise<StateDocument<Spec> | undefined> {
    for (let attempt = 1; attempt <= listAttemptsMax; attempt++) {
      const generation = await this.#highest();
      if (generation === 0) return undefined;
      const document = await this.#read(generation);
      if (document) {
        this.#seen.set(this.#base, { generation, epoch: document.epoch });
        return document;
      }
      this.#givenListing = undefined;
      this.#seen.delete(this.#base); // The generation was pruned or its service was removed, so rely on the next listing.
    }
    fail("STATE_CONFLICT", {
      what: `Cannot read "${this.#base}": it changes faster than it can be read`,
      fix: "Try again",
    });
  }

  /** Probes by name for consecutive generations above `from`, and records the highest. Returns whether any exist. */
  async #probeNewer(from: number): Promise<boolean> {
    let generation = from;
    while (
      generation < from + behindMax &&
      await this.#context.files.stat(this.#path(generation + 1)) !== undefined
    ) generation++;
    if (generation === from) return false;
    this.#seen.set(this.#base, { generation });
    return true;
  }

  at(generation: number): Promise<StateDocument<Spec> | undefined> {
    return guarded(this.#context, `read "${this.#path(generation)}"`, () => this.#read(generation));
  }

  history(): Promise<number[]> {
    return guarded(this.#context, `list "${this.#directory}"`, () => this.#list());
  }

  write(
    spec: Spec,
    base: number,
    options: WriteOptions = {},
  ): Promise<StateDocument<Spec>> {
    return guarded(this.#context, `write "${this.#path(base + 1)}"`, async () => {
      const epoch = await this.#nextEpoch(base, options.epoch);
      const { writer } = this.#context;
      const kind = this.#codec.kind;
      const generation = base + 1;
      const document = { format: stateFormat, kind, generation, epoch, writer, spec };
      const text = formatDocument(this.#codec, document);
      if (base === 0 && !options.isPart) await makeDurableDirectory(this.#context, this.#directory);
      digests.set(document, digestOf(text));
      const lock = `${this.#directory}/.${this.#name}.lock`;
      try {
        await underLock(this.#context, lock, () => this.#create(document, text, options.read));
      } catch (error) {
        // The directory of the base generation was removed in the meantime.
        if ((base > 0 || options.isPart) && isFileError(error, "ENOENT")) this.#conflict(base);
        // Record the conflicting generation, so that a retry sees it even if the listing is stale.
        if (isConflict(error)) await this.#probeNewer(base).catch(() => {});
        throw error;
      }
      this.#seen.set(this.#base, { generation, epoch });
      return document;
    });
  }

  async #create(
    document: StateDocument<Spec>,
    text: string,
    read?: StateDocument<unknown>,
  ): Promise<void> {
    const { files } = this.#context;
    const base = document.generation - 1;
    const path = this.#path(base + 1);
    // Fast path: if the generation already exists, skip writing the temporary file.
    if (await files.stat(path)) this.#conflict(base);
    const temporary = temporaryPath(this.#context, path);
    try {
      await files.writeNew(temporary, text);
      const info = this.#cachesWrites && await files.stat(temporary);
      await this.#checkBase(base, read);
      // The commit point.
      if (!await linkExclusively(files, temporary, path)) this.#conflict(base);
      if (info) this.#cache?.put(path, info, document);
    } finally {
      // The linked file is unaffected if this fails, and an abandoned temporary file is cleaned up later.
      await removeIfThere(this.#context, temporary).catch(() => {});
    }
    await files.syncDirectory(this.#directory);
    // A history that was short a moment ago has not been pruned, and needs no pruning.
    const isShort = this.#givenListing === base && base < historyMin;
    const names = isShort ? [] : await files.list(this.#directory);
    await this.#checkContiguous(base + 1, names);
    // The write is complete. If the cleanup fails, the next write repeats it.
    const cleanup = this.#cleanUp(text, base + 1, names).catch(() => {});
    await waitAtMost(this.#context.clock, cleanupWaitMs, cleanup);
  }

  /**
   * Verifies, after the temporary file is written, that the base generation is unchanged. If the document is deleted
   * and recreated concurrently, either this check fails or the temporary file is gone and the link fails. A write based
   * on the old document therefore never appears in the new document.
   */
  async #checkBase(base: number, read?: StateDocument<unknown>): Promise<void> {
    if (base === 0) return;
    const text = await this.#text(base);
    const digest = read && digests.get(read);
    const isOther = digest !== undefined && text !== undefined && digestOf(text) !== digest;
    if (text === undefined || isOther) this.#conflict(base);
  }

  /**
   * Undoes a write that is not contiguous with the history. A gap above the new generation means that a stale listing
   * caused a pruned number to be reused. A gap below it means that the document was deleted and recreated. Without a
   * gap, any higher generations were built on this write.
   */
  async #checkContiguous(generation: number, names: readonly string[]): Promise<void> {
    const above = this.#generationsIn(names).filter((each) => each > generation);
    const isGapless = above.every((each, index) => each === generation + 1 + index);
    const isBuiltOn = generation === 1 || names.includes(`${this.#name}.${generation - 1}`) ||
      await this.#context.files.stat(this.#path(generation - 1)) !== undefined;
    if (isGapless && isBuiltOn) return;
    await this.#context.files.remove(this.#path(generation));
    this.#conflict(generation - 1);
  }

  async #nextEpoch(base: number, wanted: number | undefined): Promise<number> {
    if (base === 0) return wanted ?? 1;
    const path = this.#path(base);
    const seen = this.#seen.get(this.#base);
    const known = seen?.generation === base ? seen.epoch : undefined;
    const current = known ?? await this.#readEpoch(base);
    if (wanted === undefined || wanted >= current) return wanted ?? current;
    fail("STATE_EPOCH", {
      what: `Cannot write "${this.#base}" in epoch ${wanted}`,
      where: { host: this.#context.writer.host, subject: path },
      why: `Another host has taken it over in epoch ${current}`,
      fix: "Read the document again; the other host is responsible for this change",
    });
  }

  async #readEpoch(base: number): Promise<number> {
    const text = await this.#text(base);
    return text === undefined ? this.#conflict(base) : epochOf(text, this.#path(base));
  }

  async #cleanUp(text: string, generation: number, names: readonly string[]): Promise<void> {
    await this.#writeReadableCopy(text);
    await removeAbandonedFiles(this.#context, this.#directory, names);
    const old = this.#generationsIn(names).slice(0, -historyMin);
    if (old.length === 0) return;
    const { observedAge: knownSince } = this.#context;
    const oldMax = knownSince.oldGeneration(this.#base, generation, this.#historyMs);
    for (const each of await this.#prunable(old.filter((each) => each <= oldMax))) {
      await removeIfThere(this.#context, this.#path(each));
    }
  }

  /**
   * Returns the old generations to prune now. The successor of a protected generation is kept too. Otherwise a writer
   * that was paused for hours would find its base generation present and its target number free.
   */
  async #prunable(old: readonly number[]): Promise<readonly number[]> {
    const isKept = this.#isKept;
    if (isKept === undefined) return old.slice(0, removedMax);
    const first = old.slice(0, removedMax + 2 * keptMax);
    const found = await Promise.all(first.map((each) => this.#read(each).catch(skipDamaged)));
    const kept = first.filter((_, at) => found[at] && isKept(found[at].spec)).slice(-keptMax);
    const staying = new Set(kept.flatMap((each) => [each, each + 1]));
    return first.filter((each) => !staying.has(each)).slice(0, removedMax);
  }

  /** Writes the readable `.yaml` copy. The copy is not synced, because no program reads it. */
  async #writeReadableCopy(text: string): Promise<void> {
    const { files } = this.#context;
    const path = `${this.#base}.yaml`;
    const temporary = temporaryPath(this.#context, path);
    const note = `# A copy of ${this.#name}.N, for people: changes made here have no effect.\n`;
    try {
      await files.append(temporary, note + text);
      await files.rename(temporary, path);
    } catch (error) {
      await removeIfThere(this.#context, temporary).catch(() => {});
      throw error;
    }
  }

  /** Returns the highest generation, or 0 if the document does not exist. */
  async #highest(): Promise<number> {
    const listed = this.#givenListing ?? (await this.#list()).at(-1) ?? 0;
    const seen = this.#seen.get(this.#base)?.generation ?? 0;
    if (seen <= listed) return listed;
    return await this.#context.files.stat(this.#path(seen)) ? seen : listed;
  }

  async #list(): Promise<number[]> {
    return this.#generationsIn(await listNames(this.#context, this.#directory));
  }

  #generationsIn(names: readonly string[]): number[] {
    const prefix = `${this.#name}.`;
    const found: number[] = [];
    for (const name of names) {
      if (!name.startsWith(prefix)) continue;
      const number = name.slice(prefix.length);
      if (/^[1-9]\d{0,14}$/.test(number)) found.push(Number(number));
    }
    return found.sort((a, b) => a - b);
  }

  async #read(generation: number): Promise<StateDocument<Spec> | undefined> {
    const path = this.#path(generation);
    const info = this.#cache && await this.#context.files.stat(path);
    const known = info && this.#cache?.get(path, info);
    if (known) return known as StateDocument<Spec>;
    const text = await this.#text(generation);
    if (text === undefined) return undefined;
    const document = parseDocument(this.#codec, text, path);
    digests.set(document, digestOf(text));
    if (info) this.#cache?.put(path, info, document);
    return document;
  }

  async #text(generation: number): Promise<string | undefined> {
    return await readIfThere(this.#context, this.#path(generation));
  }

  #conflict(base: number): never {
    fail("STATE_CONFLICT", {
      what: `Cannot write "${this.#path(base + 1)}": another host or command changed it meanwhile`,
      where: { host: this.#context.writer.host, subject: this.#base },
      why: `This change is based on generation ${base}, which is no longer the newest`,
      fix: "Try again: the change is then based on the newest generation",
    });
  }

  get #base(): string {
    return `${this.#directory}/${this.#name}`;
  }

  #path(generation: number): string {
    return `${this.#base}.${generation}`;
  }
}

/**
 * The checksum of each loaded document. It identifies a generation, because numbers are reused if a service is
 * recreated.
 */
const digests = new WeakMap<object, string | undefined>();

function digestOf(text: string): string | undefined {
  return /^digest: (\S+)$/m.exec(text)?.[1];
}

/** Matches the files of a document: its generations and its readable `.yaml` copy. */
const documentFile = /^(.+)\.(\d+|yaml)$/;

/** Returns the names of the documents that have generations in a directory listing. */
export function documentsIn(files: readonly string[]): string[] {
  const bases = files.flatMap((file) => {
    const [, base, end] = documentFile.exec(file) ?? [];
    return base === undefined || end === "yaml" ? [] : [base];
  });
  return [...new Set(bases)].map(decodeName).sort(compareStrings);
}

/** Returns the highest generation of each document in a directory listing. */
export function generationsIn(files: readonly string[]): Map<string, number> {
  const highest = new Map<string, number>();
  for (const file of files) {
    const [, base, end] = documentFile.exec(file) ?? [];
    if (base === undefined || end === "yaml") continue;
    const name = decodeName(base);
    highest.set(name, Math.max(highest.get(name) ?? 0, Number(end)));
  }
  return highest;
}

/** Removes a document with all its generations. A missing document is not an error. */
export async function removeDocument(
  context: StoreContext,
  directory: string,
  own: string,
): Promise<void> {
  // Remove the newest generation last, so that an old generation never appears to be the newest.
  const files = (await listNames(context, directory))
    .flatMap((file) => {
      const [, base, end] = documentFile.exec(file) ?? [];
      return base === own ? [{ file, generation: end === "yaml" ? 0 : Number(end) }] : [];
    })
    .sort((a, b) => a.generation - b.generation);
  for (const { file } of files) await removeIfThere(context, `${directory}/${file}`);
  if (files.length > 0) await context.files.syncDirectory(directory);
}
