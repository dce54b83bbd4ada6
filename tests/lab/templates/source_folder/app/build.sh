#!/bin/sh
set -eu
echo "$(cat version) with $(dependency)" >built
rm .venv/stale
grep NoNewPrivs /proc/self/status | cut -f 2 >privileges
