#!/bin/bash
# Reloads HAProxy, and exits as soon as a new worker runs. systemd runs this script for every reload.
set -u

reload_seconds_max=80
resend_seconds=2
usr2_mask=0x800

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

old_workers='' resend_at=0
while ((SECONDS < reload_seconds_max)) && [ -e "/proc/$MAINPID" ]; do
  if ((SECONDS >= resend_at)) && handles_signal; then
    if ((resend_at == 0)); then
      bash "$PREPARE_SCRIPT" || exit
      old_workers=$(workers)
    fi
    kill -USR2 "$MAINPID"
    resend_at=$((SECONDS + resend_seconds + 1))
  fi
  sleep 0.1
  ((resend_at > 0)) && workers | grep -qvxF "$old_workers" && exit 0
done
echo "HAProxy has started no new worker. Its log shows the cause" >&2
exit 1
