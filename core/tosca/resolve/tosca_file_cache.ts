import type { Findings } from "../read/report.ts";
import type { ResolvedImport, ToscaFile } from "./model.ts";
import { type ParsedFile, parseFile } from "./parsed_file.ts";

/** A group of files with fully resolved and checked types, and the problems found in them. */
export interface CheckedGroup {
  readonly toscaFiles: readonly ToscaFile[];
  readonly findings: Findings;
  /** The imports through which these files resolved at least one name. */
  readonly used: readonly ResolvedImport[];
}

export interface ToscaFileCacheOptions {
  /** The maximum total size of the cached source files. Each source byte uses about 17 bytes of memory. */
  readonly bytesMax?: number;
  readonly filesMax?: number;
}

interface CachedFile {
  readonly bytes: Uint8Array;
  readonly parsed: ParsedFile;
  group?: CachedGroup;
}

interface CachedGroup extends CheckedGroup {
  /** The cached groups that import this group. They reference its types, so they are evicted with it. */
  readonly importers: Set<CachedGroup>;
  readonly imports: ReadonlySet<CachedGroup>;
}

/**
 * An LRU cache of parsed files and resolved types, for incremental compilation. An unchanged file is not parsed again,
 * and its types are reused if none of its transitive imports changed.
 *
 * The cache holds one version per file name. Evicting a file also evicts the types of its importers, so that no
 * references keep evicted files in memory.
 */
export class ToscaFileCache {
  /** The cached files, least recently used first. */
  readonly #files = new Map<string, CachedFile>();
  readonly #bytesMax: number;
  readonly #filesMax: number;
  #bytes = 0;

  constructor({ bytesMax = 4 << 20, filesMax = 4_000 }: ToscaFileCacheOptions = {}) {
    this.#bytesMax = bytesMax;
    this.#filesMax = filesMax;
  }

  /** The number of cached files. */
  get size(): number {
    return this.#files.size;
  }

  /** Parses a file, or returns the cached result if the bytes are unchanged. */
  read(file: string, bytes: Uint8Array): ParsedFile {
    const known = this.#files.get(file);
    if (known && isSame(known.bytes, bytes)) {
      this.#files.delete(file);
      this.#files.set(file, known);
      return known.parsed;
    }
    const parsed = parseFile(file, bytes);
    this.#evictFile(file);
    this.#files.set(file, { bytes: bytes.slice(), parsed });
    this.#bytes += bytes.length;
    this.#shrink();
    return parsed;
  }

  /** Returns the checked group that contains the cached version of a file, if any. */
  groupOf(file: string): CheckedGroup | undefined {
    return this.#files.get(file)?.group;
  }

  /** Caches a checked group, provided that all its files and imports are still cached. */
  store(group: CheckedGroup): void {
    const imports = new Set<CachedGroup>();
    for (const toscaFile of group.toscaFiles) {
      if (!this.#holds(toscaFile)) return;
      for (const { toscaFile: target } of toscaFile.imports) {
        if (group.toscaFiles.includes(target)) continue;
        const known = this.#files.get(target.file)?.group;
        if (!known?.toscaFiles.includes(target)) return;
        imports.add(known);
      }
    }
    const kept: CachedGroup = { ...group, importers: new Set(), imports };
    for (const each of imports) each.importers.add(kept);
    for (const toscaFile of group.toscaFiles) {
      const file = this.#files.get(toscaFile.file)!;
      if (file.group) this.#evictGroup(file.group);
      file.group = kept;
    }
  }

  #holds(toscaFile: ToscaFile): boolean {
    return this.#files.get(toscaFile.file)?.parsed.definition === toscaFile.definition;
  }

  #shrink(): void {
    for (const file of this.#files.keys()) {
      if (this.#bytes <= this.#bytesMax && this.#files.size <= this.#filesMax) return;
      this.#evictFile(file);
    }
  }

  #evictFile(file: string): void {
    const known = this.#files.get(file);
    if (!known) return;
    if (known.group) this.#evictGroup(known.group);
    this.#files.delete(file);
    this.#bytes -= known.bytes.length;
  }

  /** Evicts a group and, transitively, all groups that import it. */
  #evictGroup(start: CachedGroup): void {
    const dropped = [start];
    for (let group = dropped.pop(); group; group = dropped.pop()) {
      for (const toscaFile of group.toscaFiles) {
        const file = this.#files.get(toscaFile.file);
        if (file?.group === group) file.group = undefined;
      }
      for (const each of group.imports) each.importers.delete(group);
      dropped.push(...group.importers);
      group.importers.clear();
    }
  }
}

/** Whether two byte arrays are equal. Aligned arrays are compared as 32-bit words, which is four times faster. */
function isSame(one: Uint8Array, two: Uint8Array): boolean {
  if (one.length !== two.length) return false;
  const words = one.byteOffset % 4 === 0 && two.byteOffset % 4 === 0 ? one.length >> 2 : 0;
  const ones = new Int32Array(one.buffer, words && one.byteOffset, words);
  const twos = new Int32Array(two.buffer, words && two.byteOffset, words);
  for (let at = 0; at < words; at++) if (ones[at] !== twos[at]) return false;
  for (let at = words << 2; at < one.length; at++) if (one[at] !== two[at]) return false;
  return true;
}
