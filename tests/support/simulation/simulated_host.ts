/** One host and its agent in virtual time, for fast agent tests. */
import type { Outcome } from "../../../core/base/mod.ts";
import { Call, type Clout, jsonToClout, type Value } from "../../../core/clout/mod.ts";
import {
  type Agent,
  type AgentOptions,
  type AgentPorts,
  createAgent,
  type Embedded,
  type EvaluationPlace,
  type Language,
  seedCluster,
  unreachablePeers,
  type Upload,
} from "../../../core/agent/mod.ts";
import {
  FakeBackgroundCommands,
  type FakeCommand,
  FakeMachine,
  type FakeMachineOptions,
  FakeProcesses,
  FakeUnitWatch,
  Faults,
  type FaultsOptions,
  loneTransports,
  type MemoryDisk,
  MemoryFiles,
  MemoryLocks,
  MemoryTrees,
  ModelPlugins,
  modelRenderer,
  type PluginModel,
  RecordingLogger,
  SeededRandom,
  VirtualClock,
} from "../../../core/sim/mod.ts";
import { bindCalls } from "../../../core/tosca/mod.ts";
import { modelPackages, models } from "../plugins/model_plugins.ts";

/** Health checks against the machine's own listening sockets. */
function machineProbes(machine: FakeMachine): AgentPorts["probes"] {
  const tcp = (port: number) => {
    const ok = machine.listeners().some(({ socket }) => socket === `tcp/${port}`);
    return Promise.resolve({ ok, detail: ok ? "accepts connections" : "connection refused" });
  };
  return {
    tcp: (_address, port) => tcp(port),
    http: (url) => tcp(Number(new URL(url).port)),
  };
}

/** One agent process, from start to exit. */
export interface AgentProcess {
  readonly agent: Agent;
  readonly faults: Faults;
  readonly logger: RecordingLogger;
  readonly processes: FakeProcesses;
  /** Stops the agent gracefully. */
  stop(): Promise<void>;
  /** Stops the agent immediately, as a power loss does. */
  abandon(): void;
}

/** A simulated host's external dependencies, such as shared storage and the network. */
export interface HostDependencies {
  /** The disk that is mounted at the state's directory. */
  readonly shared?: MemoryDisk;
  readonly transports?: (process: Faults) => AgentPorts["transports"];
  readonly peers?: AgentPorts["peers"];
  /** Replaces the default health probes, which check the machine's listening sockets. */
  readonly probes?: AgentPorts["probes"];
  readonly packetPath?: AgentPorts["packetPath"];
  readonly http?: AgentPorts["http"];
  /** Additional fake commands for the machine. */
  readonly commands?: Readonly<Record<string, FakeCommand>>;
  /** Renders Jinja templates. If absent, templates are copied unchanged. */
  readonly renderer?: AgentPorts["renderer"];
  readonly gauges?: AgentPorts["gauges"];
  readonly settings?: AgentPorts["settings"];
  readonly isRestart?: AgentPorts["isRestart"];
  readonly hostControl?: AgentPorts["hostControl"];
  /** Wraps the files of the shared state. */
  readonly stateFiles?: (files: AgentPorts["stateFiles"]) => AgentPorts["stateFiles"];
}

/** A machine that accepts a reboot, and keeps running. */
export const hostControl: HostDependencies["hostControl"] = {
  needsReboot: () => Promise.resolve(true),
  run: () => Promise.resolve("done"),
  inhibitors: () => Promise.resolve([]),
  reboot: () => Promise.resolve(),
};

function optionsOf(hostName: string, address: string): AgentOptions {
  return {
    version: "0.0.0",
    state: "/state",
    own: "/own",
    config: "/etc/khutulun",
    mode: "system",
    systemd: "none",
    isRelocated: true,
    hostName,
    boot: "boot-1",
    facts: {},
    listen: {
      gossip: { host: address, port: 7946 },
      api: { host: address, port: 7947 },
    },
    paths: {
      units: "/units",
      unitsLinked: false,
      data: "/own/data",
      runtime: "/run/khutulun",
      logs: "/log",
    },
  };
}

export class SimulatedHost {
  /** The template language. The default reads graphs written as JSON. */
  language: Language = modelLanguage;
  readonly clock: VirtualClock;
  /** The host's external dependencies. By default the host is standalone. */
  surroundings: HostDependencies = {};
  /** The built-in packages of the executable, effective at the next agent start. */
  builtIn: AgentOptions["builtIn"];
  options: AgentOptions;
  readonly #address: string;
  /** Prefix for the random seeds of this host's agent processes, so that hosts draw different numbers. */
  readonly #seed: string;
  readonly machine: FakeMachine;
  readonly #models: Readonly<Record<string, PluginModel>>;
  #lives = 0;

  constructor(
    options: Partial<FakeMachineOptions> = {},
    overrides: Readonly<Record<string, PluginModel>> = {},
    place: { name?: string; address?: string; clock?: VirtualClock } = {},
  ) {
    const { name = "alpha", address = "10.0.0.1", clock = new VirtualClock() } = place;
    this.clock = clock;
    this.#address = address;
    this.options = optionsOf(name, address);
    this.#seed = name === "alpha" ? "" : `${name} `;
    this.machine = new FakeMachine({ systemd: "none", ...options, clock: this.clock });
    this.#models = { ...models, ...overrides };
  }

  /** Creates a host with a new single-host cluster. */
  static async seeded(
    options: Partial<FakeMachineOptions> = {},
    overrides: Readonly<Record<string, PluginModel>> = {},
    profiles: Embedded["profiles"] = new Map(),
  ): Promise<SimulatedHost> {
    const host = new SimulatedHost(options, overrides);
    await host.seed(profiles);
    return host;
  }

  async seed(profiles: Embedded["profiles"] = new Map()): Promise<void> {
    const { ports } = this.ports();
    const embedded = { profiles, plugins: modelPackages };
    const seed = { name: "test", address: this.#address };
    await this.clock.run(seedCluster(ports, this.options, seed, embedded));
  }

  /** Changes the agent's address, effective at the next agent start. */
  readdress(address: string): void {
    const { config, listen: { gossip, api } } = this.options;
    const listen = { gossip: { ...gossip, host: address }, api: { ...api, host: address } };
    const [path, { disk }] = [`${config}/agent.yaml`, this.machine];
    const text = this.files()[path].replace(this.options.listen.api.host, address);
    this.options = { ...this.options, listen };
    disk.remove(path);
    disk.writeNew(path, new TextEncoder().encode(text), 0o600);
  }

  ports(faulty: Omit<FaultsOptions, "clock"> = {}): {
    ports: AgentPorts;
    faults: Faults;
    logger: RecordingLogger;
    processes: FakeProcesses;
  } {
    const { clock, machine } = this;
    const faults = new Faults({ ...faulty, clock });
    const { shared, peers = unreachablePeers } = this.surroundings;
    const mounts = shared ? [{ at: "/state", disk: shared }] : [];
    const files = new MemoryFiles(machine.disk, faults, mounts);
    const locks = new MemoryLocks(files, faults);
    const logger = new RecordingLogger();
    const processes = new FakeProcesses(machine, faults, {
      tail: (argv) => ({ stdout: readLog(machine, argv.at(-1)!) }),
      web: () => ({}),
      client: () => ({}),
      ...this.surroundings.commands,
    });
    const ports: AgentPorts = {
      clock,
      random: new SeededRandom(`${this.#seed}life ${++this.#lives}`),
      files,
      stateFiles: this.surroundings.stateFiles?.(files) ?? files,
      stateLocks: locks,
      locks,
      processes,
      background: new FakeBackgroundCommands(machine, faults, processes),
      probes: this.surroundings.probes ?? machineProbes(machine),
      packetPath: this.surroundings.packetPath,
      http: this.surroundings.http ??
        { request: () => Promise.resolve({ failure: "a simulated host has no network" }) },
      transports: this.surroundings.transports?.(faults) ?? loneTransports,
      peers,
      unitWatch: new FakeUnitWatch(machine),
      gauges: this.surroundings.gauges,
      settings: this.surroundings.settings,
      isRestart: this.surroundings.isRestart,
      hostControl: this.surroundings.hostControl,
      openTrees: (signal) => new MemoryTrees(files, faults, signal),
      pluginRuntime: new ModelPlugins(this.#models, { clock, faults }),
      renderer: this.surroundings.renderer ?? modelRenderer,
      logger,
    };
    return { ports, faults, logger, processes };
  }

  /** Starts an agent, which runs until `stop` is called or a fault kills it. */
  async start(faulty: Omit<FaultsOptions, "clock"> = {}): Promise<AgentProcess> {
    const { ports, faults, logger, processes } = this.ports(faulty);
    const { builtIn } = this;
    const options = { ...this.options, ...(builtIn && { builtIn }) };
    const agent = await this.clock.run(createAgent(ports, options, this.language));
    const ended = new AbortController();
    const running = agent.run(ended.signal);
    running.catch(() => {});
    const stop = async () => {
      ended.abort();
      await this.clock.run(running);
      await this.clock.run(agent.close());
    };
    return { agent, faults, logger, processes, stop, abandon: () => ended.abort() };
  }

  /** Starts an agent and kills it at the given side effect, either during startup or during `command`. */
  async die(
    stopAt: NonNullable<FaultsOptions["stopAt"]>,
    command: (agent: Agent) => Promise<unknown>,
  ): Promise<{ readonly faults: Faults; readonly where: string }> {
    const { ports, faults } = this.ports({ stopAt });
    const ended = new AbortController();
    const work = (async () => {
      const agent = await createAgent(ports, this.options, this.language);
      const running = agent.run(ended.signal);
      await command(agent);
      ended.abort();
      await running;
      await agent.close();
    })();
    await this.clock.run(Promise.race([work, faults.stopped()]));
    ended.abort();
    const { effect, moment } = stopAt;
    return { faults, where: `killed ${moment} effect ${effect}: ${faults.effects[effect - 1]}` };
  }

  /** The texts of all files outside `/proc`, by path. */
  files(): Record<string, string> {
    return Object.fromEntries(
      Object.entries(this.machine.disk.texts()).filter(([path]) => !path.startsWith("/proc/")),
    );
  }
}

function readLog(machine: FakeMachine, path: string): string {
  const node = machine.disk.find(path);
  return node?.kind === "file" ? new TextDecoder().decode(node.bytes) : "";
}

/** A stub language whose templates are graphs written as JSON. Other tests cover the real compiler. */
export const modelLanguage: Language = {
  compile: ({ files, entry, inputs }): Promise<Outcome<Clout | undefined>> => {
    const text = new TextDecoder().decode(files.get(entry)!.bytes)
      .replaceAll(/\$\{(\w+)\}/g, (_match, name) => String(inputs[name] ?? ""));
    return Promise.resolve({ value: jsonToClout(JSON.parse(text)), problems: [] });
  },
  load: () => Promise.resolve(),
  validate: () => Promise.resolve({ value: undefined, problems: [] }),
  importedProfiles: () => Promise.resolve(new Set()),
  describeInputs: () => Promise.resolve([]),
  listTypes: () => Promise.resolve([]),
  describeTypes: () => Promise.resolve([]),
  bind: bindCalls,
  evaluate,
};

/** Evaluates `get_attribute [ vertex or SELF, …, name ]`, following any requirement names in the middle of the path. */
function evaluate(value: Value, place: EvaluationPlace): ReturnType<Language["evaluate"]> {
  if (value instanceof Map) {
    const result = new Map<string, Value>();
    for (const [key, each] of value) {
      const inner = evaluate(each, place);
      if (!("value" in inner)) return inner;
      result.set(key, inner.value);
    }
    return { value: result };
  }
  if (Array.isArray(value)) {
    const result: Value[] = [];
    for (const each of value) {
      const inner = evaluate(each, place);
      if (!("value" in inner)) return inner;
      result.push(inner.value);
    }
    return { value: result };
  }
  if (!(value instanceof Call)) return { value };
  const args = value.args as string[];
  if (value.name === "get_artifact") {
    return { value: place.artifactPath(place.instance!, args[1]) ?? null };
  }
  const name = args.at(-1)!;
  const item = args[0] === "SELF"
    ? `${place.instance!.id}.${args[1]}.0`
    : place.instances.find((each) => each.vertex === args[0])?.id ?? "";
  const target = args.at(-2) === "TARGET" ? place.wiring.byId.get(item)?.target.id ?? "" : item;
  const found = place.attributes.get(target)?.[name];
  return found === undefined
    ? { waitsFor: `attribute "${name}" of "${target}"` }
    : { value: String(found) };
}

/** Returns files as an upload. */
export function uploadOf(files: Readonly<Record<string, string>>): Upload {
  return {
    files: Object.fromEntries(
      Object.entries(files).map(([path, text]) => [path, {
        base64: new TextEncoder().encode(text).toBase64(),
        executable: false,
      }]),
    ),
  };
}
