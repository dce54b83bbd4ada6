#!/bin/sh
# Installs a program whose script names its absolute path, as a virtualenv does.
set -eu
echo "installing as $(id -un) with $(cat "$TOKEN_FILE"): $GREETING"
mkdir -p .venv/bin
cp lock .venv/version
echo stale >.venv/stale
printf '#!/bin/sh\ncat %s/.venv/version\n' "$PWD" >.venv/bin/dependency
printf '#!/bin/sh\nexec sleep infinity\n' >.venv/bin/serve
chmod +x .venv/bin/*
echo run >>"$HOME/installs"
cp "$HOME/installs" .venv/installs
