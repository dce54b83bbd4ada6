/** The disk image, kernel and initial RAM disk of hosts that QEMU emulates. */
import { ensureFolder } from "./cache.ts";
import { must } from "./command.ts";
import { guestUnitsScript } from "./guest_units.ts";
import { aptSources, suites } from "./machine.ts";
import { diesWithLab } from "./root.ts";
import type { Kernels } from "./transcript.ts";

export type QemuKernel = Exclude<Kernels, "own">;

const bootPackages = ["tiny-initramfs", "busybox-static", "kmod", "socat"];

/** Both security modules are in one root file system, because a kernel parameter selects the module. */
const securityPackages = [
  ...["linux-image-cloud-amd64", ...bootPackages],
  ...["apparmor", "selinux-policy-default", "policycoreutils", "selinux-utils"],
];

/** The packages that the lab's root file system needs. An aarch64 host has its own root file system. */
export const qemuPackages: Readonly<Record<QemuKernel, readonly string[]>> = {
  apparmor: securityPackages,
  selinux: securityPackages,
  aarch64: [],
};

const armPackages = [
  ...["?essential", "linux-image-cloud-arm64", ...bootPackages],
  ...["systemd", "systemd-sysv", "dbus", "iproute2", "procps", "mawk", "mount"],
];

/** The packages are only unpacked, because their scripts would need an emulator. systemd adds its users at boot. */
const armRootScript = `
mmdebstrap --quiet --variant=extract --mode=root --architectures=arm64 '--aptopt=Apt::Install-Recommends "false"' \\
  ${armPackages.map((each) => `'--include=${each}'`).join(" ")} ${suites[13]} root
for name in passwd group; do cp root/usr/share/base-passwd/$name.master root/etc/$name; done
mkdir -p root/usr/local/bin
ln -s mawk root/usr/bin/awk
ln -sf /run root/var/run
`;

const nativeRootScript = `
mkdir files work root
mount -t overlay image -o "lowerdir=$2,upperdir=files,workdir=work" root
`;

/** With Debian's policy, podman cannot run any container, so podman's own domains are exempt. RHEL leaves them unconfined. */
const labelScript = `
echo '(typepermissive podman_t) (typepermissive podman_conmon_t) (typepermissive iptables_t)' > root/root/runtime.cil
chroot root semodule --noreload --install /root/runtime.cil
chroot root setfiles -F -m /etc/selinux/default/contexts/files/file_contexts /
`;

const imageScript = `
version=$(ls root/usr/lib/modules)
cp root/boot/vmlinuz-$version kernel
mkdir -p ram/modules ram/dev ram/root
cp root/usr/bin/busybox ram/
modprobe -d root -S $version -a --show-depends virtio_pci virtio_blk virtio_net virtio_rng ext4 |
  awk '$1 == "insmod" && !seen[$2]++ { print 100 + NR, $2 }' |
  while read -r number path; do xz -dcf "$path" > ram/modules/$number.ko; done
cat > ram/init <<'END'
#!/busybox sh
for each in /modules/*; do /busybox insmod $each; done
/busybox mount -t devtmpfs dev /dev
/busybox mount -t ext4 /dev/vda /root
exec /busybox switch_root /root /sbin/init
END
chmod +x ram/init
(cd ram && find . | cpio --quiet -o -H newc) > initrd
truncate -s 4G disk.raw
mkfs.ext4 -q -d root disk.raw
! mountpoint -q root || umount root
rm -rf files work root ram
`;

/** Returns the path of the disk image, and builds it if it is not cached. `kernel` and `initrd` are in the same folder. */
export async function ensureQemuImage(
  cache: string,
  root: string,
  kernel: QemuKernel,
): Promise<string> {
  const script = [
    'mkdir "$1"; cd "$1"',
    kernel === "aarch64" ? armRootScript : nativeRootScript,
    `(cd root ${guestUnitsScript("eth", "/dev/vdb")})`,
    'depmod -b root "$(ls root/usr/lib/modules)"',
    kernel === "selinux" ? labelScript : "",
    imageScript,
  ].join("\n");
  const folder = await ensureFolder(cache, [root, script], async (path) => {
    const argv = [...diesWithLab, "sh", "-euc", script, "sh", `${path}.new`, root];
    await must(argv, { timeoutMs: 600_000, stdin: await aptSources("13") });
    await Deno.rename(`${path}.new`, path);
  });
  return `${folder}/disk.raw`;
}
