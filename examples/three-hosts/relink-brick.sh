#!/bin/bash
# Restores the links by which GlusterFS finds the files of a brick, and prints the names of those files. It deletes nothing.
# On a full disk, a brick can create a file without its link in .glusterfs, and that file never heals.
#
#   bash relink-brick.sh /srv/gluster/state /srv/gluster/shared
set -u

# Prints "//INODE//PATH" for each file that has no link. A path never contains "//".
find_unlinked() {
  find . -path './.glusterfs*' -prune -o ! -type d -printf '//%i//%p\0' |
    grep -azvFf <(find .glusterfs -mindepth 3 -path '.glusterfs/??/??/*' -printf '//%i//\n')
}

inode_of() { stat -c %i -- "$1" 2> /dev/null; }

relink_brick() {
  local entries entry inode file link count=0 status=0
  mapfile -d '' entries < <(find_unlinked)
  # GlusterFS may be creating or removing some of these files.
  ((${#entries[@]} == 0)) || sleep 5
  for entry in "${entries[@]}"; do
    entry=${entry#//} inode=${entry%%//*} file=${entry#*//}
    link=$(getfattr --no-dereference --name=trusted.gfid --encoding=hex -- "$file" 2> /dev/null |
      sed -nE 's|^trusted.gfid=0x((..)(..).{4})(.{4})(.{4})(.{4})(.{12})$|.glusterfs/\2/\3/\1-\4-\5-\6-\7|p')
    [[ $(inode_of "$file") == "$inode" && $(inode_of "$link") != "$inode" ]] || continue
    if [ -z "$link" ]; then
      echo "Cannot relink \"$PWD/${file#./}\": it has no id. Check the volume's options with khutulun doctor" >&2
      status=1
    elif (umask 077 && mkdir -p "${link%/*}") && ln -PT -- "$file" "$link"; then
      echo "$PWD/${file#./}"
      ((++count))
    else
      echo "Cannot relink \"$PWD/${file#./}\": the previous line has the cause" >&2
      status=1
    fi
  done
  echo "Links restored in \"$PWD\": $count"
  return $status
}

if (($# == 0 || EUID != 0)) || [[ $1 == -* ]]; then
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
