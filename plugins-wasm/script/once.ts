/** Starts the marker of a success whose effect a later script may have overwritten, and the wrapper's argument that sets this marker. */
export const voidPrefix = "void:";

/** The marker of a run that repeats a successful operation. */
export const repeatMark = "repeat";

/** The file with which the teardown of another relationship requests such a run. */
export const repeatFlag = "repeat.new";

/**
 * The wrapper that runs an operation's script. The wrapper records the success itself, so after an agent restart the
 * agent either finds the record or waits for the running script.
 */
export const once = `#!/bin/sh
# once OPERATION MARK SCRIPT [UNDONE...]
# Runs the script, unless the operation has succeeded with this mark. What it undoes has to run again after that.
# An UNDONE of the form void:OPERATION keeps that record, but changes its mark, so that the mark matches no inputs.
# An UNDONE of the form repeat:FOLDER flags a neighbouring folder after a success, because the script may have undone its setup.
# The MARK "repeat" runs the script only if this folder is flagged, and changes no record.
# A second call waits for the first. What operations have given is in the script's variables.
set -eu
cd "$(dirname "$0")"
# Not this file: a newer one may take its place while a script runs.
exec 9<.
flock 9
if [ "$2" = repeat ] && [ ! -e repeat.new ]; then exit; fi
if [ -e "$1.done" ] && [ "$(head -n 1 "$1.done")" = "$2" ]; then exit; fi
# Inputs may have the names of what is used here, or of what operations have given.
given=$(export -p)
operation=$1 mark=$2 script=$3
shift 3
for each; do
  case $each in
    repeat:*) ;;
    void:*)
      [ -e "\${each#void:}.done" ] || continue
      sed '1{/^void:/!s/^/void:/;}' "\${each#void:}.done" >"$operation.new"
      sync "$operation.new"
      mv "$operation.new" "\${each#void:}.done"
      ;;
    *) rm -f "$each.done" ;;
  esac
done
[ "$mark" = repeat ] || rm -f repeat.new
# A power cut must not bring the records back after the script has had an effect.
sync .
# What "create" had made before it was cut short has to be found again.
if [ "$operation" = create ] || [ "$mark" = repeat ]; then touch "$operation.out"; else : >"$operation.out"; fi
set -- "$operation" "$mark" "$script" "$@"
for each in *.out; do
  while IFS= read -r line || [ -n "$line" ]; do
    case \${line%%=*} in
      "$line" | "" | [0-9]* | *[!A-Za-z0-9_]*) ;;
      *) export "$line" ;;
    esac
  done <"$each"
done
eval "$given"
# A file that does not say what runs it is run by what its name says.
runner=
if [ "$(head -c 2 "$3" | tr -d '\\0')" != "#!" ]; then
  case $3 in
    *.py) runner=python3 ;;
    *.sh | *.bash) runner=$(command -v bash || command -v sh) ;;
  esac
fi
KHUTULUN_OUTPUTS=$PWD/$1.out $runner "$3" 9<&-
if [ "$2" = repeat ]; then rm -f repeat.new; exit; fi
for each; do
  case $each in
    repeat:*)
      [ -d "../\${each#repeat:}" ] || continue
      : >"../\${each#repeat:}/repeat.new"
      sync "../\${each#repeat:}"
      ;;
  esac
done
{ echo "$2"; tail -c 65536 "$1.out"; } >"$1.new"
sync "$1.new"
mv "$1.new" "$1.done"
sync .
`;
