/** The script that migrates a container's anonymous volumes. See `volume_migration.ts`. */
import { copyFunction, enterFunction, resolveFunction, unsharePrefix } from "./volume_shell";

/** The line that follows the list of volumes. */
export const listEnd = "} # End of the volumes\n";

/** The lines of the list are `"$1" VOLUME_DIRECTORY MOUNT_SOURCE PATH_IN_SOURCE # "PATH_IN_CONTAINER"`. */
export const listStart = '  "$1" ';

const functions = `
# Tests whether rename(2) works from a directory to the current directory. mv(1) would silently copy instead.
can_rename() {
  rm -f "$1/probe" .khutulun-probe
  : > "$1/probe"
  ln -T "$1/probe" .khutulun-probe 2> /dev/null && rm "$1/probe" .khutulun-probe
}

# Renames the data out of the volume, so that podman cannot delete it. The container's mount follows the directory.
keep() {
  kept=$1.khutulun
  [ -d "$1/_data" ] && [ ! -L "$1/_data" ] || return 0
  mkdir -p -m 700 "$kept"
  cd "$kept"
  can_rename "$1" || { echo "Cannot rename $1/_data to $kept/data" >&2; exit 1; }
  printf %s "$2$3" > target
  mv -T "$1/_data" data
  ln -s "$kept/data" "$1/_data"
  sync -f .
}

# If several containers have data for one folder, the largest volume gets the folder. The others are stored next to it.
is_largest() {
  [ ! -e "$kept/smaller" ] || return 1
  size=$(du -sb "$kept/data" | cut -f 1)
  for other in "$(dirname "$kept")"/*.khutulun; do
    [ "$other" != "$kept" ] && [ -d "$other/data" ] && [ "$(cat "$other/target")" = "$1" ] || continue
    [ "$(du -sb "$other/data" | cut -f 1)" -le "$size" ] || return 1
    : > "$other/smaller"
  done
}

# Moves the data into the mount. Files that the volume has covered remain in FOLDER.~1~.
move() {
  kept=$1.khutulun name=$(basename "$3") id=$(basename "$1" | cut -c -12)
  if [ -d "$kept/data" ]; then
    top=$(resolve "$2") && parent=$(realpath -ms "$top$3/..") && enter "$parent" || {
      echo "Cannot move $kept/data to $2$3: the parent folder is missing, or its path has a symbolic link" >&2
      exit 1
    }
    if is_largest "$2$3"; then rmdir "./$name" 2> /dev/null || :; else name=$name.$id; fi
    if [ -z "$(ls -A "$kept/data")" ] && { [ -e "./$name" ] || [ "$name" != "$(basename "$3")" ]; }; then
      :
    elif can_rename "$kept"; then
      mv -T --backup=numbered "$kept/data" "./$name"
    else
      rm -rf ".khutulun-$id"
      mkdir -m 700 ".khutulun-$id"
      (enter "$parent/.khutulun-$id" || exit 1; copy "$kept/data"; sync -f .)
      mv -T --backup=numbered ".khutulun-$id" "./$name"
      sync -f .
      mv -T "$kept/data" "$kept/copied"
      sync -f "$kept"
    fi
    sync -f .
  fi
  rm -rf "$kept"
}
`;

/** Returns the script with an empty list of volumes. */
export function migrationScript(container: string): string {
  return [
    "# Moves the data of a container's anonymous volumes into its mounts. Safe to interrupt and to repeat.",
    '# "keep" protects the data while the container runs. "move" needs a stopped container, and deletes this file.',
    "set -eu",
    `[ "$(id -u)" = 0 ] || exec ${unsharePrefix.join(" ")} sh "$0" "$@"`,
    enterFunction,
    copyFunction,
    resolveFunction,
    functions,
    `for_each_volume() {\n${listEnd}`,
    'exec 9< "$0"',
    "flock 9",
    '[ -e "$0" ] || exit 0',
    "for_each_volume keep",
    '[ "$1" = move ] || exit 0',
    `podman rm --force --volumes --ignore ${container} > /dev/null 9<&-`,
    "for_each_volume move",
    'rm "$0"\n',
  ].join("\n");
}
