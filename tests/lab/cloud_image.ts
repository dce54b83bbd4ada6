import { ensureFolder } from "./cache.ts";
import { must } from "./command.ts";
import { labCache } from "./laboratory.ts";
import { aptSources, suites } from "./machine.ts";
import { diesWithLab } from "./root.ts";

/** The `needs:` entry of scenarios whose guests boot a cloud image, by BIOS or UEFI, with cloud-init. */
export const cloudImageNeed = "cloud-image";

const debian = "13";

const packages = [
  ...["linux-image-cloud-amd64", "tiny-initramfs", "systemd", "systemd-sysv", "udev", "dbus"],
  ...["cloud-init", "cloud-guest-utils", "e2fsprogs", "iproute2", "procps", "curl"],
  ...["grub-pc-bin", "grub-efi-amd64-bin", "grub-common", "mtools", "fdisk"],
];

/** Runs in the new root, and builds the first 8 MiB of the disk: GRUB for BIOS and UEFI, and the partition table. */
const setupScript = `
set -eu
systemctl --quiet enable systemd-networkd.service
systemctl --quiet mask apt-daily.timer apt-daily-upgrade.timer e2scrub_reap.service
echo '/dev/vda2 / ext4 defaults 0 0' > /etc/fstab
echo 'datasource_list: [NoCloud]' > /etc/cloud/cloud.cfg.d/lab.cfg
: > /etc/machine-id
kernel=$(ls /lib/modules)
mktirfs -o /boot/initrd -m no -M no --include-modules=virtio_pci,virtio_blk,ext4 "$kernel"
cd /tmp
printf '%s\\n' 'set root=hd0,msdos2' "linux /boot/vmlinuz-$kernel root=/dev/vda2 rw console=ttyS0 quiet" 'initrd /boot/initrd' boot > grub.cfg
grub-mkimage -O i386-pc -p / -c grub.cfg -o core.img biosdisk part_msdos ext2 linux
grub-mkimage -O x86_64-efi -p / -c grub.cfg -o BOOTX64.EFI part_msdos ext2 linux
cat /usr/lib/grub/i386-pc/boot.img core.img > /disk.raw
truncate -s 2G /disk.raw
printf '%s\\n' 1M,7M,ef 8M,,83 | sfdisk --quiet --wipe never /disk.raw
mformat -i /disk.raw@@1M -T 14336 -h 2 -s 32 ::
mmd -i /disk.raw@@1M ::EFI ::EFI/BOOT
mcopy -i /disk.raw@@1M BOOTX64.EFI ::EFI/BOOT
`;

const stepMsMax = 300_000;

/** Copies the image into the shared folder. It is built once from packages, because APT mirrors carry no cloud images. */
export async function stageCloudImage(shared: string): Promise<void> {
  await must(["cp", "--sparse=always", await ensureImage(), `${shared}/cloud.raw`]);
}

async function ensureImage(): Promise<string> {
  return `${await ensureFolder(labCache, [packages, debian, setupScript], makeImage)}/disk.raw`;
}

async function makeImage(path: string): Promise<void> {
  console.error(`building a cloud image in "${path}" (once, about a minute)`);
  const [root, disk] = [`${path}.new/root`, `${path}.new/disk.raw`];
  await Deno.mkdir(`${path}.new`);
  await must([
    ...[...diesWithLab, "mmdebstrap", "--quiet", "--variant=minbase", "--mode=root"],
    ...['--aptopt=Apt::Install-Recommends "false"', `--include=${packages.join(",")}`],
    ...[suites[debian], root],
  ], { timeoutMs: stepMsMax, stdin: await aptSources(debian) });
  await must([...diesWithLab, "chroot", root, "sh", "-c", setupScript]);
  await Deno.rename(`${root}/disk.raw`, disk);
  const place = ["-E", `offset=${8 << 20},nodiscard`, disk, "2040M"];
  await must(["mkfs.ext4", "-q", "-F", "-d", root, ...place], { timeoutMs: stepMsMax });
  await must(["rm", "-rf", "--one-file-system", root]);
  await Deno.rename(`${path}.new`, path);
}
