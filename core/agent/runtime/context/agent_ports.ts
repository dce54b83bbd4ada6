import type { JsonObject, Problem } from "../../../base/mod.ts";
import type { OpenTrees } from "../../../copy/mod.ts";
import type { HostPaths } from "../../../plugin/mod.ts";
import type {
  BackgroundCommands,
  Clock,
  Endpoint,
  Files,
  Gauges,
  HostSettings,
  HttpClient,
  Locks,
  Logger,
  PacketPath,
  PluginRuntime,
  Probes,
  Processes,
  Random,
  Renderer,
  Transports,
  UnitWatch,
} from "../../../ports/mod.ts";
import type { Peers } from "../members/peers.ts";
import type { HostControl } from "./host_control.ts";

/** The agent's interfaces to the outside world. `main.ts` supplies real implementations, and `sim/` simulated ones. */
export interface AgentPorts {
  readonly clock: Clock;
  readonly random: Random;
  /** File access to local storage. */
  readonly files: Files;
  /** File access to shared storage. An operation that hangs fails with `ETIMEDOUT`. */
  readonly stateFiles: Files;
  /** Locks on the shared state. */
  readonly stateLocks: Locks;
  /** Locks on local storage. */
  readonly locks: Locks;
  readonly processes: Processes;
  readonly background: BackgroundCommands;
  readonly probes: Probes;
  /** If absent, the packet path is not probed. */
  readonly packetPath?: PacketPath;
  /** Measures host load. If absent, no load is reported. */
  readonly gauges?: Gauges;
  /** If absent, the host's address, routes and time zone do not change. */
  readonly settings?: HostSettings;
  /** The client for the `http` requests of plugins. */
  readonly http: HttpClient;
  /** Network transports for gossip. */
  readonly transports: Transports;
  /** The agents of other hosts. */
  readonly peers: Peers;
  readonly unitWatch: UnitWatch;
  /**
   * Whether the supervisor will restart the stopping agent at once. False if unsure, or if the host is shutting down.
   */
  readonly isRestart?: () => Promise<boolean>;
  /** Overrides directory copying. The default uses the host's commands. */
  readonly openTrees?: OpenTrees;
  /** Overrides patching and rebooting. The default uses systemd. */
  readonly hostControl?: HostControl;
  readonly pluginRuntime: PluginRuntime;
  /** Renders Jinja templates. */
  readonly renderer: Renderer;
  readonly logger: Logger;
}

/** The configuration of an agent and its host. */
export interface AgentOptions {
  /** The product's version. */
  readonly version: string;
  /** Mount point or directory of the shared state. */
  readonly state: string;
  /** The local state directory (`/var/lib/khutulun`), with the ledger and the last placements. */
  readonly own: string;
  /** The configuration directory (`/etc/khutulun`), which contains `agent.yaml`. */
  readonly config: string;
  readonly mode: "system" | "user";
  readonly systemd: "system" | "user" | "none";
  /** Whether `--root` has moved the agent's files. Such an agent creates no accounts on the machine. */
  readonly isRelocated?: boolean;
  /** The directory for the automatic backups of the state. A simulation has none. */
  readonly stateBackups?: string;
  /** The host's display name. The id is in `agent.yaml`. */
  readonly hostName: string;
  /** The machine id, if the machine has one. */
  readonly machine?: string;
  /** Differs after each boot of the host. */
  readonly boot: string;
  /** Other host facts, such as `kernel`, `architecture` and `cpus`. */
  readonly facts: JsonObject;
  /** The directories in which plugins may create files. */
  readonly paths: HostPaths;
  /**
   * Listen addresses. Port 0 selects a free port, which is published in `hosts/<host>/host.yaml`. The API server
   * reports its endpoint with `Agent.announce`.
   */
  readonly listen: {
    readonly gossip: Endpoint;
    readonly api: Endpoint;
    /** The DNS listen address. If absent, the agent serves no DNS. */
    readonly names?: Endpoint;
  };
  /** Gossip keys, primary key first. If absent, gossip is unencrypted. */
  readonly keys?: readonly Uint8Array[];
  /** The plugins and profiles that ship with the agent, if any. */
  readonly builtIn?: {
    /** See `builtInDigest`. */
    readonly digest: string;
    read(): Promise<Embedded>;
  };
  /** Host setup problems, such as a missing user bus, to report at startup and in `doctor`. */
  readonly machineProblems?: readonly Problem[];
}

/** The profiles and plugins that are embedded in the executable. Paths are relative, with `/`. */
export interface Embedded {
  /** Profile name (`org.khutulun:1.0`) → path → bytes. */
  readonly profiles: ReadonlyMap<string, ReadonlyMap<string, Uint8Array>>;
  /** Plugin name → path (`plugin.yaml`, `plugin.wasm`) → bytes. */
  readonly plugins: ReadonlyMap<string, ReadonlyMap<string, Uint8Array>>;
}

/** Options for creating a cluster. */
export interface SeedOptions {
  readonly name: string;
  readonly address: string;
  /** The user chose the address explicitly. */
  readonly isAddressGiven?: boolean;
}
