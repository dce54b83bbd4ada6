import { ensureFolder } from "./cache.ts";
import { must } from "./command.ts";
import { aptSources, type Debian, suites } from "./machine.ts";

/**
 * The packages of a bare Debian host: systemd, D-Bus and common diagnostic tools. Neither Khutulun nor network
 * configuration is included.
 */
const packages = [
  ...["systemd", "systemd-sysv", "dbus", "dbus-user-session", "libpam-systemd", "polkitd"],
  ...["iproute2", "iputils-ping", "procps", "curl", "netcat-openbsd", "python3", "nftables"],
  // A FUSE file system can be frozen, to imitate a hung file server.
  ...["fuse3", "bindfs"],
];

/**
 * Command prefix that runs a command in its own mount and pid namespaces, with a parent-death signal. The command's
 * processes and mounts therefore disappear with the lab, even after SIGKILL.
 */
export const diesWithLab = [
  ...["setpriv", "--pdeathsig", "KILL"],
  ...["unshare", "--mount", "--pid", "--mount-proc", "--fork", "--kill-child=KILL"],
];

/** Units that would wait for a network, time server or mirror, which lab hosts do not have. */
const masked = [
  ...["systemd-networkd.service", "systemd-networkd-wait-online.service"],
  ...["systemd-timesyncd.service", "e2scrub_reap.service", "apt-daily.timer"],
  ...["apt-daily-upgrade.timer"],
];

/** Runs in the new root: creates a user with linger and a user without, and masks units. */
const setupScript = `
set -eu
useradd -m -s /bin/bash -u 1000 -p '*' alice
useradd -m -s /bin/bash -u 1001 -p '*' bob
mkdir -p /var/lib/systemd/linger
touch /var/lib/systemd/linger/alice
rm -f /etc/resolv.conf; : > /etc/resolv.conf
for unit in ${masked.join(" ")}; do ln -sf /dev/null /etc/systemd/system/$unit; done
`;

/** The additional packages and the setup script that accompany a package in a scenario's `packages:` line. */
interface PackageSetup {
  readonly packages: readonly string[];
  /** Further packages for one Debian version only. */
  readonly packagesOn?: Readonly<Partial<Record<Debian, readonly string[]>>>;
  readonly setupScript: string;
}

/**
 * Podman with its runtime for rootful and rootless containers, busybox to build images from (`tests/lab/files/image`),
 * and a registry that any host can serve (`tests/lab/files/registry`). External registries are blocked. The pids limit
 * is disabled because the hosts' control groups may not support it.
 */
const podman: PackageSetup = {
  packages: [
    ...["netavark", "aardvark-dns", "iptables", "runc", "catatonit"],
    ...["uidmap", "slirp4netns", "passt", "busybox-static", "docker-registry"],
  ],
  setupScript: `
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
 * libvirt with QEMU, systemd-nspawn and distrobox. Guests are built from the host's own files (`tests/lab/files/guest`)
 * and do not need Debian's initramfs. libvirt's namespaces and control groups are disabled because a lab host cannot
 * create them.
 */
const libvirt: PackageSetup = {
  packages: [
    ...["libvirt-clients", "qemu-system-x86", "qemu-utils", "genisoimage", "ovmf"],
    ...["linux-image-cloud-amd64", "tiny-initramfs", "kmod", "xz-utils"],
    ...["systemd-container", "distrobox", "sudo"],
  ],
  packagesOn: { "13": ["virtiofsd"] },
  setupScript: `
mkdir -p /var/lib/khutulun /var/lib/machines
printf '%s\\n' 'namespaces = []' 'cgroup_controllers = []' 'max_core = 0' >> /etc/libvirt/qemu.conf
rm -f /etc/libvirt/qemu/networks/autostart/default.xml
`,
};

/** Scenarios run their own server, so the package's server would only slow down each boot. */
const postgresql: PackageSetup = {
  packages: [],
  setupScript: "echo manual | tee /etc/postgresql/*/main/start.conf\n",
};

const packageSetups: Readonly<Record<string, PackageSetup>> = {
  podman,
  postgresql,
  "libvirt-daemon-system": libvirt,
};

const installMsMax = 15 * 60_000;

export interface RootSpec {
  readonly debian: Debian;
  /** Packages in addition to the base packages. */
  readonly packages: readonly string[];
}

/**
 * Returns the hosts' root file system as an overlayfs `lowerdir` (`FOLDER` or `FOLDER:FOLDER`), and builds it if it is
 * not cached. Additional packages form a layer over the base packages. Each folder's name contains a digest of its
 * recipe, so changing the recipe builds a new folder.
 */
export async function ensureRoot(
  cache: string,
  log: (line: string) => void,
  spec: RootSpec = { debian: "12", packages: [] },
): Promise<string> {
  const { debian } = spec;
  const what = `the root file system of Debian ${debian} hosts`;
  const base = await ensureFolder(cache, [packages, suites[debian], setupScript], async (path) => {
    log(`building ${what} in "${path}" (once, about a minute)`);
    await makeRoot(`${path}.new`, debian);
    await Deno.rename(`${path}.new`, path);
  });
  if (spec.packages.length === 0) return base;
  const setups = spec.packages.flatMap((name) => packageSetups[name] ?? []);
  const added = [
    ...spec.packages,
    ...setups.flatMap((each) => [...each.packages, ...each.packagesOn?.[debian] ?? []]),
  ];
  const script = setups.map((each) => each.setupScript).join("");
  const layer = await ensureFolder(
    cache,
    [base.slice(cache.length), added, script],
    async (path) => {
      log(`adding ${spec.packages.join(" and ")} to ${what} in "${path}" (once)`);
      await makeLayer(`${path}.new`, { debian, base, packages: added, setupScript: script });
      await Deno.rename(`${path}.new/files`, path);
      await Deno.remove(`${path}.new`, { recursive: true });
    },
  );
  return `${layer}:${base}`;
}

/** Builds a root file system at `path`, which must not exist. */
async function makeRoot(path: string, debian: Debian): Promise<void> {
  await must([
    ...diesWithLab,
    ...["mmdebstrap", "--quiet", "--variant=minbase", "--mode=root"],
    ...['--aptopt=Apt::Install-Recommends "false"', `--include=${packages.join(",")}`],
    ...[suites[debian], path],
  ], { timeoutMs: installMsMax, stdin: await aptSources(debian) });
  await must([...diesWithLab, "chroot", path, "sh", "-c", setupScript]);
}

interface Layer {
  readonly debian: Debian;
  /** The root file system below this layer. */
  readonly base: string;
  readonly packages: readonly string[];
  readonly setupScript: string;
}

/** Installs packages into an overlay of `base`, which stays unchanged. The added files end up in `path/files`. */
async function makeLayer(path: string, { debian, base, ...added }: Layer): Promise<void> {
  // Empty /dev first, because mmdebstrap creates the device nodes itself and fails if they exist.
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
    ...[...diesWithLab, "sh", "-c", script, "sh"],
    ...[path, base, added.packages.join(","), suites[debian], added.setupScript],
  ], { timeoutMs: installMsMax, stdin: await aptSources(debian) });
}
