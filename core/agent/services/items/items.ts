import { compareStrings, type JsonObject, type ServiceRef } from "../../../base/mod.ts";
import type { Clout, Edge, Value } from "../../../clout/mod.ts";
import type { CopiesElsewhere, Steadiness, Zone } from "../../../mesh/mod.ts";
import {
  type Instance,
  isRun,
  leadsToAll,
  type ResourceId,
  ruledProperties,
  scheduleOf,
} from "../../../plan/mod.ts";
import type { HostFacts, Item, SeenInstance } from "../../../plugin/mod.ts";
import type { PinnedPlugin, Realisers } from "../packages/realisers.ts";
import type { Evaluate } from "../state/evaluation.ts";
import { type CallerElsewhere, type Callers, callersOf } from "../state/open_ports.ts";
import { valuesFile } from "../state/secret_values.ts";
import { secretPath, secretsOf } from "../state/secrets_read.ts";
import type { ServiceState } from "../state/service_state.ts";
import type { TrustedNeeds } from "../state/trusted_ends.ts";
import type { KnownValues } from "../state/values.ts";
import { edgeItems } from "./edge_items.ts";
import type { RemoteServices } from "./find_elsewhere.ts";
import { socketOf } from "./find_socket.ts";
import { ItemValues, obstacleOf, withParts } from "./item_values.ts";
import { type MeshSocket, withSocket } from "./mesh_socket.ts";
import { toldOfTrusted, trustedObstacle, trustedOf } from "./find_trusted.ts";
import { previewOf } from "./module_files.ts";
import { isAwaitedElsewhere, needsOf, remoteUsersOf } from "./start_order.ts";
import { tellOwn, tellValues } from "./tell_values.ts";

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
  readonly elsewhere?: ReadonlyMap<string, CopiesElsewhere>;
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
  readonly steadiness?: Pick<Steadiness, "isServing">;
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

/**
 * Returns the items of one host in a deterministic order: instances by id, each followed by its edges. Nodes and edges
 * that no plugin realises are no items.
 */
export function buildItems(snapshot: ServiceSnapshot, host: HostFacts): BuiltItem[] {
  const known = new ItemValues(snapshot, host);
  const instances = [...snapshot.instances].sort((a, b) => compareStrings(a.id, b.id));
  const items = withoutDoubles(instances.flatMap((instance) => [
    ...instanceItem(known, instance),
    ...known.outgoing(instance).flatMap((link) => edgeItems(known, link, "source")),
    ...known.incoming(instance).flatMap((link) => edgeItems(known, link, "target")),
  ]));
  const left = snapshot.left?.map((each): BuiltItem => {
    const owned = (snapshot.owned.get(each.item.id) ?? []) as ResourceId[];
    return { ...each, item: { ...each.item, owned } };
  });
  return left ? [...items, ...left] : items;
}

/** Returns instances of a snapshot as others see them: all, unless told which. */
export function seeInstances(
  snapshot: ServiceSnapshot,
  host: HostFacts,
  instances = snapshot.instances,
): readonly SeenInstance[] {
  return new ItemValues(snapshot, host).see(instances);
}

function instanceItem(known: ItemValues, instance: Instance): BuiltItem[] {
  const { snapshot, vertex, plugin } = known.parts(instance);
  if (instance.host !== known.host.id || plugin === undefined) return [];
  const properties = known.properties(instance);
  const of = { types: vertex?.types ?? [], ...tellOwn(vertex, plugin) };
  const socket = socketOf(known, instance);
  const trusted = trustedOf(known, instance);
  const { operations, ...obstacle } = known.operations(
    instance,
    vertex,
    (...operation) => vertex !== undefined && isRun(vertex, ...operation),
  );
  const { hosts: callers, leaving = [] } = callersAt(known, instance) ?? {};
  const artifacts = known.artifacts(instance);
  const item: Item = {
    ...known.head(instance, instance.id),
    kind: "instance",
    types: vertex?.types ?? [],
    want: instance.want,
    properties: {
      ...withSocket(
        withSecrets(known, instance, {
          ...of,
          properties: tellValues(withParts(properties), vertex, plugin),
        }),
        socket,
      ),
      ...(vertex && ruledProperties(snapshot.clout, vertex.name)),
      ...(callers && { callers }),
      ...(trusted && toldOfTrusted(known, instance)),
      ...(snapshot.unwell?.has(instance.id) && { unwell: true }),
      ...jobOf(known, instance),
      ...previewOf({ types: of.types, artifacts }, snapshot.unstored),
    },
    attributes: known.attributes(instance, plugin),
    ...tellOwn(vertex, plugin),
    claims: Object.fromEntries(instance.claims.map(({ name, key }) => [name, key])),
    capabilities: known.capabilities(instance),
    artifacts,
    relations: [
      ...known.outgoing(instance).map((link) => known.relation(link, "source", plugin, true)),
      ...known.incoming(instance).filter(({ edge }) => !leadsToAll(edge))
        .map((link) => known.relation(link, "target", plugin, true)),
    ],
    owned: (snapshot.owned.get(instance.id) ?? []) as ResourceId[],
    ...(operations && { operations }),
    ...(known.isMoved(instance) && { isMoved: true }),
  };
  return [{
    item,
    plugin,
    needs: needsOf(known, instance),
    ...(socket && { socket }),
    ...(trusted && { trusted }),
    remoteUsers: remoteUsersOf(known, instance),
    isAwaitedElsewhere: isAwaitedElsewhere(known, instance) ||
      callers?.some((host) => host !== instance.host),
    ...(leaving.length > 0 && { leaving }),
    seen: known.seen,
    evaluate: (values) => known.evaluate(values, instance),
    ...(trusted && trustedObstacle(known, instance, trusted)),
    ...(instance.want !== "absent" && obstacle),
    ...obstacleOf(instance, properties),
  }];
}

/**
 * A workload is told where its secrets are, as other paths: in its environment. Its plugin is told where the file is with the
 * variables that have values of secrets.
 */
function withSecrets(
  known: ItemValues,
  instance: Instance,
  item: Pick<Item, "types" | "properties" | "own">,
): JsonObject {
  const { properties } = item;
  const wanted = secretsOf(item);
  const hasValues = secretsOf(item, "secret_values").length > 0;
  if (wanted.length === 0 && !hasValues) return properties;
  const pathOf = (file: string) =>
    secretPath(known.host.paths.runtime, known.snapshot.nameOf(instance.id), file);
  const paths = wanted.map(([variable, name]) => [variable, pathOf(name)]);
  const environment = properties.environment as JsonObject | undefined;
  return {
    ...properties,
    ...(wanted.length > 0 && {
      environment: { ...environment, ...Object.fromEntries(paths) },
    }),
    ...(hasValues && { secret_values_file: pathOf(valuesFile) }),
  };
}

/** Says of a job what is to be done now. */
function jobOf({ snapshot, host }: ItemValues, instance: Instance): JsonObject {
  const schedule = scheduleOf(snapshot.clout.vertexes.get(instance.vertex));
  if (schedule === undefined || instance.host !== host.id) return {};
  return { job: snapshot.jobs?.get(instance.id) ?? {} };
}

function callersAt(known: ItemValues, instance: Instance): Callers | undefined {
  const { attributes, callers, ...service } = known.snapshot;
  const before = attributes.get(instance.id)?.callers;
  const placed = { ...service, wiring: known.wiring, elsewhere: callers };
  return callersOf(placed, instance, before);
}

/**
 * A source that moved has two ends here of what is one relationship: that of the copy which goes, and that of the one which
 * stays. The latter is meant.
 */
function withoutDoubles(items: BuiltItem[]): BuiltItem[] {
  const kept = new Map<string, BuiltItem>();
  for (const each of items) {
    const known = kept.get(each.item.id);
    if (known === undefined || known.item.want === "absent") kept.set(each.item.id, each);
  }
  return kept.size === items.length ? items : [...kept.values()];
}
