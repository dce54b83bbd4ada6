import type { BackgroundCommandSpec } from "../../ports/mod.ts";
import { environmentThroughShell } from "./_environment.ts";

/**
 * Returns the supervisor: the script that runs a background command and records its exit code, whether or not an agent is running.
 * The supervisor leads the command's process group.
 *
 * 1. It claims the file `pid` with link(2). If an agent has claimed the file first, the start was abandoned.
 * 2. It runs the script `command`. Two relays copy the output to files, so that a daemon left by the command cannot fill the disk.
 *    The relays have their own sessions, because a command may shield a child from signals, and that child keeps writing.
 * 3. On SIGTERM it sends one SIGTERM to the group, and SIGKILL once the command has exited or the grace period has passed.
 */
export function supervisorScript(searchPath: string, graceMs: number): string {
  return `PATH=${quote(searchPath)}:/usr/bin:/bin
cd "\${0%/*}" && mkfifo stdout.pipe stderr.pipe || exit
stopping=
trap 'stopping=1' TERM
read -r stat </proc/$$/stat
set -- \${stat##*) }
echo "$$ \${20}" >pid.new && ln pid.new pid || exit
setsid cat >>stdout <stdout.pipe &
relays=$!
setsid cat >>stderr <stderr.pipe &
relays="$relays $!"
# A shell makes its background jobs ignore these signals. Older versions of env cannot undo that.
signals=--default-signal=INT,QUIT
env $signals true 2>/dev/null || signals=
env -i $signals /bin/sh ./command <stdin >stdout.pipe 2>stderr.pipe &
command=$!
[ -n "$stopping" ] || wait $command
code=$?
trap '' TERM
if [ -n "$stopping" ]; then
  kill -TERM 0
  (sleep ${graceMs / 1_000}; kill -KILL 0) &
  wait $command
  echo $? >exit
  kill -KILL 0
fi
setsid sh -c 'sleep 0.5; kill -KILL "$@"' timer $relays &
timer=$!
wait $relays
kill -KILL $timer -$timer 2>/dev/null
echo $code >exit
`;
}

/**
 * Returns the script that execs the command. The variables are in a private file, because all users can read a unit's
 * properties.
 */
export function commandScript(
  path: string,
  { argv, cwd = "/" }: BackgroundCommandSpec,
  environment: Readonly<Record<string, string>>,
): string {
  const { outer, argv: [, ...envArguments] } = environmentThroughShell(environment);
  // env(1) would parse a path that contains "=" as an assignment.
  const guard = path.includes("=") ? ["nice", "-n", "0"] : [];
  const words = ["/usr/bin/env", ...envArguments, ...guard, path, ...argv.slice(1)];
  return [
    `cd ${quote(cwd)} || exit 127`,
    ...Object.entries(outer).map(([name, value]) => `export ${name}=${quote(value)}`),
    `exec ${words.map(quote).join(" ")}`,
    "",
  ].join("\n");
}

function quote(word: string): string {
  return `'${word.replaceAll("'", `'\\''`)}'`;
}
