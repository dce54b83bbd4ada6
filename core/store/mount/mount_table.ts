import { isMemoryFileSystem, isSharedFileSystem } from "../../base/mod.ts";
import { type Files, ifMissing } from "../../ports/mod.ts";

/** One line of `/proc/self/mountinfo` (proc_pid_mountinfo(5)). */
export interface Mount {
  readonly at: string;
  readonly type: string;
  readonly source: string;
  /** The mount options and superblock options, such as `ro`, `nolock` or `local_lock=all`. */
  readonly options: readonly string[];
}

/** Parses a mountinfo text, preserving its order: later mounts hide earlier mounts. */
export function parseMounts(text: string): Mount[] {
  const mounts: Mount[] = [];
  for (const line of text.split("\n")) {
    const [before, after] = line.split(" - ");
    if (after === undefined) continue;
    const [type, source, superOptions = ""] = after.split(" ");
    const fields = before.split(" ");
    const options = [...new Set([...fields[5].split(","), ...superOptions.split(",")])];
    mounts.push({ at: unescape(fields[4]), type, source: unescape(source), options });
  }
  return mounts;
}

/** Returns the mount that contains a path. The path must have no symbolic links. */
export function mountOf(mounts: readonly Mount[], path: string): Mount | undefined {
  const isUnder = ({ at }: Mount) => at === "/" || path === at || path.startsWith(`${at}/`);
  const candidates = mounts.filter(isUnder);
  const longest = Math.max(...candidates.map(({ at }) => at.length));
  return candidates.findLast(({ at }) => at.length === longest);
}

/** Returns this host's mount for a path without symbolic links; `undefined` if the mount table cannot be read. */
export async function mountAt(local: Files, path: string): Promise<Mount | undefined> {
  return mountOf(
    parseMounts(await local.readText("/proc/self/mountinfo").catch(ifMissing(""))),
    path,
  );
}

/** Whether the mounted file system can be shared between machines. */
export function isShared({ type }: Mount): boolean {
  return isSharedFileSystem(type);
}

/** Whether the mounted file system loses its content on reboot. */
export function isInMemory({ type }: Mount): boolean {
  return isMemoryFileSystem(type);
}

/** Whether a mount refuses writes. After an error, ext4 shows `emergency_ro` or `shutdown`, and keeps the flag `rw`. */
export function isReadOnly({ options }: Mount): boolean {
  return ["ro", "emergency_ro", "shutdown"].some((each) => options.includes(each));
}

/** Returns the reason and a fix if a mount's options are unsuitable for cluster state. */
export function unfitOptions(mount: Mount): { why: string; fix: string } | undefined {
  const { options, at } = mount;
  if (isReadOnly(mount)) {
    return { why: `"${at}" is mounted read-only`, fix: "Mount it read-write" };
  }
  if (options.includes("nocto")) {
    return {
      why: `"${at}" is mounted with "nocto": this host would read outdated files`,
      fix: 'Mount it without "nocto"',
    };
  }
  const local = options.find((each) => /^(nolock|local_lock=(all|flock))$/.test(each));
  if (!local) return undefined;
  return {
    why: `"${at}" is mounted with "${local}": locks would not work between hosts`,
    fix: local === "nolock"
      ? 'Mount it with "lock", or with NFS version 4'
      : "Mount it with local_lock=none",
  };
}

/**
 * Reads the NFSv4 lease time from the text of `/proc/self/mountstats` (proc_pid_mountstats(5)). Returns `undefined` for
 * other file systems. After a server restart, writes are blocked for about one lease time.
 *
 *     device server:/export mounted on /mnt/khutulun with fstype nfs4 statvers=1.1
 *     nfsv4: bm0=0xfdffbfff,…,lease_time=90,lease_expired=0
 */
export function leaseSecondsOf({ at }: Pick<Mount, "at">, statistics: string): number | undefined {
  const own = statistics.split(/^device /m).findLast((each) =>
    unescape(/ mounted on (\S+) with fstype nfs4/.exec(each)?.[1] ?? "") === at
  );
  const [, seconds] = /,lease_time=(\d+)/.exec(own ?? "") ?? [];
  return seconds === undefined ? undefined : Number(seconds);
}

/** Decodes the octal escapes of whitespace and backslashes. */
function unescape(text: string): string {
  return text.replaceAll(/\\([0-7]{3})/g, (_all, octal) => String.fromCharCode(parseInt(octal, 8)));
}
