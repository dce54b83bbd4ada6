import { compareStrings, Mutex, ProblemError, sameJson } from "../../../../base/mod.ts";
import type { Clock, Processes } from "../../../../ports/mod.ts";
import {
  type AsideSpec,
  type HostDataSpec,
  type SetAside,
  sha256,
  type SingleWriterDocument,
} from "../../../../store/mod.ts";
import { formatRfc3339 } from "../../../runtime/context/agent_context.ts";

/** The maximum number of paths in one du(1) call. */
const measureBatchMax = 200;

/** A host publishes only this many of its newest copies. */
const publishedMax = 2_000;

/** The retention of set-aside data. Only hours in which the agent runs count. */
export const retentionHours = 30 * 24;

export const hourMs = 60 * 60 * 1_000;

/** The length of a set-aside id, which is long enough to be unique on one host. */
const copyCharacters = 10;

/** Returns the id of a set-aside directory. Equal parts give equal ids. */
export function copyName(...parts: readonly (string | number)[]): string {
  return sha256(parts.join("\n")).slice("sha256:".length).slice(0, copyCharacters);
}

export function asidePath(path: string, copy: string): string {
  return `${path}.aside-${copy}`;
}

/** A set-aside directory. While its disk is not mounted, `unmounted` is the mount point. */
export type SetAsideCopy = AsideSpec & { readonly unmounted?: string };

/**
 * The records of this host's set-aside directories. They are cached in memory, because no other process writes them.
 */
export class SetAsideRecords {
  readonly #disk: SetAside;
  #cache: Promise<Map<string, AsideSpec>> | undefined;
  #hours: number | undefined;
  readonly #mutex = new Mutex();

  constructor(disk: SetAside) {
    this.#disk = disk;
  }

  async all(): Promise<AsideSpec[]> {
    return [...(await this.#load()).values()];
  }

  async of(copy: string): Promise<AsideSpec | undefined> {
    return (await this.#load()).get(copy);
  }

  add(record: AsideSpec): Promise<void> {
    return this.#withLock(async (cache) => {
      await this.#disk.write(record);
      cache.set(record.copy, record);
    });
  }

  /**
   * Updates some fields of a record, if the record still exists. On a full disk, a deletion mark is kept in memory
   * only, because the deletion is the way to free space.
   */
  change(copy: string, change: Partial<AsideSpec>): Promise<void> {
    return this.#withLock(async (cache) => {
      const current = cache.get(copy);
      if (current === undefined) return;
      await this.#disk.write({ ...current, ...change }).catch((error) => {
        if (!change.purging || !isDiskFull(error)) throw error;
      });
      cache.set(copy, { ...current, ...change });
    });
  }

  remove(copy: string): Promise<void> {
    return this.#withLock(async (cache) => {
      await this.#disk.remove(copy);
      cache.delete(copy);
    });
  }

  /** Returns the number of hours that the agent has run while any data was set aside. */
  async hours(): Promise<number> {
    return this.#hours ??= (await this.#disk.hours.read())?.hours ?? 0;
  }

  async countHour(): Promise<number> {
    const hours = await this.hours() + 1;
    await this.#disk.hours.write({ hours });
    return this.#hours = hours;
  }

  /** Measures new copies with du(1). Each copy is measured once, because set-aside data does not change. */
  async measure(
    copies: readonly SetAsideCopy[],
    processes: Processes,
    { timeoutMs, signal }: { readonly timeoutMs: number; readonly signal?: AbortSignal },
  ): Promise<void> {
    const unmeasured = copies.filter(({ sizeBytes, purging, unmounted }) =>
      sizeBytes === undefined && !purging && unmounted === undefined
    ).slice(0, measureBatchMax);
    if (unmeasured.length === 0) return;
    const paths = unmeasured.map(({ aside }) => aside);
    const argv = ["du", "-s", "--block-size=1", "--", ...paths];
    const { stdout } = await processes.run({ argv, timeoutMs }, signal);
    const rows = stdout.split("\n").map((line) => line.split("\t"));
    const sizes = new Map(rows.map(([size, path]) => [path, Number(size)]));
    for (const { copy, aside } of unmeasured) {
      const sizeBytes = sizes.get(aside);
      if (sizeBytes !== undefined) await this.change(copy, { sizeBytes });
    }
  }

  /** Writes the list of a host's copies to shared storage, if the list has changed. */
  async publish(
    copies: readonly SetAsideCopy[],
    document: SingleWriterDocument<HostDataSpec>,
    clock: Clock,
  ): Promise<void> {
    const hours = await this.hours();
    const newest = [...copies].sort((a, b) =>
      a.hours - b.hours || compareStrings(a.at, b.at) || compareStrings(a.copy, b.copy)
    ).slice(-publishedMax);
    const aside: HostDataSpec["aside"] = newest.map(
      ({ hours: since, mount: _, inode: _inode, isAwaited, ...each }) => ({
        ...each,
        ...(!isAwaited && {
          ...(hours > since && { ageHours: Math.floor((hours - since) * 100) / 100 }),
          until: formatRfc3339(clock.nowMs() + (retentionHours - (hours - since)) * hourMs).split(
            "T",
          )[0],
        }),
      }),
    );
    const before = await document.read();
    if (sameJson(before?.aside ?? [], aside)) return;
    const keys = new Set([...before?.removals ?? [], ...aside.flatMap((it) => it.removal ?? [])]);
    const removals = [...keys].slice(-publishedMax);
    await document.write({ aside, ...(removals.length > 0 && { removals }) });
  }

  #load(): Promise<Map<string, AsideSpec>> {
    const cache = this.#cache ??= this.#disk.list().then((all) =>
      new Map(all.map((each) => [each.copy, each]))
    );
    cache.catch(() => this.#cache = undefined);
    return cache;
  }

  #withLock(work: (cache: Map<string, AsideSpec>) => Promise<void>): Promise<void> {
    return this.#mutex.run(async () => work(await this.#load()));
  }
}

export function isDiskFull(error: unknown): error is ProblemError {
  return error instanceof ProblemError && error.problem.code === "STATE_FULL";
}
