/** A `SimulatedCluster` for directed tests, which add its hosts and start and stop its agents themselves. */
import { FileError, type Files } from "../../../core/ports/mod.ts";
import { problem, ProblemError } from "../../../core/base/mod.ts";
import {
  type Embedded,
  joinCluster,
  type Language,
  type PeerHandlers,
  type Peers,
} from "../../../core/agent/mod.ts";
import type { PluginModel, Program } from "../../../core/sim/mod.ts";
import { MemoryFiles } from "../../../core/sim/mod.ts";
import {
  type AgentProcess,
  type HostDependencies,
  modelLanguage,
  SimulatedHost,
} from "./simulated_host.ts";
import { HostClock, type NetworkHost, SimulatedCluster } from "../../../core/sim/cluster/mod.ts";

const packetMs = 1;

/** A host of the cluster, with its current agent process. */
export interface TestHost extends NetworkHost {
  readonly host: SimulatedHost;
  address: string;
  life?: AgentProcess;
  /** Whether shared storage is unreachable from this host. */
  isStoreAway: boolean;
  /** Whether shared storage is unmounted, which exposes the mount point on the host's local disk. */
  isUnmounted: boolean;
  /** Whether the service manager is stopping the agent in order to restart it. */
  isRestart: boolean;
}

export class TestCluster extends SimulatedCluster<TestHost> {
  readonly #cutOff = new Set<string>();
  /** Returns additional dependencies for hosts that are added later. */
  surroundingsOf: (name: string) => HostDependencies = () => ({});
  /** Creates the hosts that are added later. */
  createHost = (...parts: ConstructorParameters<typeof SimulatedHost>): SimulatedHost =>
    new SimulatedHost(...parts);
  /** Runs after a new host has joined the cluster, before its first boot. */
  beforeFirstBoot?: (entry: TestHost) => Promise<void>;
  /** The hosts whose address is IPv6. */
  ipv6Hosts: readonly string[] = [];
  names: readonly string[] = ["alpha", "bravo", "charlie", "delta", "echo"];
  /** The language and the profiles for hosts that are added later. */
  language: Language = modelLanguage;
  profiles: Embedded["profiles"] = new Map();

  constructor() {
    super({ seed: 0, faults: { delayMinMs: packetMs, delayMaxMs: packetMs } });
    const isCutOff = (name: string): boolean =>
      this.hosts.some((each) => each.name === name && this.#cutOff.has(each.address));
    this.network.cut({
      what: "all",
      stops: (from, to) => from !== to && (isCutOff(from) || isCutOff(to)),
    });
  }

  /**
   * Creates a cluster on the first host, joins the other hosts and starts all agents. Each host may have a second disk,
   * mounted at `dataDisk`.
   */
  static async started(
    count: number,
    overrides: Readonly<Record<string, PluginModel>> = {},
    program?: Program,
    dataDisk?: string,
  ): Promise<TestCluster> {
    const cluster = new TestCluster();
    for (let index = 0; index < count; index++) await cluster.add(overrides, program, dataDisk);
    // Wait until gossip has discovered all hosts.
    await cluster.clock.advance(15_000);
    return cluster;
  }

  /** Adds a host, and starts its agent. */
  async add(
    overrides: Readonly<Record<string, PluginModel>> = {},
    program?: Program,
    dataDisk?: string,
  ): Promise<TestHost> {
    const name = this.names[this.hosts.length];
    const address = `${this.ipv6Hosts.includes(name) ? "fd00::" : "10.0.0."}${
      this.hosts.length + 1
    }`;
    const host = this.createHost({ ...(program && { program }), dataDisk }, overrides, {
      name,
      address,
      clock: this.clock,
    });
    host.language = this.language;
    const well = { isStoreAway: false, isUnmounted: false, isRestart: false };
    const entry: TestHost = {
      host,
      name,
      address,
      clock: new HostClock(this.clock),
      isPowered: true,
      ...well,
    };
    this.network.add(entry);
    host.surroundings = {
      ...this.surroundingsOf(name),
      shared: this.shared,
      transports: (process) => this.network.transports(entry, process),
      peers: this.#peersOf(entry),
      isRestart: () => Promise.resolve(entry.isRestart),
      stateFiles: (files) => hanging(mounted(files, entry), () => entry.isStoreAway),
    };
    this.hosts.push(entry);
    if (this.hosts.length === 1) await host.seed(this.profiles);
    else {
      const { ports } = host.ports();
      await this.clock.run(joinCluster(ports, host.options, { address }));
    }
    await this.beforeFirstBoot?.(entry);
    await this.boot(name);
    return entry;
  }

  of(name: string): TestHost {
    const found = this.hosts.find((each) => each.name === name);
    if (!found) throw new Error(`no host "${name}"`);
    return found;
  }

  agent(name: string) {
    const { life } = this.of(name);
    if (!life) throw new Error(`the agent of "${name}" does not run`);
    return life.agent;
  }

  /** Disconnects a host from all other hosts. */
  cut(address: string): void {
    this.#cutOff.add(address);
  }

  mend(address: string): void {
    this.#cutOff.delete(address);
  }

  /** Boots a host, and starts its agent. */
  async boot(name: string): Promise<void> {
    this.of(name).host.machine.boot();
    await this.startAgent(name);
  }

  async startAgent(name: string): Promise<void> {
    const entry = this.of(name);
    // The test may have changed the host's address.
    entry.address = entry.host.options.listen.api.host;
    this.network.add(entry);
    entry.life = await entry.host.start();
    await this.clock.run(entry.life.agent.announce({ api: entry.host.options.listen.api }));
  }

  /** Cuts a host's power, which kills the agent and all workloads. */
  async powerOff(name: string): Promise<void> {
    await this.killAgent(name);
    this.of(name).host.machine.powerLoss();
    await this.clock.settle();
  }

  /** Kills the agent as `kill -9` does. Its workloads keep running. */
  async killAgent(name: string): Promise<void> {
    const entry = this.of(name);
    entry.life!.faults.stop();
    entry.life!.abandon();
    entry.life = undefined;
    await this.clock.settle();
  }

  /** Stops the agent gracefully, either permanently or for a restart. Its workloads keep running. */
  async stopAgent(name: string, { isRestart = false } = {}): Promise<void> {
    const entry = this.of(name);
    entry.isRestart = isRestart;
    await entry.life!.stop();
    entry.life = undefined;
  }

  /** Returns the host name of each running process of a program. */
  running(program: string): string[] {
    return this.hosts.flatMap(({ name, host }) =>
      host.machine.running().filter(({ argv }) => argv[0] === program).map(() => name)
    );
  }

  /** Stops all agents. */
  async close(): Promise<void> {
    for (const { life } of this.hosts) await life?.stop();
  }

  #peersOf(from: TestHost): Peers {
    return {
      of: ({ id }) => {
        const ask = <T>(question: (peer: PeerHandlers) => Promise<T>): Promise<T> => {
          const to = this.of(id);
          const peer: PeerHandlers | undefined = to.life?.agent.peer;
          const isReached = peer && !this.network.isCutEitherWay(from, to);
          return isReached ? question(peer) : Promise.reject(unreachable(id));
        };
        return {
          hostPlan: (request) => ask((peer) => peer.hostPlan(JSON.parse(JSON.stringify(request)))),
          purgeData: (copies) => ask((peer) => peer.purgeData(copies)),
          takeBackup: (request) => ask((peer) => peer.takeBackup(request)),
          moveStep: (request) => ask((peer) => peer.moveStep(request)),
          copyData: (id, request) => ask((peer) => peer.copyData(id, request)),
          owned: (wanted) => ask((peer) => peer.owned(wanted)),
          unmetRequirements: (all) => ask((peer) => peer.unmetRequirements(all)),
          localUsage: (wanted) => ask((peer) => peer.localUsage(wanted)),
          memoryUsed: () => ask((peer) => peer.memoryUsed()),
          upkeep: (request) => ask((peer) => peer.upkeep(request)),
          ring: () => ask((peer) => peer.ring()),
          offerRing: (ring) => ask((peer) => peer.offerRing(ring)),
        };
      },
    };
  }
}

function unreachable(id: string): ProblemError {
  return new ProblemError(
    problem("AGENT_PEER_UNREACHABLE", { what: `Cannot ask the agent of host "${id}"` }),
  );
}

/** Routes file operations to shared storage while it is mounted, and otherwise to the host's local disk. */
function mounted(files: Files, entry: TestHost): Files {
  const { disk } = entry.host.machine;
  disk.makeDirectory(entry.host.options.state, 0o755, true);
  const below = new MemoryFiles(disk);
  return new Proxy(files, {
    get(_target, name) {
      const now = entry.isUnmounted ? below : files;
      const member = Reflect.get(now, name, now);
      return typeof member === "function" ? member.bind(now) : member;
    },
  });
}

/** Wraps `files` so that operations time out while `isAway` returns true. */
function hanging(files: Files, isAway: () => boolean): Files {
  return new Proxy(files, {
    get(target, name) {
      const member = Reflect.get(target, name, target);
      if (typeof member !== "function") return member;
      return (...args: unknown[]) => {
        if (isAway()) {
          return Promise.reject(new FileError("ETIMEDOUT", String(name), String(args[0])));
        }
        return member.apply(target, args);
      };
    },
  });
}
