import type { ConfiguredSite, JsonObject, ServiceRef } from "../base/mod.ts";
import type { Phase } from "../plugin/mod.ts";

/**
 * The data visible to one instance: its own details, its service's inputs, and the targets of its relationships.
 * Variables, rendered files and the instance's socket all expose this value.
 */
export interface View {
  /** For example `web-0`. */
  readonly instance: string;
  readonly service: string;
  /** The generation of the service's graph. */
  readonly generation: number;
  /** The time at which the state was last read, RFC 3339. Views that differ only in this field are equivalent. */
  readonly asOf: string;
  /** The service's inputs, defaults included. */
  readonly inputs: JsonObject;
  readonly self: ViewedSelf;
  /** The replicas that should get new traffic. */
  readonly to: ReplicasByNode;
  /** All desired replicas, in any phase, for programs such as autoscalers. Omits the surge replica of an update. */
  readonly all: ReplicasByNode;
  /** Only for a node with `serves_sites`: the sites of all namespaces, sorted by name and then longest path first. */
  readonly sites?: readonly ServedSite[];
}

/** A site, as it appears in the view of a front. */
export interface ServedSite extends ConfiguredSite, ServiceRef {
  /** A stable name that is unique for the site's Port, and has only the characters `a-z0-9_.-`. */
  readonly backend: string;
  /** The replicas that should get the site's requests, without attributes. `port` is the site's port. */
  readonly to: readonly Replica[];
}

/** The viewing instance's own details. */
export interface ViewedSelf {
  readonly host: string;
  /** The address at which other hosts reach the instance. */
  readonly address: string;
  /** The instance's ports, by node name. */
  readonly ports: Readonly<Record<string, number>>;
  /** The properties whose values are already known. */
  readonly properties: JsonObject;
  readonly attributes: JsonObject;
}

/** Replicas by node template name. Each list is sorted by `index`. */
export type ReplicasByNode = Readonly<Record<string, readonly Replica[]>>;

/** A replica of a node, as it appears in the views of other instances. */
export interface Replica {
  /** For example `web-0`. */
  readonly instance: string;
  /** Set if the replica belongs to another service. */
  readonly service?: string;
  readonly index: number;
  readonly host: string;
  readonly address: string;
  /** The port that the relationship names, or else the replica's first port. Absent if the replica has no ports. */
  readonly port?: number;
  /** All ports of the replica, by node name. */
  readonly ports: Readonly<Record<string, number>>;
  /** `lost` while the replica's host is down. */
  readonly phase: Phase | "lost";
  readonly attributes: JsonObject;
  /** Set in `to` if the replica is not serving, and is listed only because no other replica is serving either. */
  readonly doubtful?: true;
}

/** The view of all nodes of a service, used for DNS, which cannot identify the client. */
export interface ServiceView extends Pick<View, "service" | "generation" | "asOf" | "to" | "all"> {
  readonly namespace: string;
}
