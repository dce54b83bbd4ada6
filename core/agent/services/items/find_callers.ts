import { mapConcurrently, type ServiceRef } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { exposesReplicas } from "../../../mesh/mod.ts";
import {
  externalNodesIn,
  grantedNamespaces,
  isGranted,
  isOpenToServices,
  relativeName,
  serverNodes,
} from "../../../plan/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { possibleReferrers, serviceKey } from "../references/find_referrers.ts";
import { type ExternalCaller, isOpenToConnections } from "../state/open_ports.ts";
import {
  isAsWanted,
  type Presence,
  readServiceState,
  type ServiceState,
} from "../state/service_state.ts";

const readsMax = 16;

interface Sources {
  readonly store: Store;
  readonly presence: Presence;
  /** Handles an error in reading one service. If the handler does not throw, the service is skipped. */
  readonly onError?: (error: unknown) => undefined;
}

/** Reads the other services that refer to a node of this service, in its namespace and in the namespaces that have a grant. */
export async function readConsumerServices(
  ref: ServiceRef,
  clout: Clout,
  { store, presence, onError }: Sources,
): Promise<ServiceState[]> {
  const namespaces = [...new Set([ref.namespace, ...grantedNamespaces(clout)])];
  const others = (await possibleReferrers(store, [serviceKey(ref)], namespaces))
    .filter((each) => relativeName(each, ref) !== ref.service);
  const read = async (other: ServiceRef): Promise<ServiceState | undefined> => {
    const graph = await store.graph(other).listed();
    const named = graph ? [...externalNodesIn(graph.spec.clout).values()] : [];
    const isConsumer = named.some(({ service }) => service === relativeName(ref, other));
    return isConsumer ? await readServiceState(store, other, presence) : undefined;
  };
  const states = await mapConcurrently(others, readsMax, (other) => read(other).catch(onError));
  return states.flatMap((state) => state?.graph === undefined ? [] : [state]);
}

/** Whether connections from other services can open a port of this service. */
export function isOpenToOthers({ vertexes }: Clout): boolean {
  const nodes = [...vertexes.values()];
  return nodes.some(isOpenToConnections) &&
    nodes.some(isOpenToServices);
}

/** Finds the programs of other services that connect to this service. Reads nothing if they cannot open a port. */
export async function findCallers(
  ref: ServiceRef,
  clout: Clout,
  sources: Sources,
): Promise<readonly ExternalCaller[]> {
  return isOpenToOthers(clout) ? await readCallers(ref, clout, sources) : [];
}

/** Finds the programs of other services that connect to this service. */
export async function readCallers(
  ref: ServiceRef,
  clout: Clout,
  sources: Sources,
): Promise<readonly ExternalCaller[]> {
  const open = serverNodes(clout);
  return (await readConsumerServices(ref, clout, sources)).flatMap((state) => {
    const { namespace } = state.ref;
    const consumer = state.graph!.spec.clout;
    const named = [...externalNodesIn(consumer)].filter(([id, { service, node }]) =>
      service === relativeName(ref, state.ref) && open.has(node) &&
      (namespace === ref.namespace || isGranted(clout, consumer.vertexes.get(id)!, namespace))
    );
    return callersIn(state, new Map(named.map(([vertex, { node }]) => [vertex, open.get(node)!])));
  });
}

/** Returns the programs of a service that connect to `nodes`, which maps placeholder vertexes to node names. */
function callersIn(
  state: ServiceState,
  nodes: ReadonlyMap<string, string>,
): readonly ExternalCaller[] {
  return state.instances.flatMap((instance) => {
    const { host, vertex, want } = instance;
    const isLeaving = want !== "running";
    if (isLeaving && (state.away.has(host) || isAsWanted(state, instance))) return [];
    const edges = state.graph?.spec.clout.vertexes.get(vertex)?.edges.filter(exposesReplicas) ?? [];
    return edges.flatMap((edge) => {
      const node = nodes.get(edge.target);
      return node === undefined ? [] : [{ host, node, edge, isLeaving }];
    });
  });
}
