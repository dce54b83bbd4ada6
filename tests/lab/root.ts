import { must, run } from "./command.ts";
import { aptSources, type Debian, suites } from "./machine.ts";

/** What a bare Debian host has: systemd with its buses, and what a sysadmin looks with. Nothing of ours, and no network. */
const packages = [
  ...["systemd", "systemd-sysv", "dbus", "dbus-user-session", "libpam-systemd", "polkitd"],
  ...["iproute2", "iputils-ping", "procps", "curl", "netcat-openbsd", "python3", "nftables"],
  // A file system that can be frozen, as one of a server that hangs.
  ...["fuse3", "bindfs"],
];

/**
 * Runs a command so that it and all that it has started and mounted are gone when we are, however we end: in namespaces
 * of its own, the first process of which is killed with us.
 */
export const tied = [
  ...["setpriv", "--pdeathsig", "KILL"],
  ...["unshare", "--mount", "--pid", "--mount-proc", "--fork", "--kill-child=KILL"],
];

/** Units that would wait for a network, a clock or a mirror that no host of the lab has. */
const masked = [
  ...["systemd-networkd.service", "systemd-networkd-wait-online.service"],
  ...["systemd-timesyncd.service", "e2scrub_reap.service", "apt-daily.timer"],
  ...["apt-daily-upgrade.timer"],
];

/** Made in the new root: a user who lingers, one who does not, and masks. */
const arrange = `
set -eu
useradd -m -s /bin/bash -u 1000 -p '*' alice
useradd -m -s /bin/bash -u 1001 -p '*' bob
mkdir -p /var/lib/systemd/linger
touch /var/lib/systemd/linger/alice
rm -f /etc/resolv.conf; : > /etc/resolv.conf
for unit in ${masked.join(" ")}; do ln -sf /dev/null /etc/systemd/system/$unit; done
`;

/** What else hosts have where they have a package, and what is then changed in their root file system. */
interface Company {
  readonly packages: readonly string[];
  /** Those that one version of Debian has besides. */
  readonly packagesOn?: Readonly<Partial<Record<Debian, readonly string[]>>>;
  readonly arrange: string;
}

/**
 * Podman with what it runs containers with, as root and as a user; busybox, which images are made from
 * (`tests/lab/files/image`); and a registry (`tests/lab/files/registry`), which each host may serve to all. Nobody else's
 * registry is asked for an image. What a kernel without limits for hosts lacks is not asked for either.
 */
const podman: Company = {
  packages: [
    ...["netavark", "aardvark-dns", "iptables", "runc", "catatonit"],
    ...["uidmap", "slirp4netns", "passt", "busybox-static", "docker-registry"],
  ],
  arrange: `
mkdir -p /var/lib/containers
systemctl --quiet disable docker-registry.service
ln -sf /dev/null /etc/systemd/system/podman-auto-update.service
ln -sf /dev/null /etc/systemd/system/podman-auto-update.timer
rm -f /etc/containers/registries.conf.d/shortnames.conf
cat > /etc/containers/registries.conf <<END
unqualified-search-registries = []
$(for host in h1 h2 h3; do printf '[[registry]]\nlocation = "%s:5000"\ninsecure = true\n' $host; done)
$(for end in io com org net dev aws; do printf '[[registry]]\nprefix = "*.%s"\nblocked = true\n' $end; done)
END
cat > /etc/containers/containers.conf <<END
[containers]
pids_limit = 0
[engine]
runtime = "runc"
END
cat > /etc/containers/storage.conf <<END
[storage]
driver = "overlay"
runroot = "/run/containers/storage"
graphroot = "/var/lib/containers/storage"
END
`,
};

/**
 * libvirt with QEMU, and the other kinds of machines. Guests are made of the host's own files (`tests/lab/files/guest`), and need
 * no initramfs of Debian's. A host of the lab can neither make namespaces with devices nor move what it starts to control groups.
 */
const libvirt: Company = {
  packages: [
    ...["libvirt-clients", "qemu-system-x86", "qemu-utils", "genisoimage", "ovmf"],
    ...["linux-image-cloud-amd64", "tiny-initramfs", "kmod", "xz-utils"],
    ...["systemd-container", "distrobox", "sudo"],
  ],
  packagesOn: { "13": ["virtiofsd"] },
  arrange: `
mkdir -p /var/lib/khutulun /var/lib/machines
printf '%s\\n' 'namespaces = []' 'cgroup_controllers = []' 'max_core = 0' >> /etc/libvirt/qemu.conf
rm -f /etc/libvirt/qemu/networks/autostart/default.xml
`,
};

/** Scenarios run their own server, so the package's server would only slow down each boot. */
const postgresql: Company = {
  packages: [],
  arrange: "echo manual | tee /etc/postgresql/*/main/start.conf\n",
};

const companies: Readonly<Record<string, Company>> = {
  podman,
  postgresql,
  "libvirt-daemon-system": libvirt,
};

/** What nobody asked for in this time is removed. */
const unusedMsMax = 24 * 3_600_000;

const installMsMax = 15 * 60_000;

/** What the root file system of hosts is made of. */
export interface RootWish {
  readonly debian: Debian;
  /** Packages besides the usual ones. */
  readonly packages: readonly string[];
}

/**
 * Returns the root file system that hosts have below their own files, as overlayfs takes it (`FOLDER` or
 * `FOLDER:FOLDER`), and makes it where it is missing. Further packages are a layer over that of the usual ones. The name
 * of a folder has the digest of all that decides its content, so that a change of this file makes a new one.
 */
export async function ensureRoot(
  cache: string,
  say: (line: string) => void,
  wish: RootWish = { debian: "12", packages: [] },
): Promise<string> {
  const { debian } = wish;
  using _lock = await lockRoots(cache, debian);
  const what = `the root file system of Debian ${debian} hosts`;
  const base = await ensureFolder(cache, [packages, suites[debian], arrange], async (path) => {
    say(`making ${what} in "${path}" (once, about a minute)`);
    await makeRoot(`${path}.new`, debian);
    await Deno.rename(`${path}.new`, path);
  });
  if (wish.packages.length === 0) return base;
  const company = wish.packages.flatMap((name) => companies[name] ?? []);
  const added = [
    ...wish.packages,
    ...company.flatMap((each) => [...each.packages, ...each.packagesOn?.[debian] ?? []]),
  ];
  const script = company.map((each) => each.arrange).join("");
  const layer = await ensureFolder(
    cache,
    [base.slice(cache.length), added, script],
    async (path) => {
      say(`adding ${wish.packages.join(" and ")} to ${what} in "${path}" (once)`);
      await makeLayer(`${path}.new`, { debian, base, packages: added, arrange: script });
      await Deno.rename(`${path}.new/files`, path);
      await Deno.remove(`${path}.new`, { recursive: true });
    },
  );
  return `${layer}:${base}`;
}

/** Waits until no other run makes or removes a root file system of this version. */
export async function lockRoots(cache: string, debian: string): Promise<Disposable> {
  await Deno.mkdir(cache, { recursive: true });
  const file = await Deno.open(`${cache}/root-${debian}.lock`, { create: true, write: true });
  await file.lock(true);
  return file;
}

/** Returns the folder of a recipe, which is made where it is missing. */
export async function ensureFolder(
  cache: string,
  recipe: readonly unknown[],
  make: (path: string) => Promise<void>,
): Promise<string> {
  const text = new TextEncoder().encode(JSON.stringify(recipe));
  const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", text));
  const path = `${cache}/root-${digest.slice(0, 6).toHex()}`;
  if (!await exists(path)) {
    await Deno.remove(`${path}.new`, { recursive: true }).catch(() => {});
    await make(path);
  }
  await Deno.utime(path, new Date(), new Date());
  return path;
}

/** Makes a root file system in a folder that is not there yet. */
async function makeRoot(path: string, debian: Debian): Promise<void> {
  await must([
    ...tied,
    ...["mmdebstrap", "--quiet", "--variant=minbase", "--mode=root"],
    ...['--aptopt=Apt::Install-Recommends "false"', `--include=${packages.join(",")}`],
    ...[suites[debian], path],
  ], { timeoutMs: installMsMax, stdin: await aptSources(debian) });
  await must([...tied, "chroot", path, "sh", "-c", arrange]);
}

interface Layer {
  readonly debian: Debian;
  /** The root file system below it. */
  readonly base: string;
  readonly packages: readonly string[];
  readonly arrange: string;
}

/** Installs packages over a root file system, which stays as it is: `files` in the folder has what they add. */
async function makeLayer(path: string, { debian, base, ...added }: Layer): Promise<void> {
  // mmdebstrap makes the device nodes itself, and refuses those that are there.
  const script = `
set -eu
mkdir -p "$1/files" "$1/work" "$1/root"
mount -t overlay layer -o "lowerdir=$2,upperdir=$1/files,workdir=$1/work" "$1/root"
rm -rf "$1"/root/dev/*
mmdebstrap --quiet --variant=custom --mode=root --skip=check/empty \
  '--aptopt=Apt::Install-Recommends "false"' "--include=$3" "$4" "$1/root"
chroot "$1/root" sh -euc "$5"
`;
  await must([
    ...[...tied, "sh", "-c", script, "sh"],
    ...[path, base, added.packages.join(","), suites[debian], added.arrange],
  ], { timeoutMs: installMsMax, stdin: await aptSources(debian) });
}

/**
 * Removes root file systems, and executables of released versions, that nobody uses any more. It waits for those that are being
 * made: until they are done they have the date of a package that was unpacked in them.
 */
export async function pruneRoots(cache: string): Promise<void> {
  using locks = new DisposableStack();
  for (const debian of Object.keys(suites)) locks.use(await lockRoots(cache, debian));
  const mounts = await Deno.readTextFile("/proc/self/mountinfo");
  for (const { name } of [...Deno.readDirSync(cache)]) {
    const path = `${cache}/${name}`;
    if (!/^(root|released)-\w+(\.new)?$/.test(name) || mounts.includes(path)) continue;
    const { mtime } = await Deno.stat(path);
    if (Date.now() - (mtime?.getTime() ?? 0) < unusedMsMax) continue;
    await run(["rm", "-rf", "--one-file-system", path], { timeoutMs: 120_000 });
  }
}

async function exists(path: string): Promise<boolean> {
  return await Deno.stat(path).then(() => true, () => false);
}
