import type { JsonObject, Problem, ServiceRef } from "../../../base/mod.ts";
import type { Clout, Value } from "../../../clout/mod.ts";
import type {
  ExternalReplicas,
  FlapDamper,
  ObservedService,
  ServedSite,
  Zone,
} from "../../../mesh/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
import type { Item, SeenInstance } from "../../../plugin/mod.ts";
import type { ConfinementGrants } from "../../../store/mod.ts";
import type { PinnedPlugin, PluginResolver } from "../packages/plugin_resolver.ts";
import type { Evaluate } from "../state/evaluation.ts";
import type { OpenedPorts } from "../state/external_ports.ts";
import type { Callers, ExternalCaller, FrontHosts } from "../state/open_ports.ts";
import type { ServiceState } from "../state/service_state.ts";
import type { TrustedNeeds } from "../state/trusted_ends.ts";
import type { KnownValues } from "../state/values.ts";
import type { ServiceUser } from "../users/service_user.ts";
import type { MeshSocket } from "./mesh_socket.ts";
import type { DrainingFronts } from "./draining_fronts.ts";

/** An item that is sent to a plugin, with the facts about it that only the agent needs. */
export interface BuiltItem {
  /** Mount points that the start script checks. */
  readonly requiredMounts?: readonly string[];
  readonly item: Item;
  readonly plugin: PinnedPlugin;
  /** Items on any host that must be ready before this item starts. */
  readonly needs: readonly string[];
  /** The pod in which the instance runs, and whether the instance is ready only if that pod is healthy. */
  readonly pod?: { readonly id: string; readonly sharesCheck: boolean };
  /** The instance's mesh socket, if it has one. */
  readonly socket?: MeshSocket;
  /** The certificates and keys that the instance needs. */
  readonly trusted?: TrustedNeeds;
  /** Dependent items on other hosts that must stop before this item stops. */
  readonly remoteUsers: readonly string[];
  /** For a relationship's teardown: the replaced local replica. The teardown waits for as long as that replica is held or drained. */
  readonly removedWith?: string;
  /** Whether instances on other hosts wait for this item to start or stop. */
  readonly isAwaitedElsewhere?: boolean;
  /** The service's instances, for the plugin's `lookup` calls. */
  readonly seen?: () => readonly SeenInstance[];
  /** Evaluates policy values in the context of this instance. */
  readonly evaluate?: (values: ReadonlyMap<string, Value>) => KnownValues;
  /** The unknown value that prevents reconciling this item for now. */
  readonly waitsFor?: string;
  /** Whether `waitsFor` refers to a file that cannot be rendered yet. */
  readonly isFileHeldBack?: boolean;
  /** An error that prevents reconciling this item until the service is changed. */
  readonly problem?: string;
  /** For a port that is open to connections: the hosts that lose access once they have applied the newest change. */
  readonly leaving?: Callers["leaving"];
  /** `problem` may resolve when other instances appear, so it does not block changes such as a failover. */
  readonly mayPass?: boolean;
  /** Set in a confined namespace. With a `violation`, no command may run in the instance. */
  readonly confinement?: { readonly violation?: string } & Pick<ConfinementGrants, "quotas">;
}

export type Obstacle = Pick<BuiltItem, "waitsFor" | "problem">;

/** The input for building items: a service's desired state and its observed values. */
export interface ServiceSnapshot {
  readonly ref: ServiceRef;
  readonly clout: Clout;
  readonly instances: readonly Instance[];
  /** Address of each host, by id. */
  readonly addresses: ReadonlyMap<string, string>;
  /** Observed or predicted attributes from all hosts, by item id. */
  readonly attributes: ReadonlyMap<string, JsonObject>;
  /** The resources that each item owns according to the local ledger, by item id. */
  readonly owned: ReadonlyMap<string, readonly string[]>;
  readonly resolver: PluginResolver;
  /** Running instances that are unhealthy, and that their plugins must restart. */
  readonly unwell?: ReadonlySet<string>;
  /** Instances that have failed or whose host is down. Clients with other replicas do not wait for them. */
  readonly failed?: () => ReadonlySet<string>;
  /** The replicas of nodes in other services, by placeholder vertex. */
  readonly elsewhere?: ReadonlyMap<string, ExternalReplicas>;
  /** The services that `elsewhere` was made from. */
  readonly remote?: RemoteServices;
  /** Reads the other services that connect to this one, on the first call. Absent if the template allows no such connection. */
  readonly consumers?: () => Promise<readonly ServiceState[]>;
  /** Reads the fronts that may send requests to this service, on the first call. */
  readonly drainingFronts?: () => Promise<DrainingFronts>;
  /** Set if a port with sites is open to connections. */
  readonly frontHosts?: FrontHosts;
  /** Whether the service's front was placed on this host only recently. */
  readonly isFrontNew?: boolean;
  /** Whether other hosts may still be closing their firewalls for an earlier front of this host. */
  readonly hasFrontJustLeft?: boolean;
  /** Set if the service has a front: the cluster's sites, or the reason why they cannot be read. */
  readonly front?: { readonly found?: ClusterSites; readonly problem?: Problem };
  /** See `ExternalNodes.openedBy`. */
  readonly openedBy?: OpenedPorts;
  /** Programs of other services that connect to nodes of this one. */
  readonly callers?: readonly ExternalCaller[];
  /** The service's observed state. Only rendered files and views need it. */
  readonly state?: ServiceState;
  /** Leftover items to remove from this host, whose instance or relationship no longer exists. */
  readonly left?: readonly BuiltItem[];
  /** For a plan preview: Jinja templates and base64 module files that are not stored yet, by their future paths. */
  readonly unstored?: ReadonlyMap<string, string>;
  /** The instructions for this host's jobs, by instance. */
  readonly jobs?: ReadonlyMap<string, JsonObject>;
  /** Determines which replicas receive traffic. Without it, the ready replicas do. */
  readonly steadiness?: Pick<FlapDamper, "isServing">;
  /** Absent if the graph needs no such user, or if this agent creates no accounts. */
  readonly serviceUser?: ServiceUser;
  /** Set if the service's namespace is confined. */
  readonly confinement?: Pick<ConfinementGrants, "quotas"> & {
    /** Returns the items with their `confinement`, and with a `problem` if they break the rules. */
    check(items: BuiltItem[], snapshot: ServiceSnapshot): BuiltItem[];
  };
  /** See `readSecretVersions`. */
  readonly secretVersions?: ReadonlyMap<string, string>;
  /** The cluster's DNS zone. */
  readonly zone?: Zone;
  /** Looks up a file in the service's package. */
  artifact(file: string): { readonly path: string; readonly digest: string } | undefined;
  readonly evaluate: Evaluate;
  /** Returns the name for an item's resources (see `Item.name`). */
  readonly nameOf: (item: string) => string;
}

export interface ClusterSites {
  readonly sites: readonly ServedSite[];
  /** A site whose replicas' firewalls do not admit this host yet. */
  readonly closed?: string;
  /** A site whose replicas admit only the hosts of fronts. */
  readonly firewalled?: string;
  /** The drain acknowledgements that a front owes once it has loaded `sites`, which omits the draining replicas. */
  readonly draining: readonly string[];
}

/** The other services that a graph refers to. */
export interface RemoteServices extends Pick<ExternalNodes, "problems"> {
  /** The services that exist. */
  readonly services: readonly RemoteService[];
  /** The vertexes whose service cannot be read. Unlike a missing node, such a node may have replicas. */
  readonly unreadable: ReadonlySet<string>;
}

/** The nodes of other services that a graph refers to, by placeholder vertex. */
export interface ExternalNodes {
  readonly copies: ReadonlyMap<string, ExternalReplicas>;
  /** The remote ports that each relationship opens to its source's host. */
  readonly openedBy: OpenedPorts;
  /** One problem for each node that does not exist or does not accept connections from other services. */
  readonly problems: readonly Problem[];
}

export interface RemoteService {
  /** The service is in another namespace, so its attributes are hidden. */
  readonly isForeign?: boolean;
  readonly state: ServiceState;
  readonly observed: ObservedService;
  /** The names of the connectable nodes, by placeholder vertex. */
  readonly nodes: ReadonlyMap<string, string>;
}
