/** The disk image of hosts that run User-Mode Linux. */
import { ensureFolder } from "./cache.ts";
import { must } from "./command.ts";
import { guestUnitsScript } from "./guest_units.ts";
import { diesWithLab } from "./root.ts";

/** The kernel, NFS, and the server of the lab's shell. */
export const umlPackages: readonly string[] = [
  ...["user-mode-linux", "kmod", "nfs-common", "nfs-kernel-server", "socat", "e2fsprogs"],
];

const setupScript = `${guestUnitsScript("vec", "-t hostfs hostfs")}
systemctl --quiet disable nfs-server nfs-blkmap
mkdir -p /lib/modules
for path in /usr/lib/uml/modules/*; do cp -a "$path" /lib/modules/; depmod "\${path##*/}"; done
`;

const buildScript = `
set -eu
mkdir -p "$1/files" "$1/work" "$1/root"
mount -t overlay image -o "lowerdir=$2,upperdir=$1/files,workdir=$1/work" "$1/root"
chroot "$1/root" sh -euc "$3"
truncate -s 3G "$1/disk.raw"
mkfs.ext4 -q -d "$1/root" "$1/disk.raw"
umount "$1/root"
rm -rf "$1/files" "$1/work" "$1/root"
`;

/** Returns the path of the image for a root file system with `umlPackages`, and builds the image if it is not cached. */
export async function ensureUmlImage(cache: string, root: string): Promise<string> {
  const folder = await ensureFolder(cache, [root, setupScript, buildScript], async (path) => {
    const argv = [...diesWithLab, "sh", "-c", buildScript, "sh", `${path}.new`, root, setupScript];
    await must(argv, { timeoutMs: 300_000 });
    await Deno.rename(`${path}.new`, path);
  });
  return `${folder}/disk.raw`;
}
