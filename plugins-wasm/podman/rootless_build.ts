/**
 * Builds the image of a container with a user namespace. The whole builder runs as the service's user, with the service's own image
 * store, because a build file can make the builder read any image and many files that its user can read.
 */
import { Host, Item, Step } from "../../plugin-pdk/assemblyscript/mod";
import { isConfined } from "./image_check";
import { stagingImage } from "./image_staging";
import { imageLockOf } from "./pulled_images";

/** Resource prefix for the image store of a service's builds, followed by the id of its user. */
export const builderPrefix = "other:builder:";

/** The paths under which the builder sees its inputs. */
export const rootlessContext = "/tmp/build/work/context";
export const rootlessFile = "/tmp/build/work/Containerfile";
export const rootlessSecrets = "/tmp/build/run/secrets";
export const rootlessLock = "/tmp/build/run/build.lock";

/**
 * `build ISOLATING UNPRIVILEGED USER ROOT DATA SECRETS CONTEXT FILE TAG LABEL COMMAND...` copies the inputs, and waits until all of the
 * builder's processes have ended. The result's format `dir` has no image names, so it cannot move a tag of the host.
 */
const supervising =
  'exec >&2; top=/var/lib/containers/khutulun-builds/$3 context=$7 file=$8 tag=$9; mkdir -p "$top"; chmod 700 "${top%/*}"; chmod 755 "$top"; cd "$top"; exec 8> lock; flock 8; ' +
  'trap "rm -rf $top/work" EXIT; trap "kill -9 \\$!; wait; exit 143" TERM; rm -rf work; mkdir -p home run work; cp -a --reflink=auto "$context/." work/context; [ -z "$file" ] || cp "$file" work/Containerfile; ' +
  'chown -Rh "$3:$3" work; chown "$3:$3" home; unshare --pid --kill-child --mount-proc --propagation=slave sh -ec "$@" 8>&- & wait $!; ';

const loadingResult =
  'test "$(find work/image ! -type f -printf %y)" = d; link=$(echo "${tag#*/}" | tr : .); ln -sfT work/image "$link"; id=$(podman pull --quiet "dir:$link"); rm "$link"; podman tag "$id" "$tag"; podman untag "$id" "localhost/$link" 2> /dev/null || :';

/** A confined build has the additional first arguments `STAGING LOCK`. */
const supervisingConfined: string = "staging=$1 lock=$2; shift 2; " + supervising +
  'sh -ec "$staging" stage-image build "$top/work/image" "$tag" "$tag" "$lock"';

/** Process 1 of a private PID and mount namespace. It provides the secrets and subordinate ids, and hides the data of services. */
const isolating =
  'user=$1 root=$2 data=$3 secrets=$4; shift 6; mount -t tmpfs -o "mode=700,uid=$user,gid=$user" tmpfs run; [ ! -d "$secrets" ] || cp -r "$secrets" run/secrets; chown -R "$user:$user" run; ' +
  'echo "$user:$((root + 1)):65535" > ids; chmod 644 ids; for file in /etc/subuid /etc/subgid; do [ -e $file ] || install -m 644 /dev/null $file; mount --bind ids $file; done; ' +
  'for folder in "$data" /home /tmp /var/tmp /dev/shm; do [ ! -d "$folder" ] || mount -t tmpfs tmpfs "$folder"; done; mkdir /tmp/build; mount --no-canonicalize --rbind . /tmp/build; cd /tmp/build; mount --make-rshared /; ' +
  'setpriv "--reuid=$user" "--regid=$user" --clear-groups sh -ec "$0" "$@"; exit';

/** Removes the remains of a cancelled build and the node's oldest images, then builds. */
const unprivileged =
  "export HOME=/tmp/build/home XDG_RUNTIME_DIR=/tmp/build/run TMPDIR=/tmp/build/home/tmp STORAGE_DRIVER=overlay; label=$1; shift; mkdir -p ~/tmp ~/.config/containers; " +
  'printf "%s\\n" "[engine]" "cgroup_manager=\\"cgroupfs\\"" "events_logger=\\"none\\"" > ~/.config/containers/containers.conf; podman --log-level=error ps --all --external --quiet | xargs -r podman rm --force > /dev/null; ' +
  'podman images --quiet --sort=created "--filter=label=$label" | uniq | tail -n +8 | xargs -r podman image rm --force > /dev/null 2>&1 || :; ' +
  '"$@"; podman push --quiet --remove-signatures "$0" dir:/tmp/build/work/image';

/** Returns the prefix for a build command. `file` and `secrets` may be empty. */
export function rootlessPrefix(
  item: Item,
  host: Host,
  secrets: string,
  context: string,
  file: string,
  tag: string,
  label: string,
): string[] {
  const root = item.properties.at("root_id").asInteger().toString();
  const start = isConfined(item)
    ? ["sh", "-ec", supervisingConfined, "build", stagingImage, imageLockOf(host)]
    : ["sh", "-ec", supervising + loadingResult, "build"];
  return start.concat([
    isolating,
    unprivileged,
    userOf(item),
    root,
    host.data,
    secrets,
    context,
    file,
    tag,
    label,
  ]);
}

export function builderOf(item: Item): string {
  return builderPrefix + userOf(item);
}

/** Appends the step that removes a builder's store, unless another item owns the store. */
export function removeBuilder(item: Item, resource: string, needs: string[]): void {
  const path = `/var/lib/containers/khutulun-builds/${resource.substring(builderPrefix.length)}`;
  new Step(`remove ${resource}`, item.id, `remove the build cache of ${item.service}`).needingAll(
    needs,
  )
    .sole(resource).within(600_000).exec(["rm", "-rf", "--one-file-system", path]);
}

function userOf(item: Item): string {
  return item.properties.at("user_id").asInteger().toString();
}
