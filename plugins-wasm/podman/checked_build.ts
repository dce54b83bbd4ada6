/**
 * Checks the images of a confined build. Variables and `ONBUILD` can name images, so the build file is not parsed. Instead, a wrapper
 * around the OCI runtime checks the builder's whole store before each `RUN`. That store has only the images of one service.
 */
import { checkingImages } from "./image_check";

const wrapperPath = "/tmp/build/run/checked-runtime";

/** The option of `podman build` that selects the wrapper. */
export const checkedRuntimeOption = `--runtime=${wrapperPath}`;

/**
 * Without arguments, the wrapper only checks. A base image without a name is found through its working container. After `FROM scratch`,
 * that container has no image id, and podman fails if it has to truncate it.
 */
const wrapper =
  'case " $* " in "  "|*" create "*) listed=$(podman images --quiet); used=$(podman ps --all --external --no-trunc --format "{{.ImageID}}"); ' +
  '[ -z "$listed$used" ] || sh -ec "$IMAGE_CHECK" check-image "" $listed $used; esac; [ $# = 0 ] || exec "$REAL_RUNTIME" "$@"';

/**
 * `check-build PATH WRAPPER CHECK COMMAND...`
 *
 * 1. If an earlier build has left a refused image, the store is emptied, so that a corrected base image is pulled.
 * 2. The last check covers the images that no `RUN` followed.
 */
const guarding =
  'path=$1; printf "%s\\n" "#!/bin/sh -e" "$2" > "$path"; chmod 700 "$path"; REAL_RUNTIME=$(podman info --format "{{.Host.OCIRuntime.Path}}"); ' +
  'export REAL_RUNTIME IMAGE_CHECK="$3"; shift 3; "$path" 2> /dev/null || podman image rm --all --force > /dev/null; "$@"; "$path"';

/** Returns the prefix for a build command. It runs as the builder's user. */
export function checkedBuildPrefix(): string[] {
  return ["sh", "-ec", guarding, "check-build", wrapperPath, wrapper, checkingImages];
}
