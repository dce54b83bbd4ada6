import { formatServiceRef, type ServiceRef } from "../../../../base/mod.ts";
import type { DataDirectorySpec } from "../../../../store/mod.ts";
import type { DataContext } from "./data_context.ts";
import type { DirectoryUsers } from "./directory_users.ts";
import { type LocalDirectories, realPathOf } from "./local_directories.ts";

type Parts = Pick<DataContext, "copies" | "files" | "own">;

/** Decides which marks of one service are kept, and which end because their directories were removed or set aside. */
export class MarkEnds {
  readonly #parts: Parts;
  readonly #ref: ServiceRef;
  readonly #directories: LocalDirectories;
  readonly #users: DirectoryUsers;

  constructor(
    parts: Parts,
    ref: ServiceRef,
    directories: LocalDirectories,
    users: DirectoryUsers,
  ) {
    this.#parts = parts;
    this.#ref = ref;
    this.#directories = directories;
    this.#users = users;
  }

  /**
   * Returns marks without those of directories that this host has removed or set aside, when it was killed before it noted that.
   * Else a later service of this name would wait here for its data, or leave its own for it.
   */
  async withoutLeft(marks: readonly DataDirectorySpec[]): Promise<DataDirectorySpec[]> {
    const kept: DataDirectorySpec[] = [];
    for (const mark of marks) {
      if (await this.#directories.isAway(mark)) {
        kept.push(mark);
        continue;
      }
      if (await this.#isSetAside(mark) || await this.#hasLeft(mark)) continue;
      const { leaves: _, ...others } = mark;
      kept.push(others);
    }
    return kept;
  }

  /** Returns marks as they are at the end of a pass. `left` says what the ledger still has of an item. */
  async settled(
    all: readonly DataDirectorySpec[],
    left: ReadonlyMap<string, readonly string[]>,
  ): Promise<DataDirectorySpec[]> {
    const marks: DataDirectorySpec[] = [];
    for (const mark of all) {
      const { id } = mark.directory;
      const now = this.#users.instanceOf(mark);
      const isGone = now === undefined
        ? !this.#users.mayRest(mark)
        : now.want === "absent" && !now.rests;
      const owned = left.get(id) ?? [];
      const { rests: _, isMade: wasMade, isMountPoint: _was, ...rest } = mark;
      const isMountPoint = this.#users.isMountPoint(mark);
      const isAway = await this.#directories.isAway(mark);
      // Before the ledger forgets it: the agent may be killed after that, and the disk be back then.
      if (isGone && isAway && wasMade) await this.awaitDisk(mark);
      if (isGone && owned.length === 0) {
        // What was mounted for the service is unmounted with it.
        if (!isAway || isMountPoint) continue;
        // No program may start in its place.
        marks.push({ ...rest, leaves: true });
        continue;
      }
      const rests = now === undefined || now.want === "absent";
      const isMade = owned.includes(`directory:${mark.path}`) || isAway && wasMade;
      // What is below a mount point is not what its users will see.
      const isHidden = isAway ||
        isMountPoint && !await this.#directories.isMounted(mark.path);
      const found = mark.hadFiles || isHidden ? {} : await this.#directories.lookAt(mark.path);
      if (mark.inode === undefined && found.inode !== undefined) {
        await this.#directories.makeLast(mark.path);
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
    return marks;
  }

  /** If the disk of a directory is missing now, has the directory set aside once the disk is back. */
  async awaitDisk(mark: DataDirectorySpec): Promise<void> {
    const { copies, files } = this.#parts;
    const { directory: { id }, path, mount, inode } = mark;
    if (mount === undefined || !await this.#directories.isAway(mark)) return;
    // A mount point stays in its place, and so does a directory that another service uses.
    if (mount === await realPathOf(files, path) || await this.#isUsedElsewhere(path)) return;
    await copies.awaitDisk(this.#ref, id, {
      path,
      mount,
      ...(inode !== undefined && { inode }),
    });
  }

  async #isUsedElsewhere(path: string): Promise<boolean> {
    const { own } = this.#parts;
    for (const ref of await own.ledger.services()) {
      if (formatServiceRef(ref) === formatServiceRef(this.#ref)) continue;
      const { marks = [] } = await own.marks(ref).read() ?? {};
      if (marks.some((each) => `${each.path}/`.startsWith(`${path}/`))) return true;
    }
    return false;
  }

  async #hasLeft({ path, inode, leaves }: DataDirectorySpec): Promise<boolean> {
    if (!leaves) return false;
    const now = await this.#directories.lookAt(path);
    return now.inode === undefined || inode !== undefined && now.inode !== inode;
  }

  async #isSetAside({ path, mount, inode }: DataDirectorySpec): Promise<boolean> {
    const { files } = this.#parts;
    if (inode === undefined) return false;
    if ((await files.stat(await realPathOf(files, path)))?.inode === inode) return false;
    for (const each of await this.#parts.copies.list()) {
      // Two disks may have the same number.
      const isOther = each.mount !== undefined && mount !== undefined && each.mount !== mount;
      if (each.path !== path || isOther) continue;
      if ((await this.#directories.lookAt(each.aside)).inode === inode) return true;
    }
    return false;
  }
}
