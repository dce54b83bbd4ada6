import type { ServiceRef } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { exposesReplicas } from "../../../mesh/mod.ts";
import { externalNodesIn } from "../../../plan/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { type CallerElsewhere, isOpenToConnections } from "../state/open_ports.ts";
import { isAsWanted, type Presence, type ServiceState } from "../state/service_state.ts";
import { readConsumerServices } from "./consumer_services.ts";

/** Whether connections from other services can open a port of this service. */
export function isOpenToOthers({ vertexes }: Clout): boolean {
  const nodes = [...vertexes.values()];
  return nodes.some(isOpenToConnections) &&
    nodes.some((each) => [...each.capabilities.values()].some(({ isExternal }) => isExternal));
}

/** Finds the programs of other services that connect to this service. Reads nothing if they cannot open a port. */
export async function findCallers(
  ref: ServiceRef,
  clout: Clout,
  sources: { readonly store: Store; readonly presence: Presence },
): Promise<readonly CallerElsewhere[]> {
  if (!isOpenToOthers(clout)) return [];
  const open = new Set(
    [...clout.vertexes.values()].filter((each) =>
      [...each.capabilities.values()].some(({ isExternal }) => isExternal)
    ).map(({ name }) => name),
  );
  return (await readConsumerServices(ref, sources)).flatMap((state) => {
    const named = [...externalNodesIn(state.graph!.spec.clout)]
      .filter(([, { service, node }]) => service === ref.service && open.has(node));
    return callersIn(state, new Map(named.map(([vertex, { node }]) => [vertex, node])));
  });
}

/** Returns the programs of a service that connect to `nodes`, which maps placeholder vertexes to node names. */
function callersIn(
  state: ServiceState,
  nodes: ReadonlyMap<string, string>,
): readonly CallerElsewhere[] {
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
