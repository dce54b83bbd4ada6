#!/bin/sh
# Khutulun @VERSION@ for Linux on @MACHINE@. This script is followed by a tar.gz archive of the program and its runtime.
# The first start unpacks the archive into a private folder named after its digest. Later starts reuse that folder.
# To list the contents:  tail -c +@OFFSET@ FILE | tar -tzv
digest=@DIGEST@

case $0 in /*) self=$0 ;; *) self=$PWD/$0 ;; esac

# Calls $1 with each candidate cache folder until a call succeeds. Root uses /var/cache, because a system unit has no
# HOME and a root shell must use the same folder as the unit.
each_base() {
  if [ -n "${KHUTULUN_CACHE-}" ]; then "$1" "$KHUTULUN_CACHE"; return; fi
  if [ -O /var/cache ]; then "$1" /var/cache/khutulun && return; fi
  if [ -n "${XDG_CACHE_HOME-}" ]; then "$1" "$XDG_CACHE_HOME/khutulun" && return; fi
  if [ -n "${HOME-}" ]; then "$1" "$HOME/.cache/khutulun" && return; fi
  return 1
}

# Accepts only a folder that the current user owns, so that another user cannot plant a program.
is_unpacked() {
  [ -O "$1/$digest" ] && [ -x "$1/$digest/deno" ] && home=$1/$digest
}

problem() {
  printf 'khutulun: %s\n  what: %s\n  why:  %s\n  fix:  %s\n' "$1" "$2" "$3" "$4" >&2
  exit 1
}

# Decompresses $2 bytes of this file, starting at offset $1, to stdout.
part() {
  tail -c "+$1" "$self" 2>/dev/null | head -c "$2" 2>/dev/null | gzip -dc 2>/dev/null
}

# Decompresses one part of the runtime into the runtime binary, at an offset of $3 MiB.
runtime_part() {
  part "$1" "$2" | dd of="$temporary/deno" bs=1048576 seek="$3" conv=notrunc 2>/dev/null
}

# Hard-links the runtime from another unpacked version if it is identical. Otherwise starts background jobs ($pids) that
# unpack the runtime.
begin_runtime() {
  for mark in "$1"/*/runtime-@RUNTIME@; do
    if [ -O "${mark%/*}" ] && [ -O "$mark" ] && ln "${mark%/*}/deno" "$temporary/deno" 2>/dev/null; then return; fi
  done
  : >"$temporary/deno" && chmod 0700 "$temporary/deno" || return
@PARTS@
}

# Verifies the archive's digest while the parts are being unpacked, before any unpacked code runs.
check_digest() {
  [ -n "$actual" ] || actual=$(tail -c +@OFFSET@ "$self" | sha256sum)
  [ "${actual%% *}" = "$digest" ] || problem PLATFORM_EXECUTABLE_DAMAGED "Cannot start: \"$self\" is damaged" \
    "The file's content does not match its embedded digest" "Copy the file again"
}

unpack() {
  mkdir -p "$1" 2>/dev/null && [ -O "$1" ] && temporary=$(mktemp -d "$1/.unpack.XXXXXX" 2>/dev/null) || {
    reasons="${reasons:+$reasons; }\"$1\" is not a writable folder that you own"
    return 1
  }
  pids=
  complete=1
  begin_runtime "$1" || complete=
  part @BUNDLE@ | tar -xf - -C "$temporary" 2>/dev/null || complete=
  check_digest
  for pid in $pids; do wait "$pid" || complete=; done
  if [ -z "$complete" ]; then
    reasons="${reasons:+$reasons; }\"$1\" does not have 100 MB of free space"
  elif ! "$temporary/deno" --version >/dev/null 2>&1; then
    reasons="${reasons:+$reasons; }programs in \"$1\" cannot be run (mounted \"noexec\", or not a @MACHINE@ machine with glibc)"
  else
    # Sync before the rename, so that a power loss cannot leave empty files under the final name.
    : >"$temporary/used"
    : >"$temporary/runtime-@RUNTIME@"
    sync -f "$temporary" 2>/dev/null || sync
    # If several first starts race, one rename wins and the other starts use the winner's folder.
    mv -T "$temporary" "$1/$digest" 2>/dev/null || rm -rf "$temporary"
    is_unpacked "$1" && prune "$1" && return
    reasons="${reasons:+$reasons; }\"$1/$digest\" exists, but belongs to another user"
  fi
  rm -rf "$temporary"
  return 1
}

# Removes versions that are not running and were not started for a day, and leftovers of interrupted unpacking.
prune() {
  running=$(ls -l /proc/[0-9]*/exe 2>/dev/null)
  for other in "$1"/*; do
    case $running in *" $other/deno"*) continue ;; esac
    if [ "$other" != "$home" ] && [ -n "$(find "$other/used" -mmin +1440 2>/dev/null)" ]; then rm -rf "$other"; fi
  done
  find "$1" -maxdepth 1 -name '.unpack.*' -mmin +60 -exec rm -rf {} + 2>/dev/null
  return 0
}

if ! each_base is_unpacked; then
  umask 077
  actual=
  reasons=
  temporary=
  pids=
  trap '[ -z "$pids" ] || kill $pids 2>/dev/null; [ -z "$temporary" ] || rm -rf "$temporary"' EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
  [ ! -t 2 ] || echo "unpacking the program for its first start" >&2
  each_base unpack || problem PLATFORM_NO_CACHE "Cannot unpack the program for its first start" \
    "${reasons:-"None of KHUTULUN_CACHE, XDG_CACHE_HOME and HOME is set"}" \
    "Set KHUTULUN_CACHE to a folder of yours that is writable and not mounted \"noexec\""
  trap - EXIT INT TERM HUP
fi

# The cache may have become read-only. Without "command", a failed redirection would exit the shell.
command : 2>/dev/null >"$home/used"
export KHUTULUN_EXECUTABLE="$self" DENO_DIR="$home/cache" DENO_NO_UPDATE_CHECK=1
# Compiling the modules for the first time costs 90 MB that the runtime never releases. Fill the module cache in a
# short-lived process, so that the long-running agent does not pay that cost.
case " $* " in
*" --help "* | *" -h "*) ;;
*" seed "* | *" join "*)
  [ -e "$home/read" ] || [ ! -w "$home" ] || {
    find "$home" -path "$home/cache" -prune -o -name '*.js' -exec \
      "$home/deno" cache --quiet --no-config --no-lock --no-remote --no-npm {} + && command : >"$home/read"
  } >/dev/null 2>&1 ;;
esac
# Without --quiet, the runtime clears terminal lines at startup.
exec "$home/deno" run --quiet -A --unstable-net --v8-flags=--expose-gc --no-config --no-lock --cached-only --no-remote --no-npm --no-prompt "$home/main.js" "$@"
