#!/bin/bash
# Stops HAProxy without losing requests. systemd runs this script before every stop and restart, including a shutdown.
set -u

handover_seconds_max=30
soft_stop_seconds_max=20

# HAProxy has already exited.
[ -n "${MAINPID:-}" ] || exit 0

# 1. Ask floating.sh to give the floating address away, and wait for its confirmation.
touch /run/khutulun-front/stopping
deadline=$((SECONDS + handover_seconds_max))
while ((SECONDS < deadline)) && grep -qsx 0 /run/khutulun-floating/fault; do sleep 0.1; done

# 2. Close the listeners and finish the open requests. The signal is repeated, because HAProxy misses it during a reload.
deadline=$((SECONDS + soft_stop_seconds_max))
while ((SECONDS < deadline)) && kill -USR1 "$MAINPID" 2> /dev/null; do sleep 0.5; done
