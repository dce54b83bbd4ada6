/**
 * Checks a confined container's image in a temporary store, before the image enters the host's store. An image's id does not cover its
 * manifest, so a refused copy would otherwise replace the annotations of an image that other services run.
 */
import { checkingImages } from "./image_check";

/**
 * `stage-image KIND SOURCE TAG NAME LOCK OPTION...` NAME is the image's name for users, and the options are for `podman pull`.
 *
 * 1. Each run locks its store, and removes the unlocked stores of killed runs. The mount namespace leaves no mounts behind.
 * 2. The kind `build` is a directory of the service's user, so the script works on a copy. The directories of the kinds `oci` and `dir`
 *    cannot change. For the link, see `image_store.ts`.
 * 3. The host's store is not an additional store, because podman would merge its record of the same id into the checked image.
 * 4. The kind `registry` is pulled again by the checked digest, because the tag can move between the pulls.
 * 5. The second pull adds a name that would keep the image forever. The name is removed, unless the host already had it. Pulls of the
 *    same digest take turns, so that none finds the temporary name of another.
 */
export const stagingImage: string =
  "kind=$1 source=$2 tag=$3 name=$4 lock=$5; shift 5; top=/var/lib/containers/khutulun-staging; mkdir -p $top; chmod 700 $top; exec 6< $top; flock 6; " +
  'for old in $top/*; do flock -n "$old" rm -rf "$old" || :; done; store=$(mktemp -d $top/XXXXXX) turn=; trap "cd /; rm -rf $store \\$turn" EXIT; trap "exit 143" HUP INT TERM; exec 7< $store; flock 7; exec 6<&-; cd $store; ' +
  'staged() { TMPDIR=$store unshare --mount podman --root=$store/root --runroot=$store/run --tmpdir=$store/tmp --events-backend=none --storage-driver=$driver "$@"; }; ' +
  "driver=overlay; staged images > /dev/null 2>&1 || { rm -rf root run tmp; driver=vfs; }; " +
  'if [ $kind = build ]; then cp -R --reflink=auto "$source" copy; test "$(find copy ! -type f -printf %y)" = d; kind=dir source=copy; fi; ' +
  'if [ $kind != registry ]; then link=$(echo "${tag#*/}" | tr : .); ln -s "$source" "$link"; source=$kind:$link extra=localhost/$link; fi; ' +
  'id=$(staged pull "$@" "$source"); (podman() { staged "$@"; }; set -- "$name" "$id"; ' +
  checkingImages +
  '); case $kind:$source in registry:*@*) extra=;; registry:*) found=$(staged image inspect --format "{{index .RepoDigests 0}}@{{.Digest}}" "$id"); source=${found%%@*}@${found##*@} extra=$source; ' +
  'turn=$top/$(echo "$source" | sha256sum | cut -c -32); exec 6> $turn; flock 6; names=$(podman images --format "{{range .Names}}{{println .}}{{end}}"); ! echo "$names" | grep -Fqx "$source" || extra=;; esac; ' +
  'rm -rf root; id=$(podman pull --quiet "$@" "$source"); case $tag in *@*) ;; *) flock "$lock" podman tag "$id" "$tag";; esac; [ -z "$extra" ] || flock "$lock" podman untag "$id" "$extra" 2> /dev/null || :';

/** Returns the command that fetches an image, checks it, and only then adds it to the host's store as `tag`. */
export function stageCommand(
  kind: string,
  source: string,
  tag: string,
  name: string,
  lock: string,
): string[] {
  return ["sh", "-ec", stagingImage, "stage-image", kind, source, tag, name, lock];
}
