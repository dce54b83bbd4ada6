import {
  type Agent,
  type AgentOptions,
  type AgentPorts,
  createAgent,
  type Language,
} from "../../agent/mod.ts";
import { isUnhandled, ProblemError } from "../../base/mod.ts";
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

/** The fakes that simulated hosts use for plugins, commands and programs. */
export interface ClusterParts {
  readonly language: Language;
  readonly models: Readonly<Record<string, PluginModel>>;
  readonly commands: Readonly<Record<string, FakeCommand>>;
  readonly program: (host: string) => Program;
  /** Whether a process that listens on its port passes its health check. Defaults to true. */
  readonly isHealthy?: (process: FakeProcess) => boolean;
  /** Renders Jinja templates. By default, templates are returned unchanged. */
  readonly renderer?: AgentPorts["renderer"];
  /** Replaces the default options of each agent. */
  readonly options?: Partial<AgentOptions>;
  /** Wraps the ports of each agent process, so that mutation tests can inject bugs. */
  readonly wrapPorts?: (ports: AgentPorts, host: string) => AgentPorts;
}

/** One agent process on a host, from its start to its exit or crash. */
export interface AgentProcess {
  readonly faults: Faults;
  readonly clock: ProcessClock;
  readonly logger: RecordingLogger;
  /** Requests a graceful shutdown of the agent. */
  readonly end: AbortController;
  /** Set after the agent has started. */
  agent?: Agent;
  /** Set if the service manager is restarting the agent: the delay between exit and start. */
  restartsAfterMs?: number;
}

/** The resources that all hosts of a simulated cluster share. */
export interface ClusterEnvironment {
  readonly clock: VirtualClock;
  readonly network: SimNetwork;
  readonly hosts: readonly ClusterHost[];
  readonly shared: MemoryDisk;
  /** Without a server, the hosts see `shared` as a local disk. */
  readonly nfs?: NfsServer;
  readonly random: SeededRandom;
}

const statePath = "/state";
const dataPath = "/own/data";

/** Delay before the simulated service manager restarts an agent that exited or failed to start. */
const restartMs = 5_000;

/** Time that the service manager allows for a graceful shutdown before it kills the agent. */
const shutdownTimeoutMs = 90_000;

const apiPort = 7947;

/** A simulated host: its local disk, clock, processes, mount of the shared disk, and agent process. */
export class ClusterHost implements NetworkHost {
  readonly clock: HostClock;
  readonly machine: FakeMachine;
  readonly nfs?: NfsClient;
  isPowered = true;
  /** Another copy of the state, which this host mounts instead of the shared disk. Not for NFS. */
  otherState?: MemoryDisk;
  /** Further shared disks, which the next agent process sees. */
  readonly otherMounts: { readonly at: string; readonly disk: MemoryDisk }[] = [];
  agentProcess?: AgentProcess;
  /** Invariant violations by this host's agent, such as a crash with an unexpected error. */
  readonly findings: string[] = [];
  readonly #environment: ClusterEnvironment;
  readonly #parts: ClusterParts;
  readonly #rules = new Map<FaultRule, (() => void) | undefined>();
  /** Functions that cancel the crashes scheduled by `crashAt`. */
  readonly #crashes: (() => void)[] = [];
  /** The local directory under the mount point of the shared storage. */
  readonly #below: MemoryDisk;
  #isStateMounted = true;
  #processCount = 0;
  #boots = 1;
  #shouldRun = false;

  constructor(
    readonly name: string,
    readonly address: string,
    places: ClusterEnvironment,
    parts: ClusterParts,
  ) {
    this.#environment = places;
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
      ...this.#parts.options,
    };
  }

  /** Creates a new agent process and its ports, without starting the agent. */
  open(): {
    readonly ports: AgentPorts;
    readonly agentProcess: AgentProcess;
    listenApi(): Promise<Transport>;
  } {
    const clock = new ProcessClock(this.clock);
    const faults = new Faults({ clock });
    faults.onStop(() => clock.end());
    for (const rule of this.#rules.keys()) this.#rules.set(rule, faults.add(rule));
    const diskOfState = () =>
      this.#isStateMounted ? this.otherState ?? this.#environment.shared : this.#below;
    const mounts = [{
      at: statePath,
      get disk() {
        return diskOfState();
      },
    }, ...this.otherMounts];
    const files = new MemoryFiles(this.machine.disk, faults, mounts);
    const locks = new MemoryLocks(files, faults);
    const state = this.nfs?.wrap(files, locks, (ms) => clock.sleep(ms)) ?? { files, locks };
    const logger = new RecordingLogger(200);
    const transports = this.#environment.network.transports(this, faults);
    let api: Transport | undefined;
    const agentProcess: AgentProcess = { faults, clock, logger, end: new AbortController() };
    const processes = new FakeProcesses(this.machine, faults, this.#parts.commands);
    const ports: AgentPorts = {
      clock,
      random: this.#environment.random.stream("life", `${this.name}/${++this.#processCount}`),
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
      isRestart: () => Promise.resolve(agentProcess.restartsAfterMs !== undefined),
      openTrees: (signal) => new MemoryTrees(files, faults, signal),
      pluginRuntime: new ModelPlugins(this.#parts.models, { clock, faults }),
      renderer: this.#parts.renderer ?? modelRenderer,
      logger,
    };
    const listenApi = async () => {
      api = await transports.listen(this.options.listen.api, {
        packet: () => {},
        connection: (connection) =>
          agentProcess.agent
            ? void servePeer(connection, agentProcess.agent.peer)
            : connection.close(),
      });
      return api;
    };
    return { ports: this.#parts.wrapPorts?.(ports, this.name) ?? ports, agentProcess, listenApi };
  }

  /** Starts the agent, and restarts it after every exit until `stop` is called or the host loses power. */
  start(): void {
    this.#shouldRun = true;
    if (this.agentProcess === undefined && this.isPowered) void this.#runAgent();
  }

  async #runAgent(): Promise<void> {
    const { ports, agentProcess: life, listenApi } = this.open();
    this.agentProcess = life;
    const { faults } = life;
    faults.onStop(() => this.#onAgentExit(life));
    try {
      const api = await listenApi();
      life.agent = await createAgent(ports, this.options, this.#parts.language);
      await life.agent.announce({ api: api.local }).catch(() => {});
      await life.agent.run(life.end.signal);
      if (life.end.signal.aborted || life.agent.mustRestart()) await life.agent.close();
      else {this.#recordUnexpectedError(
          life,
          new Error("run() returned without a shutdown request"),
        );}
    } catch (error) {
      this.#recordUnexpectedError(life, error);
    }
    faults.stop();
  }

  /**
   * Records an unexpected error as a finding. A `Problem` is expected, because an agent may refuse to start while its
   * file system fails.
   */
  #recordUnexpectedError(life: AgentProcess, error: unknown): void {
    if (life.faults.isStopped) return;
    const isProblem = error instanceof ProblemError && !isUnhandled(error.problem);
    if (isProblem) return;
    const text = error instanceof Error ? error.stack ?? error.message : String(error);
    this.findings.push(`the agent of ${this.name} crashed with an unexpected error: ${text}`);
  }

  #onAgentExit(life: AgentProcess): void {
    if (this.agentProcess !== life) return;
    this.agentProcess = undefined;
    this.#environment.clock.schedule(life.restartsAfterMs ?? restartMs, () => {
      if (this.#shouldRun && this.isPowered && this.agentProcess === undefined) {
        void this.#runAgent();
      }
    });
  }

  /** Shuts the agent down gracefully and restarts it `afterMs` after it exits. */
  restart(afterMs: number): void {
    const { agentProcess: life } = this;
    if (life === undefined) return;
    life.restartsAfterMs = afterMs;
    life.end.abort();
    // An agent that is still starting does not handle the shutdown signal, so kill it immediately.
    this.#environment.clock.schedule(life.agent ? shutdownTimeoutMs : 0, () => life.faults.stop());
  }

  /** Kills the agent; the service manager starts it again. */
  crash(): void {
    this.agentProcess?.faults.stop();
  }

  /** Schedules a crash of the agent at a file system write, after `effectsFromNow` more writes have succeeded. */
  crashAt(effectsFromNow: number, moment: "before" | "torn" | "after"): void {
    const operations = ["writeNew", "append", "link", "rename", "remove", "syncDirectory"];
    const fault = { stop: moment } as const;
    const lift = this.agentProcess?.faults.add({
      operations,
      skip: effectsFromNow,
      times: 1,
      fault,
    });
    if (lift) this.#crashes.push(lift);
  }

  /** Cancels the pending crashes that `crashAt` scheduled. */
  cancelCrashes(): void {
    for (const lift of this.#crashes.splice(0)) lift();
  }

  powerOff(): void {
    this.isPowered = false;
    this.agentProcess?.faults.stop();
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

  /** Kills the agent without a graceful shutdown, and does not restart it. */
  stop(): void {
    this.#shouldRun = false;
    this.agentProcess?.faults.stop();
  }

  /** Injects a fault into the current agent process and all later ones. Returns a function that removes the fault. */
  injectFault(rule: FaultRule): () => void {
    this.#rules.set(rule, this.agentProcess?.faults.add(rule));
    return () => {
      const lift = this.#rules.get(rule);
      this.#rules.delete(rule);
      lift?.();
    };
  }

  /**
   * Unmounts the shared storage while it is in use. The mount point becomes a local directory with the same
   * subdirectories, so stray writes succeed and can be detected. Returns a function that remounts the storage.
   */
  unmountState(): () => void {
    makeDirectoriesOf(this.#environment.shared, this.#below);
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
    const tcp = (port: number, address?: string) => {
      const { machine } = this.#environment.hosts.find((each) => each.address === address) ?? this;
      const ok = machine.listeners().some(({ socket }) => socket === `tcp/${port}`);
      const server = machine.running().find(({ behaviour }) =>
        behaviour.listens?.includes(`tcp/${port}`)
      );
      if (server && this.#parts.isHealthy?.(server) === false) {
        return Promise.resolve({ ok: false, detail: "status 500" });
      }
      return Promise.resolve({ ok, detail: ok ? "accepts connections" : "connection refused" });
    };
    return {
      tcp: (address, port) => tcp(port, address),
      http: (url) => tcp(Number(new URL(url).port)),
    };
  }
}

/** Copies the directory tree of one disk to another disk, without the files. */
function makeDirectoriesOf(disk: MemoryDisk, other: MemoryDisk, above = ""): void {
  for (const name of disk.list(above || "/")) {
    const path = `${above}/${name}`;
    if (disk.stat(path)?.kind !== "directory") continue;
    other.makeDirectory(path, 0o755, true);
    makeDirectoriesOf(disk, other, path);
  }
}
