/** Reads and validates `Port.sites`, `Port.site_settings` and `serves_sites`. */
import {
  compareSites,
  type ConfiguredSite,
  configureSite,
  formatSite,
  type InvalidSite,
  parseSite,
  type Problem,
  problem,
  siteUrl,
} from "../../base/mod.ts";
import {
  type Clout,
  hasType,
  isInactiveTarget,
  type Value,
  valueMapToJson,
  type Vertex,
} from "../../clout/mod.ts";
import traits from "../../../profiles/traits.json" with { type: "json" };
import { siteAliases } from "./site_aliases.ts";

const portType = "org.khutulun:1.0::Port";
export const reservesType = "org.khutulun:1.0::Reserves";

export const serviceSitesMax = 1_000;
const serviceNetworksMax = 20_000;

/** A site of a service. */
export interface ServiceSite extends ConfiguredSite {
  /** The vertex ids of the Port. There are several only if the node template has a `count`. */
  readonly ports: readonly string[];
}

/** Whether a node is a front: a workload whose view lists the cluster's sites. */
export function servesSites(vertex: Vertex | undefined): boolean {
  return vertex?.properties.get("serves_sites") === true &&
    traits.frontTypes.some((type) => hasType(vertex, type));
}

/** Returns what a front implements, besides plain routing. */
export function siteFeaturesOf(front: Vertex | undefined): readonly string[] {
  const value = front?.properties.get("site_features");
  return Array.isArray(value) ? value.map(String) : [];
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

/**
 * Returns a graph's sites in the order of `compareSites`. Invalid entries, as in an edited graph file, are omitted. Invalid settings
 * omit all sites, because another site could serve a restricted path.
 */
export function sitesIn(clout: Clout | undefined): ServiceSite[] {
  const found = new Map<string, ServiceSite>();
  for (const vertex of clout?.vertexes.values() ?? []) {
    for (const entry of entriesOf(vertex)) {
      const site = parseEntry(entry);
      if ("why" in site) {
        if (entry.settings !== undefined) return [];
        continue;
      }
      const known = found.get(formatSite(site));
      const ports = [...new Set([...known?.ports ?? [], vertex.id])];
      found.set(formatSite(site), { ...known, ...site, ports });
    }
  }
  return [...found.values()].sort(compareSites);
}

export function siteUrlsIn(clout: Clout | undefined): string[] {
  return sitesIn(clout).map(siteUrl).sort();
}

/** Validates the sites of a graph. Conflicts with other services are found when the sites are claimed. */
export function siteProblems(clout: Clout): readonly Problem[] {
  const all = [...clout.vertexes.values()];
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
    const unusable = checkPort(port, reserved.has(port.id) || isInactiveTarget(clout, port.name));
    if (unusable) report(`Port "${port.id}" cannot have sites`, unusable);
    const listed = new Set<string>();
    for (const entry of entriesOf(port)) {
      const site = parseEntry(entry);
      if ("why" in site) {
        const shown = typeof entry.text === "string"
          ? ` ${JSON.stringify(entry.text.slice(0, 80))}`
          : "";
        report(`Port "${port.id}" has an invalid site${shown}`, site);
        continue;
      }
      if (entry.settings !== undefined && listed.has(formatSite(site))) {
        report(`Port "${port.id}" lists the site "${formatSite(site)}" twice`, {
          why: 'Each key of "site_settings" is a site already',
          fix: 'Keep only one entry, under "site_settings"',
        });
      }
      listed.add(formatSite(site));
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
  return [...problems, ...settingProblems(sitesIn(clout))];
}

/** Checks the settings that concern several sites. */
function settingProblems(sites: readonly ServiceSite[]): Problem[] {
  const problems: Problem[] = [];
  const networks = sites.flatMap(({ settings }) => settings?.allow ?? []).length;
  if (networks > serviceNetworksMax) {
    problems.push(problem("PLAN_SITE", {
      what: `The service's sites have ${networks} entries in "allow"`,
      why: `A service may have at most ${serviceNetworksMax}`,
      fix: "Combine addresses into subnets",
    }));
  }
  if (!siteAliases(sites, ({ ports }) => ports.join()).drop(serviceSitesMax).next().done) {
    problems.push(problem("PLAN_SITE", {
      what: 'The service has too many restricted paths below sites with "strip_prefix"',
      why: `The front guards each such pair of sites, and a service may have ${serviceSitesMax}`,
      fix: "Use different names or ports for these sites",
    }));
  }
  for (const [name, paths] of Map.groupBy(sites, ({ name }) => name)) {
    const secrets = new Set(paths.flatMap(({ settings }) => settings?.certificate ?? []));
    if (secrets.size < 2) continue;
    problems.push(problem("PLAN_SITE", {
      what: `The name "${name}" has several certificates: ${[...secrets].join(", ")}`,
      why: "All paths of a name share one certificate",
      fix: "Name only one of these secrets",
    }));
  }
  return problems;
}

function checkPort(port: Vertex, hasWorkload: boolean): InvalidSite | undefined {
  if (port.properties.get("protocol") === "udp") {
    return {
      why: "The port is a UDP port, and a front forwards only HTTP over TCP",
      fix: 'Remove "sites" or "protocol"',
    };
  }
  if (hasWorkload) return undefined;
  return {
    why: "No workload reserves the port",
    fix: `Give a process or container the requirement: port: ${port.name}`,
  };
}

interface Entry {
  readonly text: Value;
  /** Set for an entry of `site_settings`. */
  readonly settings?: Value;
}

/** Returns a Port's `sites`, then its `site_settings`. A property that is still a function call counts as one entry. */
function entriesOf(vertex: Vertex): readonly Entry[] {
  const [plain, configured] = ["sites", "site_settings"].map((it) => vertex.properties.get(it));
  if (!plain && !configured || !hasType(vertex, portType)) return [];
  const texts: readonly Value[] = Array.isArray(plain) ? plain : plain ? [plain] : [];
  const pairs = configured instanceof Map
    ? [...configured]
    : configured
    ? [[configured, null]]
    : [];
  return [
    ...texts.map((text) => ({ text })),
    ...pairs.map(([text, settings]) => ({ text, settings })),
  ];
}

function parseEntry({ text, settings }: Entry): ConfiguredSite | InvalidSite {
  if (typeof text !== "string" || !(settings === undefined || settings instanceof Map)) {
    const property = settings === undefined ? "sites" : "site_settings";
    return {
      why: `The value of "${property}" is not known before the service runs`,
      fix: "Use literal values or inputs",
    };
  }
  const site = parseSite(text);
  return "why" in site || !settings ? site : configureSite(site, valueMapToJson(settings));
}
