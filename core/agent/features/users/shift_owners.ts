/** Moves the owners of a directory into a user namespace, between two of them, or out of one. Owners stay the same inside the container. */
import { firstMappedId, idsPerRange } from "../../services/users/id_ranges.ts";

/**
 * The arguments are the new id of root, the directory, and find(1) expressions that skip paths. Ids that fit no container, such as a
 * service's user, become root. The script is idempotent, and changes the directory itself last. It restores no setuid bits.
 */
export const shiftScript = [
  "PATH=/usr/bin:/bin top=$1; shift",
  `id() { echo $(($0 + ($1 < ${idsPerRange} || $1 >= ${firstMappedId} ? $1 % ${idsPerRange} : 0))); }`,
  'owner() { echo "$(id "${1%:*}"):$(id "${1#*:}")"; }',
  'for old in $(find "$top" -xdev -mindepth 1 "$@" -printf "%U:%G\\n" | sort -u); do new=$(owner "$old")',
  '[ "$new" = "$old" ] || find "$top" -xdev -mindepth 1 "$@" -uid "${old%:*}" -gid "${old#*:}" -execdir chown --no-dereference "$new" -- {} +; done',
  'chown --no-dereference "$(owner "$(stat -c %u:%g -- "$top")")" -- "$top"; sync -f "$top"',
].join("; ");

/** The text of the marker file during a shift, which must not be undone by giving all files one owner. */
export const shiftMarker = "shift\n";
