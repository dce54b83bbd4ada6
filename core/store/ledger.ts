import { RecentlyUsed, type ServiceRef } from "../base/mod.ts";
import type { StoreContext } from "./_context.ts";
import { makeLastingDirectory, parentOf, readIfThere, removeIfThere } from "./_directories.ts";
import { guarded } from "./_file_problems.ts";
import { servicesIn } from "./_service_files.ts";
import { replaceFile } from "./_temporary_files.ts";
import { encodeName } from "./layout.ts";
import type { GivenUp, Ledger, Owned } from "./store.ts";

/** A journal is written anew when it has this many lines more than it needs. */
const slackLines = 200;

/** Of how many services it is known what their journals say, those without one among them; others are read anew. */
const booksMax = 10_000;

interface Book {
  items: ReadonlyMap<string, readonly string[]>;
  lines: number;
  /** A crash may have cut the last line short: it is ended before the next. */
  isTorn: boolean;
  /** False until this process has synced the journal: a crash may have come between the last append and its sync. */
  isSynced: boolean;
}

/**
 * The owned ledger as a journal for each service, `ledger/<namespace>/<service>.jsonl`: a line for each change, synced before
 * it counts.
 *
 *     {"item":"web-0","add":["unit:khutulun.shop.web-0.service"]}
 *     {"item":"web-0","set":[]}
 */
export class JournalLedger implements Ledger {
  readonly #context: StoreContext;
  readonly #directory: string;
  readonly #books = new RecentlyUsed<Book>({ entriesMax: booksMax });
  readonly #turns = new Map<string, Promise<unknown>>();
  /** Resources that may be removed at this moment: who wants to have one waits until that is over. */
  readonly #leaving = new Map<string, Promise<void>>();
  /** The last removal of each kind of resource. */
  readonly #removals = new Map<string, Promise<void>>();

  constructor(context: StoreContext) {
    this.#context = context;
    this.#directory = `${context.root}/ledger`;
  }

  add(ref: ServiceRef, additions: readonly Owned[]): Promise<void> {
    const leaving = additions.flatMap(({ resources }) =>
      resources.flatMap((each) => this.#leaving.get(each) ?? [])
    );
    if (leaving.length > 0) return Promise.all(leaving).then(() => this.add(ref, additions));
    return this.#inTurn(ref, async (path) => {
      const book = await this.#book(path);
      const items = new Map(book.items);
      const changes: Change[] = [];
      for (const { item, resources } of additions) {
        const had = items.get(item) ?? [];
        const add = [...new Set(resources)].filter((each) => !had.includes(each));
        if (add.length === 0) continue;
        changes.push({ item, add });
        items.set(item, [...had, ...add]);
      }
      if (changes.length === 0 && book.lines > 0 && !book.isSynced) {
        await this.#context.files.append(path, "", { sync: true });
        book.isSynced = true;
      }
      await this.#write(path, book, items, changes);
    });
  }

  set(ref: ServiceRef, changed: readonly Owned[]): Promise<void> {
    return this.#change(ref, () => changed);
  }

  strike(ref: ServiceRef, struck: readonly Owned[]): Promise<void> {
    return this.#change(ref, (items) =>
      struck.map(({ item, resources }) => ({
        item,
        resources: (items.get(item) ?? []).filter((each) => !resources.includes(each)),
      })));
  }

  #change(
    ref: ServiceRef,
    changed: (items: Book["items"]) => readonly Owned[],
  ): Promise<void> {
    return this.#inTurn(ref, async (path) => {
      const book = await this.#book(path);
      const items = new Map(book.items);
      const changes: Change[] = [];
      for (const { item, resources } of changed(book.items)) {
        const had = items.get(item) ?? [];
        const set = [...new Set(resources)];
        if (had.length === set.length && set.every((each) => had.includes(each))) continue;
        changes.push({ item, set });
        if (set.length > 0) items.set(item, set);
        else items.delete(item);
      }
      await this.#write(path, book, items, changes);
      // A crash may have left a journal that says nothing any more.
      if (book.items.size > 0 || book.lines === 0) return;
      await removeIfThere(this.#context, path);
      await this.#context.files.syncDirectory(parentOf(path));
      this.#books.delete(path);
    });
  }

  giveUp(ref: ServiceRef, given: GivenUp, remove: () => Promise<void>): Promise<boolean> {
    const { resource } = given;
    const kind = kindOf(resource);
    const before = this.#removals.get(kind) ?? Promise.resolve();
    const done = before.then(() => this.#giveUp(ref, given, remove));
    const settled = done.then(() => {}, () => {}).then(() => {
      if (this.#leaving.get(resource) === settled) this.#leaving.delete(resource);
      if (this.#removals.get(kind) === settled) this.#removals.delete(kind);
    });
    this.#leaving.set(resource, settled);
    this.#removals.set(kind, settled);
    return done;
  }

  async #giveUp(
    ref: ServiceRef,
    { items, resource }: GivenUp,
    remove: () => Promise<void>,
  ): Promise<boolean> {
    const isUsed = await this.#isUsedByOthers(ref, { items, resource });
    if (!isUsed) await remove();
    await this.strike(ref, items.map((item) => ({ item, resources: [resource] })));
    return !isUsed;
  }

  async #isUsedByOthers(self: ServiceRef, { items, resource }: GivenUp): Promise<boolean> {
    // What is being written now may be the first of its service.
    await Promise.all(this.#turns.values());
    for (const ref of await this.services()) {
      const isSelf = ref.namespace === self.namespace && ref.service === self.service;
      for (const [item, owned] of await this.of(ref)) {
        if (owned.includes(resource) && !(isSelf && items.includes(item))) return true;
      }
    }
    return false;
  }

  async of(ref: ServiceRef): Promise<ReadonlyMap<string, readonly string[]>> {
    let items: ReadonlyMap<string, readonly string[]> = new Map();
    await this.#inTurn(ref, async (path) => {
      items = (await this.#book(path)).items;
    });
    return items;
  }

  services(): Promise<ServiceRef[]> {
    return servicesIn(this.#context, this.#directory, ".jsonl");
  }

  #inTurn(ref: ServiceRef, work: (path: string) => Promise<void>): Promise<void> {
    const path = `${this.#directory}/${encodeName(ref.namespace)}/${encodeName(ref.service)}.jsonl`;
    const done = (this.#turns.get(path) ?? Promise.resolve()).then(() =>
      guarded(this.#context, `keep the ledger "${path}"`, () => work(path))
    );
    const settled = done.catch(() => {}).then(() => {
      if (this.#turns.get(path) === settled) this.#turns.delete(path);
    });
    this.#turns.set(path, settled);
    return done;
  }

  async #book(path: string): Promise<Book> {
    const known = this.#books.get(path);
    if (known) return known;
    let book = readBook(await readIfThere(this.#context, path) ?? "");
    if (book.lines > 0 && book.items.size === 0) {
      // A crash came between the last line and the removal of the journal.
      await removeIfThere(this.#context, path);
      book = readBook("");
    }
    this.#books.set(path, book);
    return book;
  }

  /** Writes changes by one append; the book says what they lead to (`items`) once they are lasting. */
  async #write(
    path: string,
    book: Book,
    items: Book["items"],
    changes: readonly Change[],
  ): Promise<void> {
    if (changes.length === 0) return;
    const { files } = this.#context;
    if (book.lines === 0) await makeLastingDirectory(this.#context, parentOf(path));
    const lead = book.isTorn ? "\n" : "";
    const text = changes.map((each) => `${JSON.stringify(each)}\n`).join("");
    book.isTorn = true; // until it is known to be whole
    await files.append(path, `${lead}${text}`, { sync: true, mode: 0o600 });
    if (book.lines === 0) await files.syncDirectory(parentOf(path));
    book.isTorn = false;
    book.isSynced = true;
    book.lines += changes.length;
    book.items = items;
    if (book.lines > items.size + slackLines) await this.#compact(path, book);
  }

  /** Writes the journal anew: a line for each item. */
  async #compact(path: string, book: Book): Promise<void> {
    const lines = [...book.items].map(([item, set]) => `${JSON.stringify({ item, set })}\n`);
    await replaceFile(this.#context, path, lines.join(""), 0o600);
    book.lines = lines.length;
  }
}

/** Returns `other:image` of `other:image:web`. */
function kindOf(resource: string): string {
  return resource.split(":", 2).join(":");
}

function readBook(text: string): Book {
  const items = new Map<string, readonly string[]>();
  const lines = text.split("\n").filter(Boolean);
  for (const line of lines) {
    const change = parseLine(line);
    if (!change) continue;
    const had = "add" in change ? items.get(change.item) ?? [] : [];
    const now = "add" in change ? change.add : change.set;
    const joined = [...new Set([...had, ...now])];
    if (joined.length > 0) items.set(change.item, joined);
    else items.delete(change.item);
  }
  const isTorn = text !== "" && !text.endsWith("\n");
  return { items, lines: lines.length, isTorn, isSynced: false };
}

type Change = { item: string; add: string[] } | { item: string; set: string[] };

/** A line that was cut short was never acknowledged: what it was to announce has not been made. */
function parseLine(line: string): Change | undefined {
  try {
    const json = JSON.parse(line);
    const list = json?.add ?? json?.set;
    return typeof json?.item === "string" && Array.isArray(list) ? json : undefined;
  } catch {
    return undefined;
  }
}
