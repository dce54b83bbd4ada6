import type { Problem, ServiceRef, WaitReason } from "../../base/mod.ts";
import type { Clout, Vertex } from "../../clout/mod.ts";
import type { HeldData } from "../instances/held_data.ts";
import type { Instance, Move } from "../instances/instance.ts";
import type { HostInventory } from "../placement/inventory.ts";
import type { Scale } from "../instances/scale.ts";
import type { Step } from "../steps/step.ts";
import type { StopRequests } from "../instances/stopped.ts";
import type { PlacementNeeds } from "../placement/make_units.ts";

/** The changes that one deploy makes to the desired graph, as plain data. */
export interface ServicePlan {
  readonly ref: ServiceRef;
  /** The graph generation on which the plan is based, or 0 for a new service. */
  readonly baseGeneration: number;
  /** All instances after the change, including tombstones, sorted by id. */
  readonly instances: readonly Instance[];
  /** The change to each instance, including unchanged instances, sorted by id. */
  readonly changes: readonly InstanceChange[];
  /** Errors and warnings, such as instances that cannot be placed. Any error rejects the whole plan. */
  readonly problems: readonly Problem[];
}

export interface InstanceChange {
  readonly id: string;
  readonly change: "create" | "update" | "move" | "remove" | "unchanged";
  readonly host: string;
  /** Messages that explain why the instance is created, changed or removed. */
  readonly reasons: readonly string[];
  /**
   * Set if the change causes downtime: the instance is the `only` serving replica, or all replicas restart `together`.
   */
  readonly away?: "only" | "together";
  /** The clients that lose their requests to this replica while it starts or restarts, even if other replicas serve. */
  readonly interrupts?: readonly Interruption[];
}

export interface Interruption {
  /** The name of the client's node. */
  readonly client: string;
  /** The client has the replica's `address`, is a load balancer with `no-reload` signal, or has a `watch` on a new replica. */
  readonly cause: "address" | "no-reload" | "watch";
}

/** The steps for one host, in execution order. The same value is printed and executed. */
export interface HostPlan {
  readonly host: string;
  readonly ref: ServiceRef;
  /** In a deterministic topological order of needs and gates. */
  readonly steps: readonly Step[];
  /** For each item with a gated step, the items that must first be ready (`start`) or stopped (`stop`). */
  readonly waits: readonly Wait[];
  /** The items whose steps cannot be planned yet, with the reason for the wait. */
  readonly later:
    readonly ({ readonly item: string } & Partial<WaitReason> & Pick<WaitReason, "why">)[];
  /** The directories that are left in place although their items are removed, with the reason. */
  readonly stays?: readonly StayingDirectory[];
  /** Planning problems. An error for one item does not remove the steps of other items. */
  readonly problems: readonly Problem[];
  /**
   * The current content of the files that the steps overwrite, by path, if the content may be shown. Used only for
   * display.
   */
  readonly files?: Readonly<Record<string, string>>;
}

export interface StayingDirectory {
  readonly item: string;
  readonly path: string;
  readonly why: string;
}

/** An item that waits for other items. */
export interface Wait {
  readonly item: string;
  readonly gate: "start" | "stop";
  readonly for: readonly string[];
}

/** The plugin that implements a vertex, with the digest that the service is pinned to. */
export interface PluginBinding {
  readonly plugin: string;
  readonly digest: string;
}

/** Set-aside data on a host that will replace the current data of its users. */
export interface RestoredData {
  /** The id of the directory instance: `data-0`. */
  readonly item: string;
  readonly host: string;
  /** The value for `Instance.restores`. */
  readonly copy: string;
  /** The instances that use the data. They are placed on `host`. */
  readonly users: readonly string[];
}

/** The input of `planService`. Equal inputs produce equal plans. */
export interface ServicePlanInput {
  readonly ref: ServiceRef;
  /** The generation of the graph in `before`, or 0 for a new service. */
  readonly baseGeneration: number;
  /** The desired graph. Absent if the service is being deleted. */
  readonly clout?: Clout;
  /** The graph that is compared with the current graph to describe the changes. Defaults to `clout`. */
  readonly comparable?: Clout;
  /** The current graph and instances, including tombstones. */
  readonly before?: { readonly clout: Clout; readonly instances: readonly Instance[] };
  readonly hosts: readonly HostInventory[];
  /**
   * Returns the plugin for a vertex, or `undefined` if no plugin supports it. `delegate` is the plugin that a
   * Delegation policy names.
   */
  readonly resolvePlugin: (vertex: Vertex, delegate?: string) => PluginBinding | undefined;
  /** The plugins' replies to the verb `place`, by vertex id. */
  readonly needs?: ReadonlyMap<string, PlacementNeeds>;
  /** The ids of the instances to restart. */
  readonly restart?: ReadonlySet<string>;
  /** Further instances to restart, each with the reason that the plan shows. */
  readonly restartReasons?: ReadonlyMap<string, string>;
  /** Earlier revisions to restore, by instance id, in order to cancel planned restarts. */
  readonly revisions?: ReadonlyMap<string, number>;
  /** Replica counts that override the template, by node template. */
  readonly scale?: Scale;
  /** The removals that hosts have acknowledged. Their tombstones are dropped. */
  readonly removed?: readonly Pick<Instance, "id" | "epoch" | "host">[];
  /** The directories that may hold data. Their users are placed on the same host, or wait for that host. */
  readonly held?: readonly HeldData[];
  /** The set-aside data to restore. */
  readonly restores?: readonly RestoredData[];
  /** Restores of shared volumes to start, as values of `Instance.restoring` by vertex id. The value `undefined` ends a restore. */
  readonly volumeRestores?: ReadonlyMap<string, string | undefined>;
  /**
   * The target hosts of moves, by instance id. The instances either have no data, or get their data through `restores`.
   */
  readonly sentTo?: ReadonlyMap<string, string>;
  /** Instances to place as if they had no data, in order to find a destination for the data. */
  readonly unbound?: ReadonlySet<string>;
  /** Data moves to start, by instance id. The value `undefined` cancels a move. */
  readonly moves?: ReadonlyMap<string, Move | undefined>;
  /** Programs to stop or start. */
  readonly stops?: StopRequests;
  /** Whether the namespace is confined, so that new elastic networks stay on one host. */
  readonly isConfined?: boolean;
  /** Hosts that will not return. Their instances count as removed. */
  readonly forget?: readonly string[];
  /**
   * Set if the graph has no new requirements. Instances that cannot be placed then stay on their host, whatever its
   * state.
   */
  readonly isAsBefore?: boolean;
  /** The nodes that get a surge replica, if possible. Defaults to the nodes that have one. */
  readonly surges?: ReadonlySet<string>;
  /** The id of the replica that each node's surge replica replaces, if possible. Defaults to the current choice. */
  readonly replaced?: ReadonlyMap<string, string>;
  /** The ids of the instances that a held update leaves on their old version. Defaults to those that are on hold. */
  readonly onHold?: ReadonlySet<string>;
  /** The ids of replicas that move if a host with fewer replicas of their node can take them. A replaced replica stays, and its surge replica starts there. */
  readonly spread?: ReadonlySet<string>;
  /** The tombstones of moved instances that return to their old host, unless the host is being drained. */
  readonly returning?: readonly Instance[];
}
