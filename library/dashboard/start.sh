#!/bin/sh
# Usage: start.sh OPTION... Runs the host's khutulun executable as a dashboard, with the context from the secret.
set -eu

# The executable unpacks itself into the cache. The link keeps the context's key off the disk.
export HOME="$CACHE_DIR" KHUTULUN_CACHE="$CACHE_DIR/program" XDG_CONFIG_HOME="$CACHE_DIR/config-$PORT"
mkdir -p "$XDG_CONFIG_HOME/khutulun/contexts"
ln -sf "$CONTEXT_FILE" "$XDG_CONFIG_HOME/khutulun/contexts/dashboard.json"

exec khutulun --context dashboard dashboard --no-open --password-file "$PASSWORD_FILE" "$@"
