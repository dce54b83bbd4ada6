/** A lab host that runs User-Mode Linux, for scenarios with real NFS. The machine needs no NFS module. */
import { GuestHost } from "./guest_host.ts";

/**
 * Runs `$4…` in the root file system `$1`, because the kernel needs the C library of its own Debian. The host's folder `$2` and the
 * shared folder `$3` appear below `/mnt`.
 */
const chrootScript = `
set -eu
root=$2/root
mount -t overlay root -o "lowerdir=$1" "$root"
mount --rbind /dev "$root/dev"
mount -t proc proc "$root/proc"
mount -t tmpfs tmpfs "$root/tmp"
mount --bind "$2/files" "$root/mnt"
mount --bind "$3" "$root/mnt/shared"
shift 3
exec chroot "$root" env TMPDIR=/tmp "$@"
`;

export class UmlHost extends GuestHost {
  protected override kernelCommand(
    parameters: readonly string[],
    macs: readonly string[],
  ): string[] {
    return [
      ...["unshare", "--mount", "sh", "-c", chrootScript],
      ...["sh", this.context.root, this.folder, this.context.shared],
      ...["linux.uml", "mem=1024M", "ubd0=/mnt/disk.raw", "root=/dev/ubda", "hostfs=/mnt/shared"],
      ...["uml_dir=/tmp", "con=null", "con0=null,fd:1"],
      ...macs.map((mac, index) => `vec${index}:transport=tap,ifname=tap${index},mac=${mac}`),
      ...parameters,
    ];
  }
}
