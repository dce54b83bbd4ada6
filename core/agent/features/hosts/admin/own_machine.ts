import { fail } from "../../../../base/mod.ts";
import type { Files } from "../../../../ports/mod.ts";
import { type AgentSpec, isShared, mountOf } from "../../../../store/mod.ts";
import type { AgentOptions } from "../../../runtime/context/agent_ports.ts";
import { readMounts } from "../../data/directories/read_mounts.ts";

/**
 * Refuses to be a host that another machine is: where homes are on a file server, both find the same `agent.yaml`. On a disk
 * of its own the machine has got another id, or has taken the place of the one before. In system mode a file server has the
 * files of one machine alone, such as one without a disk.
 */
export async function checkMachine(
  files: Pick<Files, "readText" | "realPath">,
  { config, machine, mode }: Pick<AgentOptions, "config" | "machine" | "mode">,
  known: Pick<AgentSpec, "host" | "machine">,
): Promise<void> {
  if (mode === "system") return;
  if (known.machine === undefined || machine === undefined || known.machine === machine) return;
  const mount = mountOf(await readMounts(files), await files.realPath(config));
  if (!mount || !isShared(mount)) return;
  fail("AGENT_OTHER_MACHINE", {
    what: `Cannot be host "${known.host}": another machine is`,
    where: { subject: `${config}/agent.yaml` },
    why: `Both machines have this file from "${mount.source}"`,
    fix: "Run the agent as root, in system mode: its files are then on the machine's own disk. " +
      'If this machine has replaced the other one, delete the line "machine" there',
  });
}
