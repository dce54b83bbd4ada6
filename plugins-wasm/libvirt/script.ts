import { storageScript } from "../_shared/storage";
import { scriptHead } from "../_shared/texts";

/**
 * The `run` script of a virtual machine. The unit runs as long as QEMU does, so systemd restarts a killed guest and
 * logs its console. The script watches the QEMU process instead of libvirt, because libvirt may be down while guests
 * run.
 */
export const script = `#!/bin/sh
# run make     makes the disk, where there is none
# run start    defines and starts the machine, and prints its console until it ends
# run stop     presses its power button, and pulls its plug when the time is over
# run clear    removes what a start has made for its own time
# run remove   removes the domain from libvirt, and deletes the disk if it is scratch
${scriptHead}${storageScript}
export LC_ALL=C LIBVIRT_DEFAULT_URI=qemu:///system LIBVIRT_AUTOSTART=0 PATH=$PATH:/usr/sbin
pidfile=/run/libvirt/qemu/$machine.pid
if [ "$manager" = user ]; then
  LIBVIRT_DEFAULT_URI=qemu:///session pidfile=$XDG_RUNTIME_DIR/libvirt/qemu/run/$machine.pid
fi
disk=$place/disk.qcow2
qemu() { "$@" --pidfile "$pidfile" --full "guest=$machine," 2>/dev/null; }
info() { qemu-img info --force-share "$2" | sed -n "s/^$1/\\\\1/p"; }
last() { echo "$1" | grep . | tail -n 1 | sed 's/^error: //'; }

reach_libvirt() {
  # A user's libvirtd would be started in this unit, and all machines of the user would end with it.
  if [ "$manager" = user ] && ! virsh uri >/dev/null 2>&1; then
    systemd-run --user --quiet --collect --unit=khutulun-libvirt --property=KillMode=process \\
      "$(command -v virtqemud || command -v libvirtd)" --timeout=120 || :
    for _ in $(seq 50); do virsh uri >/dev/null 2>&1 && break; sleep 0.2; done
  fi
  said=$(timeout 25 virsh uri 2>&1) || fail "libvirt does not answer: $(last "$said")"
}

fill() {
  chmod 0711 "$1"
  umask 077
  if [ -z "$image" ]; then
    [ -z "$size" ] || qemu-img create -q -f qcow2 "$1/disk.qcow2" "$size"
    return
  fi
  case $(od -An -tx1 -N4 "$image" | tr -d ' ') in
    fd377a58 | 1f8b08* | 425a68* | 28b52ffd | 504b0304) fail "The image \\"$image_name\\" is compressed: unpack it" ;;
  esac
  format=$(info 'file format: \\(.*\\)' "$image" 2>/dev/null)
  case $format:$image_name in
    :* | raw:*.qcow2) false ;;
    qcow2:*) qemu-img check -q "$image" >/dev/null 2>&1 || [ $? = 3 ] ;;
  esac || fail "The image \\"$image_name\\" is damaged; see: qemu-img check $image"
  if [ "$is_layer" = no ]; then
    qemu-img convert -f "$format" -O qcow2 "$image" "$1/disk.qcow2"
  else
    qemu-img create -q -f qcow2 -F "$format" -b "$image" "$1/disk.qcow2"
    printf '%s\\n' "$image" "$(stat -Lc '%s %Y' "$image")" "$(sha256sum <"$image")" >"$1/base"
  fi
}

# A layer over anything but its own image is a broken disk, and a guest would write to it.
check_base() {
  [ -f "$place/base" ] || return 0
  { read -r base; read -r stamp; read -r sum; } <"$place/base"
  [ -r "$base" ] || fail "The image \\"$base\\" below its disk is not on this host: put it there"
  now=$(stat -Lc '%s %Y' "$base")
  [ "$now" != "$stamp" ] || return 0
  [ "$(sha256sum <"$base")" = "$sum" ] ||
    fail "The image \\"$base\\" has changed since its disk was laid over it: put the old one back"
  printf '%s\\n' "$base" "$now" "$sum" >"$place/base.new" && mv "$place/base.new" "$place/base"
}

grow_disk() {
  [ -n "$size" ] || return 0
  [ -e "$disk" ] || (umask 077 && qemu-img create -q -f qcow2 "$disk" "$size")
  now=$(info 'virtual size: .*(\\([0-9]*\\) bytes)' "$disk")
  if [ "$size" -gt "$now" ]; then qemu-img resize -q "$disk" "$size"; fi
  if [ "$size" -lt "$now" ]; then echo "The disk keeps its $now bytes: it is never shrunk"; fi
}

secret() { install -m 0400 "$1" "$runtime/secret.$2"; }
seed() { (umask 077 && genisoimage -quiet -output "$runtime/seed.iso" -volid cidata -joliet -rock -graft-points "$@"); }

# For the agent and "systemctl status": systemd tells the agent of a new status.
tell() {
  [ "$1" != "$told" ] || return 0
  told=$1
  echo "$1" >"$runtime/trouble"
  echo "The machine is $1"
  systemd-notify --status="The machine is $1"
}

watch() {
  told=running
  while sleep 1; do
    case $(virsh domstate --reason "$machine" 2>/dev/null) in
      "paused (I/O error)")
        tell "paused by its disk"
        sleep 4
        virsh resume "$machine" >/dev/null 2>&1 || :
        continue
        ;;
      paused*) tell paused ;;
      "") tell "out of reach"; sleep 4 ;;
      *) tell running ;;
    esac
    virsh event --domain "$machine" --event lifecycle --timeout 60 >/dev/null 2>&1 || :
  done
}

# A guest resets its terminal and asks where the cursor is: that of who reads the log would answer.
plain_text() {
  LC_ALL=C stdbuf -oL sed -E 's/\\x1b(\\[[0-?]*[ -\\/]*[@-~]|[]P][^\\x07\\x1b]*|.)//g; s/[\\x00-\\x08\\x0b-\\x1f]//g'
}

start() {
  starting
  reach_libvirt
  mkdir -p "$runtime"
  chmod 0711 "$runtime"
  if ! qemu pgrep >/dev/null; then
    check_base
    grow_disk
    prepare
    rm -f "$console"
    said=$(virsh define "$folder/domain.xml" 2>&1 && virsh start "$machine" 2>&1) ||
      fail "libvirt cannot start it: $(echo "$said" | sed -n '/^error: Failed/d; /^error: /,$s/^\\(error: \\)*//p' | paste -sd ' ')"
  fi
  pid=$(qemu pgrep) || fail "It has ended at once; see the log of $machine that libvirt keeps"
  systemd-notify --ready
  watch &
  tail --pid="$pid" --lines=+1 --follow=name --retry "$console" 2>/dev/null | plain_text || :
  kill $!
  [ ! -e "$runtime/stopping" ] || return 0
  state=$(timeout 10 virsh domstate --reason "$machine" 2>/dev/null) || state=gone
  [ "$state" = "shut off (shutdown)" ] || fail "The guest has ended without a shutdown: it is $state"
}

stop() {
  [ ! -d "$runtime" ] || touch "$runtime/stopping"
  seconds() { cut -d . -f 1 /proc/uptime; }
  end=$(($(seconds) + stop_seconds))
  # Again and again: a guest that still boots does not hear it.
  while qemu pgrep >/dev/null && [ "$(seconds)" -lt "$end" ]; do
    timeout 3 virsh shutdown "$machine" >/dev/null 2>&1 || :
    sleep 1
  done
  qemu pgrep >/dev/null || return 0
  echo "The guest has not shut down within its stop_timeout of $stop_seconds s: its plug is pulled"
  timeout 3 virsh destroy "$machine" >/dev/null 2>&1 || qemu pkill -KILL || :
}

case $1 in
  make) make_storage ;;
  start) start ;;
  stop) stop ;;
  clear)
    [ -e "$runtime/stopping" ] || stop
    rm -rf "$runtime" "$console"
    ;;
  remove)
    reach_libvirt
    if virsh list --all --name | grep -qxF "$machine"; then
      virsh destroy "$machine" >/dev/null 2>&1 || :
      virsh undefine --managed-save --snapshots-metadata --keep-nvram "$machine" >/dev/null
    fi
    remove_scratch
    ;;
esac
`;
