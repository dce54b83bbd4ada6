import { isMemoryFileSystem, isSharedFileSystem, Mutex, toProblem } from "../../../../base/mod.ts";
import { type DiskSpec, mountOf, skipDamaged } from "../../../../store/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { realPathOf } from "./local_directories.ts";
import { readMounts } from "./read_mounts.ts";
import { fstabEntries, readFstab } from "../../../services/data/host_shares.ts";

type Parts = Pick<AgentContext, "clock" | "files" | "logger" | "options" | "own" | "processes">;

/** The wait for a mount, and the minimum time between two attempts. The mount continues in systemd after the wait. */
const mountMs = 5_000;

/** A file system other than the root file system. */
export interface DataDisk {
  /** The mount point. */
  readonly at: string;
  readonly isMounted: boolean;
  /** Whether other hosts may have the same files. */
  readonly isShared: boolean;
}

/**
 * Finds the disk that a path belongs on, even if that disk is not mounted.
 *
 * The mount point of an unmounted disk is an ordinary directory, so the mount table is not enough. A disk is also expected if
 * `/etc/fstab` lists it, or if the agent has used it for data before.
 */
export class DataDisks {
  readonly #parts: Parts;
  #known: readonly DiskSpec[] | undefined;
  /** The monotonic time at which the last attempt to mount each share ended. */
  readonly #mountedMs = new Map<string, number>();
  readonly #mutex = new Mutex();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Returns the disk of a path, or `undefined` if the path belongs on the root file system or in memory. */
  async of(path: string): Promise<DataDisk | undefined> {
    const { files } = this.#parts;
    const real = await realPathOf(files, path);
    const expected = [...await this.#knownDisks(), ...await this.#configuredDisks(path, real)];
    const mounted = mountOf(await readMounts(files), real);
    // Without a mount table, no disk can be reported as missing.
    if (mounted === undefined) return undefined;
    const [missing] = expected
      .filter(({ at }) => isWithin(real, at) && at.length > mounted.at.length)
      .sort((a, b) => b.at.length - a.at.length);
    const { at, type } = missing ?? mounted;
    if (at === "/" || isMemoryFileSystem(type)) return undefined;
    return { at, isMounted: missing === undefined, isShared: isSharedFileSystem(type) };
  }

  /** Returns the disk of a path if that disk is not mounted. */
  async missing(path: string): Promise<DataDisk | undefined> {
    const disk = await this.of(path);
    return disk?.isMounted === false ? disk : undefined;
  }

  /** Like `missing`, but first starts the mount unit of a share. systemd tries only once, and the server may boot later. */
  async missingAfterMount(path: string): Promise<DataDisk | undefined> {
    const { clock, options, processes } = this.#parts;
    const disk = await this.missing(path);
    if (!disk?.isShared || options.systemd !== "system") return disk;
    if (clock.monotonicMs() - (this.#mountedMs.get(disk.at) ?? -Infinity) < mountMs) return disk;
    await processes.run({ argv: ["systemctl", "start", "--", disk.at], timeoutMs: mountMs });
    this.#mountedMs.set(disk.at, clock.monotonicMs());
    return await this.missing(path);
  }

  /** Records the disk that a path is on now. A failure is only logged: a full disk must not prevent a start. */
  async remember(path: string): Promise<void> {
    const { files, logger } = this.#parts;
    try {
      const mount = mountOf(await readMounts(files), await realPathOf(files, path));
      if (mount === undefined || mount.at === "/" || isMemoryFileSystem(mount.type)) return;
      const { at, type } = mount;
      await this.#update((known) =>
        known.some((each) => each.at === at && each.type === type)
          ? known
          : [...known.filter((each) => each.at !== at), { at, type }]
      );
    } catch (error) {
      const { what, why } = toProblem(error, `record the disk of "${path}"`);
      logger.log("warning", what, { why });
    }
  }

  /** Stops expecting a disk, unless `/etc/fstab` lists it. */
  forget(at: string): Promise<void> {
    return this.#update((known) =>
      known.some((each) => each.at === at) ? known.filter((each) => each.at !== at) : known
    );
  }

  /** Applies changes one at a time, because services are reconciled concurrently. */
  #update(change: (known: readonly DiskSpec[]) => readonly DiskSpec[]): Promise<void> {
    return this.#mutex.run(async () => {
      const known = await this.#knownDisks();
      const disks = change(known);
      if (disks === known) return;
      await this.#parts.own.disks.write({ disks });
      this.#known = disks;
    });
  }

  async #knownDisks(): Promise<readonly DiskSpec[]> {
    if (this.#known !== undefined) return this.#known;
    const stored = await this.#parts.own.disks.read().catch(skipDamaged);
    return this.#known ??= stored?.disks ?? [];
  }

  /** Returns the entries of `/etc/fstab` that contain a path. Other entries are not resolved, because a dead share would block. */
  async #configuredDisks(path: string, real: string): Promise<DiskSpec[]> {
    const { files } = this.#parts;
    const entries = fstabEntries(await readFstab(files)).filter(({ at }) =>
      isWithin(path, at) || isWithin(real, at)
    );
    return await Promise.all(
      entries.map(async ({ at, type }) => ({ at: await realPathOf(files, at), type })),
    );
  }
}

function isWithin(path: string, directory: string): boolean {
  return `${path}/`.startsWith(`${directory}/`);
}
