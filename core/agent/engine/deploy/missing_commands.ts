import type { HostInventory } from "../../../plan/mod.ts";
import type { Processes } from "../../../ports/mod.ts";

/** Folders in which every release of systemd looks for the command of a unit. */
const usualFolders = [
  ...["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin"],
  ...["/sbin", "/bin"],
];

const commandMsMax = 5_000;

/**
 * Returns which commands a host lacks, and which of those that systemd is to start are where it does not look.
 *
 * An agent that was started in a shell has more in its PATH than systemd searches: `/snap/bin`, `~/.local/bin`.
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
    else if (ofUnits.has(command) && !usualFolders.includes(folderOf(path))) {
      folders ??= await foldersOfSystemd(processes);
      // Where it does not say, nothing is refused for that.
      const isFound = folders.length === 0 || await isIn(folders, command, processes);
      if (!isFound) strayCommands.set(command, path);
    }
  }
  return { missingCommands, strayCommands };
}

/** Asks systemd where it looks: some distributions have folders of their own. */
async function foldersOfSystemd(processes: Pick<Processes, "run">): Promise<string[]> {
  const argv = ["systemd-path", "search-binaries-default"];
  const { exit, stdout } = await processes.run({ argv, timeoutMs: commandMsMax });
  return exit === 0 ? stdout.trim().split(":").filter(Boolean) : [];
}

async function isIn(
  folders: readonly string[],
  command: string,
  processes: Pick<Processes, "which">,
): Promise<boolean> {
  const found = await Promise.all(folders.map((folder) => processes.which(`${folder}/${command}`)));
  return found.some((path) => path !== undefined);
}

function folderOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/"));
}
