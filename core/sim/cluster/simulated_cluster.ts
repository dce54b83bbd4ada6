import { type Embedded, joinCluster, seedCluster } from "../../agent/mod.ts";
import type { NetworkFaults } from "../gossip/network_faults.ts";
import { NfsServer, type NfsVersion } from "../nfs_server.ts";
import { SeededRandom } from "../seeded_random.ts";
import { VirtualClock } from "../virtual_clock.ts";
import { ClusterHost, type ClusterParts } from "./cluster_host.ts";
import { SimNetwork } from "./sim_network.ts";
import { WatchedDisk } from "./watched_disk.ts";

export interface SimulatedClusterOptions {
  readonly seed: number | string;
  readonly hosts: number;
  readonly parts: ClusterParts;
  readonly embedded: Embedded;
  readonly faults?: Partial<NetworkFaults>;
  /** The NFS version with which the hosts mount the shared disk. */
  readonly nfs?: NfsVersion;
}

/** A deterministic cluster in one process: hosts with their agents, the network, and the shared disk. */
export class SimulatedCluster<Host = ClusterHost> {
  readonly clock = new VirtualClock({ idleTurns: 0 });
  readonly random: SeededRandom;
  readonly network: SimNetwork;
  readonly shared: WatchedDisk;
  readonly nfs?: NfsServer;
  readonly hosts: Host[] = [];
  id = "";

  protected constructor(options: Pick<SimulatedClusterOptions, "seed" | "faults" | "nfs">) {
    const { clock } = this;
    this.random = new SeededRandom(options.seed);
    this.shared = new WatchedDisk(() => clock.nowMs());
    this.nfs = options.nfs && new NfsServer(clock, options.nfs);
    this.network = new SimNetwork({
      clock,
      random: this.random.stream("network"),
      faults: options.faults,
    });
  }

  /** Creates the cluster on the first host and joins the other hosts to it. Does not start the agents. */
  static async formed(options: SimulatedClusterOptions): Promise<SimulatedCluster> {
    const cluster = new SimulatedCluster(options);
    for (let number = 1; number <= options.hosts; number++) {
      const address = `10.${number >> 16}.${(number >> 8) & 255}.${number & 255}`;
      cluster.hosts.push(new ClusterHost(`h${number}`, address, cluster, options.parts));
    }
    const [first, ...others] = cluster.hosts;
    const form = async () => {
      const { ports, agentProcess: life } = first.open();
      const seed = { name: "test", address: first.address };
      const { cluster: { id } } = await seedCluster(ports, first.options, seed, options.embedded);
      life.faults.stop();
      cluster.id = id;
      for (const host of others) {
        const { ports, agentProcess: life } = host.open();
        await joinCluster(ports, host.options, { address: host.address, cluster: id });
        life.faults.stop();
      }
    };
    await cluster.clock.run(form());
    cluster.shared.syncAll();
    for (const host of cluster.hosts) host.machine.disk.syncAll();
    return cluster;
  }

  /** Starts all agents, `spreadMs` apart. */
  async start(this: SimulatedCluster, spreadMs = 100): Promise<void> {
    for (const host of this.hosts) {
      host.start();
      await this.clock.advance(spreadMs);
    }
  }

  /** Returns the invariant violations recorded on all hosts so far. */
  findings(this: SimulatedCluster): string[] {
    return this.hosts.flatMap((host) => host.findings);
  }
}
