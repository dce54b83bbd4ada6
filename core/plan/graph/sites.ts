/** Reads and validates `Port.sites` and `serves_sites`. */
import {
  compareSites,
  formatSite,
  type InvalidSite,
  parseSite,
  type Problem,
  problem,
  type Site,
  siteUrl,
} from "../../base/mod.ts";
import { type Clout, hasType, type Vertex } from "../../clout/mod.ts";
import traits from "../../../profiles/traits.json" with { type: "json" };

const portType = "org.khutulun:1.0::Port";
const reservesType = "org.khutulun:1.0::Reserves";

export const serviceSitesMax = 1_000;

/** A site of a service. */
export interface ServiceSite extends Site {
  /** The vertex ids of the Port. There are several only if the node template has a `count`. */
  readonly ports: readonly string[];
}

/** Whether a node is a front: a workload whose view lists the cluster's sites. */
export function servesSites(vertex: Vertex | undefined): boolean {
  return vertex?.properties.get("serves_sites") === true &&
    traits.frontTypes.some((type) => hasType(vertex, type));
}

export function hasFronts(clout: Clout | undefined): boolean {
  return clout !== undefined && [...clout.vertexes.values()].some(servesSites);
}

/** Whether a node is a Port with at least one site. */
export function isSitePort(vertex: Vertex | undefined): boolean {
  return vertex !== undefined && entriesOf(vertex).length > 0;
}

/** Whether a workload node reserves a Port that has sites. */
export function hasSites({ vertexes }: Pick<Clout, "vertexes">, workload: Vertex): boolean {
  return workload.edges.some((edge) =>
    hasType(edge, reservesType) && isSitePort(vertexes.get(edge.target))
  );
}

/** Returns a graph's sites in the order of `compareSites`. Invalid entries, as in an edited graph file, are omitted. */
export function sitesIn(clout: Clout | undefined): ServiceSite[] {
  const found = new Map<string, Site & { readonly ports: string[] }>();
  for (const vertex of clout?.vertexes.values() ?? []) {
    for (const site of entriesOf(vertex).map(parseEntry)) {
      if ("why" in site) continue;
      const known = found.get(formatSite(site)) ?? { ...site, ports: [] };
      if (!known.ports.includes(vertex.id)) known.ports.push(vertex.id);
      found.set(formatSite(site), known);
    }
  }
  return [...found.values()].sort(compareSites);
}

export function siteUrlsIn(clout: Clout | undefined): string[] {
  return sitesIn(clout).map(siteUrl).sort();
}

/** Validates the sites of a graph. Conflicts with other services are found when the sites are claimed. */
export function siteProblems({ vertexes }: Clout): readonly Problem[] {
  const all = [...vertexes.values()];
  const ports = all.filter(isSitePort);
  if (ports.length === 0) return [];
  const reserved = new Set(
    all.flatMap(({ edges }) => edges.filter((edge) => hasType(edge, reservesType)))
      .map(({ target }) => target),
  );
  const problems: Problem[] = [];
  const portOfSite = new Map<string, Vertex>();
  for (const port of ports) {
    const where = { subject: port.id, ...(port.source && { position: port.source }) };
    const report = (what: string, parts: InvalidSite) =>
      problems.push(problem("PLAN_SITE", { what, where, ...parts }));
    const unusable = checkPort(port, reserved);
    if (unusable) report(`Port "${port.id}" cannot have sites`, unusable);
    for (const entry of entriesOf(port)) {
      const site = parseEntry(entry);
      if ("why" in site) {
        const shown = typeof entry === "string" ? ` ${JSON.stringify(entry.slice(0, 80))}` : "";
        report(`Port "${port.id}" has an invalid site${shown}`, site);
        continue;
      }
      const first = portOfSite.get(formatSite(site)) ?? port;
      portOfSite.set(formatSite(site), first);
      if (first.name === port.name) continue;
      report(`Port "${port.id}" cannot have the site "${formatSite(site)}"`, {
        why: `Port "${first.id}" has the same site`,
        fix: "Remove the site from one of the ports, or give the ports different paths",
      });
    }
  }
  if (portOfSite.size > serviceSitesMax) {
    problems.push(problem("PLAN_SITE", {
      what: `The service has ${portOfSite.size} sites`,
      why: `A service may have at most ${serviceSitesMax} sites`,
      fix: "Divide the sites among several services",
    }));
  }
  return problems;
}

function checkPort(port: Vertex, reserved: ReadonlySet<string>): InvalidSite | undefined {
  if (port.properties.get("protocol") === "udp") {
    return {
      why: "The port is a UDP port, and a front forwards only HTTP over TCP",
      fix: 'Remove "sites" or "protocol"',
    };
  }
  if (reserved.has(port.id)) return undefined;
  return {
    why: "No workload reserves the port",
    fix: `Give a process or container the requirement: port: ${port.name}`,
  };
}

/** Returns the entries of a Port's `sites`. A list that is still a function call counts as one entry. */
function entriesOf(vertex: Vertex): readonly unknown[] {
  const value = vertex.properties.get("sites") ?? undefined;
  if (value === undefined || !hasType(vertex, portType)) return [];
  return Array.isArray(value) ? value : [value];
}

function parseEntry(entry: unknown): Site | InvalidSite {
  return typeof entry === "string" ? parseSite(entry) : {
    why: 'The value of "sites" is not known before the service runs',
    fix: "Use literal values or inputs",
  };
}
