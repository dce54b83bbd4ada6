#!/bin/sh
# Helpers that find the agents that run the packaged executable: the system agent, and the agents of users with a
# running systemd manager. Services have their own units, and are never stopped or restarted here.
unset KHUTULUN_ROOT KHUTULUN_CONTEXT
program=/usr/bin/khutulun

# Whether the unit file $1 starts the packaged executable.
is_ours() { grep -qs "^ExecStart=$program " "$1"; }

# Calls $1 with the mode of each agent that runs the packaged executable. Within $1, as_owner runs a command as the
# agent's user.
each_agent() {
  [ -d /run/systemd/system ] || return 0
  as_owner() { "$@"; }
  if is_ours /etc/systemd/system/khutulun.service; then "$1" system; fi
  for runtime in /run/user/*; do
    uid=${runtime##*/}
    account=$(getent passwd "$uid") && [ "$uid" != 0 ] || continue
    name=${account%%:*}
    home=$(printf %s "$account" | cut -d: -f6)
    as_owner() { (cd / && runuser -u "$name" -- env HOME="$home" XDG_RUNTIME_DIR="$runtime" "$@"); }
    if is_ours "$home/.config/systemd/user/khutulun.service"; then "$1" user; fi
  done
}
