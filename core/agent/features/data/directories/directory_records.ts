import { formatServiceRef, sameJson } from "../../../../base/mod.ts";
import type { DataDirectorySpec, HeldDirectorySpec } from "../../../../store/mod.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import type { DataContext } from "./data_context.ts";
import type { DirectoryUsers } from "./directory_users.ts";
import { type LocalDirectories, realPathOf } from "./local_directories.ts";

/** Maintains the directory records of one service on the local disk, and publishes them in the host's status. */
export class DirectoryRecords {
  readonly #parts: DataContext;
  readonly #state: ServiceState;
  readonly #directories: LocalDirectories;
  readonly #users: DirectoryUsers;
  #marks: readonly DataDirectorySpec[];
  #published: readonly HeldDirectorySpec[] | undefined;

  constructor(
    parts: DataContext,
    state: ServiceState,
    directories: LocalDirectories,
    users: DirectoryUsers,
    marks: readonly DataDirectorySpec[],
  ) {
    this.#parts = parts;
    this.#state = state;
    this.#directories = directories;
    this.#users = users;
    this.#marks = marks;
    this.#published = state.observed.get(parts.host)?.holds;
  }

  get all(): readonly DataDirectorySpec[] {
    return this.#marks;
  }

  of(directory: string): DataDirectorySpec | undefined {
    return this.#marks.find((each) => each.directory.id === directory);
  }

  /** Whether the restore with this key has already replaced the directory's content. */
  hasRestored(directory: string, restored: string): boolean {
    return [...this.#marks, ...this.#published ?? []].some((each) =>
      each.directory.id === directory && each.restored === restored
    );
  }

  /** The records as they are published in the host's status. */
  get holds(): readonly HeldDirectorySpec[] {
    const marks = this.#marks.filter(({ leaves }) => !leaves);
    return marks.map(({ directory, users, path, restored, mount }) => ({
      directory,
      users,
      path,
      ...(restored !== undefined && { restored }),
      ...(this.#directories.wasDiskMissing(path) && { unmounted: mount }),
    }));
  }

  async write(marks: readonly DataDirectorySpec[]): Promise<void> {
    if (sameJson(marks, this.#marks)) return;
    const document = this.#parts.own.marks(this.#state.ref);
    await (marks.length > 0 ? document.write({ marks }) : document.remove());
    this.#marks = marks;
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
    const kept: DataDirectorySpec[] = [];
    for (const mark of this.#marks) {
      if (await this.#directories.isDiskMissing(mark)) {
        kept.push(mark);
        continue;
      }
      if (await this.#isSetAside(mark) || await this.#hasLeft(mark)) continue;
      const { leaves: _, ...others } = mark;
      kept.push(others);
    }
    await this.write(kept);
  }

  /** Updates the records at the end of a pass. `left` maps each item to the resources that remain in the ledger. */
  async settle(left: ReadonlyMap<string, readonly string[]>): Promise<void> {
    const marks: DataDirectorySpec[] = [];
    for (const mark of this.#marks) {
      const { id } = mark.directory;
      const now = this.#users.instanceOf(mark);
      const isGone = now === undefined
        ? !this.#users.mayRest(mark)
        : now.want === "absent" && !now.rests;
      const owned = left.get(id) ?? [];
      const { rests: _, isMade: wasMade, isMountPoint: _was, ...rest } = mark;
      const isMountPoint = this.#users.isMountPoint(mark);
      const isAway = await this.#directories.isDiskMissing(mark);
      // Do this before the ledger releases the directory: the agent may be killed afterwards, and the disk may return.
      if (isGone && isAway && wasMade) await this.awaitDisk(mark);
      if (isGone && owned.length === 0) {
        // A file system that was mounted for the service is unmounted with the service.
        if (!isAway || isMountPoint) continue;
        // Keep the record, so that no instance starts at this path without the disk.
        marks.push({ ...rest, leaves: true });
        continue;
      }
      const rests = now === undefined || now.want === "absent";
      const isMade = owned.includes(`directory:${mark.path}`) || isAway && wasMade;
      // Instances will not see the files that are below a mount point.
      const isHidden = isAway ||
        isMountPoint && !await this.#directories.isMounted(mark.path);
      const found = mark.hadFiles || isHidden ? {} : await this.#directories.inspect(mark.path);
      if (mark.inode === undefined && found.inode !== undefined) {
        await this.#directories.syncParents(mark.path);
      }
      const mount = isAway ? undefined : await this.#directories.mountNow(mark);
      marks.push({
        ...rest,
        ...found,
        ...(mount !== undefined && { mount }),
        ...(rests && { rests }),
        ...(isMade && { isMade }),
        ...(isMountPoint && { isMountPoint }),
      });
    }
    await this.write(marks);
  }

  /** If a directory's disk is missing, schedules the directory to be set aside when the disk returns. */
  async awaitDisk(mark: DataDirectorySpec): Promise<void> {
    const { copies, files } = this.#parts;
    const { directory: { id }, path, mount, inode } = mark;
    if (mount === undefined || !await this.#directories.isDiskMissing(mark)) return;
    // Mount points, and directories that another service uses, stay in place.
    if (mount === await realPathOf(files, path) || await this.#isUsedElsewhere(path)) return;
    await copies.awaitDisk(this.#state.ref, id, { path, mount, inode });
  }

  async #isUsedElsewhere(path: string): Promise<boolean> {
    const { own } = this.#parts;
    for (const ref of await own.ledger.services()) {
      if (formatServiceRef(ref) === formatServiceRef(this.#state.ref)) continue;
      const { marks = [] } = await own.marks(ref).read() ?? {};
      if (marks.some((each) => `${each.path}/`.startsWith(`${path}/`))) return true;
    }
    return false;
  }

  async #hasLeft({ path, inode, leaves }: DataDirectorySpec): Promise<boolean> {
    if (!leaves) return false;
    const now = await this.#directories.inspect(path);
    return now.inode === undefined || inode !== undefined && now.inode !== inode;
  }

  async #isSetAside({ path, mount, inode }: DataDirectorySpec): Promise<boolean> {
    const { files } = this.#parts;
    if (inode === undefined) return false;
    if ((await files.stat(await realPathOf(files, path)))?.inode === inode) return false;
    for (const each of await this.#parts.copies.list()) {
      // Inode numbers are unique only within one disk.
      const isOther = each.mount !== undefined && mount !== undefined && each.mount !== mount;
      if (each.path !== path || isOther) continue;
      if ((await this.#directories.inspect(each.aside)).inode === inode) return true;
    }
    return false;
  }
}

/** Adds a record, or replaces the earlier record of the same directory. */
export function withRecord(
  marks: readonly DataDirectorySpec[],
  mark: DataDirectorySpec,
): readonly DataDirectorySpec[] {
  const at = marks.findIndex(({ directory }) => directory.id === mark.directory.id);
  return at < 0 ? [...marks, mark] : marks.with(at, mark);
}
