/** What systemd gives each start of a unit. A program has it in its container, too, as has all that it starts. */
export const start = "INVOCATION_ID";

/**
 * Ends what has this start's mark in a container, as systemd ends what is in a control group: it asks, and kills when the time
 * is over, which a TERM says.
 */
export const ending =
  `left() { grep -lszx container=podman /dev/null $(grep -lszx "${start}=$${start}" /proc/[0-9]*/environ) | cut -d / -f 3; }; ` +
  'signal=TERM; [ "$SERVICE_RESULT" = timeout ] && signal=KILL; trap signal=KILL TERM; ' +
  'while pids=$(left); [ "$pids" ]; do kill -s $signal $pids; [ $signal = KILL ] || signal=0; sleep 0.1; done';
