import { formatServiceRef, sameJson } from "../../../../base/mod.ts";
import type { DataDirectorySpec, HeldDirectorySpec } from "../../../../store/mod.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import type { DataContext } from "./data_context.ts";
import type { DirectoryUsers } from "./directory_users.ts";
import { type LocalDirectories, realPathOf } from "./local_directories.ts";
import { writtenNodes } from "../../../services/data/kept_data.ts";
import { removalKey } from "../../../services/data/removed_data.ts";
import { isMountedByService, isSharedVolume } from "../../../../plan/mod.ts";

/** Maintains the directory records of one service on the local disk, and publishes them in the host's status. */
export class DirectoryRecords {
  readonly #parts: DataContext;
  readonly #state: ServiceState;
  readonly #directories: LocalDirectories;
  readonly #users: DirectoryUsers;
  #records: readonly DataDirectorySpec[];
  #published: readonly HeldDirectorySpec[] | undefined;

  constructor(
    parts: DataContext,
    state: ServiceState,
    directories: LocalDirectories,
    users: DirectoryUsers,
    records: readonly DataDirectorySpec[],
  ) {
    this.#parts = parts;
    this.#state = state;
    this.#directories = directories;
    this.#users = users;
    this.#records = records;
    this.#published = state.observed.get(parts.host)?.holds;
  }

  get all(): readonly DataDirectorySpec[] {
    return this.#records;
  }

  of(directory: string): DataDirectorySpec | undefined {
    return this.#records.find((each) => each.directory.id === directory);
  }

  /** Whether the restore with this key has already replaced the directory's content. */
  hasRestored(directory: string, restored: string): boolean {
    return [...this.#records, ...this.#published ?? []].some((each) =>
      each.directory.id === directory && each.restored === restored
    );
  }

  /** The records as they are published in the host's status. */
  get holds(): readonly HeldDirectorySpec[] {
    const records = this.#records.filter(({ leaves }) => !leaves);
    return records.map(({ directory, users, path, restored, mount, isLost }) => ({
      directory,
      users,
      path,
      ...(restored !== undefined && { restored }),
      ...(this.#directories.wasDiskMissing(path) && { unmounted: mount }),
      ...(isLost && { isLost }),
    }));
  }

  async write(records: readonly DataDirectorySpec[]): Promise<void> {
    if (sameJson(records, this.#records)) return;
    await this.#withdraw(
      this.#records.map(({ directory }) => directory.id).filter((id) =>
        !records.some(({ directory }) => directory.id === id)
      ),
    );
    const document = this.#parts.own.marks(this.#state.ref);
    await (records.length > 0 ? document.write({ marks: records }) : document.remove());
    this.#records = records;
  }

  /** Removes directories from the host's status before their records go, because a reported directory without a record counts as lost. */
  async #withdraw(ids: readonly string[]): Promise<void> {
    const remains = ({ directory }: HeldDirectorySpec) => !ids.includes(directory.id);
    if (this.#published?.every(remains) ?? true) return;
    const document = this.#parts.store.observed(this.#state.ref, this.#parts.host);
    const status = await document.read();
    const holds = status?.holds?.filter(remains);
    if (status && holds) await document.write({ ...status, holds });
    this.#published = holds;
  }

  /** Whether this pass has changed the directories that the host reports. */
  get hasChanged(): boolean {
    return !sameJson(this.holds, this.#state.observed.get(this.#parts.host)?.holds ?? []);
  }

  /** Publishes the records immediately. The rest of the host's status is written at the end of the pass. */
  async publish(): Promise<void> {
    const { host, store } = this.#parts;
    const { observed, ref } = this.#state;
    if (sameJson(this.holds, this.#published ?? [])) return;
    const before = observed.get(host) ?? { acted: 0, items: [], removed: [] };
    await store.observed(ref, host).write({ ...before, holds: this.holds });
    this.#published = this.holds;
  }

  /**
   * Drops the records of directories that the agent removed or set aside just before it was killed. Otherwise a later
   * service with the same name would wait for that data, or would give up its own data in favour of it.
   */
  async dropStale(): Promise<void> {
    const remaining: DataDirectorySpec[] = [];
    for (const record of this.#records) {
      if (await this.#directories.isDiskMissing(record)) {
        remaining.push(record);
        continue;
      }
      if (await this.#isSetAside(record) || await this.#isRemovedFromDisk(record)) continue;
      const { leaves: _, ...others } = record;
      remaining.push(others);
    }
    await this.write(remaining);
  }

  /** Updates the records at the end of a pass. `left` maps each item to the resources that remain in the ledger. */
  async settle(left: ReadonlyMap<string, readonly string[]>): Promise<void> {
    const records: DataDirectorySpec[] = [];
    for (const record of this.#records) {
      const { id } = record.directory;
      const current = this.#users.instanceOf(record);
      const isRemoved = current === undefined
        ? !this.#users.mayStayUnused(record)
        : current.want === "absent" && !current.rests;
      const owned = left.get(id) ?? [];
      const node = this.#state.graph?.spec.clout.vertexes.get(record.directory.vertex);
      if (node && isSharedVolume(node)) {
        // The former local directory no longer pins an instance. `data list` shows it until it is purged.
        const isLeft = await this.#directories.isDiskMissing(record) ||
          (await this.#directories.inspect(record.path)).hadFiles;
        if (isLeft) await this.#parts.keptStore.keep(this.#state.ref, record, owned);
        continue;
      }
      if (!isRemoved && this.#users.isCovered(record, owned)) {
        records.push(record);
        continue;
      }
      const { rests: _, isMade: wasCreated, isMountPoint: _was, ...rest } = record;
      const isMountPoint = this.#users.isMountPoint(record);
      const isDiskMissing = await this.#directories.isDiskMissing(record);
      if (isRemoved) await this.#recordIfKept(record, owned, isDiskMissing);
      else await this.#parts.keptStore.reuse(this.#state.ref, id, record.path);
      // Do this before the ledger releases the directory: the agent may be killed afterwards, and the disk may return.
      if (isRemoved && isDiskMissing && wasCreated) await this.awaitDisk(record);
      if (isRemoved && owned.length === 0) {
        // A file system that was mounted for the service is unmounted with the service.
        if (!isDiskMissing || isMountPoint) continue;
        // Keep the record, so that no instance starts at this path without the disk.
        records.push({ ...rest, leaves: true });
        continue;
      }
      const rests = current === undefined || current.want === "absent";
      const isMade = owned.includes(`directory:${record.path}`) || isDiskMissing && wasCreated;
      // Instances will not see the files that are below a mount point.
      const isHidden = isDiskMissing ||
        isMountPoint && !await this.#directories.isMounted(record.path);
      const found = record.hadFiles || record.isLost || isHidden
        ? {}
        : await this.#directories.inspect(record.path);
      if (record.inode === undefined && found.inode !== undefined) {
        await this.#directories.syncParents(record.path);
      }
      const mount = isDiskMissing ? undefined : await this.#directories.currentMount(record);
      records.push({
        ...rest,
        ...found,
        ...(mount !== undefined && { mount }),
        ...(rests && { rests }),
        ...(isMade && { isMade }),
        ...(isMountPoint && { isMountPoint }),
      });
    }
    await this.write(records);
  }

  /** Records the data of a removed directory if the data stays. This precedes the host's acknowledgement of the removal. */
  async #recordIfKept(
    record: DataDirectorySpec,
    owned: readonly string[],
    isDiskMissing: boolean,
  ): Promise<void> {
    const { graph, instances, ref } = this.#state;
    const { directory: { id, vertex }, isMade, path } = record;
    const clout = graph?.spec.clout;
    // That data is on the source that the template names, and not at the path.
    if (record.isMountPoint || clout && isMountedByService(clout, vertex, path)) return;
    const found = isDiskMissing ? {} : await this.#directories.inspect(path);
    const hasFiles = isDiskMissing ? !isMade : found.hadFiles;
    const isReused = this.#records.some((each) =>
      each.path === path && this.#users.instanceOf(each)?.want === "running"
    );
    const isElsewhere = instances.some((each) =>
      each.id === id && (each.want !== "absent" || each.ejected)
    );
    const { keptStore } = this.#parts;
    if (!hasFiles && !isReused && !isElsewhere && found.inode !== undefined) {
      return await keptStore.keep(ref, record, owned, { isEmpty: true });
    }
    if (!hasFiles || isReused) return await keptStore.forget(ref, path);
    const isReadOnly = clout?.vertexes.has(vertex) && !writtenNodes(clout).has(vertex);
    if (
      isElsewhere || isReadOnly || owned.includes(`directory:${path}`) ||
      !graph && owned.length === 0
    ) return;
    await keptStore.keep(ref, record, owned);
  }

  /** If a directory's disk is missing, schedules the directory to be set aside when the disk returns. */
  async awaitDisk(record: DataDirectorySpec): Promise<void> {
    const { setAsideStore: copies, files } = this.#parts;
    const { directory: { id }, path, mount, inode } = record;
    if (mount === undefined || !await this.#directories.isDiskMissing(record)) return;
    // Mount points, and directories that another service uses, stay in place.
    if (mount === await realPathOf(files, path) || await this.#isUsedByOtherService(path)) return;
    const removal = removalKey(this.#state, this.#parts.host, id);
    await copies.awaitDisk(this.#state.ref, id, { path, mount, inode, removal });
  }

  async #isUsedByOtherService(path: string): Promise<boolean> {
    const { own } = this.#parts;
    for (const ref of await own.ledger.services()) {
      if (formatServiceRef(ref) === formatServiceRef(this.#state.ref)) continue;
      const { marks: records = [] } = await own.marks(ref).read() ?? {};
      if (records.some((each) => `${each.path}/`.startsWith(`${path}/`))) return true;
    }
    return false;
  }

  async #isRemovedFromDisk({ path, inode, leaves }: DataDirectorySpec): Promise<boolean> {
    if (!leaves) return false;
    const current = await this.#directories.inspect(path);
    return current.inode === undefined || inode !== undefined && current.inode !== inode;
  }

  async #isSetAside({ path, mount, inode }: DataDirectorySpec): Promise<boolean> {
    const { files } = this.#parts;
    if (inode === undefined) return false;
    if ((await files.stat(await realPathOf(files, path)))?.inode === inode) return false;
    for (const each of await this.#parts.setAsideStore.list()) {
      // Inode numbers are unique only within one disk.
      const isOtherDisk = each.mount !== undefined && mount !== undefined && each.mount !== mount;
      if (each.path !== path || isOtherDisk) continue;
      if ((await this.#directories.inspect(each.aside)).inode === inode) return true;
    }
    return false;
  }
}

/** Adds a record, or replaces the earlier record of the same directory. */
export function withRecord(
  records: readonly DataDirectorySpec[],
  record: DataDirectorySpec,
): readonly DataDirectorySpec[] {
  const at = records.findIndex(({ directory }) => directory.id === record.directory.id);
  return at < 0 ? [...records, record] : records.with(at, record);
}
