#!/bin/sh
# Compresses each file of "inbox" into "done". Replace gzip with your own work.
set -eu
claimed="working/$(hostname)"
mkdir -p inbox done "$claimed"
while sleep 1; do
  # A rename is atomic, so only one worker claims a job. A job that was claimed before a restart is processed again.
  for job in inbox/*; do
    mv "$job" "$claimed" 2> /dev/null && break
  done
  for job in "$claimed"/*; do
    [ -f "$job" ] || continue
    gzip < "$job" > "done/${job##*/}.gz"
    rm "$job"
  done
done
