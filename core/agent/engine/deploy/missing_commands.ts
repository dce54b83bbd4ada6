import { parentOf } from "../../../base/mod.ts";
import type { HostInventory } from "../../../plan/mod.ts";
import type { Processes } from "../../../ports/mod.ts";

/** Folders in which every systemd release searches for a unit's command. */
const defaultSearchPath = [
  "/usr/local/sbin",
  "/usr/local/bin",
  "/usr/sbin",
  "/usr/bin",
  "/sbin",
  "/bin",
];
const commandMsMax = 5_000;

/**
 * Returns the commands that the host lacks, and the unit commands that are outside systemd's search path. An agent
 * started from a shell has a longer PATH than systemd, with folders such as `/snap/bin`.
 */
export async function findMissing(
  processes: Pick<Processes, "run" | "which">,
  commands: readonly string[],
  ofUnits: ReadonlySet<string> = new Set(),
): Promise<Required<Pick<HostInventory, "missingCommands" | "strayCommands">>> {
  const missingCommands: string[] = [];
  const strayCommands = new Map<string, string>();
  const wanted = [...new Set(commands)];
  const paths = await Promise.all(wanted.map((command) => processes.which(command)));
  let folders: readonly string[] | undefined;
  for (const [index, command] of wanted.entries()) {
    const path = paths[index];
    if (path === undefined) missingCommands.push(command);
    else if (ofUnits.has(command) && !defaultSearchPath.includes(parentOf(path))) {
      folders ??= await systemdSearchPath(processes);
      // If systemd does not report its search path, assume that it finds the command.
      if (folders.length === 0) continue;
      const found = await Promise.all(folders.map((each) => processes.which(`${each}/${command}`)));
      if (found.every((each) => each === undefined)) strayCommands.set(command, path);
    }
  }
  return { missingCommands, strayCommands };
}

/** Returns systemd's search path, which some distributions extend. */
async function systemdSearchPath(processes: Pick<Processes, "run">): Promise<string[]> {
  const argv = ["systemd-path", "search-binaries-default"];
  const { exit, stdout } = await processes.run({ argv, timeoutMs: commandMsMax });
  return exit === 0 ? stdout.trim().split(":").filter(Boolean) : [];
}
