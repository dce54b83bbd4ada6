import { removalWrappers } from "../../../../plugin/mod.ts";
import { ProblemError, type ServiceRef, toProblem } from "../../../../base/mod.ts";
import type { RemoveEffect } from "../../../../plan/mod.ts";
import {
  type Clock,
  FileError,
  type Files,
  type Logger,
  type Processes,
} from "../../../../ports/mod.ts";
import {
  type AsideSpec,
  type LocalStore,
  type Mount,
  mountOf,
  type Store,
} from "../../../../store/mod.ts";
import type { Recorder } from "../../../runtime/context/recorder.ts";
import { type Controller, onStart } from "../../../runtime/controllers/controller.ts";
import { Mutex } from "../../../runtime/controllers/mutex.ts";
import { WorkQueue } from "../../../runtime/controllers/work_queue.ts";
import { asidePath, copyName } from "./aside_path.ts";
import { hourMs, keptHours } from "./kept_hours.ts";
import { isDiskMissing, isUnreadable, readMounts } from "./read_mounts.ts";
import { isFull, Records } from "./records.ts";
import { type KeptCopy, measureCopies, tellCopies } from "./tell_copies.ts";

/** How long `tell()` waits for the sizes of new copies; larger ones are measured later. */
const quickMeasureMs = 2_000;
const measureMsMax = 60 * 60 * 1_000;
/** How soon a failed task is tried again: the state may be unavailable. */
const againMs = 30_000;
const purgeMsMax = 6 * 60 * 60 * 1_000;

/** A copy that was added: its name, and when. */
export type Brought = Pick<AsideSpec, "copy" | "at">;

export interface CopiesParts {
  readonly clock: Clock;
  readonly files: Files;
  readonly processes: Processes;
  readonly logger: Logger;
  readonly own: Pick<LocalStore, "aside">;
  readonly store: Pick<Store, "data">;
  readonly recorder: Recorder;
  readonly host: string;
}

/**
 * The data that this host has set aside: kept on its own disk, told to the other hosts in the state, deleted when a user asks for
 * that or when it is old. Whatever happens to the records, only this class deletes the directories.
 */
export class Copies {
  readonly #parts: CopiesParts;
  readonly #records: Records;
  /** Copies whose place changes right now. */
  readonly #underway = new Set<string>();
  /** Copies that are being made. */
  readonly #bringing = new Set<string>();
  /** Whether a copy is on a disk that is not mounted. No event says when a disk is back, so the agent looks every 30 seconds. */
  #isDiskAway = false;
  readonly #queue: WorkQueue;
  #areNamesKept = false;
  /** When (monotonic) the hour began that is counted next. */
  #hourBeganMs: number;
  readonly #publishMutex = new Mutex();
  readonly #returnMutex = new Mutex();

  constructor(parts: CopiesParts) {
    this.#parts = parts;
    this.#queue = new WorkQueue(parts.clock);
    this.#records = new Records(parts.own.aside);
    this.#hourBeganMs = parts.clock.monotonicMs();
  }

  /**
   * Renames a directory out of its place and keeps its files: nothing is copied, and a process that still has a file open writes
   * to the same file. Returns false if the directory was empty: it is removed then.
   *
   * The record is written first: a crash in between leaves a record of a directory that is still in place, which the next try
   * replaces.
   */
  async setAside(
    { namespace, service }: ServiceRef,
    item: string,
    { path, aside }: RemoveEffect & { readonly aside: string },
    { wasNewest = false }: { readonly wasNewest?: boolean } = {},
  ): Promise<boolean> {
    const { clock, files } = this.#parts;
    if (await removeEmpty(files, path)) {
      await files.syncDirectory(parentOf(path));
      return false;
    }
    const copy = aside.slice(aside.lastIndexOf("-") + 1);
    const at = new Date(clock.nowMs()).toISOString();
    const hours = await this.#hours();
    const mount = mountOf(await readMounts(files), await files.realPath(parentOf(path)))?.at;
    const where = {
      path,
      aside,
      ...(mount !== undefined && { mount }),
      ...(wasNewest && { wasNewest }),
    };
    await this.#moving(copy, path, aside, async () => {
      await this.#records.add({ copy, namespace, service, item, ...where, at, hours }).catch(
        (error) => {
          if (!isFull(error)) throw error;
          const fix =
            "Free space there; or delete data that was set aside earlier (khutulun data list), " +
            `or this data too: khutulun service delete ${service} --purge`;
          throw new ProblemError({ ...error.problem, fix });
        },
      );
      await files.rename(path, aside);
      await files.syncDirectory(parentOf(path));
    });
    return true;
  }

  /**
   * Notes a directory that no instance uses any more, on a disk that is not mounted. Should the disk come back, the directory is set
   * aside before anything can take it for its own.
   */
  async awaitDisk(
    { namespace, service }: ServiceRef,
    item: string,
    { path, mount, inode }: Pick<AsideSpec, "path" | "inode"> & { readonly mount: string },
  ): Promise<void> {
    const copy = copyName(this.#parts.host, path, inode ?? 0);
    const known = (await this.#records.all()).find((each) => each.copy === copy);
    if (known !== undefined) {
      if (known.isAwaited || known.mount !== mount) return;
      // It was being set aside when the power failed: the rename may not have lasted.
      await this.#records.change(copy, { isAwaited: true, inode });
      return await this.tell();
    }
    await this.#records.add({
      copy,
      namespace,
      service,
      item,
      path,
      aside: asidePath(path, copy),
      mount,
      at: new Date(this.#parts.clock.nowMs()).toISOString(),
      hours: await this.#hours(),
      ...(inode !== undefined && { inode }),
      isAwaited: true,
    });
    await this.tell();
  }

  /** Sets aside noted directories whose disk is mounted again. Call it before a directory is made or a program started there. */
  takeReturned(): Promise<void> {
    return this.#returnMutex.run(async () => {
      await this.#keepNames();
      const awaited = (await this.#records.all()).filter(({ isAwaited }) => isAwaited);
      if (awaited.length === 0) return;
      const mounts = await readMounts(this.#parts.files);
      for (const each of awaited) {
        if (await isDiskMissing(this.#parts.files, mounts, each)) continue;
        // A directory that cannot be renamed keeps no other service waiting.
        await this.#takeReturned(each).catch((error) => {
          this.#warn(error, `set aside "${each.path}", whose disk is back`);
        });
      }
    });
  }

  /**
   * Syncs the names that an earlier run of the agent has changed: it may have been killed before it could. A power loss would bring a
   * directory back to its place, where the ledger no longer knows it.
   */
  async #keepNames(): Promise<void> {
    if (this.#areNamesKept) return;
    const parents = new Set((await this.#records.all()).map(({ aside }) => parentOf(aside)));
    this.#areNamesKept = true;
    for (const parent of parents) {
      await this.#parts.files.syncDirectory(parent).catch((error) => {
        if (error instanceof FileError && error.code === "ENOENT") return; // its disk is not mounted
        this.#areNamesKept = false;
        this.#warn(error, `sync "${parent}"`);
      });
    }
  }

  async #takeReturned(record: AsideSpec): Promise<void> {
    const { clock, files, recorder } = this.#parts;
    const { copy, path, aside, item, inode, namespace, service } = record;
    // An agent that was killed here has renamed it already.
    if (await files.stat(aside) === undefined) {
      const there = await files.stat(path);
      const isIt = there !== undefined && (inode === undefined || there.inode === inode);
      // Another disk may be mounted there now.
      if (!isIt || await removeEmpty(files, path)) return await this.#records.remove(copy);
      await this.#moving(copy, path, aside, async () => {
        await files.rename(path, aside);
        await files.syncDirectory(parentOf(path));
      });
    }
    const at = new Date(clock.nowMs()).toISOString();
    const hours = await this.#hours();
    await this.#records.change(copy, { at, hours, inode: undefined, isAwaited: undefined });
    this.#queue.add();
    const ref = { namespace, service };
    const data = { path: aside, isDiskBack: true } as const;
    await recorder.record({ ref, item, type: "set-aside", data });
  }

  /**
   * Adds a directory that `fill` makes, beside the path that it is for. Until that is done its record says that it is to be deleted:
   * an interrupted copy leaves nothing, and neither does a trial.
   */
  async bring(
    { namespace, service }: ServiceRef,
    item: string,
    { path, from, isTrial }: {
      readonly path: string;
      readonly from: string;
      readonly isTrial?: boolean;
    },
    fill: (aside: string) => Promise<void>,
  ): Promise<Brought> {
    const { clock, files } = this.#parts;
    const at = new Date(clock.nowMs()).toISOString();
    const copy = copyName(path, from, at);
    const aside = asidePath(path, copy);
    const hours = await this.#hours();
    const record = { copy, namespace, service, item, path, aside, at, hours, from };
    this.#bringing.add(copy);
    try {
      await this.#records.add({ ...record, purging: true });
      await files.makeDirectory(aside, { parents: true, mode: 0o700 });
      await fill(aside);
      if (!isTrial) await this.#records.add(record);
    } finally {
      this.#bringing.delete(copy);
      this.#queue.add();
    }
    await this.tell();
    return { copy, at };
  }

  /** Renames a copy back to where it is used, and forgets it. Its place has to be free. */
  async putBack({ copy, aside }: AsideSpec, path: string): Promise<void> {
    const { files } = this.#parts;
    await this.#moving(copy, aside, path, async () => {
      await files.rename(aside, path);
      await files.syncDirectory(parentOf(path));
      if (parentOf(aside) !== parentOf(path)) await files.syncDirectory(parentOf(aside));
    });
    await this.#records.remove(copy);
  }

  /**
   * Returns the copies that exist, also on a disk that is not mounted now. Copies that an administrator has deleted are forgotten,
   * and so are records whose rename never happened.
   */
  async list(): Promise<KeptCopy[]> {
    const { files } = this.#parts;
    await this.takeReturned();
    const known: KeptCopy[] = [];
    let mounts: readonly Mount[] | undefined;
    for (const each of await this.#records.all()) {
      // A noted directory that could not be set aside, though its disk is back, is tried again.
      let isAway = each.isAwaited === true || await isUnreadable(files, each.aside);
      const isThere = !isAway && await files.stat(each.aside) !== undefined;
      if (!isThere && !isAway && each.mount !== undefined) {
        mounts ??= await readMounts(files);
        isAway = !mounts.some(({ at }) => at === each.mount);
      }
      const isMoving = this.#underway.has(each.copy) || this.#bringing.has(each.copy);
      if (isThere) {
        mounts ??= await readMounts(files);
        // An administrator may have moved it to another disk since it was set aside.
        const mount = mountOf(mounts, await files.realPath(parentOf(each.aside)))?.at;
        if (mount !== each.mount) await this.#records.change(each.copy, { mount });
      }
      if (isAway) known.push({ ...each, unmounted: each.mount });
      else if (isThere || isMoving) known.push(each);
      else await this.#records.remove(each.copy);
    }
    return known;
  }

  /** Returns where a copy is, for a host that asks for it. */
  async find(copy: string): Promise<{ readonly path: string } | undefined> {
    const found = (await this.list()).find((each) => each.copy === copy && !each.purging);
    return found && { path: found.aside };
  }

  /** Measures new copies, and tells the other hosts. The controller retries after a failure. */
  async tell(): Promise<void> {
    try {
      await this.#measureAndTell({ timeoutMs: quickMeasureMs });
    } catch (error) {
      this.#warn(error, "list the data that was set aside");
    }
    this.#queue.add();
  }

  /** Marks copies for deletion by the controller. Returns those that exist. */
  async purge(copies: readonly string[]): Promise<string[]> {
    const found = (await this.list()).filter(({ copy }) => copies.includes(copy));
    for (const { copy } of found) await this.#records.change(copy, { purging: true });
    await this.tell();
    return found.map(({ copy }) => copy);
  }

  /** Measures, ages and deletes copies. */
  controller(): Controller {
    const { clock } = this.#parts;
    return {
      name: "set-aside-data",
      action: "check the data that was set aside",
      queue: this.#queue,
      triggers: [onStart],
      retryDelay: { ms: againMs },
      runsWhileIsolated: true,
      reconcile: async (_, signal) => {
        if (clock.monotonicMs() - this.#hourBeganMs >= hourMs) {
          this.#hourBeganMs = clock.monotonicMs();
          await this.#age();
        }
        await this.#deletePurged(signal);
        await this.#measureAndTell({ timeoutMs: measureMsMax, signal });
        const leftMs = this.#hourBeganMs + hourMs - clock.monotonicMs();
        return { ms: this.#isDiskAway ? Math.min(againMs, leftMs) : leftMs };
      },
    };
  }

  /** Returns for how long the agent has run. Data that is set aside late in an hour is not an hour old when that is counted. */
  async #hours(): Promise<number> {
    const part = (this.#parts.clock.monotonicMs() - this.#hourBeganMs) / hourMs;
    return await this.#records.hours() + Math.min(1, Math.ceil(part * 100) / 100);
  }

  /** Counts an hour, and marks copies that are old enough for deletion. */
  async #age(): Promise<void> {
    const copies = await this.list();
    if (copies.length === 0) return;
    const hours = await this.#records.countHour();
    for (const each of copies) {
      if (each.purging || each.isAwaited || hours - each.hours < keptHours) continue;
      await this.#records.change(each.copy, { purging: true });
    }
  }

  async #deletePurged(signal: AbortSignal): Promise<void> {
    const { files, processes, recorder } = this.#parts;
    for (const each of await this.list()) {
      const { copy, aside, item, service, namespace, purging, unmounted } = each;
      // A copy on a disk that is not mounted is deleted when the disk is back.
      if (!purging || unmounted || signal.aborted || this.#bringing.has(copy)) continue;
      if (!await files.stat(aside)) continue;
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

  async #measureAndTell(
    options: { readonly timeoutMs: number; readonly signal?: AbortSignal },
  ): Promise<void> {
    const { clock, host, processes, store } = this.#parts;
    const copies = await this.list();
    this.#isDiskAway = copies.some(({ unmounted }) => unmounted !== undefined);
    await measureCopies(this.#records, copies, processes, options);
    // One at a time: the last one to write has looked last.
    await this.#publishMutex.run(async () =>
      tellCopies(
        (await this.list()).filter(({ copy, purging, unmounted }) =>
          // A copy that is to be deleted is not listed while its disk is missing. It is deleted when the disk is back.
          !this.#bringing.has(copy) && !(purging && unmounted !== undefined)
        ),
        await this.#records.hours(),
        store.data(host),
        clock,
      )
    );
  }

  /** Renames a copy's directory. Copies below it move with it; `list()` does not take them for deleted meanwhile. */
  async #moving(
    copy: string,
    from: string,
    to: string,
    rename: () => Promise<void>,
  ): Promise<void> {
    const below = (await this.#records.all()).filter(({ aside }) => aside.startsWith(`${from}/`));
    const moving = [copy, ...below.map((each) => each.copy)];
    for (const each of moving) this.#underway.add(each);
    try {
      await rename();
      for (const each of below) {
        await this.#records.change(each.copy, { aside: to + each.aside.slice(from.length) });
      }
    } finally {
      for (const each of moving) this.#underway.delete(each);
    }
  }

  #warn(error: unknown, doing: string): void {
    const { what, why } = toProblem(error, doing);
    this.#parts.logger.log("warning", what, { why });
  }
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/")) || "/";
}

/** Removes an empty directory. Returns false if it has files, or is no directory. */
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
