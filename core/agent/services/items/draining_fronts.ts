/** The part of fronts in connection draining. A front is a client of every replica that has sites. */
import { isSameService, type ServiceRef } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { hasSites, type Instance } from "../../../plan/mod.ts";
import type { ServiceState } from "../state/service_state.ts";

/** An instance of a node with `serves_sites`. */
export interface Front {
  readonly instance: Instance;
  readonly service: ServiceState;
}

/** The fronts that must acknowledge the drains of a service's replicas. */
export interface DrainingFronts {
  readonly fronts: readonly Front[];
  /** The vertexes that had sites in the previous graph, and have none now. */
  readonly former: ReadonlySet<string>;
  /** The time that is added to each wait, for the reload of the fronts. */
  readonly reloadMs?: number;
}

/**
 * Returns the fronts that must drop a replica before the replica stops. No front has to if the site would then have no replica, which
 * `hasOthers` rules out.
 */
export function frontsOfReplica(
  replica: Instance,
  { ref, clout }: { readonly ref: ServiceRef; readonly clout: Clout },
  { fronts, former }: DrainingFronts,
  hasOthers: boolean,
): readonly Front[] {
  const vertex = clout.vertexes.get(replica.vertex);
  const isUsed = replica.handover?.ports.some(({ sites }) => sites.length > 0)
    ? hasOthers
    : former.has(replica.vertex) || hasOthers && vertex && hasSites(clout, vertex);
  // The replicas of a front that has sites itself would wait for each other.
  return isUsed
    ? fronts.filter(({ instance, service }) =>
      !isSameService(service.ref, ref) || instance.vertex !== replica.vertex
    )
    : [];
}

/** Returns the entry of `ObservedSpec.letGo` by which fronts acknowledge an entry of another status's `ending`. */
export function frontAcknowledgement({ namespace, service }: ServiceRef, entry: string): string {
  return `sites:${namespace}/${service}/${entry}`;
}

/** Names a front in a message about the service `viewer`. A front of another namespace stays anonymous. */
export function frontName({ instance, service: { ref } }: Front, viewer: ServiceRef): string {
  if (ref.namespace !== viewer.namespace) return `the front on ${instance.host}`;
  return ref.service === viewer.service ? instance.id : `${ref.service}/${instance.id}`;
}
