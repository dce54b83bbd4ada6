import { scriptHead } from "../_shared/texts";

export const script = `#!/bin/sh
# run plan MARK         brings the files, and saves a plan; notes its summary in "planned"
# run apply MARK        applies that very plan; notes the mark in "applied"
# run destroy           takes away all that the state has, and then the state
# run exec COMMAND...   runs a command in the module's folder, such as: tofu state list
# run outputs | preview
${scriptHead}
export TF_IN_AUTOMATION=1 TF_INPUT=0 CHECKPOINT_DISABLE=1
# Providers look for their settings there.
export HOME="\${HOME:-$(getent passwd "$(id -u)" | cut -d : -f 6)}"
state=$kept/terraform.tfstate
mkdir -p -m 0700 "$folder/module"
cd "$folder/module"
quoted() { printf '"%s"' "$(printf %s "$1" | sed 's/[\\\\"]/\\\\&/g; s/\\([$%]\\){/\\1\\1{/g')"; }
if [ -n "$mirror" ]; then
  export TF_CLI_CONFIG_FILE=$folder/tofurc
  printf 'provider_installation {\\n  filesystem_mirror { path = %s }\\n}\\n' "$(quoted "$mirror")" >"$TF_CLI_CONFIG_FILE.$$"
  mv "$TF_CLI_CONFIG_FILE.$$" "$TF_CLI_CONFIG_FILE"
fi

read_secrets() {
  # After a boot, the secrets of what is to be removed are where a unit would find them.
  [ -z "$start_script" ] || [ ! -f "$start_script" ] || sh "$start_script"
  variables export
  if [ -n "$values" ]; then set -a; . "$values"; set +a; fi
}

there() { [ -e "$1" ] || fail "A file of the module is not in the state (yet)"; }
copy() { there "$1"; cp "$1" "./$2"; echo "./$2"; }
unpack() { there "$1"; tar --extract --verbose --show-transformed-names --quoting-style=literal --no-same-owner --file "$1" "--strip-components=$2"; }
bring() {
  [ ! -f ../brought ] || while IFS= read -r each; do [ -d "$each" ] || rm -f -- "$each"; done <../brought
  sources >../brought
  cp ../inputs.json khutulun.auto.tfvars.json
  has_own_lock || restore_lock
}

# The provider versions of the last apply are kept beside the state, so that another host installs the same versions.
lock=.terraform.lock.hcl
has_own_lock() { grep -q '\\.terraform\\.lock\\.hcl$' ../brought; }
save_lock() {
  [ -f $lock ] || return 0
  { echo "# $(uname -m)"; grep -v '^#' $lock || :; } >"$kept/$lock.new"
  sync "$kept/$lock.new"
  mv "$kept/$lock.new" "$kept/$lock"
}
restore_lock() {
  [ -f "$kept/$lock" ] || return 0
  cat "$kept/$lock" >$lock
  [ "$(head -n 1 $lock)" != "# $(uname -m)" ] || return 0
  # An "h1:" checksum is valid for one architecture only; a registry's "zh:" checksums cover all. An empty list is an error.
  grep -v '"h1:' "$kept/$lock" | sed '/hashes = .$/{N;/]$/d;}' >$lock
}
# Unlocks a provider whose locked version the module no longer accepts. Fails if there is no such provider.
unlock_provider() {
  ! has_own_lock || return 1
  provider=$(tr -s '\\n ' '  ' <../out | sed -n 's/.*locked provider \\([^ ]*\\) [^ ]* does not match configured version constraint.*/\\1/p')
  [ -n "$provider" ] && grep -qF "provider \\"$provider\\"" $lock && sed -i "\\|^provider \\"$provider\\"|,/^}/d" $lock
}

use_cluster_backend() {
  cat >khutulun_override.tf <<END
terraform {
  backend "local" { path = $(quoted "$state") }
  encryption {
    key_provider "pbkdf2" "khutulun" { passphrase = chomp(file($(quoted "$key"))) }
    method "aes_gcm" "khutulun" { keys = key_provider.pbkdf2.khutulun }
    state {
      method   = method.aes_gcm.khutulun
      enforced = true
    }
    plan {
      method   = method.aes_gcm.khutulun
      enforced = true
    }
  }
}
END
}

# Runs the program with its output in a file, so that it can save its state even if this script is killed.
# A stop signals this script's whole process group. Providers would die in the middle of a call, and a second signal would make the
# program exit without saving. So an apply or a destroy gets its own session, and exactly one signal is forwarded.
try() {
  : >../out
  case $1 in apply | destroy) session=setsid ;; *) session= ;; esac
  interrupted=
  $session "$program" "$@" >../out 2>&1 9<&- &
  pid=$!
  # This process holds the folder's lock for as long as the program runs. A daemon that the program starts must not inherit the lock.
  [ -z "$session" ] || setsid tail --pid=$pid --sleep-interval=0.1 --follow /dev/null >/dev/null 2>&1 &
  trap 'trap : TERM; interrupted=1; [ -z "$session" ] || kill -TERM $pid || :' TERM
  tail --pid=$pid --sleep-interval=0.1 --lines=+1 --follow ../out || :
  code=0
  while kill -0 $pid 2>/dev/null; do wait $pid && code=0 || code=$?; done
  wait $pid && code=0 || { now=$?; [ $now = 127 ] || code=$now; }
  trap - TERM
  # An interrupted program leaves the children of its provisioners running.
  [ -z "$interrupted" ] || [ -z "$session" ] || kill -KILL -$pid 2>/dev/null || :
  { tail -n 5000 ../log 2>/dev/null; echo "$ $program $*"; cat ../out; } >../log.new || :
  cat ../log.new >../log || :
  [ -z "$interrupted" ] || [ "$1" = apply ] || fail "$program $1 was interrupted"
  return $code
}
give_up() {
  if grep -q 'decryption failed' ../out; then
    fail "The secret \\"$key_name\\" is not the key of its state, which is left as it is: set the old value again"
  fi
  fail "$(sed -n '/^Error: /,$p' ../out | sed 's/^Error: \\(.*\\)/\\1:/' | grep . | head -n 12 | paste -sd ' ' | tr -s ' ' | grep . || tail -n 1 ../out)"
}
must() { try "$@" || give_up; }

initialize() { until try init -no-color -reconfigure; do unlock_provider || give_up; done; }
# A state that is in the cluster's state stays there. Otherwise a backend that the module declares is used.
init() {
  if [ -n "$key" ] && [ -f "$state" ]; then
    use_cluster_backend
    initialize
    return
  fi
  # The folder may now point to another backend, so a rollback has to initialize it again.
  rm -f ../applied khutulun_override.tf .terraform/terraform.tfstate
  initialize
  backend=$(grep -s '"type":' .terraform/terraform.tfstate | head -n 1 | cut -d '"' -f 4)
  [ -z "$backend" ] || [ "$backend" = local ] || return 0
  [ -n "$key" ] || fail "Terraform cannot encrypt a state, so the module needs a backend of its own that is not local"
  [ -z "$backend" ] ||
    fail "The module has a local backend, whose state would stay on one host. Move the state to a remote backend with \\"$program init -migrate-state\\", or remove the backend block to start with an empty state"
  use_cluster_backend
  initialize
}
has_resources() { [ -n "$("$program" state list 2>/dev/null)" ]; }
refuse_empty_state() {
  [ ! -e "$kept/has-resources" ] || has_resources ||
    fail "The state had resources after the last apply, but is empty now: the module's backend has changed, or has lost the state. Restore the backend or migrate the state. To continue with the empty state: rm $kept/has-resources"
}
summary() {
  { sed -n 's/^Plan: \\(.*\\)\\.$/\\1/p' ../out | grep . || echo "nothing to change"; } | tr -d '\\n'
  sed -n 's/^  # \\([^(].*\\)/\\1/p' ../out | awk 'NR <= 10 { printf "%s %s", NR == 1 ? ":" : ",", $0 } END { print (NR > 10 ? ", and more" : "") }'
}

begin() {
  exec 9<"$folder"
  flock --nonblock 9 || { echo "Waiting for an earlier run of $program to end"; flock 9; }
  [ ! -e "$kept/applying" ] ||
    fail "An apply was killed or interrupted, so what it was making may be missing from the state. Look for that and import it, then: rm $kept/applying"
  [ ! -e errored.tfstate ] ||
    fail "The state could not be saved, and is in $PWD/errored.tfstate. Run \\"$program state push\\" with it, then remove it"
  read_secrets
}
plan() {
  rm -f ../plan
  bring
  init
  must plan -no-color -lock=false -out=../plan
  grep -qF ': Refreshing state...' ../out || refuse_empty_state
  { echo "$1"; summary; } >../planned.new
  mv ../planned.new ../planned
}

verb=$1
shift
case $verb in
  plan) begin; plan "$1" ;;
  apply)
    begin
    [ "$(cat ../applied 2>/dev/null)" != "$1" ] || exit 0
    # A plan is good for one try.
    [ -f ../plan ] && [ "$(head -n 1 ../planned)" = "$1" ] || plan "$1"
    mv ../plan ../plan.used
    rm -f ../applied
    mkdir -p "$kept"
    touch "$kept/.keep" "$kept/applying"
    save_lock
    sync "$kept" "$folder"
    try apply -no-color ../plan.used || :
    [ ! -f "$state" ] || sync "$state"
    [ $code -lt 128 ] || fail "$program was ended by signal $((code - 128))"
    if has_resources; then touch "$kept/has-resources"; elif [ $code = 0 ]; then rm -f "$kept/has-resources"; fi
    # After an interrupt, or the death of a provider, the state may lack a resource that exists.
    if [ $code != 0 ] && { [ -n "$interrupted" ] || grep -Eq '^Interrupt received|^Error: Plugin did not respond' ../out; }; then
      fail "The apply was interrupted, or a provider has died"
    fi
    rm "$kept/applying"
    [ $code = 0 ] || give_up
    echo "$1" >../applied
    ;;
  destroy)
    if [ -e "$kept/.keep" ]; then
      begin
      [ -d .terraform ] || { bring; init; }
      # A plan reports a wrong key or an unreachable backend, which would look like an empty state.
      [ ! -e "$kept/has-resources" ] || has_resources || { must plan -no-color -lock=false -destroy; refuse_empty_state; }
      rm -f "$kept/has-resources"
      must destroy -no-color -auto-approve
      rm -r "$kept"
    fi
    ;;
  exec) read_secrets; exec "$@" ;;
  outputs) read_secrets; exec "$program" output -json ;;
  preview)
    [ -f "$values" ] || values=
    read_secrets
    # Before the first deploy there is no state, and no key on this host.
    if [ -n "$key" ] && [ ! -f "$state" ]; then
      state=$folder/terraform.tfstate key=$folder/key
      echo "for a plan that is thrown away" >"$key"
    fi
    plan - >/dev/null
    tail -n 1 ../planned
    ;;
esac
`;

/**
 * Runs a plan in a temporary folder, with a copy of the module's providers. Usage: `preview FOLDER SCRIPT SETTINGS
 * INPUTS FILE…`, with each file in base64.
 */
export const previewScript = `set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
trap 'exit 1' TERM
printf %s "$2" >"$here/run"
printf %s "$3start_script=" >"$here/settings"
printf %s "$4" >"$here/inputs.json"
mkdir -p "$here/module/.terraform"
cp "$1/module/.terraform.lock.hcl" "$here/module" 2>/dev/null || :
cp -r --reflink=auto "$1/module/.terraform/providers" "$here/module/.terraform" 2>/dev/null || :
shift 4
at=0
for each; do printf %s "$each" | base64 -d >"$here/file.$at"; at=$((at + 1)); done
sh "$here/run" preview`;
