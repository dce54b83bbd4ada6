/** A small cluster in virtual time, with shared storage and an in-memory network, for fast cluster tests. */
import {
  type Connection,
  type Endpoint,
  FileError,
  type Files,
  type Transport,
  type TransportListener,
  type Transports,
} from "../../../core/ports/mod.ts";
import { problem, ProblemError } from "../../../core/base/mod.ts";
import {
  type Embedded,
  joinCluster,
  type Language,
  type PeerHandlers,
  type Peers,
} from "../../../core/agent/mod.ts";
import type { PluginModel, Program } from "../../../core/sim/mod.ts";
import { MemoryDisk, MemoryFiles, VirtualClock } from "../../../core/sim/mod.ts";
import {
  type AgentProcess,
  type HostDependencies,
  modelLanguage,
  SimulatedHost,
} from "./simulated_host.ts";

const names = ["alpha", "bravo", "charlie", "delta", "echo"];
const packetMs = 1;

/** An in-memory network whose only fault is isolating a host. */
class TestNetwork {
  readonly #listeners = new Map<string, TransportListener>();
  readonly #cut = new Set<string>();

  constructor(readonly clock: VirtualClock) {}

  cut(address: string): void {
    this.#cut.add(address);
  }

  mend(address: string): void {
    this.#cut.delete(address);
  }

  passes(from: string, to: string): boolean {
    return from === to || (!this.#cut.has(from) && !this.#cut.has(to));
  }

  /** Returns one host's network transports. `powerOff` closes them all. */
  transports(): Transports & { powerOff(): void } {
    let isOff = false;
    const opened: string[] = [];
    return {
      powerOff: () => {
        isOff = true;
        for (const key of opened) this.#listeners.delete(key);
      },
      listen: (at, listener) => {
        const key = `${at.host}:${at.port}`;
        this.#listeners.set(key, listener);
        opened.push(key);
        const transport: Transport = {
          local: at,
          sendPacket: (to, bytes) => {
            const copy = bytes.slice();
            this.clock.schedule(packetMs, () => {
              if (!isOff) this.#find(at, to)?.packet(at, copy);
            });
          },
          dial: async (to) => {
            await this.clock.sleep(packetMs);
            const listener = isOff ? undefined : this.#find(at, to);
            if (!listener) throw new Error(`nobody answers at ${to.host}:${to.port}`);
            const [here, there] = connect(at, to, this.clock);
            listener.connection(there);
            return here;
          },
          close: () => {
            this.#listeners.delete(key);
            return Promise.resolve();
          },
        };
        return Promise.resolve(transport);
      },
    };
  }

  #find(from: Endpoint, to: Endpoint): TransportListener | undefined {
    if (!this.passes(from.host, to.host)) return undefined;
    return this.#listeners.get(`${to.host}:${to.port}`);
  }
}

/** Returns the two ends of a connection. */
function connect(from: Endpoint, to: Endpoint, clock: VirtualClock): [Connection, Connection] {
  const ways = [new Way(clock), new Way(clock)];
  const end = (peer: Endpoint, out: Way, into: Way): Connection => ({
    peer,
    read: () => into.read(),
    write: (bytes) => out.write(bytes.slice()),
    close: () => {
      out.end();
      into.end();
    },
  });
  return [end(to, ways[0], ways[1]), end(from, ways[1], ways[0])];
}

class Way {
  readonly #chunks: Uint8Array[] = [];
  #isEnded = false;
  #wake: (() => void) | undefined;

  constructor(readonly clock: VirtualClock) {}

  write(bytes: Uint8Array): Promise<void> {
    this.#chunks.push(bytes);
    this.clock.touch();
    this.#wake?.();
    return Promise.resolve();
  }

  end(): void {
    this.#isEnded = true;
    this.#wake?.();
  }

  async read(): Promise<Uint8Array | undefined> {
    while (this.#chunks.length === 0 && !this.#isEnded) {
      await new Promise<void>((resolve) => this.#wake = resolve);
    }
    return this.#chunks.shift();
  }
}

/** A host of the cluster, with its current agent process. */
export interface ClusterHost {
  readonly host: SimulatedHost;
  readonly name: string;
  readonly address: string;
  life?: AgentProcess;
  /** Whether shared storage is unreachable from this host. */
  isStoreAway: boolean;
  /** Whether shared storage is unmounted, which exposes the mount point on the host's local disk. */
  isUnmounted: boolean;
  /** Whether the service manager is stopping the agent in order to restart it. */
  isRestart: boolean;
  transports?: ReturnType<TestNetwork["transports"]>;
}

export class SimulatedCluster {
  readonly clock = new VirtualClock({ idleTurns: 0 });
  readonly shared = new MemoryDisk(() => this.clock.nowMs());
  readonly network = new TestNetwork(this.clock);
  readonly hosts: ClusterHost[] = [];
  /** Returns additional dependencies for hosts that are added later. */
  surroundingsOf: (name: string) => HostDependencies = () => ({});
  /** Creates the hosts that are added later. */
  createHost = (...parts: ConstructorParameters<typeof SimulatedHost>): SimulatedHost =>
    new SimulatedHost(...parts);
  /** The language and the profiles for hosts that are added later. */
  language: Language = modelLanguage;
  profiles: Embedded["profiles"] = new Map();

  /**
   * Creates a cluster on the first host, joins the other hosts and starts all agents. Each host may have a second disk,
   * mounted at `dataDisk`.
   */
  static async started(
    count: number,
    overrides: Readonly<Record<string, PluginModel>> = {},
    program?: Program,
    dataDisk?: string,
  ): Promise<SimulatedCluster> {
    const cluster = new SimulatedCluster();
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
  ): Promise<ClusterHost> {
    const name = names[this.hosts.length];
    const address = `10.0.0.${this.hosts.length + 1}`;
    const host = this.createHost({ ...(program && { program }), dataDisk }, overrides, {
      name,
      address,
      clock: this.clock,
    });
    host.language = this.language;
    const well = { isStoreAway: false, isUnmounted: false, isRestart: false };
    const entry: ClusterHost = { host, name, address, ...well };
    host.surroundings = {
      ...this.surroundingsOf(name),
      shared: this.shared,
      transports: () => entry.transports = this.network.transports(),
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
    await this.boot(name);
    return entry;
  }

  of(name: string): ClusterHost {
    const found = this.hosts.find((each) => each.name === name);
    if (!found) throw new Error(`no host "${name}"`);
    return found;
  }

  agent(name: string) {
    const { life } = this.of(name);
    if (!life) throw new Error(`the agent of "${name}" does not run`);
    return life.agent;
  }

  /** Boots a host, and starts its agent. */
  async boot(name: string): Promise<void> {
    this.of(name).host.machine.boot();
    await this.startAgent(name);
  }

  async startAgent(name: string): Promise<void> {
    const entry = this.of(name);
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
    entry.transports!.powerOff();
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

  #peersOf(from: ClusterHost): Peers {
    return {
      of: ({ id }) => {
        const ask = <T>(question: (peer: PeerHandlers) => Promise<T>): Promise<T> => {
          const to = this.of(id);
          const peer: PeerHandlers | undefined = to.life?.agent.peer;
          const isReached = peer && this.network.passes(from.address, to.address);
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
function mounted(files: Files, entry: ClusterHost): Files {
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
