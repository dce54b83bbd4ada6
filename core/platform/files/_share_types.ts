/** Detects the shared file systems that need special handling. */

type ShareType = "nfs" | "gluster";

/** A device number can be reused by a later mount, so its type is looked up again after this long. */
const deviceCacheMs = 60_000;

const devices = new Map<number, { readonly type?: ShareType; readonly untilMs: number }>();

/** Returns the type of the mount with a device number of stat(2). */
export function shareTypeOf(device: number): ShareType | undefined {
  const known = devices.get(device);
  if (known && known.untilMs > performance.now()) return known.type;
  const type = shareTypeIn(readMounts(), device);
  devices.set(device, { type, untilMs: performance.now() + deviceCacheMs });
  return type;
}

/** Whether the directory of a path is on NFS; false if the directory does not exist. */
export function isOnNfs(path: string): boolean {
  try {
    return shareTypeOf(Deno.statSync(path.slice(0, path.lastIndexOf("/") + 1)).dev) === "nfs";
  } catch {
    return false;
  }
}

/** Looks a device number up in the text of `/proc/PID/mountinfo`. */
export function shareTypeIn(mounts: string, device: number): ShareType | undefined {
  // A file system without a disk has the major number 0, and a minor number of 20 bits.
  const [major, high] = [device >>> 8 & 0xfff, device >>> 20];
  const number = `${major}:${high * 0x100 + (device & 0xff)}`;
  const type = new RegExp(`^\\d+ \\d+ ${number} .* - (\\S+) `, "m").exec(mounts)?.[1];
  if (type === "nfs" || type === "nfs4") return "nfs";
  return type === "fuse.glusterfs" ? "gluster" : undefined;
}

function readMounts(): string {
  try {
    return Deno.readTextFileSync("/proc/self/mountinfo");
  } catch {
    return "";
  }
}
