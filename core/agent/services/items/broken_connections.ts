/**
 * Finds the connections whose account, node or service is gone. The result is derived for each view and never stored, so it
 * causes no restart or rollback, and no deploy waits for it.
 */
import {
  formatServiceRef,
  mapConcurrently,
  type Problem,
  type ServiceRef,
} from "../../../base/mod.ts";
import { resolveName, targetsAllReplicas } from "../../../plan/mod.ts";
import { isDamaged, type Store } from "../../../store/mod.ts";
import type { ServiceState } from "../state/service_state.ts";
import { cannotConnect, type ExternalUse, externalUsesIn, whyUnusable } from "./external_nodes.ts";

const readsMax = 16;

interface Client {
  readonly ref: ServiceRef;
  readonly uses?: readonly ExternalUse[];
}

/**
 * Returns the nodes of other services that a service's running instances need. A relationship to all replicas does not
 * count: a proxy that many services share works with an empty list.
 */
export function activeUsesOf({ graph, instances }: ServiceState): ExternalUse[] {
  if (graph === undefined) return [];
  const { clout } = graph.spec;
  return externalUsesIn(clout).filter((use) =>
    instances.some(({ vertex, want }) =>
      want === "running" &&
      clout.vertexes.get(vertex)?.edges.some((edge) =>
        edge.target === use.vertex && !targetsAllReplicas(edge)
      )
    )
  );
}

/** Returns the first broken connection of each client, in order. Reads each server's graph once, and skips a damaged server. */
export async function findBrokenConnections(
  store: Pick<Store, "graph">,
  clients: readonly Client[],
): Promise<(Problem | undefined)[]> {
  const connections = clients.flatMap(({ ref, uses = [] }, index) =>
    uses.map((use) => ({ index, use, client: ref, server: resolveName(use.service, ref) }))
  );
  const byServer = Map.groupBy(connections, ({ server }) => formatServiceRef(server));
  const found = await mapConcurrently([...byServer.values()], readsMax, async (group) => {
    try {
      const graph = await store.graph(group[0].server).listed();
      return group.flatMap(({ index, use, client, server }) => {
        const reason = whyUnusable(client, use, graph?.spec.clout);
        return reason ? [[index, cannotConnect(server, use, reason)] as const] : [];
      });
    } catch (error) {
      if (!isDamaged(error)) throw error;
      return [];
    }
  });
  const byClient = new Map(found.flat().reverse());
  return clients.map((_, index) => byClient.get(index));
}
