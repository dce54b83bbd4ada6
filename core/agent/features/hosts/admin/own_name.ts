import { problem } from "../../../../base/mod.ts";
import type { Logger } from "../../../../ports/mod.ts";
import type { AgentOptions } from "../../../runtime/context/agent_ports.ts";
import { hostIdOf } from "./seed.ts";

/**
 * Keeps the name with which the host joined, because certificates, claims and placements use it. Warns if the machine
 * was renamed.
 */
export function underOwnName(
  options: AgentOptions,
  host: string,
  logger: Pick<Logger, "log">,
): AgentOptions {
  const machine = hostIdOf(options);
  if (machine === host) return { ...options, hostName: host };
  const renamed = problem("AGENT_RENAMED", {
    severity: "warning",
    what: `This machine is called "${machine}" now, and is host "${host}" of its cluster as before`,
    why:
      "A host keeps the name with which it joined: its certificate and its instances use that name",
    fix:
      `Nothing to do. To rename the host to "${machine}": khutulun host drain ${host}, and there ` +
      "khutulun leave, then khutulun join TOKEN",
  });
  logger.log("warning", renamed.what, { why: renamed.why, fix: renamed.fix });
  const machineProblems = [...options.machineProblems ?? [], renamed];
  return { ...options, hostName: host, machineProblems };
}
