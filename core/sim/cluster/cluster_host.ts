import {
  type Agent,
  type AgentOptions,
  type AgentPorts,
  createAgent,
  type Language,
} from "../../agent/mod.ts";
import { ProblemError } from "../../base/mod.ts";
import type { Transport } from "../../ports/mod.ts";
import { FakeBackgroundCommands } from "../fake_background_commands.ts";
import { FakeMachine, type Program } from "../fake_machine.ts";
import { type FakeCommand, FakeProcesses, FakeUnitWatch } from "../fake_processes.ts";
import { type FaultRule, Faults } from "../faults.ts";
import type { FakeProcess } from "../machine_core.ts";
import { MemoryDisk } from "../memory_disk.ts";
import { MemoryFiles, MemoryLocks } from "../memory_files.ts";
import { MemoryTrees } from "../memory_trees.ts";
import { ModelPlugins, type PluginModel } from "../model_plugins.ts";
import { modelRenderer } from "../model_renderer.ts";
import { NfsClient } from "../nfs_client.ts";
import type { NfsServer } from "../nfs_server.ts";
import { RecordingLogger } from "../recording_logger.ts";
import type { SeededRandom } from "../seeded_random.ts";
import type { VirtualClock } from "../virtual_clock.ts";
import { HostClock, ProcessClock } from "./host_clock.ts";
import type { SimNetwork } from "./sim_network.ts";
import { servePeer, simPeers } from "./sim_peers.ts";
import type { NetworkHost } from "./sim_stream.ts";

/** What the hosts of a simulation run, and what stands in for the rest of the product. */
export interface ClusterParts {
  readonly language: Language;
  readonly models: Readonly<Record<string, PluginModel>>;
  readonly commands: Readonly<Record<string, FakeCommand>>;
  readonly program: (host: string) => Program;
  /** Whether a process that listens on its port passes its health check. By default, it does. */
  readonly isHealthy?: (process: FakeProcess) => boolean;
  /** Makes files of Jinja files; they stay as they are where absent. */
  readonly renderer?: AgentPorts["renderer"];
  /** Wraps the ports of an agent's life: how mutation tests break it. */
  readonly bend?: (ports: AgentPorts, host: string) => AgentPorts;
}

/** One life of a host's agent. */
export interface AgentLife {
  readonly faults: Faults;
  readonly clock: ProcessClock;
  readonly logger: RecordingLogger;
  /** Tells it to end. */
  readonly end: AbortController;
  /** Once it has started. */
  agent?: Agent;
  /** Its service manager ends it, to start it again after so long. */
  restartsAfterMs?: number;
}

/** The places of a cluster that a host is in. */
export interface ClusterPlaces {
  readonly clock: VirtualClock;
  readonly network: SimNetwork;
  readonly shared: MemoryDisk;
  /** Without a server, the hosts see `shared` as a local disk. */
  readonly nfs?: NfsServer;
  readonly random: SeededRandom;
}

const statePath = "/state";
const dataPath = "/own/data";

/** How long until an agent that ended or did not start is started again, as a service manager does it. */
const restartMs = 5_000;

/** What a service manager leaves an agent to end by itself. */
const endMsMax = 90_000;

const apiPort = 7947;

/** A machine of the cluster: its own disk, clock and processes, the shared disk as it sees it, and its agent's lives. */
export class ClusterHost implements NetworkHost {
  readonly clock: HostClock;
  readonly machine: FakeMachine;
  readonly nfs?: NfsClient;
  isPowered = true;
  life?: AgentLife;
  /** What an agent did that none may: an end that says no problem. */
  readonly findings: string[] = [];
  readonly #places: ClusterPlaces;
  readonly #parts: ClusterParts;
  readonly #rules = new Map<FaultRule, (() => void) | undefined>();
  /** How to lift crashes that wait for an effect. */
  readonly #crashes: (() => void)[] = [];
  /** The directory of its own disk on which the state is mounted. */
  readonly #below: MemoryDisk;
  #isStateMounted = true;
  #lives = 0;
  #boots = 1;
  #isWanted = false;

  constructor(
    readonly name: string,
    readonly address: string,
    places: ClusterPlaces,
    parts: ClusterParts,
  ) {
    this.#places = places;
    this.#parts = parts;
    const random = places.random.stream("clock", name);
    const options = { skewMs: random.integer(-2_000, 2_000), startMs: random.integer(0, 1e9) };
    this.clock = new HostClock(places.clock, options);
    this.#below = new MemoryDisk(() => this.clock.nowMs());
    this.machine = new FakeMachine({
      clock: this.clock,
      systemd: "none",
      program: parts.program(name),
      dataDisk: dataPath,
    });
    this.nfs = places.nfs && new NfsClient({
      client: name,
      at: statePath,
      disk: places.shared,
      server: places.nfs,
      clock: places.clock,
      isMounted: () => this.#isStateMounted,
    });
    places.network.add(this);
  }

  get options(): AgentOptions {
    return {
      version: "0.0.0",
      state: statePath,
      own: "/own",
      config: "/etc/khutulun",
      mode: "system",
      systemd: "none",
      hostName: this.name,
      boot: `boot-${this.#boots}`,
      facts: {},
      paths: {
        units: "/units",
        unitsLinked: false,
        data: dataPath,
        runtime: "/run/khutulun",
        logs: "/log",
      },
      listen: {
        gossip: { host: this.address, port: 7946 },
        api: { host: this.address, port: apiPort },
      },
    };
  }

  /** The ports of a new life, and that life. */
  open(): {
    readonly ports: AgentPorts;
    readonly life: AgentLife;
    listenApi(): Promise<Transport>;
  } {
    const clock = new ProcessClock(this.clock);
    const faults = new Faults({ clock });
    faults.onStop(() => clock.end());
    for (const rule of this.#rules.keys()) this.#rules.set(rule, faults.add(rule));
    const diskOfState = () => this.#isStateMounted ? this.#places.shared : this.#below;
    const mounts = [{
      at: statePath,
      get disk() {
        return diskOfState();
      },
    }];
    const files = new MemoryFiles(this.machine.disk, faults, mounts);
    const locks = new MemoryLocks(files, faults);
    const state = this.nfs?.wrap(files, locks, (ms) => clock.sleep(ms)) ?? { files, locks };
    const logger = new RecordingLogger(200);
    const transports = this.#places.network.transports(this, faults);
    let api: Transport | undefined;
    const life: AgentLife = { faults, clock, logger, end: new AbortController() };
    const processes = new FakeProcesses(this.machine, faults, this.#parts.commands);
    const ports: AgentPorts = {
      clock,
      random: this.#places.random.stream("life", `${this.name}/${++this.#lives}`),
      files,
      stateFiles: state.files,
      stateLocks: state.locks,
      locks,
      processes,
      background: new FakeBackgroundCommands(this.machine, faults, processes),
      probes: this.#probes(),
      http: { request: () => Promise.resolve({ failure: "a simulated host has no web" }) },
      transports,
      peers: simPeers(() => api, clock),
      unitWatch: new FakeUnitWatch(this.machine),
      isRestart: () => Promise.resolve(life.restartsAfterMs !== undefined),
      openTrees: (signal) => new MemoryTrees(files, faults, signal),
      pluginRuntime: new ModelPlugins(this.#parts.models, { clock, faults }),
      renderer: this.#parts.renderer ?? modelRenderer,
      logger,
    };
    const listenApi = async () => {
      api = await transports.listen(this.options.listen.api, {
        packet: () => {},
        connection: (connection) =>
          life.agent ? void servePeer(connection, life.agent.peer) : connection.close(),
      });
      return api;
    };
    return { ports: this.#parts.bend?.(ports, this.name) ?? ports, life, listenApi };
  }

  /** Starts the agent, and again whenever it ends or does not start, until `stop` or the power goes. */
  start(): void {
    this.#isWanted = true;
    if (this.life === undefined && this.isPowered) void this.#live();
  }

  async #live(): Promise<void> {
    const { ports, life, listenApi } = this.open();
    this.life = life;
    const { faults } = life;
    faults.onStop(() => this.#ended(life));
    try {
      const api = await listenApi();
      life.agent = await createAgent(ports, this.options, this.#parts.language);
      await life.agent.announce({ api: api.local }).catch(() => {});
      await life.agent.run(life.end.signal);
      if (life.end.signal.aborted) await life.agent.close();
      else this.#find(life, new Error("its run ended"));
    } catch (error) {
      this.#find(life, error);
    }
    faults.stop();
  }

  /** An agent may refuse to start while its file system fails; a bug is something else. */
  #find(life: AgentLife, error: unknown): void {
    if (life.faults.isStopped) return;
    const isProblem = error instanceof ProblemError && error.problem.code !== "BASE_INTERNAL";
    if (isProblem) return;
    const text = error instanceof Error ? error.stack ?? error.message : String(error);
    this.findings.push(`the agent of ${this.name} ended by a bug: ${text}`);
  }

  #ended(life: AgentLife): void {
    if (this.life !== life) return;
    this.life = undefined;
    this.#places.clock.schedule(life.restartsAfterMs ?? restartMs, () => {
      if (this.#isWanted && this.isPowered && this.life === undefined) void this.#live();
    });
  }

  /** Has the agent end in good order, and starts it again so long after that. */
  restart(afterMs: number): void {
    const { life } = this;
    if (life === undefined) return;
    life.restartsAfterMs = afterMs;
    life.end.abort();
    // One that has not started yet does not hear it.
    this.#places.clock.schedule(life.agent ? endMsMax : 0, () => life.faults.stop());
  }

  /** Kills the agent; the service manager starts it again. */
  crash(): void {
    this.life?.faults.stop();
  }

  /** Kills the agent at its effect of this number from now on. */
  crashAt(effectsFromNow: number, moment: "before" | "torn" | "after"): void {
    const operations = ["writeNew", "append", "link", "rename", "remove", "syncDirectory"];
    const fault = { stop: moment } as const;
    const lift = this.life?.faults.add({ operations, skip: effectsFromNow, times: 1, fault });
    if (lift) this.#crashes.push(lift);
  }

  /** Lets the agent live: crashes that were to come at one of its next effects do not come. */
  spare(): void {
    for (const lift of this.#crashes.splice(0)) lift();
  }

  /** Cuts the power. */
  powerOff(): void {
    this.isPowered = false;
    this.life?.faults.stop();
    this.machine.powerLoss();
    this.nfs?.powerOff();
  }

  /** Boots the machine; the agent starts with it. */
  powerOn(): void {
    if (this.isPowered) return;
    this.isPowered = true;
    this.#boots++;
    this.clock.thaw();
    this.machine.boot();
    this.nfs?.boot();
    this.start();
  }

  /** Ends the agent for good, without a goodbye. */
  stop(): void {
    this.#isWanted = false;
    this.life?.faults.stop();
  }

  /** Puts a fault in force for this life of the agent and later ones. Returns how to lift it. */
  afflict(rule: FaultRule): () => void {
    this.#rules.set(rule, this.life?.faults.add(rule));
    return () => {
      const lift = this.#rules.get(rule);
      this.#rules.delete(rule);
      lift?.();
    };
  }

  /**
   * Unmounts the state under whoever uses it. Its mount point is an ordinary directory then, with all directories that the
   * state has, so that every write would succeed there. Returns how to mount it again.
   */
  unmountState(): () => void {
    makeDirectoriesOf(this.#places.shared, this.#below);
    this.#isStateMounted = false;
    return () => {
      this.#isStateMounted = true;
      const paths = Object.keys(this.#below.texts());
      if (paths.length > 0) {
        this.findings.push(`${this.name} wrote below the mount point of the state: ${paths}`);
      }
    };
  }

  /** Health checks against the machine's own listening sockets. */
  #probes(): AgentPorts["probes"] {
    const tcp = (port: number) => {
      const ok = this.machine.listeners().some(({ socket }) => socket === `tcp/${port}`);
      const server = this.machine.running().find(({ behaviour }) =>
        behaviour.listens?.includes(`tcp/${port}`)
      );
      if (server && this.#parts.isHealthy?.(server) === false) {
        return Promise.resolve({ ok: false, detail: "status 500" });
      }
      return Promise.resolve({ ok, detail: ok ? "accepts connections" : "connection refused" });
    };
    return {
      tcp: (_address, port) => tcp(port),
      http: (url) => tcp(Number(new URL(url).port)),
    };
  }
}

/** Makes the directories of one disk on another, without what is in them. */
function makeDirectoriesOf(disk: MemoryDisk, other: MemoryDisk, above = ""): void {
  for (const name of disk.list(above || "/")) {
    const path = `${above}/${name}`;
    if (disk.stat(path)?.kind !== "directory") continue;
    other.makeDirectory(path, 0o755, true);
    makeDirectoriesOf(disk, other, path);
  }
}
