/**
 * The variable that systemd sets for each start of a unit. Processes in a container inherit it, which identifies their
 * unit.
 */
export const invocationVariable = "INVOCATION_ID";

/**
 * A shell script that stops all container processes with this unit's invocation id, as systemd does for a control
 * group. The script sends SIGTERM first. It switches to SIGKILL when it receives SIGTERM itself, which means that the
 * stop timeout has expired.
 */
export const stopInvocationScript =
  `left() { grep -lszx container=podman /dev/null $(grep -lszx "${invocationVariable}=$${invocationVariable}" /proc/[0-9]*/environ) | cut -d / -f 3; }; ` +
  'signal=TERM; [ "$SERVICE_RESULT" = timeout ] && signal=KILL; trap signal=KILL TERM; ' +
  'while pids=$(left); [ "$pids" ]; do kill -s $signal $pids; [ $signal = KILL ] || signal=0; sleep 0.1; done';
