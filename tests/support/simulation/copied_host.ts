/** A second machine that boots from a copy of a simulated host's disk. */
import { HostClock } from "../../../core/sim/cluster/mod.ts";
import type { MemoryDisk } from "../../../core/sim/mod.ts";
import type { SimulatedHost } from "./simulated_host.ts";
import type { TestCluster } from "./test_cluster.ts";

/** The directories that are not on the disk. */
const volatile = ["/proc", "/run", "/state"];

/** Copies a host's disk to a new machine, which is switched off. The default address is the original's. */
export function copyHost(
  cluster: TestCluster,
  original: string,
  { name, address }: { readonly name: string; readonly address?: string },
): SimulatedHost {
  const from = cluster.of(original);
  const place = { name, address: from.address, clock: cluster.clock };
  const copy = cluster.createHost({}, {}, place);
  copy.language = cluster.language;
  copyTree(from.host.machine.disk, copy.machine.disk, "");
  if (address !== undefined) copy.readdress(address);
  copy.machine.disk.syncAll();
  const node = {
    name: `copy ${name}`,
    address: address ?? from.address,
    clock: new HostClock(cluster.clock),
    isPowered: true,
  };
  if (address !== undefined) cluster.network.add(node);
  copy.surroundings = {
    shared: cluster.shared,
    peers: from.host.surroundings.peers,
    transports: (process) => cluster.network.transports(node, process),
  };
  return copy;
}

/** Boots a machine with a boot id that no other boot has. The agent is not started. */
export function bootAs(host: SimulatedHost, boot: string): void {
  host.machine.powerLoss();
  host.machine.started.length = 0;
  host.options = { ...host.options, boot };
  host.machine.boot();
}

function copyTree(from: MemoryDisk, to: MemoryDisk, directory: string): void {
  for (const name of from.list(directory || "/")) {
    const path = `${directory}/${name}`;
    const node = from.find(path, false)!;
    if (volatile.includes(path)) continue;
    if (node.kind === "directory") {
      to.makeDirectory(path, node.mode, true);
      copyTree(from, to, path);
      continue;
    }
    to.removeAll(path);
    if (node.kind === "file") to.writeNew(path, node.bytes.slice(), node.mode);
    else to.symlink(node.target, path);
  }
}
