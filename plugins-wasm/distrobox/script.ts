import { awaitScript, scriptHead, stopScript } from "../_shared/texts";

export const script = `#!/bin/sh
# run make VERSION      makes a new box, unless there is one of this version
# run start             starts it, and waits until it ends
# run enter COMMAND...  runs a command in it; "terminal" does so with one, "join" waits until the box runs
# run stop | exists | remove
${scriptHead}${awaitScript}${stopScript}
export DBX_CONTAINER_MANAGER=podman DBX_NON_INTERACTIVE=1
cd /
if [ -n "$user" ]; then
  # Distrobox hands all variables on, and takes one of sudo for a mistake.
  unset SUDO_USER XDG_CONFIG_HOME XDG_DATA_HOME XDG_CACHE_HOME DBUS_SESSION_BUS_ADDRESS
fi
as_user() {
  # The agent's commands have hardly any variables.
  IFS=: read -r name _ uid gid _ home shell <<END
$(getent passwd "\${user:-$(id -u)}")
END
  set -- env -u NOTIFY_SOCKET USER="$name" LOGNAME="$name" HOME="$home" SHELL="$shell" "$@"
  if [ -n "$user" ]; then
    set -- setpriv --reuid="$uid" --regid="$gid" --init-groups env XDG_RUNTIME_DIR="/run/user/$uid" "$@"
  fi
  \${how:-} "$@"
}
exists() { as_user podman container exists "$box"; }
# A box shares the processes of its host, so what has entered it would outlive it.
inside() { grep -lszx container=podman /dev/null $(grep -lszxF "CONTAINER_ID=$box" /proc/[0-9]*/environ) | cut -d / -f 3; }
stop() {
  signal=TERM left=$((stop_seconds * 5))
  while pids=$(inside); [ -n "$pids" ] && [ $left -gt -10 ]; do
    kill -s $signal $pids 2>/dev/null || :
    [ $((left -= 1)) -gt 0 ] && signal=0 || signal=KILL
    sleep 0.2
  done
  as_user podman stop --ignore --time 3 "$box" >/dev/null
}
# Distrobox 1.4 has a shell read a command again, and gets quotes wrong: it is given none.
quoted() { for each; do printf " '"; printf %s "$each" | sed "s/'/'\\\\\\\\''/g"; printf "'"; done; }
# The one that was made last may be another user's.
remove() {
  (
    [ ! -f "$folder/user" ] || read -r user <"$folder/user"
    [ -z "$user" ] || id -- "$user" >/dev/null 2>&1 || exit 0
    as_user podman rm --force --ignore --volumes --time 0 "$box" >/dev/null
  )
  rm -f "$folder/made" "$folder/user"
}
# The first entry sets the box up, and installs its packages.
set_up() {
  as_user distrobox enter --no-tty --name "$box" -- true </dev/null 2>"$folder/said" && return
  said=$({ as_user podman logs "$box" 2>&1; cat "$folder/said"; } | grep -v '^+' | grep '[a-z]')
  fail "The box cannot be set up: $(echo "$said" | tail -n 4 | paste -sd ' ')"
}

make() {
  exec 9<"$folder"
  flock 9
  [ "$(cat "$folder/made" 2>/dev/null)" != "$1" ] || ! exists || return 0
  [ -z "$packages" ] || distrobox create --help | grep -q -e --additional-packages ||
    fail "This Distrobox cannot install packages; 1.5 and newer can"
  # The old box runs on until the image of the new one is here.
  as_user podman image exists "$image" || as_user podman pull "$image" 9<&- >/dev/null
  stop_unit
  remove
  echo "$user" >"$folder/user"
  options as_user distrobox create --yes --no-entry --name "$box" --image "$image" 9<&- >/dev/null
  set_up 9<&-
  stop
  echo "$1" >"$folder/made"
}

verb=$1
shift
case $verb in
  make) make "$1" ;;
  start)
    starting
    # Distrobox would offer to make one of its own.
    exists || fail "The box $box is gone; the agent makes a new one"
    stop
    set_up
    systemd-notify --ready
    as_user podman wait "$box" >/dev/null
    fail "The box has ended"
    ;;
  enter | join | terminal)
    [ "$verb" != join ] || await_unit
    [ "$(as_user podman container inspect --format '{{.State.Running}}' "$box" 2>/dev/null)" = true ] ||
      fail "The box $box does not run"
    [ "$verb" = terminal ] && tty= || tty=--no-tty
    variables export
    # With a bus, podman would leave the unit, and so would its log.
    export DBUS_SESSION_BUS_ADDRESS=unix:path=/dev/null
    how=exec as_user distrobox enter $tty --no-workdir --name "$box" -- \\
      sh -c 'set -f; IFS=; eval exec $(echo $0 | base64 -d)' "$(quoted "$@" | base64 -w 0)"
    ;;
  stop | exists | remove) "$verb" ;;
esac
`;
