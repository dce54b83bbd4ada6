import type { ServiceState } from "./service_state.ts";

/**
 * Returns the hosts that may have work for a service: hosts with instances, move targets, and hosts that report
 * leftovers. Returns `undefined` if any host may have work, because the service has no graph or is being deleted.
 */
export function concernedHosts(
  { asked, graph, instances, observed }: Pick<
    ServiceState,
    "asked" | "graph" | "instances" | "observed"
  >,
): readonly string[] | undefined {
  const isWanted = instances.some(({ want }) => want !== "absent");
  if (!isWanted || graph === undefined || asked === undefined || asked.spec.deleting) {
    return undefined;
  }
  const hosts = new Set(instances.flatMap(({ host, moves }) => moves ? [host, moves.to] : [host]));
  for (const [host, { items, removed, holds = [] }] of observed) {
    if (items.length > 0 || removed.length > 0 || holds.length > 0) hosts.add(host);
  }
  return [...hosts];
}
