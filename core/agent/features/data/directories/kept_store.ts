import { formatServiceRef, Mutex, sameJson, type ServiceRef } from "../../../../base/mod.ts";
import { parseItemName, partsOfInstanceId } from "../../../../plan/mod.ts";
import { FileError } from "../../../../ports/mod.ts";
import {
  type DataDirectorySpec,
  type KeptDataSpec,
  type KeptDirectorySpec,
  skipDamaged,
} from "../../../../store/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { type Controller, onStart } from "../../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../../runtime/controllers/work_queue.ts";
import { overlaps } from "../../../services/data/kept_data.ts";
import { LocalDirectories } from "./local_directories.ts";
import { hasData, recordLoss } from "./lost_data.ts";
import { isDiskMissing, readMounts } from "./read_mounts.ts";
import { asidePath, copyName, hourMs, isDiskFull } from "./set_aside_records.ts";
import type { SetAsideStore } from "./set_aside_store.ts";

/** The ledger prefix of a directory that the `directory` plugin has created with `keep: true`. */
export const keptPrefix = "other:kept-directory:";

const retryDelayMs = 30_000;

type Records = readonly KeptDirectorySpec[];

/**
 * Records the directories on this host that outlive their service or node, and publishes the records, so that a later deploy
 * returns to the data. The local file survives a restore of the shared state.
 */
export class KeptStore {
  readonly #mutex = new Mutex();
  #records?: Records;

  constructor(private readonly context: AgentContext, private readonly setAside: SetAsideStore) {}

  /** Records a directory whose instance is being removed. `owned` are the instance's resources in the ledger. */
  keep(
    ref: ServiceRef,
    { directory, mount, path, users }: DataDirectorySpec,
    owned: readonly string[],
    { isEmpty = false }: { readonly isEmpty?: boolean } = {},
  ): Promise<void> {
    const copy = this.#idOf(ref, path);
    return this.#change((records) => {
      const isMade = owned.includes(keptPrefix + path) ||
        records.some((each) => each.copy === copy && each.isMade);
      const record = {
        ...ref,
        copy,
        directory,
        users,
        path,
        ...(mount !== undefined && { mount }),
        ...(isMade && { isMade }),
        ...(isEmpty && { isEmpty }),
      };
      const others = records.filter((each) => each.copy !== copy);
      if (isEmpty && !isMade) return others;
      return [...others, record].sort((a, b) => a.copy < b.copy ? -1 : 1);
    });
  }

  /** Records a scratch directory whose instance is being removed. Such a directory has no data record. */
  async keepScratch(ref: ServiceRef, id: string, path: string): Promise<void> {
    const directories = new LocalDirectories(this.context);
    const { hadFiles, inode } = await directories.inspect(path);
    if (inode === undefined || !await directories.isPersistent(path)) return;
    const record = { directory: directoryOf(id), users: [], path };
    await this.keep(ref, record, [keptPrefix + path], { isEmpty: !hadFiles });
  }

  /** Drops the records whose directories have been removed together with the given items, such as a volume's former local directory. */
  async dropRemoved(ref: ServiceRef, items: readonly string[]): Promise<void> {
    const directories = new LocalDirectories(this.context);
    for (const record of items.length > 0 ? await this.#all() : []) {
      const { copy, directory, isLost, path } = record;
      if (isLost || !items.includes(directory.id) || copy !== this.#idOf(ref, path)) continue;
      if (await directories.isDiskMissing(record)) continue;
      if ((await directories.inspect(path)).inode === undefined) await this.forget(ref, path);
    }
  }

  /** Returns a kept directory to the instance that uses it again. The plugin would treat the directory as an administrator's. */
  async reuse(ref: ServiceRef, id: string, path: string): Promise<void> {
    const record = (await this.#all()).find(({ copy }) => copy === this.#idOf(ref, path));
    if (record === undefined) return;
    if (record.isMade) {
      await this.context.own.ledger.add(ref, [{ item: id, resources: [keptPrefix + path] }]);
    }
    await this.forget(ref, path);
  }

  forget(ref: ServiceRef, path: string): Promise<void> {
    return this.#change((records) => records.filter(({ copy }) => copy !== this.#idOf(ref, path)));
  }

  async isLost(ref: ServiceRef, path: string): Promise<boolean> {
    return (await this.#all()).some(({ copy, isLost }) => isLost && copy === this.#idOf(ref, path));
  }

  /** Marks the published directories that have neither a local record nor files as lost, so that a later deploy waits for a restore. */
  async adoptPublished(): Promise<void> {
    const { host, own, store } = this.context;
    const local = (await own.keptData.read().catch(skipDamaged))?.directories ?? [];
    const published = await store.keptData(host).read().catch(skipDamaged);
    for (const record of published?.directories ?? []) {
      const { copy, directory, isLost, path } = record;
      if (isLost || local.some((each) => each.copy === copy)) continue;
      if (await hasData(this.context, path)) continue;
      await this.#change((records) =>
        records.map((each) => each.copy === copy ? { ...each, isLost: true } : each)
      );
      await recordLoss(this.context, record, directory.id, path);
    }
  }

  /** Returns another service that keeps data at or below a path. */
  async otherOwner(ref: ServiceRef, path: string): Promise<ServiceRef | undefined> {
    return (await this.#all()).find((each) =>
      !each.isEmpty && formatServiceRef(each) !== formatServiceRef(ref) &&
      `${each.path}/`.startsWith(`${path}/`)
    );
  }

  /** Deletes directories that Khutulun has created and that no service uses. Returns the ids of the directories that are gone. */
  async purge(ids: readonly string[]): Promise<string[]> {
    const { files } = this.context;
    const chosen = (await this.#all()).filter(({ copy }) => ids.includes(copy));
    if (chosen.length === 0) return [];
    await this.refresh();
    await this.#change((records) =>
      records.filter(({ copy, isLost }) => !isLost || !ids.includes(copy))
    );
    for (
      const record of (await this.#all()).filter(({ copy, isMade }) => isMade && ids.includes(copy))
    ) {
      const { copy, directory, path } = record;
      const mounts = await readMounts(files);
      const hasMount = mounts.some(({ at }) => `${at}/`.startsWith(`${path}/`));
      if (hasMount || await isDiskMissing(files, mounts, record)) continue;
      if (await this.#isInUse(path) || await this.otherOwner(record, path)) continue;
      const aside = copyName(copy, (await files.stat(path))?.inode ?? 0);
      await this.setAside.setAside(record, directory.id, { path, aside: asidePath(path, aside) });
      await this.setAside.purge([aside]);
      await this.forget(record, path);
    }
    const left = await this.#all();
    return chosen.map(({ copy }) => copy).filter((id) => !left.some(({ copy }) => copy === id));
  }

  controller(): Controller {
    return {
      name: "kept-data",
      action: "list the data of deleted services",
      queue: new WorkQueue(this.context.clock),
      triggers: [onStart],
      retryDelay: { ms: retryDelayMs },
      reconcile: () => this.refresh().then(() => ({ ms: hourMs })),
    };
  }

  /** Compares the records with the disk and with shared storage. */
  async refresh(): Promise<void> {
    const { files, host, store } = this.context;
    const directories = new LocalDirectories(this.context);
    const published = await store.keptData(host).read().catch(skipDamaged);
    await this.#change(async (records) => {
      const existing: KeptDirectorySpec[] = [];
      for (const each of [...records, ...await this.#unrecorded(records)]) {
        const isAway = await isDiskMissing(files, await readMounts(files), each);
        const { isLost, ...found } = each;
        if (isLost) existing.push(await hasData(this.context, each.path) ? found : each);
        else if (isAway || isAsRecorded(each, await directories.inspect(each.path))) {
          existing.push(each);
        }
      }
      return existing;
    }, toSpec(recordsOf(published)));
  }

  /** Finds the volumes that version 0.1.0 has left at their default paths. It recorded none of them. */
  async #unrecorded(records: Records): Promise<Records> {
    const { files, options: { paths: { data } }, own } = this.context;
    const names = await files.list(data).catch((error) => {
      if (error instanceof FileError && error.code === "ENOENT") return [];
      throw error;
    });
    const found: KeptDirectorySpec[] = [];
    for (const name of names) {
      const [item, path] = [parseItemName(name), `${data}/${name}`];
      if (item === undefined || records.some((each) => each.path === path)) continue;
      const { id, ref } = item;
      if ((await own.ledger.of(ref)).size > 0 || await own.marks(ref).read()) continue;
      const directory = directoryOf(id);
      found.push({ ...ref, copy: this.#idOf(ref, path), directory, users: [], path });
    }
    return found;
  }

  async #isInUse(path: string): Promise<boolean> {
    const { own } = this.context;
    for (const ref of await own.ledger.services()) {
      if ((await own.marks(ref).read())?.marks.some((each) => overlaps(each.path, path))) {
        return true;
      }
    }
    return false;
  }

  #idOf(ref: ServiceRef, path: string): string {
    return copyName(this.context.host, formatServiceRef(ref), path);
  }

  async #all(): Promise<Records> {
    if (this.#records) return this.#records;
    const { host, own, store } = this.context;
    // A full disk or a restored state can make either list incomplete.
    const specs = await Promise.all(
      [store.keptData(host), own.keptData].map((each) => each.read().catch(skipDamaged)),
    );
    const byId = new Map(
      specs.flatMap(recordsOf).map((each) => [each.copy, each]),
    );
    return this.#records ??= [...byId.values()];
  }

  #change(
    change: (records: Records) => Records | Promise<Records>,
    published?: KeptDataSpec,
  ): Promise<void> {
    const { host, own, store } = this.context;
    return this.#mutex.run(async () => {
      const before = await this.#all();
      const directories = await change(before);
      const spec = toSpec(directories);
      if (sameJson(directories, before) && sameJson(spec, published ?? spec)) return;
      for (const document of [store.keptData(host), own.keptData]) {
        await (directories.length > 0 ? document.write(spec) : document.remove()).catch(
          (error) => {
            // A deletion is the way to free space. The next refresh repeats the write.
            if (!isDiskFull(error)) throw error;
          },
        );
      }
      this.#records = directories;
    });
  }
}

/** Describes a directory of which only the instance id is known. */
function directoryOf(id: string): DataDirectorySpec["directory"] {
  const { index, node } = partsOfInstanceId(id);
  return { id, vertex: node, index, epoch: 0, plugin: "directory", pluginDigest: "" };
}

/** An empty directory that has received files is no longer Khutulun's to delete, because no listing has shown these files. */
function isAsRecorded(
  { isEmpty }: KeptDirectorySpec,
  { hadFiles, inode }: Pick<DataDirectorySpec, "hadFiles" | "inode">,
): boolean {
  return inode !== undefined && !hadFiles === (isEmpty === true);
}

function recordsOf(spec: KeptDataSpec | undefined): Records {
  return [...spec?.directories ?? [], ...spec?.empty ?? []];
}

function toSpec(records: Records): KeptDataSpec {
  const empty = records.filter(({ isEmpty }) => isEmpty);
  return {
    directories: records.filter(({ isEmpty }) => !isEmpty),
    ...(empty.length > 0 && { empty }),
  };
}
