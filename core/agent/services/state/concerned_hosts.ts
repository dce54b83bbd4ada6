import type { ServiceState } from "./service_state.ts";

/**
 * Returns the hosts that may have something to do for a service as it is: those of its instances, of what is still to go and of what
 * moves to them, and those that tell of anything that they have of it.
 *
 * Nothing where that may be any host: whoever comes first completes a deletion, and of what has no graph nobody can tell.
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
