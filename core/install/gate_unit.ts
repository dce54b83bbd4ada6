import { escapeSpecifiers } from "../base/mod.ts";

/** The file that the agent creates to open the gate. */
const checkedFileName = "checked";

/** The boot gate: instances with data or secrets start after this unit. */
export const gateUnitName = "khutulun-boot.service";

/** The maximum time for which a boot waits for the agent. */
const waitSecondsMax = 60;

/**
 * Returns the boot gate's unit. The gate opens when the agent has checked which instances may run, or after a timeout,
 * and stays open until shutdown. Manual stops are refused, because the next instance to start would wait again.
 *
 * @param enabled The symlink that enables the agent's unit. Without it, the gate is skipped.
 */
export function gateUnit(enabled: string): string {
  const checkedFile = `%t/khutulun/${checkedFileName}`;
  const late = `No word from the agent within ${waitSecondsMax} seconds: what waited starts`;
  const script =
    `timeout ${waitSecondsMax} sh -c "until test -e ${checkedFile}; do sleep 0.1; done"`;
  return [
    "[Unit]",
    "Description=Wait until the Khutulun agent has checked what may run on this host",
    `ConditionPathExists=${escapeSpecifiers(enabled)}`,
    "RefuseManualStop=yes",
    // Each start of a dependent unit also requests a start of the gate.
    "StartLimitIntervalSec=0",
    "",
    "[Service]",
    "Type=oneshot",
    "RemainAfterExit=yes",
    // The sleep lets the journal attribute the line to this unit before the process exits.
    `ExecStart=/bin/sh -c '${script} || { echo "${late}"; sleep 1; }'`,
    `ExecStop=/bin/rm -f ${checkedFile}`,
    "",
  ].join("\n");
}
