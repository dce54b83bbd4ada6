#!/bin/bash
# Reloads HAProxy, and succeeds only when the new configuration answers a request. systemd runs this script for every reload.
set -u

reload_seconds_max=80
signals_max=3
resend_polls=15
usr2_mask=0x800

# prepare_proxy.sh writes this id into the configuration.
export GENERATION=$$-$RANDOM-$RANDOM

workers() {
  grep -lsx "PPid:.$MAINPID" /proc/[0-9]*/status
}

# The signal would kill a master that is still starting, and a master that is still reloading ignores it.
handles_signal() {
  local name mask
  while read -r name mask; do
    [ "$name" != SigCgt: ] || return $((!(0x$mask & usr2_mask)))
  done < "/proc/$MAINPID/status"
  return 1
}

# Before HAProxy 3.1, the master loads the configuration. From 3.1, the new worker loads it, and exits if that fails.
is_loading() {
  ! handles_signal || { ((signals > 0)) && workers | grep -qvxF "$old_workers"; }
}

request() {
  { printf '%bHEAD / HTTP/1.0\r\n\r\n' "$1" >&3 && timeout 1 cat <&3; } 2> /dev/null 3<> "/dev/tcp/127.0.0.1/$HTTP_PORT"
}

# If this host is a trusted proxy, HAProxy may require the PROXY protocol.
serves_generation() {
  local response
  response=$(request '')
  [ -n "$response" ] || response=$(request 'PROXY UNKNOWN\r\n')
  [[ $response == *"x-generation: $GENERATION"$'\r'* ]]
}

# A lost signal looks like a rejected configuration, so the signal is repeated before the reload counts as failed.
signals=0 idle_polls=$resend_polls
while ((SECONDS < reload_seconds_max)) && [ -e "/proc/$MAINPID" ]; do
  if is_loading; then
    ((signals == 0)) || idle_polls=0
  elif ((++idle_polls > resend_polls)); then
    ((signals < signals_max)) || break
    ((signals++ > 0)) || bash "$PREPARE_SCRIPT" || exit
    old_workers=$(workers) idle_polls=0
    kill -USR2 "$MAINPID"
  fi
  sleep 0.1
  ((signals > 0)) && serves_generation && exit 0
done
echo "HAProxy does not serve the new configuration" >&2
exit 1
