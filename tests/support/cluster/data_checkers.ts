/** Durability checker: acknowledged writes must survive, wherever instances move. */
import type { MemoryDisk } from "../../../core/sim/mod.ts";
import type { SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import { type AcknowledgedLine, linesName } from "./data_client.ts";

/** Maximum number of missing lines to report per directory. */
const maxListedLines = 3;

/**
 * Reports acknowledged lines that are on no host's disk. Searches all paths, because a directory may have been moved or
 * set aside, and includes hosts that are powered off.
 */
export function dataFindings(
  cluster: SimulatedCluster,
  acknowledged: readonly AcknowledgedLine[],
  mayLose: (line: AcknowledgedLine) => boolean,
): string[] {
  const there = new Set(cluster.hosts.flatMap(({ machine }) => [...linesOn(machine.disk)]));
  const missing = new Map<string, number[]>();
  for (const line of acknowledged) {
    const { host, service, instance, directory, number } = line;
    if (there.has(number) || mayLose(line)) continue;
    const where = `${service}/${instance} on ${host} has lost what it wrote into ${directory}`;
    const numbers = missing.get(where);
    if (numbers) numbers.push(number);
    else missing.set(where, [number]);
  }
  return [...missing].map(([where, numbers]) => {
    const more = numbers.length > maxListedLines
      ? ` and ${numbers.length - maxListedLines} more`
      : "";
    return `${where}: lines ${numbers.slice(0, maxListedLines).join(", ")}${more}`;
  });
}

/** Returns the numbers of all lines that programs have written anywhere on a disk. */
function linesOn(disk: MemoryDisk): ReadonlySet<number> {
  const files = Object.entries(disk.texts()).filter(([path]) => path.endsWith(`/${linesName}`));
  return new Set(files.flatMap(([, text]) => text.split("\n").slice(0, -1).map(Number)));
}
