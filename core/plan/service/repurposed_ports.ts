/**
 * Finds the Ports that a change gives both other sites and another port inside the container, as a compose file does if its first site
 * changes. Such a Port gets a new number. At the old number, a replica with the old version would answer a site with another site's content.
 */
import { formatSite, sameJson } from "../../base/mod.ts";
import type { Clout } from "../../clout/mod.ts";
import { isSitePort, sitesIn } from "../graph/sites.ts";
import type { ServicePlanInput } from "./service_plan.ts";

/** Returns the ids of those Ports' current instances. */
export function repurposedPorts({ before, clout }: ServicePlanInput): ReadonlySet<string> {
  if (before === undefined || clout === undefined) return new Set();
  const changes = (read: (graph: Clout) => unknown): boolean =>
    !sameJson(read(before.clout), read(clout));
  const ports = [...before.clout.vertexes.values()].map(({ id }) => id).filter((id) =>
    [before.clout, clout].some(({ vertexes }) => isSitePort(vertexes.get(id))) &&
    changes((graph) => insideOf(graph, id)) && changes((graph) => sitesOn(graph, id))
  );
  return new Set(before.instances.flatMap(({ id, vertex }) => ports.includes(vertex) ? id : []));
}

function insideOf({ vertexes }: Clout, port: string): string[] {
  const edges = vertexes.values().flatMap(({ edges }) => edges).filter(({ target }) =>
    target === port
  );
  return [...new Set(edges.map(({ properties }) => String(properties.get("inside"))))];
}

function sitesOn(clout: Clout, port: string): string[] {
  return sitesIn(clout).filter(({ ports }) => ports.includes(port)).map(formatSite);
}
