#!/bin/sh
# Builds, stores and removes the releases of one service's source folders. See docs/design/source-folders.md.
#
#   run build RELEASE SOURCE [OPTION...]   The options are the sandbox, for systemd-run. The settings are in BUILD_* variables.
#   run load RELEASE DIRECTORY             Unpacks a release from the image store.
#   run export RELEASE DIRECTORY
#   run prune RELEASE
#   run remove
#
# A folder in releases/ is complete if it has the marker FOLDER.done, and then never changes. The builder's files are untrusted, so
# they are copied only after seal_result(), and only with programs that follow no links.
set -eu
umask 022
top=${0%/*}
releases=$top/releases
cache=$top/cache
work=$top/work
cache_kib_max=2097152
# A shorter value could be in the result by chance.
secret_length_min=8

fail() {
  printf 'Error: %s\n' "$*"
  exit 1
}

is_root() {
  [ "$(id -u)" = 0 ]
}

# Only directories get their permissions back, because the files may be hard links into another release.
unlock_directories() {
  is_root || find "$1" -type d -exec chmod u+rwx {} + 2>/dev/null || find "$1" -type d -exec chmod u+rwx {} \;
}

discard() {
  [ -e "$1" ] || return 0
  unlock_directories "$1"
  rm -rf --one-file-system "$1"
}

# Removes the incomplete folders, and the dependencies that no release uses. The last used dependencies stay for the next build.
tidy() {
  discard "$work"
  [ -d "$releases" ] || return 0
  last=$(cat "$top/last-dependencies" 2>/dev/null || :)
  for folder in "$releases"/dependencies_*/; do
    folder=${folder%/}
    [ "${folder##*/}" = "$last" ] || grep -qsF " ${folder##*/}" "$releases"/*.done || rm -f "$folder.done"
  done
  for folder in "$releases"/*/; do
    [ -e "${folder%/}.done" ] || discard "${folder%/}"
  done
}

# Takes the service's lock, and ends the script if the release is complete.
begin() {
  exec >&2 9>"$top/lock"
  flock 9
  [ ! -e "$release.done" ] || exit 0
  trap 'stop_command; tidy' EXIT
  trap 'exit 143' HUP INT TERM
  tidy
  builder=$(id -u) group=$(id -g)
  if is_root; then
    # An agent with --root has no service users, and builds as "nobody".
    builder=${BUILD_USER:-65534} group=$builder
    chmod 711 "$top"
  else
    chmod 700 "$top"
  fi
  [ -d "$releases" ] || mkdir -m 750 "$releases"
  chgrp "$group" "$releases"
  mkdir -m 700 "$work"
  dependencies=
}

seal() {
  chmod -R a+rX,a-w,a-s "$1"
}

# Takes a folder away from the builder. Another process of that user may still hold one of its directories open, and could replace a
# file with a link for chmod to follow. So the builder runs chmod, and find checks each directory before it reads the entries.
seal_result() {
  if ! is_root; then
    seal "$1"
    return
  fi
  (cd "$releases" && setpriv "--reuid=$builder" "--regid=$group" --clear-groups chmod -R a+rX,a-w,a-s "${1##*/}")
  chown -hR 0:0 "$1"
  found=$(find "$1" \( ! -uid 0 -o ! -type l -perm /6222 \) -print -quit)
  [ -z "$found" ] || fail "Another process has changed \"$found\" after the command"
}

# complete_folder FOLDER TEXT
complete_folder() {
  sync --file-system "$1"
  echo "$2" >"$work/marker"
  sync "$work/marker"
  mv "$work/marker" "$1.done"
}

complete_release() {
  complete_folder "$release" "$(du --summarize --bytes "$release" | cut -f 1) $dependencies"
}

unpack() {
  tar --extract --no-same-owner --delay-directory-restore --file "$1" --directory "$2"
}

# Sets $dependencies to the folder from this archive of the image store.
load_dependencies() {
  if [ ! -e "$releases/${1##*/}.done" ]; then
    mkdir "$releases/${1##*/}" && unpack "$1" "$releases/${1##*/}" && seal "$releases/${1##*/}" &&
      complete_folder "$releases/${1##*/}" "" || return 1
  fi
  dependencies=${1##*/}
}

# Creates the release's folder with a copy of the dependencies. The argument is an option of cp.
copy_dependencies() {
  if [ -z "$dependencies" ]; then
    mkdir "$release"
    return
  fi
  echo "$dependencies" >"$top/last-dependencies"
  cp --archive "$1" "$releases/$dependencies" "$release"
  unlock_directories "$release"
}

stop_command() {
  [ -z "${unit-}" ] || systemctl "--$BUILD_MANAGER" stop "$unit" 2>/dev/null || :
  [ -z "${leader-}" ] || kill -KILL "-$leader" 2>/dev/null || :
  [ -z "${BUILD_PRIVATE-}" ] || rm -rf "$BUILD_PRIVATE"
  unit='' leader=''
}

# Writes the script that runs a command, and copies the secrets. The runtime directory keeps both off the disk and out of the unit.
write_private_files() (
  umask 027
  rm -rf "$BUILD_PRIVATE"
  mkdir -p "$BUILD_PRIVATE/secrets"
  if is_root; then chmod a+x "${BUILD_PRIVATE%/*}"; fi
  cd "$BUILD_PRIVATE"
  for secret in $BUILD_SECRETS; do cat "$BUILD_SECRETS_FROM/$secret" >"secrets/$secret"; done
  printf %s "$1" >directory
  printf %s "$2" >script
  {
    # A line of these values could look like a variable.
    (unset BUILD_COMMAND BUILD_INPUTS BUILD_INSTALL BUILD_VARIABLES && export -p) | grep -iE '^export (path|(https?|all|no)_proxy)='
    # shellcheck disable=SC2016 # The builder's shell expands the variables.
    printf '%s\n' 'umask 022' 'cd "$(cat "${0%/*}/directory")" || exit' 'export HOME="${PWD%/*/*}/cache" LANG=C.UTF-8' \
      'set -- /bin/sh -ec "$(cat "${0%/*}/script")"' "$BUILD_VARIABLES" '"$@" </dev/null' \
      'set -- $?' '[ "$1" = 0 ] || echo "The command failed with exit code $1"' 'exit "$1"'
  } >run
  chgrp -R "$group" .
)

# Runs the command in a transient unit, with the limits of this step's unit. "systemd-run --wait" would lose the command if systemd
# reloads, but the start job of a oneshot service is not lost.
run_in_unit() {
  step=$(grep -o 'khutulun-step-[0-9a-f-]*' /proc/self/cgroup | head -n 1)
  unit=${step:-khutulun-step-$$}-build.service
  if [ -n "$step" ]; then
    set -- "$@" "--property=BindsTo=$step.service" "--property=After=$step.service"
    for limit in $(systemctl "--$BUILD_MANAGER" show -p Slice,CPUWeight,IOWeight,MemoryMax,OOMScoreAdjust "$step.service"); do
      set -- "$@" "--property=$limit"
    done
  fi
  if is_root; then set -- "$@" "--property=User=$builder" "--property=Group=$group"; fi
  if [ -n "$BUILD_WRITABLE" ]; then set -- "$@" "${BUILD_WRITABLE%@*}${target##*/}${BUILD_WRITABLE##*@}"; fi
  systemd-run "--$BUILD_MANAGER" --quiet --collect "--unit=$unit" --service-type=oneshot --property=OOMPolicy=continue \
    --property=TimeoutStopSec=5 "--property=StandardOutput=append:/proc/$$/fd/2" "$@" -- \
    /bin/sh "$BUILD_PRIVATE/run" 2>"$work/errors" 9>&- &
  wait $! && return
  # The remaining lines refer to the removed unit.
  grep -vE '^See |control process exited' "$work/errors" || :
  return 1
}

run_in_session() {
  set -- setpriv --no-new-privs
  if is_root; then set -- "$@" "--reuid=$builder" "--regid=$group" --clear-groups; fi
  env -i "PATH=$PATH" setsid "$@" /bin/sh "$BUILD_PRIVATE/run" 9>&- &
  leader=$!
  wait $!
}

# run_command FOLDER COMMAND OPTION... runs a command as the builder, and seals the folder.
run_command() {
  target=$1
  write_private_files "$1" "$2"
  shift 2
  if [ -d "$cache" ] && [ "$(du --summarize "$cache" | cut -f 1)" -gt $cache_kib_max ]; then discard "$cache"; fi
  [ -d "$cache" ] || mkdir -m 700 "$cache"
  chown "$builder:$group" "$cache"
  chmod -R u+w "$target"
  chown -hR "$builder:$group" "$target"
  if [ "$BUILD_MANAGER" = none ]; then run_in_session; else run_in_unit "$@"; fi
  stop_command
  seal_result "$target"
  check_result
}

check_result() {
  found=$(find "$target" \( -type p -o -type s -o -type b -o -type c \) -printf %P -quit)
  [ -z "$found" ] || fail "The result has \"$found\", which is a socket, a pipe or a device"
  found=$(find "$target" -lname "*/${top##*/}/cache/*" -printf %P -quit)
  [ -z "$found" ] || fail "The result has the link \"$found\" into HOME, which is a cache that the process cannot use"
  for secret in $BUILD_SECRETS; do
    longest=
    while IFS= read -r line || [ -n "$line" ]; do
      [ ${#line} -le ${#longest} ] || longest=$line
    done <"$BUILD_SECRETS_FROM/$secret"
    [ ${#longest} -ge $secret_length_min ] || continue
    found=$(printf '%s\n' "$longest" | LC_ALL=C grep -rlF -f - "$target" | head -n 1)
    [ -z "$found" ] || fail "The result has the value of the secret \"$secret\" in \"${found#"$target"/}\""
  done
}

# Sets $dependencies to the result of the install command. An earlier result on this host or in the image store is reused.
provide_dependencies() {
  printf %s "$BUILD_INPUTS" >"$work/inputs"
  while IFS= read -r input; do
    [ -e "$source/$input" ] || fail "The uploaded folder has no \"$input\", which install_inputs names"
  done <"$work/inputs"
  tar --create --dereference --sort=name --mtime=1990-01-01Z --owner=0 --group=0 --numeric-owner --file "$work/inputs.tar" \
    --directory "$source" --verbatim-files-from --files-from "$work/inputs"
  prefix=dependencies_$(printf %s "$BUILD_KEY" | cat - "$work/inputs.tar" | sha256sum | cut -c -16)_
  for marker in "$releases/$prefix"*.done; do
    [ ! -e "$marker" ] || dependencies=$(basename "$marker" .done)
  done
  for archive in "${BUILD_STORE:-$work}"/*/layers/"$prefix"*; do
    if [ -z "$dependencies" ] && [ -e "$archive" ]; then load_dependencies "$archive" || discard "$releases/${archive##*/}"; fi
  done
  if [ -n "$dependencies" ]; then
    echo "The inputs are unchanged, so the dependencies are reused"
    return
  fi
  # Two hosts may install the same inputs with different results, so each result has its own path.
  dependencies=$prefix$(cut -c -8 /proc/sys/kernel/random/uuid)
  mkdir "$releases/$dependencies"
  unpack "$work/inputs.tar" "$releases/$dependencies"
  run_command "$releases/$dependencies" "$BUILD_INSTALL" "$@"
  complete_folder "$releases/$dependencies" ""
}

build_release() {
  source=$1
  shift
  begin
  if [ -n "$BUILD_INSTALL" ]; then
    printf 'STEP 1: install: %s\n' "$BUILD_INSTALL"
    provide_dependencies "$@"
  fi
  # A command may change any file, so it gets no hard links.
  if [ -n "$BUILD_COMMAND" ]; then copy_dependencies --reflink=auto; else copy_dependencies --link; fi
  # Unlike cp, tar replaces a link instead of writing through the link.
  tar --create --file "$work/source.tar" --directory "$source" .
  unpack "$work/source.tar" "$release"
  if [ -n "$BUILD_COMMAND" ]; then
    printf 'STEP %s: build: %s\n' $((${#dependencies} > 0 ? 2 : 1)) "$BUILD_COMMAND"
    run_command "$release" "$BUILD_COMMAND" "$@"
  else
    seal "$release"
  fi
  complete_release
}

load_release() {
  begin
  layer=$(cat "$1/dependencies")
  [ -z "$layer" ] || load_dependencies "$1/layers/$layer"
  copy_dependencies --link
  (cd "$release" && xargs -0r rm -rf --) <"$1/removed"
  unpack "$1/changes" "$release"
  seal "$release"
  complete_release
}

# list_entries FOLDER TAG. Equal records mean equal entries, as in rsync's quick check. The tag makes all links differ.
list_entries() {
  find "$1" -mindepth 1 -type d -printf 'd %P\0' -o -type f -printf '%m:%s:%T@ %P\0' -o -printf "$2 %P\\0" >entries
  sort -z entries
}

# Stores the release as its difference from the dependencies, whose archive all releases share. The script creates no parent folder, so
# that it cannot recreate the directory of a deleted service.
export_release() {
  export LC_ALL=C
  cd "$1"
  read -r _ dependencies <"$release.done"
  : >before
  if [ -n "$dependencies" ]; then
    list_entries "$releases/$dependencies" old >before
    if [ ! -e "layers/$dependencies" ]; then
      tar --create --file - --directory "$releases/$dependencies" . >layer
      sync layer
      mkdir layers
      mv layer "layers/$dependencies"
    fi
  fi
  list_entries "$release" new >after
  comm -z -23 before after | cut -z -d ' ' -f 2- >removed
  comm -z -13 before after | cut -z -d ' ' -f 2- | sort -z >entries
  tar --create --file - --directory "$release" --no-recursion --null --files-from - <entries >changes
  rm before after entries
  echo "$dependencies" >dependencies
}

# If a build holds the lock, that build removes the folder when it ends.
prune_release() {
  exec 9>"$top/lock"
  if flock --wait 2 9; then trap tidy EXIT; fi
  rm -f "$release.done"
}

remove_all() {
  exec 9>"$top/lock"
  flock 9
  discard "$releases"
  discard "$top"
}

verb=$1 release=$releases/${2-}
case $verb in
  build | load | export | prune) shift 2 && "${verb}_release" "$@" ;;
  remove) remove_all ;;
  *) fail "Unknown command: $verb" ;;
esac
