import type { Problem, ServiceRef } from "../../../../base/mod.ts";
import { type Instance, isMountedByService } from "../../../../plan/mod.ts";
import type { DataDirectorySpec, HeldDirectorySpec } from "../../../../store/mod.ts";
import type { PathOf } from "../../../engine/hooks.ts";
import { supersedeRelocation } from "../../../services/data/relocation_guard.ts";
import { isEmptyKey, needsDisk } from "../../../services/data/restore_keys.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import type { DataContext } from "./data_context.ts";
import type { DataDisk } from "./data_disks.ts";
import { DirectoryUsers } from "./directory_users.ts";
import { LocalDirectories } from "./local_directories.ts";
import { MarkEnds } from "./mark_ends.ts";
import { MarkRecords, withMark } from "./mark_records.ts";
import { missingData } from "./missing_data.ts";

type Parts = Pick<
  DataContext,
  | "bus"
  | "membership"
  | "copies"
  | "disks"
  | "files"
  | "host"
  | "options"
  | "own"
  | "recorder"
  | "store"
>;

/**
 * The directories on this host that one service has written to, or is about to.
 *
 * Before a program that writes to a directory starts for the first time, the directory is noted here and told in the state: from
 * then on the program goes to no other host, also while this one is down. Before each later start the directory is compared with
 * its mark: a program that finds an empty one, as its disk is not mounted, would start from scratch without a word.
 */
export class DataMarks {
  readonly #parts: Parts;
  readonly #state: ServiceState;
  readonly #directories: LocalDirectories;
  readonly #users: DirectoryUsers;
  readonly #records: MarkRecords;
  readonly #ends: MarkEnds;

  private constructor(parts: Parts, state: ServiceState, marks: readonly DataDirectorySpec[]) {
    this.#parts = parts;
    this.#state = state;
    this.#directories = new LocalDirectories(parts);
    this.#users = new DirectoryUsers(state, parts.host);
    this.#records = new MarkRecords(parts, state, this.#directories, marks);
    this.#ends = new MarkEnds(parts, state.ref, this.#directories, this.#users);
  }

  static async of(parts: Parts, state: ServiceState): Promise<DataMarks> {
    await parts.copies.takeReturned();
    const marks = (await parts.own.marks(state.ref).read())?.marks ?? [];
    const all = new DataMarks(parts, state, marks);
    await all.#findRenamed();
    await all.#records.write(await all.#ends.withoutLeft(all.#records.all));
    return all;
  }

  get hasAny(): boolean {
    return this.#records.all.length > 0;
  }

  /** What the state is told. */
  get holds(): readonly HeldDirectorySpec[] {
    return this.#records.holds;
  }

  /** Returns where a directory was when it was used last. */
  pathOf(directory: string): string | undefined {
    return this.#records.of(directory)?.path;
  }

  /**
   * Does `work`, which renames a directory to another path. If the agent is killed meanwhile, it finds the directory at one of the
   * two when it starts again.
   */
  async rename(directory: string, to: string, work: () => Promise<unknown>): Promise<void> {
    const isIt = (mark: DataDirectorySpec) => mark.directory.id === directory;
    await this.#records.write(
      this.#records.all.map((each) => isIt(each) ? { ...each, next: to } : each),
    );
    try {
      await work();
    } finally {
      await this.#findRenamed();
    }
  }

  /**
   * Returns where the files of a directory still are, though its node has another path by now, or a file system that is to be mounted
   * there. What is on that file system itself is where it belongs.
   */
  async leftAt(directory: string): Promise<string | undefined> {
    const mark = this.#records.of(directory);
    if (mark === undefined) return undefined;
    const { path, inode } = mark;
    const isMountPoint = this.#users.isMountPoint(mark);
    const isMounted = async () => isMountPoint && await this.#directories.isMounted(path);
    // A disk can be mounted or unmounted here at any moment. So check twice: before listing the files, and after.
    if (await isMounted()) return undefined;
    const now = await this.#directories.lookAt(path);
    // What is below a mount point may be there from before the service.
    const isIt = now.inode === inode || inode === undefined && !isMountPoint;
    if (!now.hadFiles || !isIt) return undefined;
    return await isMounted() ? undefined : path;
  }

  async #findRenamed(): Promise<void> {
    const marks = this.#records.all.map(async (mark): Promise<DataDirectorySpec> => {
      const { next, mount, ...others } = mark;
      if (next === undefined) return mark;
      const [before, after] = [
        await this.#directories.lookAt(mark.path),
        await this.#directories.lookAt(next),
      ];
      const isThere = after.inode !== undefined &&
        (mark.inode === undefined ? before.inode === undefined : after.inode === mark.inode);
      const at = (await this.#directories.mountOf(next))?.at;
      return isThere
        ? { ...others, path: next, ...(at !== undefined && { mount: at }) }
        : { ...others, ...(mount !== undefined && { mount }) };
    });
    await this.#records.write(await Promise.all(marks));
  }

  /**
   * Notes the directories of instances that are about to be started, or run already. Nothing may be started before it returns.
   * `pathOf` says where a directory is.
   */
  async bind(
    users: ReadonlySet<string>,
    pathOf: PathOf,
  ): Promise<void> {
    let marks = this.#records.all;
    for (const directory of this.#users.usedBy(users)) {
      const path = pathOf(directory.id);
      if (path === undefined) continue;
      await this.#rememberDisk(directory, path);
      if (!await this.#directories.isKept(path)) continue;
      const known = marks.find((each) => each.directory.id === directory.id);
      const isSame = known?.path === path;
      const disk = isSame ? undefined : await this.#diskToRecord(directory, path);
      if (disk?.isShared) continue;
      // The files could not be renamed: a program would start on an empty directory.
      if (!isSame && await this.leftAt(directory.id) !== undefined) continue;
      marks = withMark(marks, {
        ...await this.#markOf(directory, path, known?.restored),
        ...(disk && { mount: disk.at }),
        ...(isSame && known.mount !== undefined && { mount: known.mount }),
        ...(isSame && known.inode !== undefined && { inode: known.inode }),
        ...(isSame && known.hadFiles && { hadFiles: known.hadFiles }),
        ...(isSame && known.isMade && { isMade: known.isMade }),
      });
    }
    await this.#records.write(marks);
    await this.#records.tell();
  }

  /**
   * Whether instances with data may belong to another host by now: the service has a newer graph than the one that is carried out.
   * That happens after this host was suspended, or with an old directory listing. Ask after `bind()`, so that the other hosts can
   * see where the data is.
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

  /** Whether this data has replaced the content of a directory already. */
  hasRestored(directory: string, restored: string): boolean {
    return this.#records.hasRestored(directory, restored);
  }

  /** Accepts the present content of a directory as its data: it was restored or moved here. */
  async accept(directory: Instance, path: string, restored: string): Promise<void> {
    if (!await this.#directories.isKept(path)) return;
    const before = this.#records.of(directory.id);
    // A directory that is still waiting for its disk has never been created, so there is nothing to set aside.
    const isUnused = before?.inode === undefined && needsDisk(before?.restored ?? "");
    if (before && !isUnused) await this.#ends.awaitDisk(before);
    const disk = isEmptyKey(restored) ? await this.#diskOf(directory, path) : undefined;
    const mark = await this.#markOf(directory, path, restored);
    const keepsDisk = disk !== undefined && (disk.isMounted || needsDisk(restored));
    if (disk !== undefined && !keepsDisk) await this.#parts.disks.forget(disk.at);
    await this.#records.write(
      withMark(this.#records.all, keepsDisk ? { ...mark, mount: disk.at } : mark),
    );
    await this.#records.tell();
  }

  /**
   * Returns why items cannot be started now: their data is missing. With `pathOf`, directories that have no mark yet are checked
   * too.
   */
  async missing(
    items: ReadonlySet<string>,
    pathOf?: PathOf,
  ): Promise<ReadonlyMap<string, Problem>> {
    const problems = new Map<string, Problem>();
    for (const directory of pathOf && items.size > 0 ? this.#users.all() : []) {
      const users = this.#users.of(directory).filter((id) => this.#users.isWantedRunning(id));
      const concerned = [directory.id, ...users];
      const path = pathOf!(directory.id);
      if (path === undefined || this.pathOf(directory.id) === path) continue;
      if (!concerned.some((each) => items.has(each))) continue;
      const found = await this.#unmountedProblem(directory, path);
      if (found) { for (const each of concerned) problems.set(each, found); }
    }
    for (const mark of this.#records.all) {
      const { directory: { id }, users } = mark;
      const concerned = [id, ...users];
      // No program starts with a directory that is being removed, and no data of a scratch directory is missed.
      const isGoing = this.#users.instanceOf(mark)?.want === "absent";
      if (isGoing || !this.#users.mayRest(mark) || !concerned.some((each) => items.has(each))) {
        continue;
      }
      // Only such an agent can mount it.
      const isMounting = this.#parts.options.systemd === "system" && this.#users.isMountPoint(mark);
      if (isMounting && !await this.#directories.isMounted(mark.path)) continue;
      const why = await this.#whyMissing(mark);
      if (why === undefined) {
        await this.#noteReplaced(mark);
        continue;
      }
      const found = missingData(this.#state.ref, id, this.#parts.options.hostName, why);
      for (const each of concerned) problems.set(each, found);
    }
    return problems;
  }

  /** Returns a problem if the disk of a directory that an item uses is not mounted. */
  async unmounted(item: string, pathOf: PathOf): Promise<Problem | undefined> {
    for (const directory of this.#users.usedBy(new Set([item]))) {
      const path = pathOf(directory.id);
      const found = path === undefined ? undefined : await this.#unmountedProblem(directory, path);
      if (found) return found;
    }
  }

  async #unmountedProblem(directory: Instance, path: string): Promise<Problem | undefined> {
    if (this.#isMountedByService(directory, path)) return undefined;
    const mark = this.#records.of(directory.id);
    const mount = mark?.path === path
      ? (await this.#directories.isAway(mark) ? mark.mount : undefined)
      : (await this.#parts.disks.missing(path))?.at;
    if (mount === undefined) return undefined;
    return missingData(
      this.#state.ref,
      directory.id,
      this.#parts.options.hostName,
      notMounted(mount),
    );
  }

  async #diskOf(directory: Instance, path: string): Promise<DataDisk | undefined> {
    return this.#isMountedByService(directory, path) ? undefined : await this.#parts.disks.of(path);
  }

  /** Returns the disk for a new mark. If an instance has already written below the mount point, its data stays there. */
  async #diskToRecord(directory: Instance, path: string): Promise<DataDisk | undefined> {
    const disk = await this.#diskOf(directory, path);
    if (disk === undefined || disk.isMounted) return disk;
    return (await this.#directories.lookAt(path)).hadFiles ? undefined : disk;
  }

  async #rememberDisk(directory: Instance, path: string): Promise<void> {
    if (!this.#isMountedByService(directory, path)) await this.#parts.disks.remember(path);
  }

  #isMountedByService({ vertex }: Instance, path: string): boolean {
    return isMountedByService(this.#state.graph!.spec.clout, vertex, path);
  }

  /** Brings the marks up to date at the end of a pass. `left` says what the ledger still has of an item. */
  async settle(left: ReadonlyMap<string, readonly string[]>): Promise<void> {
    await this.#records.write(await this.#ends.settled(this.#records.all, left));
  }

  async #markOf(directory: Instance, path: string, restored?: string): Promise<DataDirectorySpec> {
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

  async #whyMissing(mark: DataDirectorySpec): Promise<string | undefined> {
    const { path, mount, inode, hadFiles } = mark;
    if (await this.#directories.isAway(mark)) return notMounted(mount!);
    if (inode === undefined) return undefined;
    const now = await this.#directories.lookAt(path);
    if (now.inode === undefined) {
      const above = (await this.#directories.mountOf(path))?.at;
      return above === mount || mount === undefined
        ? `"${path}" no longer exists`
        : `"${path}" is hidden: another file system is mounted on "${above}" now`;
    }
    if (now.hadFiles || (now.inode === inode && !hadFiles)) return undefined;
    return now.inode === inode
      ? `"${path}" is empty, but had files when it was last used`
      : `"${path}" was replaced by an empty directory`;
  }

  /** Accepts another directory in the place of the one that was used, and records that: an administrator has put it there. */
  async #noteReplaced(mark: DataDirectorySpec): Promise<void> {
    const now = await this.#directories.lookAt(mark.path);
    if (mark.inode === undefined || now.inode === mark.inode) return;
    const { mount: _, ...others } = mark;
    const at = (await this.#directories.mountOf(mark.path))?.at;
    const found = { ...others, ...(at !== undefined && { mount: at }), ...now };
    await this.#records.write(this.#records.all.map((each) => each === mark ? found : each));
    const { id } = mark.directory;
    await this.#parts.recorder.record({
      ref: this.#state.ref,
      item: id,
      type: "replaced",
      data: { path: mark.path },
    });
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
  const mark = (await own.marks(ref).read())?.marks.find((each) => each.path === path);
  const mount = mark === undefined ? (await disks.of(path))?.at : mark.mount;
  return mount === "/" ? undefined : mount;
}
