/** The part of a service's summary from which the causes between services are computed. */
import { formatSite, siteUrl } from "../../../base/mod.ts";
import type { Vertex } from "../../../clout/mod.ts";
import {
  hasFronts,
  serverNodes,
  servesSites,
  sitesIn,
  targetsAllReplicas,
} from "../../../plan/mod.ts";
import { type Availability, type ExternalUse, externalUsesIn } from "../items/external_nodes.ts";
import { type ServiceState, servingPhaseOf } from "../state/service_state.ts";
import { runningSites, updateFailureOf } from "./front_status.ts";

export interface Dependencies {
  /** The nodes and accounts of other services that running instances use. */
  readonly uses?: readonly ExternalUse[];
  /** A site of the service has a ready replica. */
  readonly needsFront?: true;
  /** The URLs of the sites that have no ready replica. */
  readonly idleSites?: readonly string[];
  /** The nodes that other services may connect to, by name. */
  readonly servers?: Readonly<Record<string, Availability>>;
  /** Set if the service has a front. */
  readonly front?: Availability;
}

export function dependenciesOf(state: ServiceState): Dependencies {
  const clout = state.graph?.spec.clout;
  if (clout === undefined) return {};
  // A relationship to all replicas does not count: a proxy that many services share works with an empty list.
  const uses = externalUsesIn(clout).filter((use) =>
    state.instances.some(({ vertex, want }) =>
      want === "running" &&
      clout.vertexes.get(vertex)?.edges.some((edge) =>
        edge.target === use.vertex && !targetsAllReplicas(edge)
      )
    )
  );
  const servers = [...serverNodes(clout)].map(([name, server]) =>
    [name, availabilityOf(state, (node) => node?.name === server)] as const
  );
  const idleSites = idleSitesOf(state);
  return {
    ...(uses.length > 0 && { uses }),
    ...(idleSites.length < sitesIn(clout).length && { needsFront: true }),
    ...(idleSites.length > 0 && { idleSites }),
    ...(servers.length > 0 && { servers: Object.fromEntries(servers) }),
    ...(hasFronts(clout) && { front: availabilityOf(state, servesSites) }),
  };
}

/** A replica that has moved or was renamed serves its sites until its successor is ready. */
function idleSitesOf(state: ServiceState): string[] {
  const { clout } = state.graph!.spec;
  const leaving = state.instances.filter((each) =>
    each.handsOver && servingPhaseOf(state, each) === "ready"
  );
  const served = new Set([
    ...runningSites(state),
    ...leaving.flatMap(({ handover }) => handover?.ports.flatMap(({ sites }) => sites) ?? []),
  ]);
  const used = new Set(
    leaving.flatMap(({ vertex }) =>
      clout.vertexes.get(vertex)?.edges.map(({ target }) => target) ?? []
    ),
  );
  return sitesIn(clout).filter((site) =>
    !served.has(formatSite(site)) && !site.ports.some((each) => used.has(each))
  ).map(siteUrl);
}

function availabilityOf(
  service: ServiceState,
  matches: (node: Vertex | undefined) => boolean,
): Availability {
  const replicas = service.instances.filter(({ vertex, want }) =>
    want !== "absent" && matches(service.graph!.spec.clout.vertexes.get(vertex))
  );
  const running = replicas.filter(({ want }) => want === "running");
  if (running.length === 0) return replicas.length === 0 ? "none" : "stopped";
  const isServing = running.some((instance) =>
    servingPhaseOf(service, instance) === "ready" ||
    updateFailureOf({ instance, service }) !== undefined
  );
  return isServing ? "ready" : "unready";
}
