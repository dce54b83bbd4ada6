import { wordName } from "../../../engine/reconcile/boot_gate.ts";

/** The unit that programs with data or secrets start after. */
export const gateUnitName = "khutulun-boot.service";

/** How long a boot waits for the agent at most. */
const waitSecondsMax = 60;

/**
 * Returns the text of the gate's unit. It has ended well, and stays so until the host goes down, once the agent has looked at
 * what may run here, or has not in time. Where the agent does not start at a boot it holds up nothing.
 *
 * Nobody can stop it alone: the next program to be started would wait for it again.
 *
 * @param enabled The link by which the agent's unit starts at a boot.
 */
export function gateUnit(enabled: string): string {
  const word = `%t/khutulun/${wordName}`;
  const late = `No word from the agent within ${waitSecondsMax} seconds: what waited starts`;
  const script = `timeout ${waitSecondsMax} sh -c "until test -e ${word}; do sleep 0.1; done"`;
  return [
    "[Unit]",
    "Description=Wait until the Khutulun agent has checked what may run on this host",
    `ConditionPathExists=${enabled.replaceAll("%", "%%")}`,
    "RefuseManualStop=yes",
    // Every start of a program that waits for it asks for its start too.
    "StartLimitIntervalSec=0",
    "",
    "[Service]",
    "Type=oneshot",
    "RemainAfterExit=yes",
    // The journal looks whose line it is: nobody's, where who wrote it has ended by then.
    `ExecStart=/bin/sh -c '${script} || { echo "${late}"; sleep 1; }'`,
    `ExecStop=/bin/rm -f ${word}`,
    "",
  ].join("\n");
}
