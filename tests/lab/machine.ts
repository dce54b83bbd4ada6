import { run } from "./command.ts";

/** The commands that the lab needs, each with the Debian package that provides it. */
const commands: Readonly<Record<string, string>> = {
  "systemd-nspawn": "systemd-container",
  "mmdebstrap": "mmdebstrap",
  "ip": "iproute2",
  "nft": "nftables",
  "mkfs.ext4": "e2fsprogs",
  "losetup": "mount",
  "nsenter": "util-linux",
  "setpriv": "util-linux",
};

/** The capabilities needed to create hosts, with their bit positions in `CapEff`. */
const capabilities = { CAP_NET_ADMIN: 12n, CAP_SYS_ADMIN: 21n, CAP_MKNOD: 27n };

/** The mount point of the cgroup v2 hierarchy, which is a subdirectory on a hybrid machine. */
export const cgroupRoot = isDirectory("/sys/fs/cgroup/unified")
  ? "/sys/fs/cgroup/unified"
  : "/sys/fs/cgroup";

/** The named cgroup v1 hierarchy of a hybrid machine. Each host's systemd needs its own group there too. */
export const cgroupRootV1 = cgroupRoot === "/sys/fs/cgroup/unified" &&
    isDirectory("/sys/fs/cgroup/systemd")
  ? "/sys/fs/cgroup/systemd"
  : undefined;

/** The Debian versions that hosts can run, with their suite names. */
export const suites = { "12": "bookworm", "13": "trixie" } as const;

export type Debian = keyof typeof suites;

/** The supported Debian versions, oldest first. */
export const debians = Object.keys(suites) as readonly Debian[];

/** The newest version, because every scenario supports it. */
export const defaultDebian: Debian = "13";

const aptSourceFiles = ["/etc/apt/sources.list.d/debian.sources", "/etc/apt/sources.list"];

/**
 * Returns the machine's APT sources, rewritten for the given Debian version, because a mirror carries all versions. The
 * result is in one-line or deb822 format; mmdebstrap reads both.
 */
export async function aptSources(debian: Debian): Promise<string | undefined> {
  const known = new RegExp(`\\b(${Object.values(suites).join("|")})\\b`, "g");
  for (const file of aptSourceFiles) {
    const text = await Deno.readTextFile(file).catch(() => "");
    if (text.match(known)) return text.replaceAll(known, suites[debian]);
  }
  return undefined;
}

/** Returns the reason why this machine cannot boot hosts, or `undefined` if it can. */
export async function whyNoLab(): Promise<string | undefined> {
  if (Deno.build.os !== "linux") return "the lab needs Linux";
  if (Deno.uid() !== 0) return "the lab needs root";
  const lacking = [];
  for (const [command, pack] of Object.entries(commands)) {
    if (!await isInPath(command)) lacking.push(pack);
  }
  if (lacking.length > 0) {
    return `the lab needs Debian packages: apt-get install ${[...new Set(lacking)].join(" ")}`;
  }
  const status = await Deno.readTextFile("/proc/self/status");
  const effective = BigInt(`0x${status.match(/^CapEff:\s*(\w+)/m)?.[1] ?? "0"}`);
  for (const [name, bit] of Object.entries(capabilities)) {
    if (!(effective >> bit & 1n)) return `the lab needs the capability ${name}`;
  }
  if (!isFile("/dev/loop-control")) return "the lab needs loop devices (/dev/loop-control)";
  if (!await aptSources("12")) {
    const names = Object.values(suites).join(" or ");
    return `the lab needs sources of Debian ${names} (${aptSourceFiles.join(" or ")})`;
  }
  return await whyNoCgroup();
}

/** Returns the reason why hosts cannot create network interfaces of this type, or `undefined` if they can. */
export async function whyNoInterface(kind: string): Promise<string | undefined> {
  const adding = ["ip", "link", "add", "type", kind, "id", "1", "dstport", "4789"];
  const { exit } = await run(["unshare", "--net", ...adding]);
  if (exit === 0) return undefined;
  return `The kernel cannot create network interfaces of type ${kind}. Run "modprobe ${kind}", or use a kernel that has this module`;
}

async function whyNoCgroup(): Promise<string | undefined> {
  const path = `${cgroupRoot}/khutulun-lab-probe-${Deno.pid}`;
  try {
    await Deno.mkdir(path);
  } catch (error) {
    return `the lab needs a writable cgroup v2 hierarchy (${message(error)})`;
  }
  const canKill = isFile(`${path}/cgroup.kill`);
  await Deno.remove(path);
  return canKill ? undefined : "the lab needs Linux 5.14 or newer (cgroup.kill)";
}

async function isInPath(command: string): Promise<boolean> {
  return (await run(["sh", "-c", `command -v ${command}`])).exit === 0;
}

function message(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

function isDirectory(path: string): boolean {
  try {
    return Deno.statSync(path).isDirectory;
  } catch {
    return false;
  }
}

function isFile(path: string): boolean {
  try {
    return !Deno.statSync(path).isDirectory;
  } catch {
    return false;
  }
}
