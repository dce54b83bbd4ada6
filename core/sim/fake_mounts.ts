import type { Clock } from "../ports/mod.ts";
import { type LoadedUnit, uptimeMs } from "./fake_units.ts";
import type { MemoryDisk } from "./memory_disk.ts";
import { splitPaths } from "./unit_values.ts";

const mountinfo = "/proc/self/mountinfo";
const hiddenFolder = "/below-mounts";

/** The mount units of a service manager. */
export class FakeMounts {
  readonly #clock: Clock;
  /** Mounts by unit name. `sinceMs` is the time of mounting, or `undefined` while unmounted. */
  readonly #mounts = new Map<string, { readonly path: string; readonly sinceMs?: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  set(path: string, isMounted: boolean): void {
    const sinceMs = isMounted ? uptimeMs(this.#clock) : undefined;
    this.#mounts.set(mountUnitOf(path), { path, sinceMs });
  }

  /** Returns the mount units that a unit requires (`RequiresMountsFor=`). */
  requiredBy({ file }: LoadedUnit): string[] {
    const paths = (file.unit.get("RequiresMountsFor") ?? []).flatMap(splitPaths);
    return [...this.#mounts].flatMap(([name, { path }]) =>
      paths.some((each) => `${each}/`.startsWith(`${path}/`)) ? [name] : []
    );
  }

  /** Adds a mount unit to the mount table (proc_pid_mountinfo(5)), or removes it. */
  show({ file: { mount } }: LoadedUnit, disk: MemoryDisk, isMounted: boolean): void {
    const [where, what, type] = ["Where", "What", "Type"].map((key) => mount.get(key)?.at(-1));
    disk.makeDirectory(where!, 0o755, true);
    if (type === "tmpfs") replaceDirectory(disk, where!, isMounted);
    const known = disk.find(mountinfo);
    const text = known?.kind === "file" ? new TextDecoder().decode(known.bytes) : "";
    const at = where!.replaceAll(
      /[ \t\n\\]/g,
      (each) => `\\${each.charCodeAt(0).toString(8).padStart(3, "0")}`,
    );
    const others = text.split("\n").filter((line) => line !== "" && line.split(" ")[4] !== at);
    const own = isMounted ? [`40 20 0:40 / ${at} rw - ${type} ${what} rw`] : [];
    disk.removeAll(mountinfo);
    disk.makeDirectory("/proc/self", 0o555, true);
    const lines = [...others, ...own].map((line) => `${line}\n`);
    disk.writeNew(mountinfo, new TextEncoder().encode(lines.join("")), 0o444);
  }

  /** Returns the properties of a mount unit, as `systemctl show` prints them. */
  propertiesOf(name: string): Record<string, string> | undefined {
    const mount = this.#mounts.get(name);
    return mount && {
      Id: name,
      LoadState: "loaded",
      ActiveState: mount.sinceMs === undefined ? "inactive" : "active",
      ActiveEnterTimestampMonotonic: String((mount.sinceMs ?? 0) * 1_000),
    };
  }
}

/** A tmpfs starts empty, and hides the directory at its mount point until it is unmounted. */
function replaceDirectory(disk: MemoryDisk, path: string, isMounted: boolean): void {
  const hidden = `${hiddenFolder}/${mountUnitOf(path)}`;
  const isHidden = disk.find(hidden) !== undefined;
  if (isHidden) disk.removeAll(path);
  if (isMounted) {
    disk.makeDirectory(hiddenFolder, 0o700, true);
    if (!isHidden) disk.rename(path, hidden);
    disk.makeDirectory(path, 0o755, false);
  } else if (isHidden) disk.rename(hidden, path);
}

/** Returns the unit name for a mount point: `/srv/a-b` becomes `srv-a\x2db.mount`. */
export function mountUnitOf(path: string): string {
  const escaped = path.slice(1).replaceAll(
    /[^a-zA-Z0-9:_./]/g,
    (each) => `\\x${each.charCodeAt(0).toString(16).padStart(2, "0")}`,
  );
  return `${escaped.replaceAll("/", "-")}.mount`;
}
