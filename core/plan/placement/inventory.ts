import { message, type PublishedCapability, suggest } from "../../base/mod.ts";

/** The planner's snapshot of one host. */
export interface HostInventory {
  readonly id: string;
  /** The cluster id. It seeds the choice of ports, because two clusters may share a machine. */
  readonly cluster?: string;
  /** The display name. Defaults to the id. */
  readonly name?: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly liveness: "alive" | "suspect" | "dead" | "left";
  /** The host is unreachable because its agent is restarting. */
  readonly isRestarting?: boolean;
  /** The host is down and was declared lost, so plans do not wait for it. */
  readonly isLost?: boolean;
  /** The host accepts no new instances, but keeps its existing instances. */
  readonly isCordoned?: boolean;
  /** Like `isCordoned`, because the host cannot write to its own folders. */
  readonly isReadOnly?: boolean;
  /** The host cannot write to shared storage. It keeps its instances, but gets no new ones. */
  readonly isIsolated?: boolean;
  /** The host accepts no new instances, and its existing instances are moved away. */
  readonly isDraining?: boolean;
  /** The service's `host_local` nodes and plugin servers that other services need on this host. Only set if the host is draining. */
  readonly usedLocally?: readonly string[];
  readonly machine?: Machine;
  /** The resources available to instances. An absent resource is unlimited. */
  readonly capacity?: Resources;
  /** The resources reserved by other services. */
  readonly used?: Resources;
  /** The number of instances of other services on the host. */
  readonly instances?: number;
  /** All claims on the host, including the claims of the service being planned. */
  readonly claims: readonly HeldClaim[];
  /** The listening sockets of unmanaged programs: the key (`tcp/22`), the program and its systemd unit. */
  readonly listeners: readonly {
    readonly key: string;
    readonly holder: string;
    readonly unit?: string;
  }[];
  /** A plugin of the service that the host's agent is too old to use. */
  readonly unknownPlugin?: string;
  /** The capabilities of this version that the host's agent lacks. */
  readonly missingCapabilities?: readonly PublishedCapability[];
  /** The host's agent is too old to use Folder artifacts. */
  readonly lacksFolders?: boolean;
  readonly lacksSourceFolders?: boolean;
  /** The host's agent is too old to follow a `Handover`. */
  readonly lacksHandovers?: boolean;
  /** Set if the host cannot join the overlay of an elastic network. */
  readonly noOverlay?: keyof typeof overlayObstacles;
  /** The destinations of the host's IPv4 routes, such as `10.0.0.0/24`. */
  readonly routes?: readonly string[];
  readonly shares?: readonly HostShare[];
  /** The plugins' requirements that the host is known not to meet. */
  readonly unmet?: readonly UnmetRequirement[];
  /** Commands that are known to be missing. */
  readonly missingCommands?: readonly string[];
  /** The paths of commands that are installed but are not in the service manager's search path, by command name. */
  readonly strayCommands?: ReadonlyMap<string, string>;
}

/** `why` and `fix` are clauses, and "on host NAME" can follow `fix`. */
export interface UnmetRequirement {
  readonly id: string;
  readonly why: string;
  readonly fix: string;
  /** The path of a command that is installed outside the service manager's search path. */
  readonly path?: string;
}

/** The reasons why a host's agent cannot join an overlay, each with its fix. */
export const overlayObstacles = {
  mode: { why: "does not run as root under systemd", fix: "install the agent as root" },
  kernel: {
    why: 'runs on a kernel without the module "vxlan"',
    fix: 'install the kernel module "vxlan"',
  },
  version: {
    why: "is too old",
    fix: message("run ", suggest("install", "host"), " with this version"),
  },
} as const;

/** An amount of CPU and memory. */
export interface Resources {
  readonly cpus?: number;
  readonly memoryBytes?: number;
}

/** A claim together with the instance that holds it. */
export interface HeldClaim {
  readonly kind: string;
  readonly key: string;
  readonly namespace: string;
  readonly service: string;
  readonly instance: string;
}

/** Whether a host is dead or has left the cluster, so that its instances are not running. */
export function isDownOrLeft({ liveness }: Pick<HostInventory, "liveness">): boolean {
  return liveness === "dead" || liveness === "left";
}

/** Returns a host's display name. */
export function hostName(host: Pick<HostInventory, "id" | "name">): string {
  return host.name ?? host.id;
}

/** A host's architecture and operating system. Absent fields are unknown. */
export interface Machine {
  readonly architecture?: string;
  /** The host's distribution, followed by the distributions that it derives from. */
  readonly distributions?: readonly string[];
  readonly version?: string;
}

/** A network file system that a host mounts. Hosts with the same `source` see the same files. */
export interface HostShare {
  readonly at: string;
  readonly source: string;
}
