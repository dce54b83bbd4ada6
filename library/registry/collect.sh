#!/bin/sh
# Usage: collect.sh CONFIG. Deletes the layers that no image uses. A concurrent push would lose layers, so the first lock
# makes the registry read-only (see start.sh), and the second lock waits for that.
set -eu
cd "$REGISTRY_STORAGE_FILESYSTEM_ROOTDIRECTORY"
[ -d docker/registry/v2/repositories ] || exit 0
export OTEL_TRACES_EXPORTER=none
exec flock collecting.lock flock writing.lock "$(command -v docker-registry || echo registry)" garbage-collect "$1"
