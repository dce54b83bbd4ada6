import type { JsonObject, Problem, ServiceRef } from "../../../base/mod.ts";
import type { Clout, Edge, Value } from "../../../clout/mod.ts";
import type { ExternalReplicas, FlapDamper, ObservedService, Zone } from "../../../mesh/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
import type { Item, SeenInstance } from "../../../plugin/mod.ts";
import type { PinnedPlugin, Realisers } from "../packages/realisers.ts";
import type { Evaluate } from "../state/evaluation.ts";
import type { CallerElsewhere, Callers } from "../state/open_ports.ts";
import type { ServiceState } from "../state/service_state.ts";
import type { TrustedNeeds } from "../state/trusted_ends.ts";
import type { KnownValues } from "../state/values.ts";
import type { MeshSocket } from "./mesh_socket.ts";

/** An item with what the agent has to know beside it. */
export interface BuiltItem {
  /** Mount points that the start script checks. */
  readonly requiredMounts?: readonly string[];
  readonly item: Item;
  readonly plugin: PinnedPlugin;
  /** Items that have to be ready before this one is started, on whichever host. */
  readonly needs: readonly string[];
  /** Where it asks the agent, if it may. */
  readonly socket?: MeshSocket;
  /** The ends of its trusted connections. */
  readonly trusted?: TrustedNeeds;
  /** Items on other hosts that need this one and are to go as it is: they stop before. */
  readonly remoteUsers: readonly string[];
  /** Whether instances of other hosts wait for it: they start after it, or stop after it. */
  readonly isAwaitedElsewhere?: boolean;
  /** The instances of its whole service, as its plugin may look them up. */
  readonly seen?: () => readonly SeenInstance[];
  /** Evaluates what policies say of it, as seen from where it is. */
  readonly evaluate?: (values: ReadonlyMap<string, Value>) => KnownValues;
  /** Why it cannot be reconciled yet: a value that is not known. */
  readonly waitsFor?: string;
  /** `waitsFor` is the reason why one of its files cannot be rendered. */
  readonly isFileHeldBack?: boolean;
  /** Why it cannot be reconciled at all, until the service is changed. */
  readonly problem?: string;
  /** Of a port that is open to connections: the hosts that it will refuse once they have made the newest change. */
  readonly leaving?: Callers["leaving"];
  /** That may be over once other instances are there: it holds back no change of the service, such as a failover. */
  readonly mayPass?: boolean;
}

/** All that items are made from: one service as it is wanted, and what is known of it so far. */
export interface ServiceSnapshot {
  readonly ref: ServiceRef;
  readonly clout: Clout;
  readonly instances: readonly Instance[];
  /** Address of each host, by id. */
  readonly addresses: ReadonlyMap<string, string>;
  /** Observed or foreseen attributes, by item id, on whichever host. */
  readonly attributes: ReadonlyMap<string, JsonObject>;
  /** What the ledger of the host that items are made for says, by item id. */
  readonly owned: ReadonlyMap<string, readonly string[]>;
  readonly realisers: Realisers;
  /** Instances that run and do not do their work: their plugins are to restart them. */
  readonly unwell?: ReadonlySet<string>;
  /** Instances that have failed, or whose hosts are down: who has others like them does not wait for them. */
  readonly failed?: () => ReadonlySet<string>;
  /** The copies of other services' nodes, by the vertexes that stand for these. */
  readonly elsewhere?: ReadonlyMap<string, ExternalReplicas>;
  /** The services that `elsewhere` was made from. */
  readonly remote?: RemoteServices;
  /** Reads the other services that connect to this one, on the first call. Absent if the template allows no such connection. */
  readonly consumers?: () => Promise<readonly ServiceState[]>;
  /** See `FoundElsewhere`. */
  readonly openedBy?: ReadonlyMap<Edge, readonly string[]>;
  /** Programs of other services that connect to nodes of this one. */
  readonly callers?: readonly CallerElsewhere[];
  /** What hosts have observed of the service. Rendered files and views need it, questions to plugins do not. */
  readonly state?: ServiceState;
  /** What is to be taken away here, and no instance or relationship stands for any more. */
  readonly left?: readonly BuiltItem[];
  /** Of a plan for people: texts of Jinja files, and files of modules in base64, that are not stored yet, by the paths that they will have. */
  readonly unstored?: ReadonlyMap<string, string>;
  /** What the jobs of this host are to do, by instance; nothing is known of those that are missing. */
  readonly jobs?: ReadonlyMap<string, JsonObject>;
  /** Which copies get work already, or still: those that are ready where absent. */
  readonly steadiness?: Pick<FlapDamper, "isServing">;
  /** The DNS names of the cluster. */
  readonly zone?: Zone;
  /** A file of the service's package; nothing where there is no such file. */
  readonly artifact: (
    file: string,
  ) => { readonly path: string; readonly digest: string } | undefined;
  readonly evaluate: Evaluate;
  /** The name for whatever is made of an item (see `Item.name`). */
  readonly nameOf: (item: string) => string;
}

/** The other services that a graph names. */
export interface RemoteServices extends Pick<FoundElsewhere, "problems"> {
  /** The services that exist. */
  readonly services: readonly RemoteService[];
  /** The vertexes whose service cannot be read. Such a node may have replicas, unlike a node that is known to be missing. */
  readonly unreadable: ReadonlySet<string>;
}

/** The nodes of other services that a graph names, by the vertexes that stand for them. */
export interface FoundElsewhere {
  readonly copies: ReadonlyMap<string, ExternalReplicas>;
  /** The ports there that relationships open to the hosts of their sources, as `SERVICE/INSTANCE`. */
  readonly openedBy: ReadonlyMap<Edge, readonly string[]>;
  /** Why nodes cannot be used: they do not exist, or their template lets no other service connect. */
  readonly problems: readonly Problem[];
}

export interface RemoteService {
  readonly state: ServiceState;
  readonly observed: ObservedService;
  /** The names of its nodes that can be connected to, by the vertexes that stand for them. */
  readonly nodes: ReadonlyMap<string, string>;
}
