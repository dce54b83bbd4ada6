/** The disk image of hosts that run User-Mode Linux. */
import { must } from "./command.ts";
import { diesWithLab, ensureFolder, lockRoots } from "./root.ts";

/** The kernel, NFS, and the server of the lab's shell. */
export const umlPackages: readonly string[] = [
  ...["user-mode-linux", "kmod", "nfs-common", "nfs-kernel-server", "socat", "e2fsprogs"],
];

/** The address of the lab's shell. Only the host's own network namespace has a route to it. */
export const shellAddress = "192.168.255.2";

const setupScript = `
cat > /usr/local/sbin/lab-boot <<'END'
#!/bin/sh -e
for word in $(cat /proc/cmdline); do case $word in lab.*) export "\${word#lab.}" ;; esac; done
printf '%s\\n' 'link set vec0 up' "address add $address/24 dev vec0" "route add default via $gateway" \\
  'link set vec1 up' 'address add ${shellAddress}/30 dev vec1' | ip -batch -
mount -t hostfs hostfs /mnt/lab
cp /mnt/lab/.hosts /etc/hosts
END
chmod +x /usr/local/sbin/lab-boot
cat > /etc/systemd/system/lab-boot.service <<END
[Unit]
DefaultDependencies=no
After=local-fs.target
Before=network.target network-online.target
Wants=network.target network-online.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/local/sbin/lab-boot
[Install]
WantedBy=multi-user.target
END
cat > /etc/systemd/system/lab-shell.service <<END
[Unit]
After=lab-boot.service
[Service]
KillMode=process
ExecStart=socat TCP-LISTEN:23,so-bindtodevice=vec1,fork,reuseaddr EXEC:/bin/sh,stderr,nofork
[Install]
WantedBy=multi-user.target
END
systemctl --quiet enable lab-boot lab-shell
systemctl --quiet disable nfs-server nfs-blkmap
# A fork is slow in this kernel, so omit the units and generators that no scenario needs.
systemctl --quiet mask fstrim.timer dpkg-db-backup.timer e2scrub_all.timer getty.target ldconfig.service \\
  systemd-journal-catalog-update.service
rm /var/lib/systemd/linger/alice
mkdir -p /etc/systemd/system-generators /mnt/lab
for path in /usr/lib/systemd/system-generators/*; do
  case $path in *fstab* | *pipefs*) ;; *) ln -sf /dev/null "/etc/systemd/system-generators/\${path##*/}" ;; esac
done
: > /etc/machine-id
rm -f /etc/hostname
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
  using _lock = await lockRoots(cache, "13");
  const folder = await ensureFolder(cache, [root, setupScript, buildScript], async (path) => {
    const argv = [...diesWithLab, "sh", "-c", buildScript, "sh", `${path}.new`, root, setupScript];
    await must(argv, { timeoutMs: 300_000 });
    await Deno.rename(`${path}.new`, path);
  });
  return `${folder}/disk.raw`;
}
