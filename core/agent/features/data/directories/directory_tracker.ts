/**
 * Protection of the data directories on this host.
 *
 * `DirectoryTracker` keeps an instance from starting without its data, `DataDisks` detects unmounted disks,
 * `DisposalPlanner` turns deletions into renames, and `SetAsideStore` manages the renamed directories.
 */
import { normalPath, type Problem, type ServiceRef, shellLine } from "../../../../base/mod.ts";
import { type Instance, isMountedByService, isSharedVolume } from "../../../../plan/mod.ts";
import type { DataDirectorySpec, HeldDirectorySpec } from "../../../../store/mod.ts";
import type { PathOf } from "../../../engine/hooks.ts";
import { supersedeRelocation } from "../../../services/data/relocation_guard.ts";
import { isEmptyKey, needsDisk } from "../../../services/data/restore_keys.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { prepareVolume } from "../restore/unfinished_restores.ts";
import type { DataContext } from "./data_context.ts";
import type { DataDisk } from "./data_disks.ts";
import { DirectoryUsers } from "./directory_users.ts";
import { LocalDirectories } from "./local_directories.ts";
import {
  hasData,
  missingData,
  notFound,
  recordLoss,
  unconfirmedFiles,
  unrecordedDirectories,
} from "./lost_data.ts";
import { DirectoryRecords, withRecord } from "./directory_records.ts";
import { notOnShare } from "./shared_volumes.ts";
import { isOnShare } from "./volume_hosts.ts";

/**
 * Tracks the data directories of one service on this host, during one reconcile pass.
 *
 * 1. Before an instance first starts, its directories are recorded locally and published to shared storage. The
 *    instance is then pinned to this host, even while the host is down.
 * 2. Before each later start, each directory is compared with its record. Otherwise a program whose disk is not mounted
 *    would silently start with an empty directory.
 * 3. A published directory without a local record gets a new record, as after a reinstallation of the host. If the files
 *    are gone too, the directory counts as lost until it is restored.
 */
export class DirectoryTracker {
  readonly #parts: DataContext;
  readonly #state: ServiceState;
  readonly #directories: LocalDirectories;
  readonly #users: DirectoryUsers;
  readonly records: DirectoryRecords;

  private constructor(
    parts: DataContext,
    state: ServiceState,
    records: readonly DataDirectorySpec[],
  ) {
    this.#parts = parts;
    this.#state = state;
    this.#directories = new LocalDirectories(parts);
    this.#users = new DirectoryUsers(state, parts.host);
    this.records = new DirectoryRecords(parts, state, this.#directories, this.#users, records);
  }

  static async of(parts: DataContext, state: ServiceState): Promise<DirectoryTracker> {
    await parts.setAsideStore.setAsidePending();
    const records = (await parts.own.marks(state.ref).read())?.marks ?? [];
    const tracker = new DirectoryTracker(parts, state, records);
    await tracker.#adoptReported();
    await tracker.#findRenamed();
    await tracker.records.dropStale();
    return tracker;
  }

  async #adoptReported(): Promise<void> {
    const { host, own } = this.#parts;
    for (const reported of await unrecordedDirectories(own, this.#state, host, this.records.all)) {
      const record = await this.#adopt(reported);
      if (record?.isLost && !reported.isLost) {
        await recordLoss(this.#parts, this.#state.ref, record.directory.id, record.path);
      }
    }
  }

  /** Records a directory that has had data, of which this host has no record. Returns the record. */
  async #adopt(
    { directory, users, path, restored }: HeldDirectorySpec,
  ): Promise<DataDirectorySpec | undefined> {
    const known = { directory, users, path, ...(restored !== undefined && { restored }) };
    const disk = this.#isMountedByService(directory, path)
      ? undefined
      : await this.#parts.disks.of(path);
    if (disk?.isShared || !await this.#directories.isPersistent(path)) return undefined;
    const record: DataDirectorySpec = await this.#hasData(known)
      ? { ...known, ...await this.#inspect(path) }
      : {
        ...known,
        isLost: true,
        lostOn: await this.#mountPoint(path),
        ...(disk && !disk.isMounted && { mount: disk.at }),
      };
    await this.records.write(withRecord(this.records.all, record));
    return record;
  }

  async #hasData(record: DataDirectorySpec): Promise<boolean> {
    const { path } = record;
    if (this.#isMounting(record) && !await this.#directories.isMounted(path)) return false;
    return await hasData(this.#parts, path);
  }

  /** Whether a disk with the files of a lost directory has been mounted. Files on the same disk may be an unfinished copy. */
  async #hasReturned(record: DataDirectorySpec): Promise<boolean> {
    return await this.#hasData(record) && await this.#mountPoint(record.path) !== record.lostOn;
  }

  async #mountPoint(path: string): Promise<string> {
    return (await this.#directories.mountOf(path))?.at ?? "/";
  }

  /** Only an agent that uses the system's systemd can mount a directory. */
  #isMounting(record: DataDirectorySpec): boolean {
    return this.#parts.options.systemd === "system" && this.#users.isMountPoint(record);
  }

  async #inspect(path: string): Promise<Pick<DataDirectorySpec, "mount" | "inode" | "hadFiles">> {
    const mount = (await this.#directories.mountOf(path))?.at;
    return { ...(mount !== undefined && { mount }), ...await this.#directories.inspect(path) };
  }

  /** Updates the records at the end of a pass. */
  async settle(): Promise<void> {
    for (const record of this.records.all.filter(({ isLost }) => isLost)) {
      const lostOn = await this.#mountPoint(record.path);
      if (await this.#hasReturned(record)) await this.#acceptReplaced(record);
      else await this.records.write(withRecord(this.records.all, { ...record, lostOn }));
    }
    await this.records.settle(await this.#parts.own.ledger.of(this.#state.ref));
  }

  /**
   * Runs `work`, which renames a directory. Both paths are recorded first, so that a restarted agent finds the data.
   */
  async rename(directory: string, to: string, work: () => Promise<unknown>): Promise<void> {
    const isSameDirectory = (record: DataDirectorySpec) => record.directory.id === directory;
    await this.records.write(
      this.records.all.map((each) => isSameDirectory(each) ? { ...each, next: to } : each),
    );
    try {
      await work();
    } finally {
      await this.#findRenamed();
    }
  }

  /**
   * Returns the recorded path of a directory if files remain there, after the node has received another path or a file
   * system to mount. Files on that file system do not count.
   */
  async leftAt(directory: string): Promise<string | undefined> {
    const record = this.records.of(directory);
    if (record === undefined) return undefined;
    const { path, inode } = record;
    const isMountPoint = this.#users.isMountPoint(record);
    const isMounted = async () => isMountPoint && await this.#directories.isMounted(path);
    // A disk can be mounted or unmounted at any moment, so check both before and after listing the files.
    if (await isMounted()) return undefined;
    const current = await this.#directories.inspect(path);
    // Files below a mount point may be older than the service.
    const isSameDirectory = current.inode === inode || inode === undefined && !isMountPoint;
    if (!current.hadFiles || !isSameDirectory) return undefined;
    return await isMounted() ? undefined : path;
  }

  async #findRenamed(): Promise<void> {
    const records = this.records.all.map(async (record): Promise<DataDirectorySpec> => {
      const { next, mount, ...others } = record;
      if (next === undefined) return record;
      const before = await this.#directories.inspect(record.path);
      const after = await this.#directories.inspect(next);
      const isRenamed = after.inode !== undefined &&
        (record.inode === undefined ? before.inode === undefined : after.inode === record.inode);
      const at = (await this.#directories.mountOf(next))?.at;
      return isRenamed
        ? { ...others, path: next, ...(at !== undefined && { mount: at }) }
        : { ...others, ...(mount !== undefined && { mount }) };
    });
    await this.records.write(await Promise.all(records));
  }

  /**
   * Records and publishes the directories of running and starting instances. No instance may start before this returns.
   */
  async bind(users: ReadonlySet<string>, pathOf: PathOf): Promise<void> {
    for (const { id } of this.#users.keptScratch(users)) {
      const path = pathOf(id);
      if (path !== undefined) await this.#parts.keptStore.reuse(this.#state.ref, id, path);
    }
    let records = this.records.all;
    for (const directory of this.#users.usedBy(users)) {
      const path = pathOf(directory.id);
      if (path === undefined) continue;
      if (!this.#isMountedByService(directory, path)) await this.#parts.disks.remember(path);
      if (!await this.#directories.isPersistent(path)) continue;
      const known = records.find((each) => each.directory.id === directory.id);
      if (known?.isLost) continue;
      const isSame = known?.path === path;
      const disk = isSame ? undefined : await this.#diskToRecord(directory, path);
      if (disk?.isShared) continue;
      // The rename failed. Keep the old record, or the instance would start with an empty directory.
      if (!isSame && await this.leftAt(directory.id) !== undefined) continue;
      records = withRecord(records, {
        ...await this.#recordOf(directory, path, known?.restored),
        ...(disk && { mount: disk.at }),
        ...(isSame && known.mount !== undefined && { mount: known.mount }),
        ...(isSame && known.inode !== undefined && { inode: known.inode }),
        ...(isSame && known.hadFiles && { hadFiles: known.hadFiles }),
        ...(isSame && known.isMade && { isMade: known.isMade }),
      });
    }
    await this.records.write(records);
    await this.records.publish();
  }

  /**
   * Whether the service has a newer graph, which may place instances with data on another host. That happens after this
   * host was suspended, or with a stale directory listing. Call after `bind()`, so that other hosts can see where the
   * data is.
   */
  async isOutdated(users: ReadonlySet<string>): Promise<boolean> {
    if (this.#users.usedBy(users).length === 0) return false;
    const { ref, graph } = this.#state;
    const { bus, membership, store } = this.#parts;
    if (await supersedeRelocation(store, this.#state)) {
      bus.publish({ kind: "graph", ref });
      membership.hint({ ref, generation: graph!.generation + 1 });
      return true;
    }
    const newest = await store.graph(ref).newest();
    return newest?.generation !== graph?.generation;
  }

  /** Accepts a directory's current content as its data, after a restore or a move. */
  async accept(directory: Instance, path: string, restored: string): Promise<void> {
    if (!await this.#directories.isPersistent(path)) return;
    const before = this.records.of(directory.id);
    // A directory that is still waiting for its disk has never been created, so there is nothing to set aside.
    const isUnused = before?.inode === undefined && needsDisk(before?.restored ?? "");
    if (before && !isUnused) await this.records.awaitDisk(before);
    const disk = isEmptyKey(restored) ? await this.#diskOf(directory, path) : undefined;
    const record = await this.#recordOf(directory, path, restored);
    const keepsDisk = disk !== undefined && (disk.isMounted || needsDisk(restored));
    if (disk !== undefined && !keepsDisk) await this.#parts.disks.forget(disk.at);
    const accepted = keepsDisk ? { ...record, mount: disk.at } : record;
    await this.records.write(withRecord(this.records.all, accepted));
    await this.records.publish();
  }

  /** Whether a path has files that are not those of the directory's record, as after a restore that was interrupted before `accept()`. */
  async isReplaced(directory: string, path: string): Promise<boolean> {
    const { hadFiles, inode } = await this.#directories.inspect(path);
    const recorded = this.records.of(directory)?.inode;
    return recorded === undefined ? hadFiles === true : inode !== undefined && inode !== recorded;
  }

  /** Returns a problem for each item whose data is missing. With `pathOf`, also checks directories without a record. */
  async missing(
    items: ReadonlySet<string>,
    pathOf?: PathOf,
  ): Promise<ReadonlyMap<string, Problem>> {
    const problems = new Map<string, Problem>();
    for (const directory of pathOf && items.size > 0 ? this.#users.persistent() : []) {
      const users = this.#users.of(directory).filter((id) => this.#users.isWantedRunning(id));
      const affected = [directory.id, ...users];
      const path = pathOf!(directory.id);
      if (path === undefined || this.records.of(directory.id)?.path === path) continue;
      if (!affected.some((each) => items.has(each))) continue;
      // A loss outlasts a change of the path, and a deletion that has kept the directory.
      const known = this.records.of(directory.id);
      if (known ? known.isLost : await this.#parts.keptStore.isLost(this.#state.ref, path)) {
        if (await this.#adopt(await this.#recordOf(directory, path, known?.restored))) continue;
      }
      const found = await this.#unmountedProblem(directory, path);
      if (found) { for (const each of affected) problems.set(each, found); }
    }
    for (const record of this.records.all) {
      const { directory: { id }, users } = record;
      const instance = this.#users.instanceOf(record);
      // Skip directories that are being removed and scratch directories, because no instance needs their data.
      const isBeingRemoved = instance?.want === "absent";
      const affected = [id, ...users, ...instance ? this.#users.of(instance) : []];
      if (
        isBeingRemoved || !this.#users.mayStayUnused(record) ||
        !affected.some((each) => items.has(each))
      ) {
        continue;
      }
      if (this.#isMounting(record) && !await this.#directories.isMounted(record.path)) continue;
      const owned = (await this.#parts.own.ledger.of(this.#state.ref)).get(id) ?? [];
      if (this.#users.isCovered(record, owned)) continue;
      const why = await this.#whyMissing(record);
      if (why === undefined) {
        await this.#acceptReplaced(record);
        continue;
      }
      const found = this.#missingData(id, why);
      for (const each of affected) problems.set(each, found);
    }
    return problems;
  }

  /** Returns a problem if the disk of a directory that an item uses is not mounted, or was just mounted without its data. */
  async checkStart(item: string, pathOf: PathOf): Promise<Problem | undefined> {
    for (const directory of this.#users.persistent(new Set([item]))) {
      const path = pathOf(directory.id);
      const found = path === undefined ? undefined : await this.#unmountedProblem(directory, path);
      if (found) return found;
      if (path !== undefined && isOnShare(this.#state, directory)) {
        const unsafe = await prepareVolume(
          this.#parts,
          this.#state.ref,
          directory,
          normalPath(path),
        );
        if (unsafe) return unsafe;
      }
      const record = this.records.of(directory.id);
      const why = record?.isLost ? await this.#whyLost(record) : undefined;
      if (why !== undefined) return this.#missingData(directory.id, why);
    }
  }

  async #unmountedProblem(directory: Instance, path: string): Promise<Problem | undefined> {
    if (this.#isMountedByService(directory, path)) return undefined;
    const record = this.records.of(directory.id);
    if (record?.path === path) {
      if (!await this.#directories.isDiskMissing(record)) return undefined;
      return this.#missingData(directory.id, notMounted(record.mount!));
    }
    const disk = await this.#parts.disks.missingAfterMount(path);
    if (disk === undefined) {
      const node = this.#state.graph!.spec.clout.vertexes.get(directory.vertex)!;
      return isSharedVolume(node) ? await notOnShare(this.#parts, directory.id, path) : undefined;
    }
    const found = this.#missingData(directory.id, notMounted(disk.at));
    // An empty local directory would split the data between the hosts.
    const fix = "Start the share's server, and check its line in /etc/fstab. " +
      `The service starts once the share is mounted. See: ${
        shellLine(["systemctl", "status", disk.at])
      }`;
    return disk.isShared ? { ...found, fix } : found;
  }

  #missingData(id: string, why: string): Problem {
    return missingData(this.#state, this.#parts, id, why, this.records.of(id)?.isLost);
  }

  async #diskOf(directory: Instance, path: string): Promise<DataDisk | undefined> {
    return this.#isMountedByService(directory, path) ? undefined : await this.#parts.disks.of(path);
  }

  /**
   * Returns the disk for a new record. If an instance has already written below the mount point, its data stays there.
   */
  async #diskToRecord(directory: Instance, path: string): Promise<DataDisk | undefined> {
    const disk = await this.#diskOf(directory, path);
    if (disk === undefined || disk.isMounted) return disk;
    return (await this.#directories.inspect(path)).hadFiles ? undefined : disk;
  }

  #isMountedByService({ vertex }: Pick<Instance, "vertex">, path: string): boolean {
    return isMountedByService(this.#state.graph!.spec.clout, vertex, path);
  }

  async #recordOf(
    directory: Instance,
    path: string,
    restored?: string,
  ): Promise<DataDirectorySpec> {
    const { id, vertex, index, epoch, plugin, pluginDigest } = directory;
    const mount = await this.#directories.mountOf(path);
    return {
      directory: { id, vertex, index, epoch, plugin, pluginDigest },
      users: this.#users.of(directory),
      path,
      ...(mount && { mount: mount.at }),
      ...(restored !== undefined && { restored }),
    };
  }

  async #whyMissing(record: DataDirectorySpec): Promise<string | undefined> {
    const { path, mount, inode, hadFiles } = record;
    if (await this.#directories.isDiskMissing(record)) return notMounted(mount!);
    if (record.isLost) return await this.#whyLost(record);
    if (inode === undefined) return undefined;
    const current = await this.#directories.inspect(path);
    if (current.inode === undefined) {
      const parentMount = (await this.#directories.mountOf(path))?.at;
      return parentMount === mount || mount === undefined
        ? `"${path}" no longer exists`
        : `"${path}" is hidden: another file system is mounted on "${parentMount}" now`;
    }
    if (current.hadFiles || (current.inode === inode && !hadFiles)) return undefined;
    return current.inode === inode
      ? `"${path}" is empty, but had files when it was last used`
      : `"${path}" was replaced by an empty directory`;
  }

  async #whyLost(record: DataDirectorySpec): Promise<string | undefined> {
    if (!await this.#hasData(record)) return notFound(record.path);
    return await this.#hasReturned(record) ? undefined : unconfirmedFiles(record.path);
  }

  /** Accepts a directory that an administrator has put in place of the recorded directory, and records an event. */
  async #acceptReplaced(record: DataDirectorySpec): Promise<void> {
    const current = await this.#inspect(record.path);
    const { mount: _, lostOn: __, isLost, ...others } = record;
    if (!isLost && (record.inode === undefined || current.inode === record.inode)) return;
    const found = { ...others, ...current };
    await this.records.write(this.records.all.map((each) => each === record ? found : each));
    const { ref } = this.#state;
    const item = record.directory.id;
    await this.#parts.recorder.record({ ref, item, type: "replaced", data: { path: record.path } });
  }
}

function notMounted(mount: string): string {
  return `It is on the file system of "${mount}", which is not mounted or cannot be read`;
}

/** Returns the mount point that must be mounted before a program uses a directory, or `undefined` if there is none. */
export async function requiredMount(
  { disks, own }: Pick<DataContext, "disks" | "own">,
  ref: ServiceRef,
  path: string,
): Promise<string | undefined> {
  const record = (await own.marks(ref).read())?.marks.find((each) => each.path === path);
  const mount = record === undefined ? (await disks.of(path))?.at : record.mount;
  return mount === "/" ? undefined : mount;
}
