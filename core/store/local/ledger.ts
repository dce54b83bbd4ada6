import { LruCache, parentOf, type ServiceRef } from "../../base/mod.ts";
import type { StoreContext } from "../files/context.ts";
import { makeDurableDirectory, readIfThere, removeIfThere } from "../files/directories.ts";
import { guarded } from "../files/file_problems.ts";
import { servicesIn } from "./service_files.ts";
import { replaceFile } from "../files/temporary_files.ts";
import { encodeName } from "../files/layout.ts";
import type { Ledger, Owned, ReleasedResource } from "../store.ts";

/** A journal is compacted when it has this many redundant lines. */
const slackLines = 200;

/** The maximum number of services whose journal is cached, including services without a journal. */
const journalsMax = 10_000;

interface Journal {
  items: ReadonlyMap<string, readonly string[]>;
  lines: number;
  /** A crash may have truncated the last line. If so, the next append starts with a newline. */
  isTorn: boolean;
  /** False until this process has synced the journal: a crash may have come between the last append and its sync. */
  isSynced: boolean;
}

/**
 * The resource ledger, stored as one journal per service: `ledger/<namespace>/<service>.jsonl`. Each change is one
 * line, which is synced before the change takes effect.
 *
 *     {"item":"web-0","add":["unit:khutulun.shop.web-0.service"]}
 *     {"item":"web-0","set":[]}
 */
export class JournalLedger implements Omit<Ledger, "useSlots"> {
  readonly #context: StoreContext;
  readonly #directory: string;
  readonly #journals = new LruCache<Journal>({ entriesMax: journalsMax });
  readonly #queues = new Map<string, Promise<unknown>>();
  /** The resources whose removal is in progress. Adding such a resource waits until the removal has finished. */
  readonly #beingRemoved = new Map<string, Promise<void>>();
  /** The latest removal of each resource kind, used to serialise removals. */
  readonly #removals = new Map<string, Promise<void>>();

  constructor(context: StoreContext) {
    this.#context = context;
    this.#directory = `${context.root}/ledger`;
  }

  add(ref: ServiceRef, additions: readonly Owned[]): Promise<void> {
    const leaving = additions.flatMap(({ resources }) =>
      resources.flatMap((each) => this.#beingRemoved.get(each) ?? [])
    );
    if (leaving.length > 0) return Promise.all(leaving).then(() => this.add(ref, additions));
    return this.#serialized(ref, async (path) => {
      const journal = await this.#journal(path);
      const items = new Map(journal.items);
      const changes: Change[] = [];
      for (const { item, resources } of additions) {
        const had = items.get(item) ?? [];
        const add = [...new Set(resources)].filter((each) => !had.includes(each));
        if (add.length === 0) continue;
        changes.push({ item, add });
        items.set(item, [...had, ...add]);
      }
      if (changes.length === 0 && journal.lines > 0 && !journal.isSynced) {
        await this.#context.files.append(path, "", { sync: true });
        journal.isSynced = true;
      }
      await this.#write(path, journal, items, changes);
    });
  }

  set(ref: ServiceRef, changed: readonly Owned[]): Promise<void> {
    return this.#change(ref, () => changed);
  }

  removeResources(ref: ServiceRef, struck: readonly Owned[]): Promise<void> {
    return this.#change(ref, (items) =>
      struck.map(({ item, resources }) => ({
        item,
        resources: (items.get(item) ?? []).filter((each) => !resources.includes(each)),
      })));
  }

  #change(
    ref: ServiceRef,
    changed: (items: Journal["items"]) => readonly Owned[],
  ): Promise<void> {
    return this.#serialized(ref, async (path) => {
      const journal = await this.#journal(path);
      const items = new Map(journal.items);
      const changes: Change[] = [];
      for (const { item, resources } of changed(journal.items)) {
        const had = items.get(item) ?? [];
        const set = [...new Set(resources)];
        if (had.length === set.length && set.every((each) => had.includes(each))) continue;
        changes.push({ item, set });
        if (set.length > 0) items.set(item, set);
        else items.delete(item);
      }
      await this.#write(path, journal, items, changes);
      // Delete an empty journal, including a journal that a crash left behind.
      if (journal.items.size > 0 || journal.lines === 0) return;
      await removeIfThere(this.#context, path);
      await this.#context.files.syncDirectory(parentOf(path));
      this.#journals.delete(path);
    });
  }

  release(
    ref: ServiceRef,
    given: readonly ReleasedResource[],
    remove: (unused: readonly string[]) => Promise<void>,
  ): Promise<boolean> {
    const kind = kindOf(given[0].resource);
    const before = this.#removals.get(kind) ?? Promise.resolve();
    const done = before.then(() => this.#release(ref, given, remove));
    const settled = done.then(() => {}, () => {}).then(() => {
      for (const { resource } of given) {
        if (this.#beingRemoved.get(resource) === settled) this.#beingRemoved.delete(resource);
      }
      if (this.#removals.get(kind) === settled) this.#removals.delete(kind);
    });
    for (const { resource } of given) this.#beingRemoved.set(resource, settled);
    this.#removals.set(kind, settled);
    return done;
  }

  async #release(
    ref: ServiceRef,
    given: readonly ReleasedResource[],
    remove: (unused: readonly string[]) => Promise<void>,
  ): Promise<boolean> {
    const unused: string[] = [];
    for (const each of given) {
      if (!await this.#isUsedByOthers(ref, each)) unused.push(each.resource);
    }
    if (unused.length > 0) await remove(unused);
    const owners = given.flatMap(({ items, resource }) =>
      items.map((item) => ({ item, resource }))
    );
    const byItem = [...Map.groupBy(owners, ({ item }) => item)];
    await this.removeResources(
      ref,
      byItem.map(([item, all]) => ({ item, resources: all.map(({ resource }) => resource) })),
    );
    return unused.length > 0;
  }

  async #isUsedByOthers(self: ServiceRef, { items, resource }: ReleasedResource): Promise<boolean> {
    // Wait for pending writes, because one may create a service's first journal.
    await Promise.all(this.#queues.values());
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
    await this.#serialized(ref, async (path) => {
      items = (await this.#journal(path)).items;
    });
    return items;
  }

  services(): Promise<ServiceRef[]> {
    return servicesIn(this.#context, this.#directory, ".jsonl");
  }

  #serialized(ref: ServiceRef, work: (path: string) => Promise<void>): Promise<void> {
    const path = `${this.#directory}/${encodeName(ref.namespace)}/${encodeName(ref.service)}.jsonl`;
    const done = (this.#queues.get(path) ?? Promise.resolve()).then(() =>
      guarded(this.#context, `update the ledger "${path}"`, () => work(path))
    );
    const settled = done.catch(() => {}).then(() => {
      if (this.#queues.get(path) === settled) this.#queues.delete(path);
    });
    this.#queues.set(path, settled);
    return done;
  }

  async #journal(path: string): Promise<Journal> {
    const known = this.#journals.get(path);
    if (known) return known;
    let journal = parseJournal(await readIfThere(this.#context, path) ?? "");
    if (journal.lines > 0 && journal.items.size === 0) {
      // The agent crashed after writing the last line but before deleting the empty journal.
      await removeIfThere(this.#context, path);
      journal = parseJournal("");
    }
    this.#journals.set(path, journal);
    return journal;
  }

  /** Appends the changes in one write, and updates the cached journal to `items` once the write is durable. */
  async #write(
    path: string,
    journal: Journal,
    items: Journal["items"],
    changes: readonly Change[],
  ): Promise<void> {
    if (changes.length === 0) return;
    const { files } = this.#context;
    if (journal.lines === 0) await makeDurableDirectory(this.#context, parentOf(path));
    const lead = journal.isTorn ? "\n" : "";
    const text = changes.map((each) => `${JSON.stringify(each)}\n`).join("");
    journal.isTorn = true; // Stays set if the append fails.
    await files.append(path, `${lead}${text}`, { sync: true, mode: 0o600 });
    if (journal.lines === 0) await files.syncDirectory(parentOf(path));
    journal.isTorn = false;
    journal.isSynced = true;
    journal.lines += changes.length;
    journal.items = items;
    if (journal.lines > items.size + slackLines) await this.#compact(path, journal);
  }

  /** Rewrites the journal with one line per item. */
  async #compact(path: string, journal: Journal): Promise<void> {
    const lines = [...journal.items].map(([item, set]) => `${JSON.stringify({ item, set })}\n`);
    await replaceFile(this.#context, path, lines.join(""), 0o600);
    journal.lines = lines.length;
  }
}

/** Returns the kind of a resource: `other:image` for `other:image:web`. */
function kindOf(resource: string): string {
  return resource.split(":", 2).join(":");
}

function parseJournal(text: string): Journal {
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

/** A truncated line is ignored. Its write was never acknowledged, so the resource was never created. */
function parseLine(line: string): Change | undefined {
  try {
    const json = JSON.parse(line);
    const list = json?.add ?? json?.set;
    return typeof json?.item === "string" && Array.isArray(list) ? json : undefined;
  } catch {
    return undefined;
  }
}
