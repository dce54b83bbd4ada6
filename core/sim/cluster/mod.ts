/**
 * Deterministic simulation of a cluster. `SimulatedCluster` creates the hosts (`ClusterHost`), each with its own clock,
 * the network between them (`SimNetwork`), and the shared disk.
 *
 *     const cluster = await SimulatedCluster.formed({ seed: 7, hosts: 5, parts, embedded });
 *     await cluster.start();
 *     cluster.hosts[2].powerOff();
 *     await cluster.clock.advance(60_000);
 */
export {
  type AgentProcess,
  type ClusterEnvironment,
  ClusterHost,
  type ClusterParts,
} from "./cluster_host.ts";
export { HostClock, ProcessClock } from "./host_clock.ts";
export { SimNetwork, type SimNetworkOptions } from "./sim_network.ts";
export type { NetworkHost, NetworkProcess } from "./sim_stream.ts";
export { SimulatedCluster, type SimulatedClusterOptions } from "./simulated_cluster.ts";
export { type NameChange, WatchedDisk } from "./watched_disk.ts";
