import {
  absoluteParentOf,
  formatServiceRef,
  message,
  Mutex,
  ProblemError,
  type ServiceRef,
  suggest,
  toProblem,
  withParts,
} from "../../../../base/mod.ts";
import type { RemoveEffect } from "../../../../plan/mod.ts";
import { removalWrappers } from "../../../../plugin/mod.ts";
import { FileError, type Files } from "../../../../ports/mod.ts";
import {
  type AsideSpec,
  type Mount,
  mountOf,
  skipDamaged,
  type Store,
} from "../../../../store/mod.ts";
import type { SetAsideFacts } from "../../../engine/hooks.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { type Controller, onStart } from "../../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../../runtime/controllers/work_queue.ts";
import { recordLoss } from "./lost_data.ts";
import { isDiskMissing, isUnreadable, readMounts } from "./read_mounts.ts";
import {
  asidePath,
  copyName,
  hourMs,
  isDiskFull,
  retentionHours,
  type SetAsideCopy,
  SetAsideRecords,
} from "./set_aside_records.ts";

/** How long `publish()` waits for the sizes of new copies. The controller measures larger copies later. */
const quickMeasureMs = 2_000;
const measureMsMax = 60 * 60 * 1_000;
const retryDelayMs = 30_000;
const purgeMsMax = 6 * 60 * 60 * 1_000;

export type CreatedCopy = Pick<AsideSpec, "copy" | "at">;

type SetAsideStoreParts =
  & Pick<AgentContext, "clock" | "files" | "host" | "logger" | "own" | "processes" | "recorder">
  & { readonly store: Pick<Store, "data"> };

/**
 * Manages set-aside data: directories that were renamed on this host instead of deleted. Each such directory is a
 * "copy". The store publishes its copies to shared storage, and deletes a copy on request or when the copy expires. No
 * other class deletes these directories.
 */
export class SetAsideStore {
  readonly #parts: SetAsideStoreParts;
  readonly #records: SetAsideRecords;
  /** The ids of copies that are being renamed. */
  readonly #renaming = new Set<string>();
  /** The ids of copies that are being filled. */
  readonly #creating = new Set<string>();
  /** Whether a copy's disk is not mounted. No event reports a new mount, so the controller then polls. */
  #hasUnmountedDisk = false;
  readonly #queue: WorkQueue;
  #areRenamesSynced = false;
  /** The monotonic start time of the hour that is counted next. */
  #hourStartMs: number;
  readonly #publishMutex = new Mutex();
  readonly #pendingMutex = new Mutex();

  constructor(parts: SetAsideStoreParts) {
    this.#parts = parts;
    this.#queue = new WorkQueue(parts.clock);
    this.#records = new SetAsideRecords(parts.own.aside);
    this.#hourStartMs = parts.clock.monotonicMs();
  }

  /**
   * Sets a directory aside by renaming it. An empty directory is removed instead, and the result is then false.
   *
   * The record is written first. A crash before the rename leaves a record that the next attempt replaces.
   */
  async setAside(
    { namespace, service }: ServiceRef,
    item: string,
    { path, aside }: RemoveEffect & { readonly aside: string },
    { removal, wasNewest }: SetAsideFacts = {},
  ): Promise<boolean> {
    const { files } = this.#parts;
    if (await removeEmpty(files, path)) {
      await files.syncDirectory(absoluteParentOf(path));
      return false;
    }
    const copy = aside.slice(aside.lastIndexOf("-") + 1);
    const { at, hours } = await this.#stamp();
    const mount = mountOf(await readMounts(files), await files.realPath(absoluteParentOf(path)))
      ?.at;
    const optional = {
      ...(mount !== undefined && { mount }),
      ...(wasNewest && { wasNewest }),
      ...(removal !== undefined && { removal }),
    };
    const record = { copy, namespace, service, item, path, aside, ...optional, at, hours };
    await this.#renameWithNested(copy, path, aside, async () => {
      await this.#records.add(record).catch((error) => {
        if (!isDiskFull(error)) throw error;
        const name = formatServiceRef({ namespace, service });
        const fix = message(
          "Free space there; or delete data that was set aside earlier (",
          suggest("data list"),
          "), or this data too: ",
          suggest(`service delete ${name} --purge`),
        );
        throw new ProblemError(withParts({ ...error.problem, fix }));
      });
      await files.rename(path, aside);
      await files.syncDirectory(absoluteParentOf(path));
    });
    return true;
  }

  /**
   * Records an unused directory on an unmounted disk. When the disk returns, the directory is set aside before any
   * instance can use it.
   */
  async awaitDisk(
    { namespace, service }: ServiceRef,
    item: string,
    { path, mount, inode, removal }: Pick<AsideSpec, "path" | "inode" | "removal"> & {
      readonly mount: string;
    },
  ): Promise<void> {
    const copy = copyName(this.#parts.host, path, inode ?? 0);
    const known = (await this.#records.all()).find((each) => each.copy === copy);
    if (known !== undefined) {
      if (known.isAwaited || known.mount !== mount) return;
      // A power loss interrupted setting the directory aside, so the rename may have been lost.
      await this.#records.change(copy, { isAwaited: true, inode });
      return await this.publish();
    }
    const where = { path, aside: asidePath(path, copy), mount };
    const pending = {
      ...await this.#stamp(),
      ...(inode !== undefined && { inode }),
      ...(removal !== undefined && { removal }),
      isAwaited: true as const,
    };
    await this.#records.add({ copy, namespace, service, item, ...where, ...pending });
    await this.publish();
  }

  /**
   * Sets aside pending directories whose disk has returned. Call before creating a directory or starting an instance.
   */
  setAsidePending(): Promise<void> {
    return this.#pendingMutex.run(async () => {
      await this.#syncEarlierRenames();
      const awaited = (await this.#records.all()).filter(({ isAwaited }) => isAwaited);
      if (awaited.length === 0) return;
      const mounts = await readMounts(this.#parts.files);
      for (const each of awaited) {
        if (await isDiskMissing(this.#parts.files, mounts, each)) continue;
        // One failed rename must not block other services.
        await this.#setAsidePending(each).catch((error) => {
          this.#warn(error, `set aside "${each.path}", whose disk is back`);
        });
      }
    });
  }

  /**
   * Syncs the renames of the previous agent process, which may have been killed before its own sync. Otherwise a power
   * loss could return a directory to its old path, which the ledger has already released.
   */
  async #syncEarlierRenames(): Promise<void> {
    if (this.#areRenamesSynced) return;
    const parents = new Set(
      (await this.#records.all()).map(({ aside }) => absoluteParentOf(aside)),
    );
    this.#areRenamesSynced = true;
    for (const parent of parents) {
      await this.#parts.files.syncDirectory(parent).catch((error) => {
        if (error instanceof FileError && error.code === "ENOENT") return; // The disk is not mounted.
        this.#areRenamesSynced = false;
        this.#warn(error, `sync "${parent}"`);
      });
    }
  }

  async #setAsidePending(record: AsideSpec): Promise<void> {
    const { files, recorder } = this.#parts;
    const { copy, path, aside, item, inode, namespace, service } = record;
    // If the target exists, the agent was killed after the rename.
    if (await files.stat(aside) === undefined) {
      const info = await files.stat(path);
      const isSameDirectory = info !== undefined && (inode === undefined || info.inode === inode);
      // A different disk may be mounted at the same mount point.
      if (!isSameDirectory || await removeEmpty(files, path)) {
        return await this.#records.remove(copy);
      }
      await this.#renameWithNested(copy, path, aside, async () => {
        await files.rename(path, aside);
        await files.syncDirectory(absoluteParentOf(path));
      });
    }
    const { at, hours } = await this.#stamp();
    await this.#records.change(copy, { at, hours, inode: undefined, isAwaited: undefined });
    this.#queue.add();
    const ref = { namespace, service };
    const data = { path: aside, isDiskBack: true } as const;
    await recorder.record({ ref, item, type: "set-aside", data });
  }

  /**
   * Creates a copy next to `path`, and calls `fill` to write its files. The copy is marked for deletion until `fill`
   * succeeds, so an interrupted call leaves no data behind. A trial copy stays marked.
   */
  async create(
    { namespace, service }: ServiceRef,
    item: string,
    { path, from, isTrial }: { path: string; from: string; isTrial?: boolean },
    fill: (aside: string) => Promise<void>,
  ): Promise<CreatedCopy> {
    const { files } = this.#parts;
    const { at, hours } = await this.#stamp();
    const copy = copyName(path, from, at);
    const aside = asidePath(path, copy);
    const record = { copy, namespace, service, item, path, aside, at, hours, from };
    this.#creating.add(copy);
    try {
      await this.#records.add({ ...record, purging: true });
      await files.makeDirectory(aside, { parents: true, mode: 0o700 });
      await fill(aside);
      if (!isTrial) await this.#records.add(record);
    } finally {
      this.#creating.delete(copy);
      this.#queue.add();
    }
    await this.publish();
    return { copy, at };
  }

  /** Renames a copy to `path`, which must not exist, and removes the copy's record. */
  async restore({ copy, aside }: Pick<AsideSpec, "copy" | "aside">, path: string): Promise<void> {
    const { files } = this.#parts;
    await this.#renameWithNested(copy, aside, path, async () => {
      await files.rename(aside, path);
      await files.syncDirectory(absoluteParentOf(path));
      if (absoluteParentOf(aside) !== absoluteParentOf(path)) {
        await files.syncDirectory(absoluteParentOf(aside));
      }
    });
    await this.#records.remove(copy);
  }

  /**
   * Returns the copies, including copies on unmounted disks. Removes the records of directories that an administrator
   * has deleted, and records whose rename never happened.
   */
  async list(): Promise<SetAsideCopy[]> {
    const { files } = this.#parts;
    await this.setAsidePending();
    const known: SetAsideCopy[] = [];
    let mounts: readonly Mount[] | undefined;
    const records = await this.#records.all();
    // A rename or a creation may end while the disk is examined.
    const wereMoving = this.#renaming.union(this.#creating);
    for (const each of records) {
      // A pending directory that could not be renamed stays listed, so that the rename is retried.
      let isUnmounted = each.isAwaited === true || await isUnreadable(files, each.aside);
      const exists = !isUnmounted && await files.stat(each.aside) !== undefined;
      if (!exists && !isUnmounted && each.mount !== undefined) {
        mounts ??= await readMounts(files);
        isUnmounted = !mounts.some(({ at }) => at === each.mount);
      }
      const current = await this.#records.of(each.copy);
      if (current === undefined) continue;
      const isMoving = wereMoving.has(each.copy) || this.#renaming.has(each.copy) ||
        current.aside !== each.aside;
      if (exists) {
        mounts ??= await readMounts(files);
        // An administrator may have moved the copy to another disk.
        const mount = mountOf(mounts, await files.realPath(absoluteParentOf(each.aside)))?.at;
        if (mount !== each.mount) await this.#records.change(each.copy, { mount });
      }
      if (isUnmounted) known.push({ ...each, unmounted: each.mount });
      else if (exists || isMoving) known.push(each);
      else await this.#records.remove(each.copy);
    }
    return known;
  }

  /**
   * Records the published copies that have no local record, and starts their retention period again. `missingDisk` returns the
   * mount point of a path's disk if the disk is not mounted.
   */
  async adoptPublished(missingDisk: (path: string) => Promise<string | undefined>): Promise<void> {
    const { files, host, store } = this.#parts;
    const known = new Set((await this.#records.all()).map(({ copy }) => copy));
    for (const each of (await store.data(host).read().catch(skipDamaged))?.aside ?? []) {
      const { ageHours: _, until, unmounted: _unmounted, ...record } = each;
      if (known.has(each.copy)) continue;
      const mount = await missingDisk(each.path);
      if (mount !== undefined || await files.stat(each.aside)) {
        const { hours } = await this.#stamp();
        // Without an expiry date, the directory has not been renamed yet.
        const disk = mount !== undefined && { mount, ...(!until && { isAwaited: true as const }) };
        await this.#records.add({ ...record, hours, ...disk });
      } else if (!each.purging) await recordLoss(this.#parts, each, each.item, each.aside);
    }
  }

  /** Returns the path of a copy that another host wants to read. */
  async find(copy: string): Promise<{ readonly path: string } | undefined> {
    const found = (await this.list()).find((each) => each.copy === copy && !each.purging);
    return found && { path: found.aside };
  }

  /** Measures new copies and publishes the list to shared storage. The controller retries after a failure. */
  async publish(): Promise<void> {
    try {
      await this.#measureAndPublish({ timeoutMs: quickMeasureMs });
    } catch (error) {
      this.#warn(error, "list the data that was set aside");
    }
    this.#queue.add();
  }

  /** Marks copies for deletion by the controller. Returns the ids of the copies that exist. */
  async purge(copies: readonly string[]): Promise<string[]> {
    const found = (await this.list()).filter(({ copy }) => copies.includes(copy));
    for (const { copy } of found) await this.#records.change(copy, { purging: true });
    await this.publish();
    return found.map(({ copy }) => copy);
  }

  /** Measures, expires and deletes copies. */
  controller(): Controller {
    const { clock } = this.#parts;
    return {
      name: "set-aside-data",
      action: "check the data that was set aside",
      queue: this.#queue,
      triggers: [onStart],
      retryDelay: { ms: retryDelayMs },
      runsWhileIsolated: true,
      reconcile: async (_, signal) => {
        if (clock.monotonicMs() - this.#hourStartMs >= hourMs) {
          this.#hourStartMs = clock.monotonicMs();
          await this.#expire();
        }
        await this.#deletePurged(signal);
        await this.#measureAndPublish({ timeoutMs: measureMsMax, signal });
        const leftMs = this.#hourStartMs + hourMs - clock.monotonicMs();
        return { ms: this.#hasUnmountedDisk ? Math.min(retryDelayMs, leftMs) : leftMs };
      },
    };
  }

  /** Returns the wall time and the agent's running hours. The hours include a fraction, so that no copy expires early. */
  async #stamp(): Promise<Pick<AsideSpec, "at" | "hours">> {
    const { clock } = this.#parts;
    const at = new Date(clock.nowMs()).toISOString();
    const part = (clock.monotonicMs() - this.#hourStartMs) / hourMs;
    return { at, hours: await this.#records.hours() + Math.min(1, Math.ceil(part * 100) / 100) };
  }

  /** Counts an hour, and marks expired copies for deletion. */
  async #expire(): Promise<void> {
    const copies = await this.list();
    if (copies.length === 0) return;
    const hours = await this.#records.countHour();
    for (const each of copies) {
      if (each.purging || each.isAwaited || hours - each.hours < retentionHours) continue;
      await this.#records.change(each.copy, { purging: true });
    }
  }

  async #deletePurged(signal: AbortSignal): Promise<void> {
    const { files, processes, recorder } = this.#parts;
    for (const each of await this.list()) {
      const { copy, aside, item, service, namespace, purging, unmounted } = each;
      // A copy on an unmounted disk is deleted when the disk returns.
      if (!purging || unmounted || signal.aborted || this.#creating.has(copy)) continue;
      // A copy that was being created during the listing is no longer marked.
      if (!await files.stat(aside) || !(await this.#records.of(copy))?.purging) continue;
      const argv = ["rm", "-rf", "--one-file-system", "--", aside];
      await processes.run({ argv, timeoutMs: purgeMsMax }, signal);
      // Files that a rootless container wrote belong to users of its user namespace.
      for (const wrapper of removalWrappers) {
        if (!await files.stat(aside)) break;
        await processes.run({ argv: [...wrapper, ...argv], timeoutMs: purgeMsMax }, signal);
      }
      if (await files.stat(aside)) continue;
      await this.#records.remove(copy);
      const ref = { namespace, service };
      await recorder.record({ ref, item, type: "purged", data: { path: aside } });
    }
  }

  async #measureAndPublish(
    options: { readonly timeoutMs: number; readonly signal?: AbortSignal },
  ): Promise<void> {
    const { clock, host, processes, store } = this.#parts;
    const copies = await this.list();
    this.#hasUnmountedDisk = copies.some(({ unmounted }) => unmounted !== undefined);
    await this.#records.measure(copies, processes, options);
    // List the copies inside the lock, so that the last write has the newest list.
    await this.#publishMutex.run(async () => {
      // A purged copy on an unmounted disk is not published.
      const published = (await this.list()).filter(({ copy, purging, unmounted }) =>
        !this.#creating.has(copy) && !(purging && unmounted !== undefined)
      );
      await this.#records.publish(published, store.data(host), clock);
    });
  }

  /**
   * Runs the rename of a copy, and updates the records of nested copies. Meanwhile `list()` keeps all these records.
   */
  async #renameWithNested(
    copy: string,
    from: string,
    to: string,
    rename: () => Promise<void>,
  ): Promise<void> {
    const below = (await this.#records.all()).filter(({ aside }) => aside.startsWith(`${from}/`));
    const moving = [copy, ...below.map((each) => each.copy)];
    for (const each of moving) this.#renaming.add(each);
    try {
      await rename();
      for (const each of below) {
        await this.#records.change(each.copy, { aside: to + each.aside.slice(from.length) });
      }
    } finally {
      for (const each of moving) this.#renaming.delete(each);
    }
  }

  #warn(error: unknown, action: string): void {
    const { what, why } = toProblem(error, action);
    this.#parts.logger.log("warning", what, { why });
  }
}

/** Removes an empty directory. Returns false if the path has files or is not a directory. */
async function removeEmpty(files: Files, path: string): Promise<boolean> {
  try {
    await files.removeDirectory(path);
    return true;
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    if (error.code === "ENOENT") return true;
    if (["ENOTEMPTY", "EEXIST", "ENOTDIR"].includes(error.code)) return false;
    throw error;
  }
}
