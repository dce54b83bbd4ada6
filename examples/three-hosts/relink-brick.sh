#!/bin/bash
# Restores the links by which GlusterFS finds the files of a brick, and prints the names of those files. It deletes nothing.
# On a full disk, a brick can create a file without its link in .glusterfs, and that file never heals.
#
#   bash relink-brick.sh /srv/gluster/state /srv/gluster/shared
set -u

# Skips a file that has just changed, because GlusterFS may be creating or removing its link.
relink_brick() {
  local file link status=0
  while IFS= read -r -d '' file; do
    link=$(getfattr --name=trusted.gfid --encoding=hex -- "$file" |
      sed -nE 's|^trusted.gfid=0x((..)(..).{4})(.{4})(.{4})(.{4})(.{12})$|.glusterfs/\2/\3/\1-\4-\5-\6-\7|p')
    if [ -z "$link" ]; then
      echo "Cannot relink \"$PWD/${file#./}\": it has no id. Check the volume's options with khutulun doctor" >&2
      status=1
    elif (umask 077 && mkdir -p "${link%/*}") && ln -T -- "$file" "$link"; then
      echo "$PWD/${file#./}"
    else
      echo "Cannot relink \"$PWD/${file#./}\": the previous line has the cause" >&2
      status=1
    fi
  done < <(find . -path './.glusterfs*' -prune -o -type f -links 1 ! -newerct '5 seconds ago' -print0)
  return $status
}

if (($# == 0 || EUID != 0)); then
  echo "Usage, as root: bash relink-brick.sh BRICK..." >&2
  exit 2
fi
for brick; do
  [ -d "$brick/.glusterfs" ] && continue
  echo "\"$brick\" is not a brick. To list the bricks: gluster volume info" >&2
  exit 2
done
status=0
for brick; do (cd -- "$brick" && relink_brick) || status=1; done
exit $status
