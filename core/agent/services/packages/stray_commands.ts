import { parentOf } from "../../../base/mod.ts";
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
 * Returns the path of an installed command that is outside systemd's search path. An agent started from a shell has a longer PATH
 * than systemd, with folders such as `/snap/bin`.
 */
export async function findStrayCommand(
  processes: Pick<Processes, "run" | "which">,
  command: string,
): Promise<string | undefined> {
  const path = await processes.which(command);
  if (path === undefined || defaultSearchPath.includes(parentOf(path))) return undefined;
  const folders = await systemdSearchPath(processes);
  const found = await Promise.all(folders.map((each) => processes.which(`${each}/${command}`)));
  // If systemd does not report its search path, the start of the unit decides.
  return folders.length > 0 && found.every((each) => each === undefined) ? path : undefined;
}

/** Returns systemd's search path, which some distributions extend. */
async function systemdSearchPath(processes: Pick<Processes, "run">): Promise<string[]> {
  const argv = ["systemd-path", "search-binaries-default"];
  const { exit, stdout } = await processes.run({ argv, timeoutMs: commandMsMax });
  return exit === 0 ? stdout.trim().split(":").filter(Boolean) : [];
}
