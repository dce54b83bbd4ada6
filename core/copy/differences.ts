import type { Entry } from "./entry.ts";
import type { OwnerMap } from "./trees.ts";

/** A directory listing, sorted by line and delivered in batches. */
export type EntryList = AsyncIterable<readonly Entry[]>;

/** The three listings from which a diff is computed. */
export interface Listings {
  /** The source at the last completed round. Absent if there is no reliable listing from that round. */
  readonly previous?: EntryList;
  /** The current listing of the source. */
  readonly source: EntryList;
  /** The current listing of the target. */
  readonly dest: EntryList;
}

export interface DiffRules {
  /** When the source was flushed to disk before the `previous` listing was taken, on the source's clock. */
  readonly syncedMs: number;
  readonly owners: OwnerMap;
  /** Whether this process can chown the copied files to their owners at the source. */
  readonly canChown: boolean;
}

/** The action that brings one directory entry up to date. */
export type SyncAction =
  | "same"
  /** The entry is not in the source, so it is removed from the target. */
  | "gone"
  | "sent"
  /** The metadata matches, so the digests must be compared. */
  | "compared";

export interface Difference {
  readonly action: SyncAction;
  readonly source?: Entry;
  readonly dest?: Entry;
}

/**
 * A file counts as unchanged only if its last change was at least this long before the flush. Writes through mmap(2)
 * update the file's timestamps once, and not again until the page has been written to disk.
 */
const quietPeriodMs = 1_000;

/**
 * Yields the actions that make the target equal to the source. Hard-linked entries are yielded even if they are
 * unchanged.
 */
export async function* differences(
  lists: Listings,
  rules: DiffRules,
): AsyncGenerator<readonly Difference[]> {
  const previous = new Cursor(lists.previous ?? none());
  const source = new Cursor(lists.source);
  const dest = new Cursor(lists.dest);
  await Promise.all([previous.next(), source.next(), dest.next()]);
  let found: Difference[] = [];
  let scanned = 0;
  while (source.entry !== undefined || dest.entry !== undefined) {
    const order = compare(source.entry, dest.entry);
    const [a, b] = [order <= 0 ? source.entry : undefined, order >= 0 ? dest.entry : undefined];
    while (a && previous.entry && compare(previous.entry, a) < 0) await previous.next();
    const known = a && previous.entry?.name === a.name ? previous.entry : undefined;
    const action = chooseAction(known, a, b, rules);
    if (action !== "same" || isHardLinked(a!)) found.push({ action, source: a, dest: b });
    // Entries are string slices that keep their whole chunk in memory, so yield them in small batches.
    if (++scanned % batchEntries === 0 && found.length > 0) {
      yield found;
      found = [];
    }
    // Try the synchronous step first: the next entry is nearly always buffered, and an await costs more than this loop
    // body.
    if (a && !source.step()) await source.next();
    if (b && !dest.step()) await dest.next();
  }
  yield found;
}

const batchEntries = 1_000;

function chooseAction(
  previous: Entry | undefined,
  source: Entry | undefined,
  dest: Entry | undefined,
  rules: DiffRules,
): SyncAction {
  if (source === undefined || isExcluded(source)) return dest === undefined ? "same" : "gone";
  if (dest === undefined || !hasSameMetadata(dest, source, rules)) return "sent";
  const isRecent = previous !== undefined &&
    Number(previous.changed) * 1_000 > rules.syncedMs - quietPeriodMs;
  if (previous?.state === source.state && !isRecent) return "same";
  return source.kind !== "f" || isRecent ? "sent" : "compared";
}

/** Sockets are not copied: the listening process creates them. */
function isExcluded({ kind }: Entry): boolean {
  return kind === "s";
}

/** Whether the entry is one of several hard links to a file. */
export function isHardLinked({ kind, links }: Entry): boolean {
  return links > 1 && kind !== "d";
}

/** Whether a target entry has the same metadata as the source entry. Ignores which hard links share an inode. */
export function hasSameMetadata(
  dest: Entry,
  source: Entry,
  { owners, canChown }: DiffRules,
): boolean {
  return dest.kind === source.kind && dest.mode === source.mode &&
    isSameTime(dest.modified, source.modified) && dest.target === source.target &&
    (source.kind !== "f" || dest.sizeBytes === source.sizeBytes) &&
    (isHardLinked(source) || !isHardLinked(dest)) &&
    (!canChown ||
      (dest.uid === mapId(source.uid, owners.users) &&
        dest.gid === mapId(source.gid, owners.groups)));
}

/** Translates a uid or gid of the source host to the corresponding id on the target host. */
export function mapId(id: number, map: OwnerMap["users"]): number {
  return map.find(([from]) => from === id)?.[1] ?? id;
}

/** Compares timestamps, allowing for file systems that store fewer fractional digits. */
function isSameTime(dest: string, source: string): boolean {
  return dest === source || source.startsWith(dest.replace(/\.?0*$/, ""));
}

/** Compares entries in listing order. `undefined` sorts last. */
function compare(a: Entry | undefined, b: Entry | undefined): number {
  if (a === undefined || b === undefined) return a === b ? 0 : a === undefined ? 1 : -1;
  // `state` starts with the path, so comparing `state` orders the entries by path.
  return a.name === b.name ? 0 : a.state < b.state ? -1 : 1;
}

async function* none(): EntryList {}

/** A read position in a listing. */
class Cursor {
  entry: Entry | undefined;
  readonly #chunks: AsyncIterator<readonly Entry[]>;
  #chunk: readonly Entry[] = [];
  #at = 0;

  constructor(list: EntryList) {
    this.#chunks = list[Symbol.asyncIterator]();
  }

  /** Advances to the next entry if it is buffered. Returns `false` if the buffer is exhausted. */
  step(): boolean {
    this.entry = this.#chunk[++this.#at];
    return this.entry !== undefined;
  }

  async next(): Promise<void> {
    while (!this.step()) {
      const next = await this.#chunks.next();
      if (next.done) return;
      this.#chunk = next.value;
      this.#at = -1;
    }
  }
}
