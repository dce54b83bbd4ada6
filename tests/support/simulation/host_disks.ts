/** Events that replace the whole disk of a simulated host: a reinstallation, and a return to a snapshot. */
import { joinCluster } from "../../../core/agent/mod.ts";
import type { DiskNode, MemoryDisk } from "../../../core/sim/mod.ts";
import type { TestCluster } from "./test_cluster.ts";

/** The directories that a fresh installation has too. */
const installed = ["/proc", "/run", "/state", "/usr"];

/** Erases a host's disk, except for the directories in `spared`, and joins it under the same name. The agent is not started. */
export async function reinstall(
  cluster: TestCluster,
  name: string,
  spared: readonly string[] = [],
): Promise<void> {
  const { address, host, life } = cluster.of(name);
  if (life) await cluster.powerOff(name);
  const { disk } = host.machine;
  erase(disk, "", [...installed, ...spared]);
  disk.syncAll();
  await cluster.clock.run(joinCluster(host.ports().ports, host.options, { address }));
}

function erase(disk: MemoryDisk, directory: string, spared: readonly string[]): void {
  for (const path of disk.list(directory || "/").map((name) => `${directory}/${name}`)) {
    if (spared.some((each) => each.startsWith(`${path}/`))) erase(disk, path, spared);
    else if (!spared.includes(path)) disk.removeAll(path);
  }
}

/** Takes a snapshot of a host's disk. The returned function powers the host off, and returns the disk to the snapshot. */
export function takeSnapshot(cluster: TestCluster, name: string): () => Promise<void> {
  const { machine } = cluster.of(name).host;
  const saved = nodesOf(machine.disk.root).map((node) => ({ node, content: contentOf(node) }));
  return async () => {
    if (cluster.of(name).life) await cluster.powerOff(name);
    for (const { node, content } of saved) Object.assign(node, content);
    machine.powerLoss();
  };
}

function nodesOf(node: DiskNode): DiskNode[] {
  return [node, ...node.kind === "directory" ? node.entries.values().flatMap(nodesOf) : []];
}

function contentOf(node: DiskNode): object {
  if (node.kind === "directory") return { syncedEntries: new Map(node.entries) };
  return node.kind === "file" ? { syncedBytes: node.bytes.slice() } : {};
}
