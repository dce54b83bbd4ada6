import { mapConcurrently } from "../../../base/mod.ts";
import type { Clock, DiskUsage, Files, Gauges, Logger, Usage } from "../../../ports/mod.ts";
import {
  isInMemory,
  isShared,
  type Ledger,
  type Mount,
  mountOf,
  parseMounts,
} from "../../../store/mod.ts";
import type { HostLoad } from "../members/host_load.ts";

/** The measurement interval. Shorter intervals cost more and are noisier. */
const measureEveryMs = 10_000;

/** The delay before the second CPU sample, which gives the first usable value. */
const firstAfterMs = 1_000;

/** The interval for rediscovering disks. Mounts and placements change less often than disk usage. */
const findDisksEveryMs = 5 * 60_000;

/** The maximum number of measured disks. The limit is high, because each service may have a separate disk. */
const disksMax = 100;

const readsMax = 16;

export interface MeasuredDisk extends DiskUsage {
  /** The shortest of the disk's mount points. */
  readonly at: string;
  readonly mountPoints: readonly string[];
}

interface LoadMeterParts {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly gauges: Gauges;
  readonly files: Pick<Files, "readText" | "realPath">;
  readonly ledger: Pick<Ledger, "services" | "of">;
  readonly logger: Logger;
  /** The agent's directories, whose disks are always measured. */
  readonly directories: readonly string[];
}

/**
 * Measures host load for the heartbeat, which must not block. Disks are measured in the background, and network mounts
 * are skipped.
 */
export class LoadMeter {
  /** The latest usage of each disk, or `undefined` before the first measurement. */
  disks: readonly MeasuredDisk[] | undefined;
  #measuredMs = -Infinity;
  #foundMs = -Infinity;
  #processors: Usage | undefined;
  #cpu: number | undefined;
  #memory = 0;
  #disks: readonly string[] = [];
  #disk: number | undefined;
  #isMeasuringDisks = false;
  #hasWarned = false;

  constructor(private readonly parts: LoadMeterParts) {}

  /** Returns the latest load, or `undefined` in the first seconds or if measuring fails. */
  now(): HostLoad | undefined {
    const nowMs = this.parts.clock.monotonicMs();
    const everyMs = this.#cpu === undefined ? firstAfterMs : measureEveryMs;
    if (nowMs - this.#measuredMs >= everyMs) this.#measure(nowMs);
    const [cpu, disk] = [this.#cpu, this.#disk];
    if (cpu === undefined || disk === undefined) return undefined;
    return { cpu, memory: this.#memory, disk };
  }

  #measure(nowMs: number): void {
    this.#measuredMs = nowMs;
    const { gauges } = this.parts;
    try {
      const [before, now] = [this.#processors, gauges.processors()];
      this.#processors = now;
      this.#memory = fractionUsed(gauges.memory());
      this.#cpu = before &&
        fractionUsed({ used: now.used - before.used, total: now.total - before.total });
    } catch (error) {
      this.#cpu = undefined;
      this.#warnOnce(error);
    }
    // Do not start a second measurement while a disk hangs.
    if (this.#isMeasuringDisks) return;
    this.#isMeasuringDisks = true;
    this.#measureDisks(nowMs).catch((error) => this.#warnOnce(error)).finally(() =>
      this.#isMeasuringDisks = false
    );
  }

  /** Logs only the first measurement failure. */
  #warnOnce(error: unknown): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    this.parts.logger.log("warning", "Cannot measure this host's load", {
      error: String(error),
    });
  }

  async #measureDisks(nowMs: number): Promise<void> {
    if (nowMs - this.#foundMs >= findDisksEveryMs) {
      this.#disks = await this.#findDisks();
      this.#foundMs = nowMs;
    }
    const uses = await Promise.all(this.#disks.map((at) =>
      // The disk may have been unmounted.
      this.parts.gauges.disk(at).then((usage) => [{ ...usage, at }], () => [])
    ));
    this.disks = distinctDisks(uses.flat());
    this.#disk = Math.max(0, ...this.disks.map(fractionUsed));
  }

  async #findDisks(): Promise<string[]> {
    const { directories, files } = this.parts;
    const mounts = parseMounts(await files.readText("/proc/self/mountinfo"));
    const real = await Promise.all(
      directories.map((each) => files.realPath(each).catch(() => each)),
    );
    return localDisks(mounts, [...real, ...await this.#directoriesOfServices()])
      .slice(0, disksMax);
  }

  async #directoriesOfServices(): Promise<string[]> {
    const { ledger } = this.parts;
    const items = await mapConcurrently(await ledger.services(), readsMax, (ref) => ledger.of(ref));
    const resources = items.flatMap((each) => [...each.values()].flat());
    return directoryPrefixes.flatMap((prefix) =>
      resources.filter((each) => each.startsWith(prefix)).map((each) => each.slice(prefix.length))
    );
  }
}

/** The prefixes of the directories in the ledger. */
export const directoryPrefixes: readonly string[] = ["directory:", "other:kept-directory:"];

/** Merges bind mounts, subvolumes and overlays of one disk. They have different devices, but the same size and usage. */
function distinctDisks(mounts: readonly Omit<MeasuredDisk, "mountPoints">[]): MeasuredDisk[] {
  const disks: (MeasuredDisk & { mountPoints: string[] })[] = [];
  for (const mount of mounts.toSorted((a, b) => a.at.length - b.at.length)) {
    const same = disks.find((each) => isAlike(each, mount) && isAlike(each.inodes, mount.inodes));
    if (same) same.mountPoints.push(mount.at);
    else disks.push({ ...mount, mountPoints: [mount.at] });
  }
  return disks;
}

/** Allows for the writes between two measurements. */
function isAlike(a: Usage = { used: 0, total: 0 }, b: Usage = { used: 0, total: 0 }): boolean {
  return Math.abs(a.total - b.total) + Math.abs(a.used - b.used) <= a.total / 10_000;
}

/**
 * Returns the local mount points that contain the directories. Skips mounts below a network mount, because accessing
 * them could hang.
 */
export function localDisks(mounts: readonly Mount[], directories: readonly string[]): string[] {
  const isLocal = (mount: Mount) =>
    !isShared(mount) && !mount.type.startsWith("fuse") && mount.type !== "autofs";
  const leadsTo = (each: Mount, { at }: Mount) =>
    each.at === "/" ? at === "/" : `${at}/`.startsWith(`${each.at}/`);
  const isReached = (mount: Mount) =>
    mounts.every((each) => isLocal(each) || !leadsTo(each, mount));
  const used = new Set(directories.flatMap((each) => mountOf(mounts, each) ?? []));
  const local = [...used].filter((each) => isReached(each) && !each.options.includes("ro"));
  const persistent = local.filter((each) => !isInMemory(each));
  return [...new Set((persistent.length > 0 ? persistent : local).map(({ at }) => at))];
}

function fractionUsed({ used, total }: Usage): number {
  return total > 0 ? Math.min(Math.max(used / total, 0), 1) : 0;
}
