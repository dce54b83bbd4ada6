/** The units with which a host that has its own kernel joins the lab. */

/** The address of the lab's shell. Only the host's own network namespace has a route to it. */
export const shellAddress = "192.168.255.2";

/**
 * Returns a script that installs the units in the working directory, which is the guest's root.
 *
 * @param device The name of the network interfaces, without their number.
 * @param source The arguments of mount(8) for the shared folder.
 */
export function guestUnitsScript(device: string, source: string): string {
  return `
mkdir -p usr/local/sbin etc/systemd/system mnt/lab
cat > usr/local/sbin/lab-boot <<'END'
#!/bin/sh -e
for word in $(cat /proc/cmdline); do case $word in lab.*) export "\${word#lab.}" ;; esac; done
printf '%s\\n' 'link set ${device}0 up' "address add $address/24 dev ${device}0" "route add default via $gateway" \\
  'link set ${device}1 up' 'address add ${shellAddress}/30 dev ${device}1' | ip -batch -
mount ${source} /mnt/lab
cp /mnt/lab/.hosts /etc/hosts
END
chmod +x usr/local/sbin/lab-boot
cat > etc/systemd/system/lab-boot.service <<END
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
cat > etc/systemd/system/lab-shell.service <<END
[Unit]
After=lab-boot.service
[Service]
KillMode=process
ExecStart=socat TCP-LISTEN:23,so-bindtodevice=${device}1,fork,reuseaddr EXEC:/bin/sh,stderr,nofork
[Install]
WantedBy=multi-user.target
END
systemctl --quiet --root=. enable lab-boot lab-shell
# A fork is slow in a guest, so omit the units and generators that no scenario needs.
systemctl --quiet --root=. mask fstrim.timer dpkg-db-backup.timer e2scrub_all.timer getty.target ldconfig.service \\
  systemd-journal-catalog-update.service
rm -f var/lib/systemd/linger/alice etc/hostname
mkdir -p etc/systemd/system-generators
for path in usr/lib/systemd/system-generators/*; do
  case $path in *fstab* | *pipefs* | *podman*) ;; *) ln -sf /dev/null "etc/systemd/system-generators/\${path##*/}" ;; esac
done
: > etc/machine-id
`;
}
