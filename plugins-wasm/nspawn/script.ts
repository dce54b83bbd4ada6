import { storageScript } from "../_shared/storage";
import { awaitScript, scriptHead } from "../_shared/texts";

export const script = `#!/bin/sh
# run make              unpacks the tree, where there is none
# run link              shows the tree to machinectl, and has "machinectl start" start the unit
# run enter COMMAND...  runs a command in the container; "join" waits until that runs
# run stop              sends SIGTERM to the command of a container that does not boot
# run remove            undoes "link", and deletes the tree if it is scratch
${scriptHead}${awaitScript}${storageScript}
fill() {
  mkdir "$1/root"
  if [ -d "$image" ]; then
    said=$(cp -a --reflink=auto "$image/." "$1/root" 2>&1)
  else
    said=$(tar --extract --file "$image" --directory "$1/root" --numeric-owner --acls --xattrs --xattrs-include='*' 2>&1)
  fi || fail "Cannot unpack the image \\"$image\\": $(echo "$said" | grep . | head -n 1)"
  [ -d "$1/root/usr" ] || fail "The image \\"$image\\" is not a system: it has no /usr at its top"
  SYSTEMD_LOG_LEVEL=warning systemd-firstboot --root="$1/root" --force --setup-machine-id --hostname="$hostname"
}

link=/var/lib/machines/$machine
alias=/run/systemd/system/systemd-nspawn@$machine.service
namespaces() {
  for each in mount:mnt uts:uts ipc:ipc net:net cgroup:cgroup user:user; do
    its=/proc/$leader/ns/\${each#*:}
    [ "$(readlink "$its")" = "$(readlink "/proc/$$/ns/\${each#*:}")" ] || echo "--\${each%:*}=$its"
  done
}
# What a systemd-nspawn that was killed has left makes the next one refuse.
clear() { umount --lazy "$1" 2>/dev/null || :; rmdir "$1" 2>/dev/null || :; }
# machined keeps the name of such a machine for as long as its unit is being started again.
unregister() {
  busctl call org.freedesktop.machine1 /org/freedesktop/machine1 org.freedesktop.machine1.Manager \\
    UnregisterMachine s "$machine" >/dev/null 2>&1 || :
}
children() { grep -ls "^PPid:[[:space:]]*$1\\$" /proc/[0-9]*/status | cut -d / -f 3; }
exports=/run/systemd/nspawn/unix-export/$machine
verb=$1
shift
case $verb in
  make) make_storage ;;
  link)
    starting
    clear "$exports"
    unregister
    mkdir -p -m 0700 /var/lib/machines
    ln -sfT "$place/root" "$link"
    printf '%s\\n' '[Service]' Type=oneshot "ExecStart=systemctl start $unit_word" >"$alias"
    ;;
  enter | join)
    [ "$verb" = enter ] || await_unit
    leader=$(machinectl show --value --property=Leader "$machine" 2>/dev/null) || fail "$machine does not run"
    variables export
    # The shell waits for it. nsenter would stop itself when a shutdown in there stops the command, and hold that up for ever.
    exec nsenter --target "$leader" --pid --no-fork -- sh -c '"$@"; exit' sh nsenter $(namespaces) -- "$@"
    ;;
  stop)
    # The stub that is PID 1 ignores SIGTERM. On SIGRTMIN+3 it sends SIGTERM and then SIGHUP, which kills most programs at once.
    [ -n "\${MAINPID:-}" ] || exit 0
    for stub in $(children "$MAINPID"); do
      for each in $(children "$stub"); do
        if grep -qs '^NSpid:.*[[:space:]]2$' "/proc/$each/status"; then kill -TERM "$each" || :; fi
      done
    done
    ;;
  remove)
    clear "$exports"
    [ ! -L "$link" ] || rm "$link"
    rm -f "$alias"
    remove_scratch
    ;;
esac
`;
