/**
 * Shell functions that write to a container's mount. A running container can replace any name in its mount with a symbolic link,
 * so the functions work relative to the current directory, and follow no link.
 */

/** Gives a rootless agent access to files that belong to the users of its containers. */
export const unsharePrefix = ["podman", "unshare"];

/** `enter FOLDER` changes the directory, and fails if the path contains a symbolic link. */
export const enterFunction = 'enter() { cd -P "$1" && [ "$(pwd -P)" = "$1" ]; };';

/** `copy SOURCE` copies the content, owner and mode of a directory to the current directory. */
export const copyFunction = "copy() { at=$(mktemp -d); unshare --mount sh -ec '" +
  'mount --no-canonicalize --bind . "$1"; mount -o remount,bind,nosymfollow "$1"; ' +
  'cp -a "$0/." "$1"\' "$1" "$at" && rmdir "$at" || { rmdir "$at"; false; }; };';

/** `resolve SOURCE` prints the host path of a mount's source, which is a path or the name of a podman volume. */
export const resolveFunction = 'resolve() { case $1 in /*) realpath -e "$1";; *) ' +
  'realpath -e "$(podman volume inspect --format "{{or .Options.device .Mountpoint}}" "$1")";; esac; };';

/** Quotes and joins words for the shell. */
export function shellLine(words: string[]): string {
  return words.map<string>((word: string): string => "'" + word.split("'").join("'\\''") + "'")
    .join(" ");
}
