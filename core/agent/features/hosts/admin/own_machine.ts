import { fail } from "../../../../base/mod.ts";
import type { Files } from "../../../../ports/mod.ts";
import { type AgentSpec, isShared, mountOf } from "../../../../store/mod.ts";
import type { AgentOptions } from "../../../runtime/context/agent_ports.ts";
import { readMounts } from "../../data/directories/read_mounts.ts";

/**
 * Rejects an `agent.yaml` that another machine wrote to a shared home directory. On a local disk, a different machine
 * id only means that the id changed or the machine was replaced. In system mode, a file server holds the files of a
 * single (diskless) machine.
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
