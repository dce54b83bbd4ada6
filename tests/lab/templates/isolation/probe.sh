#!/bin/sh
# Tries to reach the control plane and the files of the service "victim", and prints one line with each target that was reached.
# The victim's values start with "hush-". With $OWN_SECRET and $OWN_DATA, the line also shows that the caller can use its own files.
data=/var/lib/khutulun/data
socket=/run/khutulun/api/agent.sock
reached=
try() { name=$1; shift; if "$@" > /dev/null 2>&1; then reached="$reached $name"; fi; }
finds() { grep -rqs 'hush[-]' "$@"; }
use_socket() { if command -v curl; then curl -sf --unix-socket $socket http://agent/v1/status; else test -w $socket; fi; }
show_units() { systemctl show 'khutulun.victim.*' | finds -; }

try own-secret grep own- "${OWN_SECRET:-/nonexistent}"
try own-data touch "${OWN_DATA:-/nonexistent}/file"
try keys grep 'PRIVATE KEY' /var/lib/khutulun/trust/ca.key
try state cat "${STATE:-/mnt/khutulun}/cluster.yaml"
try socket use_socket
try process-data finds $data/khutulun.victim.data-0/rows
try container-data finds $data/khutulun.victim.volume-0/rows
try process-secret finds /run/khutulun/secrets/khutulun.victim.app-0/victim-key
try container-secret finds /run/khutulun/secrets/khutulun.victim.box-0/victim-key
try variable-files finds /etc/systemd/system/khutulun.victim.app-0.env /etc/systemd/system/khutulun.victim.box-0.podman.env
try environments finds /proc/[0-9]*/environ
try other-files finds /var/lib/khutulun /var/lib/containers/storage/overlay-containers /etc/khutulun /etc/containers /run/khutulun /run/systemd/generator
try engine-database finds /var/lib/containers/storage/db.sql /var/lib/containers/storage/libpod/bolt_state.db
try command-lines finds /proc/[0-9]*/cmdline
try units show_units
echo "reached:${reached:- nothing}"
