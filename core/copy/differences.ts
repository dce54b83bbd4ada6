import type { Entry } from "./entry.ts";
import type { OwnerMap } from "./trees.ts";

/** A directory listing, sorted by line and delivered in batches. */
export type EntryList = AsyncIterable<readonly Entry[]>;

/** The three listings from which a diff is computed. */
export interface Lists {
  /** The source at the last completed round. Absent if there is no reliable listing from that round. */
  readonly before?: EntryList;
  /** The current listing of the source. */
  readonly now: EntryList;
  /** The current listing of the target. */
  readonly here: EntryList;
}

export interface Rules {
  /** When the source was flushed to disk before the `previous` listing was taken, on the source's clock. */
  readonly syncedMs: number;
  readonly owners: OwnerMap;
  /** Whether this process can chown the copied files to their owners at the source. */
  readonly canGive: boolean;
}

/** The action that brings one directory entry up to date. */
export type Fate =
  | "same"
  /** The entry is not in the source, so it is removed from the target. */
  | "gone"
  | "sent"
  /** The metadata matches, so the digests must be compared. */
  | "compared";

export interface Difference {
  readonly fate: Fate;
  readonly now?: Entry;
  readonly here?: Entry;
}

/**
 * A file counts as unchanged only if its last change was at least this long before the flush. Writes through mmap(2)
 * update the file's timestamps once, and not again until the page has been written to disk.
 */
const restMs = 1_000;

/**
 * Yields the actions that make the target equal to the source. Hard-linked entries are yielded even if they are
 * unchanged.
 */
export async function* differences(
  lists: Lists,
  rules: Rules,
): AsyncGenerator<readonly Difference[]> {
  const before = new Cursor(lists.before ?? none());
  const now = new Cursor(lists.now);
  const here = new Cursor(lists.here);
  await Promise.all([before.next(), now.next(), here.next()]);
  let found: Difference[] = [];
  let looked = 0;
  while (now.entry !== undefined || here.entry !== undefined) {
    const order = compare(now.entry, here.entry);
    const [a, b] = [order <= 0 ? now.entry : undefined, order >= 0 ? here.entry : undefined];
    while (a && before.entry && compare(before.entry, a) < 0) await before.next();
    const known = a && before.entry?.name === a.name ? before.entry : undefined;
    const fate = fateOf(known, a, b, rules);
    if (fate !== "same" || isLinked(a!)) found.push({ fate, now: a, here: b });
    // Entries are string slices that keep their whole chunk in memory, so yield them in small batches.
    if (++looked % lookedMax === 0 && found.length > 0) {
      yield found;
      found = [];
    }
    // Try the synchronous step first: the next entry is nearly always buffered, and an await costs more than this loop
    // body.
    if (a && !now.step()) await now.next();
    if (b && !here.step()) await here.next();
  }
  yield found;
}

const lookedMax = 1_000;

function fateOf(
  before: Entry | undefined,
  now: Entry | undefined,
  here: Entry | undefined,
  rules: Rules,
): Fate {
  if (now === undefined || isLeftOut(now)) return here === undefined ? "same" : "gone";
  if (here === undefined || !looksLike(here, now, rules)) return "sent";
  const isRecent = before !== undefined && Number(before.changed) * 1_000 > rules.syncedMs - restMs;
  if (before?.state === now.state && !isRecent) return "same";
  return now.kind !== "f" || isRecent ? "sent" : "compared";
}

/** Sockets are not copied: the listening process creates them. */
function isLeftOut({ kind }: Entry): boolean {
  return kind === "s";
}

/** Whether the entry is one of several hard links to a file. */
export function isLinked({ kind, links }: Entry): boolean {
  return links > 1 && kind !== "d";
}

/** Whether a target entry has the same metadata as the source entry. Ignores which hard links share an inode. */
export function looksLike(here: Entry, now: Entry, { owners, canGive }: Rules): boolean {
  return here.kind === now.kind && here.mode === now.mode &&
    isSameTime(here.modified, now.modified) && here.target === now.target &&
    (now.kind !== "f" || here.sizeBytes === now.sizeBytes) &&
    (isLinked(now) || !isLinked(here)) &&
    (!canGive ||
      (here.uid === mapped(now.uid, owners.users) && here.gid === mapped(now.gid, owners.groups)));
}

/** Translates a uid or gid of the source host to the corresponding id on the target host. */
export function mapped(id: number, map: OwnerMap["users"]): number {
  return map.find(([from]) => from === id)?.[1] ?? id;
}

/** Compares timestamps, allowing for file systems that store fewer fractional digits. */
function isSameTime(here: string, now: string): boolean {
  return here === now || now.startsWith(here.replace(/\.?0*$/, ""));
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
