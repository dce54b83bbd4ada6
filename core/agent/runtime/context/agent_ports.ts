import type { JsonObject, Problem } from "../../../base/mod.ts";
import type { OpenTrees } from "../../../copy/mod.ts";
import type { HostPaths } from "../../../plugin/mod.ts";
import type {
  BackgroundCommands,
  Clock,
  Endpoint,
  Files,
  Gauges,
  HttpClient,
  Locks,
  Logger,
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

/** The world as an agent meets it. `main.ts` puts the real one behind it, `sim/` a virtual one. */
export interface AgentPorts {
  readonly clock: Clock;
  readonly random: Random;
  /** The host's own files. */
  readonly files: Files;
  /** The shared state's files: they may hang, and then fail with `ETIMEDOUT`. */
  readonly stateFiles: Files;
  /** Locks on the shared state. */
  readonly stateLocks: Locks;
  /** Locks on the host's own files. */
  readonly locks: Locks;
  readonly processes: Processes;
  readonly background: BackgroundCommands;
  readonly probes: Probes;
  /** How busy the machine is; nothing is told of that where absent. */
  readonly gauges?: Gauges;
  /** What plugins reach by `http`. */
  readonly http: HttpClient;
  /** What gossip goes over. */
  readonly transports: Transports;
  /** The agents of other hosts. */
  readonly peers: Peers;
  readonly unitWatch: UnitWatch;
  /**
   * Whether the agent, which is told to end, is started again at once by who runs it. False in doubt, and where its host goes down;
   * nothing is known of it where absent.
   */
  readonly isRestart?: () => Promise<boolean>;
  /** How directories are copied; by the host's own commands where absent. */
  readonly openTrees?: OpenTrees;
  /** How the machine is patched and rebooted; by its systemd where absent. */
  readonly hostControl?: HostControl;
  readonly pluginRuntime: PluginRuntime;
  /** Makes files of Jinja files. */
  readonly renderer: Renderer;
  readonly logger: Logger;
}

/** What an agent is told of itself and of its host. */
export interface AgentOptions {
  /** The product's version. */
  readonly version: string;
  /** Mount point or directory of the shared state. */
  readonly state: string;
  /** The host's own directory (`/var/lib/khutulun`): the owned ledger, last placements. */
  readonly own: string;
  /** Where `agent.yaml` is (`/etc/khutulun`). */
  readonly config: string;
  readonly mode: "system" | "user";
  readonly systemd: "system" | "user" | "none";
  /** The host's name for people; the id is in `agent.yaml`. */
  readonly hostName: string;
  /** Tells this machine from all others, where it has an id. */
  readonly machine?: string;
  /** Differs after each boot of the host. */
  readonly boot: string;
  /** Anything else known of the host (`kernel`, `architecture`, `cpus`, …). */
  readonly facts: JsonObject;
  /** Where plugins may put things on the host. */
  readonly paths: HostPaths;
  /**
   * Where other hosts reach this one. Port 0 takes any free one; what was got is published in `hosts/<host>/host.yaml`. For
   * `api`, whoever serves it tells by `Agent.announce` where.
   */
  readonly listen: {
    readonly gossip: Endpoint;
    readonly api: Endpoint;
    /** Where programs of this host ask for names; it answers none where absent. */
    readonly names?: Endpoint;
  };
  /** The ring of gossip keys, the one in use first; gossip is in the clear without. */
  readonly keys?: readonly Uint8Array[];
  /** The plugins and profiles that come with the agent; it brings none where absent. */
  readonly builtIn?: {
    /** See `builtInDigest`. */
    readonly digest: string;
    read(): Promise<Embedded>;
  };
  /** What `doctor` and the start are told by whoever looked at the machine: no user bus, no linger, … */
  readonly machineProblems?: readonly Problem[];
}

/** What is built into the executable. Paths are relative, with `/`. */
export interface Embedded {
  /** Profile name (`org.khutulun:1.0`) → path → bytes. */
  readonly profiles: ReadonlyMap<string, ReadonlyMap<string, Uint8Array>>;
  /** Plugin name → path (`plugin.yaml`, `plugin.wasm`) → bytes. */
  readonly plugins: ReadonlyMap<string, ReadonlyMap<string, Uint8Array>>;
}

/** How a new cluster is made. */
export interface SeedOptions {
  readonly name: string;
  readonly address: string;
  /** A person has chosen the address. */
  readonly isAddressGiven?: boolean;
}
