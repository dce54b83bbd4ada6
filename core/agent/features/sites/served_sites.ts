/** Computes the `sites` entries of one service for the views of fronts. */
import { formatSite, type ServiceRef } from "../../../base/mod.ts";
import { hasType } from "../../../clout/mod.ts";
import {
  acceptsTraffic,
  type ObservedService,
  removedReplica,
  type Replica,
  replicasOfService,
  type ServedSite,
  servingTombstones,
} from "../../../mesh/mod.ts";
import { type ServiceSite, sitesIn } from "../../../plan/mod.ts";
import { succeeds } from "../../services/state/handovers.ts";
import { isOpenToConnections, reservesType } from "../../services/state/open_ports.ts";
import type { ServiceState } from "../../services/state/service_state.ts";

/**
 * Returns a service's sites with their replicas, as a front on `frontHost` sees them. `to` is the first of these lists that is not empty:
 *
 * 1. the replicas that are ready after flap damping
 * 2. the replicas that are ready, because damping must not prolong an outage
 * 3. the replicas that have served but now fail their health check, because the check may be wrong
 * 4. the replicas that were ready when their host became unreachable or rebooted, because they run without the host's agent
 *
 * During a handover, `to` has the ready replicas and the replicas of the removed node.
 */
export function servedSitesOf(
  state: ServiceState,
  service: ObservedService,
  frontHost: string | undefined,
): ServedSite[] {
  const sites = sitesIn(service.clout);
  if (sites.length === 0) return [];
  const listed = (each: ObservedService): Replica[] =>
    Object.values(replicasOfService(each).to).flat();
  const [damped, undamped] = [listed(service), listed({ ...service, steadiness: undefined })];
  const candidates = [
    damped.filter(({ doubtful }) => !doubtful),
    undamped.filter(({ doubtful }) => !doubtful),
    undamped.filter(({ phase }) => phase === "degraded"),
    undamped.filter((each) => wasServing(state, service, each)),
  ];
  const routes = new Map<string, Pick<ServedSite, "backend" | "to">>();
  const routeOf = (site: ServiceSite): Pick<ServedSite, "backend" | "to"> => {
    const { name, count } = service.clout.vertexes.get(site.ports[0])!;
    const lists = candidates.map((replicas) =>
      replicas.flatMap((each) => atPort(state, service, each, site, frontHost) ?? [])
    );
    return {
      backend: backendName(state.ref, site.ports.length === count ? name : site.ports.join()),
      to: lists.find((each) => each.length > 0) ?? [],
    };
  };
  return sites.map((site) => {
    const key = site.ports.join();
    if (!routes.has(key)) routes.set(key, routeOf(site));
    const { ports: _, ...configured } = site;
    const { backend, to } = routes.get(key)!;
    const removed = removedReplicasOf(state, service, site);
    if (removed.length === 0) return { ...configured, ...state.ref, backend, to };
    const ready = to.filter(({ doubtful }) => !doubtful);
    return { ...configured, ...state.ref, backend, to: [...ready, ...removed] };
  });
}

/** Returns the replicas of removed nodes that have served a site, until all replicas of their successors accept requests. */
function removedReplicasOf(
  state: ServiceState,
  service: ObservedService,
  site: ServiceSite,
): Replica[] {
  const replicas = servingTombstones(service).flatMap((program) => {
    const port = program.handover!.ports.find(({ sites }) => sites.includes(formatSite(site)));
    const isNeeded = state.instances.some((each) =>
      succeeds(each, program) && !acceptsTraffic(service, each)
    );
    return port && isNeeded ? removedReplica(service, program, port) : [];
  });
  // The programs in a pod share its ports.
  return [...new Map(replicas.map((each) => [`${each.address} ${each.port}`, each])).values()]
    .map((each) => ({ ...each, service: state.ref.service, attributes: {} }));
}

/** Returns the first of a front's sites that has no replica only because no firewall admits the front yet. */
export function closedSite(
  state: ServiceState,
  service: ObservedService,
  seen: readonly ServedSite[],
): string | undefined {
  if (seen.every(({ to }) => to.length > 0)) return undefined;
  return servedSitesOf(state, service, undefined).find(({ to }, at) =>
    to.length > 0 && seen[at].to.length === 0
  )?.name;
}

/** Returns a name that is unique for a Port. Any other character than `a-z`, `0-9` and `-` is written as its code point: `_5f_`. */
export function backendName({ namespace, service }: ServiceRef, port: string): string {
  const escaped = port.replace(/[^a-z0-9-]/gu, (each) => `_${each.codePointAt(0)!.toString(16)}_`);
  return `${namespace}.${service}.${escaped}`;
}

function wasServing(state: ServiceState, service: ObservedService, replica: Replica): boolean {
  const instance = state.instances.find(({ id, host }) =>
    id === replica.instance && host === replica.host
  )!;
  const seen = state.observed.get(replica.host)?.items.find(({ id }) => id === replica.instance);
  const phase = seen?.phaseBeforeBoot ?? (replica.phase === "lost" ? seen?.phase : undefined);
  return phase === "ready" && seen!.epoch >= instance.epoch && !service.isEnding?.(instance);
}

/** Returns a replica with the site's port, or `undefined` if the replica lacks that port or its firewall does not admit the front yet. */
function atPort(
  state: ServiceState,
  service: ObservedService,
  replica: Replica,
  site: ServiceSite,
  frontHost: string | undefined,
): Replica | undefined {
  const instance = state.instances.find(({ id, want }) =>
    id === replica.instance && want !== "absent"
  );
  const reserved = instance &&
    service.relatedTo(instance).find(({ edge, target }) =>
      hasType(edge, reservesType) && site.ports.includes(target.vertex)
    )?.target;
  if (reserved === undefined) return undefined;
  const vertex = service.clout.vertexes.get(reserved.vertex)!;
  const port = replica.ports[vertex.name];
  const { callers } = service.attributesOn?.(replica.host).get(reserved.id) ?? {};
  const isClosed = frontHost !== undefined && isOpenToConnections(vertex) &&
    replica.host !== frontHost &&
    Array.isArray(callers) && !callers.includes(frontHost);
  // During a move, the port has a claim on each of the two hosts, and the numbers may differ.
  const claims =
    state.instances.find(({ host, id }) => id === reserved.id && host === replica.host)?.claims ??
      reserved.claims;
  // Until its host reports a new number, the old number may lead to another site's content.
  const isRenumbered = claims.some(({ key, kind }) => kind === "tcp" && Number(key) !== port);
  if (port === undefined || replica.address === "" || isClosed || isRenumbered) return undefined;
  // A front may belong to another namespace, and needs no attributes.
  return { ...replica, service: state.ref.service, port, attributes: {} };
}
