/** Converts `x-sites`, or else the labels of a reverse proxy, to `Port` nodes with `sites`. */
import { didYouMean, joinPath, normalPath, parseSite, siteSettingNames } from "../../base/mod.ts";
import type { Writable, YamlNode } from "../../yaml/mod.ts";
import { literal, readText, type TemplatePath } from "../draft/mod.ts";
import { exposedWords } from "./dockerfile.ts";
import { sitesOfLabels } from "./proxy_labels.ts";
import type { Label } from "./proxy_settings.ts";
import type { SiteRequest } from "./site_request.ts";
import { restrictionOf } from "./proxy_restrictions.ts";
import type { ServiceImport } from "./service_import.ts";
import { entriesOf, get, itemsOf, peek, textOf } from "./tree.ts";
import {
  checkRequest,
  findMixedRestriction,
  findRepeated,
  readSettings,
  writeSettings,
} from "./site_settings.ts";

const sitesKey = "x-sites";

const entryKeys = ["site", "port", ...siteSettingNames];

const defaultPort = "80";
const portExample = `${sitesKey}: [{ site: shop.example.org, port: 8080 }]`;

/** Adds the service's sites, and returns whether the service has any. */
export async function addSites(service: ServiceImport): Promise<boolean> {
  const given = get(service.definition, sitesKey);
  const all = given ? givenRequests(service, given) : labelRequests(service);
  if (all.length === 0) return false;
  // A redirect reaches no container, so any port will do.
  const somePort = all.find(({ port }) => port)?.port;
  const needsPort = all.find(({ port, settings }) => !port && !(settings?.redirect && somePort));
  const onlyPort = needsPort
    ? await findOnlyPort(service, needsPort.at, given !== undefined)
    : somePort;
  if (onlyPort === undefined) return false;
  for (const [port, group] of Map.groupBy(all, ({ port }) => port ?? onlyPort)) {
    const place = await addPort(service, Number(port), group);
    if (given) continue;
    for (const site of sitesOf(group)) {
      const what = "is converted from a proxy's label, and is served by the cluster's front";
      const fix = `To turn the conversion off, add "${sitesKey}: []" to the service`;
      service.addNote("differs", group[0].at, what, { place, item: site, key: "proxy-site", fix });
    }
  }
  if (itemsOf(get(service.definition, "healthcheck", "test")).length < 2) {
    const what = "the service has no health check, so its sites may be down during an update";
    const fix =
      'Add "healthcheck", even if the image has a HEALTHCHECK. A container without data is then replaced without a gap';
    service.addNote("decide", all[0].at, what, { key: "site-health-check", fix });
  }
  return true;
}

/** One refused entry refuses all, because another entry could serve its paths without its restrictions. */
function givenRequests(service: ServiceImport, given: YamlNode): readonly SiteRequest[] {
  const requests = itemsOf(given).flatMap((item) => requestOf(service, item));
  const repeated = findRepeated(requests);
  if (repeated) {
    const what = `"${repeated.site}" is listed twice, with different settings`;
    service.addNote("lost", repeated.at, what, { key: sitesKey, fix: "Combine the entries" });
  }
  if (!repeated && requests.length === itemsOf(given).length) return requests;
  if (requests.length > 0) {
    const what = `the other sites are not served either: ${sitesOf(requests).join(", ")}`;
    service.addNote("lost", given, what, {
      key: sitesKey,
      fix: "Correct or remove the refused entry",
    });
  }
  return [];
}

function requestOf(service: ServiceImport, item: YamlNode): readonly SiteRequest[] {
  const site = textOf(item.kind === "map" ? get(item, "site") : item);
  const port = textOf(get(item, "port"));
  const refuse = (what: string, fix = `Write ${portExample}`) => {
    service.addNote("lost", item, what, { key: sitesKey, fix });
    return [];
  };
  if (site === undefined) {
    return refuse(`an entry of ${sitesKey} must be a name, or a map with "site" and "port"`);
  }
  const parsed = parseSite(site);
  if ("why" in parsed) {
    const fix = /:\d+(\/|$)/.test(site) ? `Name the container's port: ${portExample}` : parsed.fix;
    return refuse(`"${site}" is not a site. ${parsed.why}`, fix);
  }
  if (port !== undefined && !isPort(port)) return refuse(`"${port}" is not a port number`);
  // An unknown key may be meant as a restriction.
  const unknown = entriesOf(item).filter(({ name }) =>
    !entryKeys.includes(name) && !name.startsWith("x-")
  );
  for (const { name, at } of unknown) {
    const what = `"${site}" is not served, because ${sitesKey} has no key "${name}"`;
    service.addNote("lost", at, what, {
      fix: didYouMean(name, entryKeys) ?? `Use ${entryKeys.join(", ")}`,
    });
  }
  const request = { site, port, settings: readSettings(item), at: item };
  const invalid = checkRequest(service, request);
  if (invalid) return refuse(`"${site}" is not served. ${invalid.why}`, invalid.fix);
  return unknown.length > 0 || reportRestriction(service, site, "lost") ? [] : [request];
}

/** Adds a note if the site would bypass a restriction of the project's proxy, and returns whether it would. */
function reportRestriction(
  service: ServiceImport,
  site: string,
  kind: "lost" | "decide",
  applied?: readonly Label[],
): boolean {
  const found = restrictionOf(
    site,
    service.definition,
    [...service.context.services.values()],
    applied,
  );
  if (!found) return false;
  const setting = /\.(middlewares|entrypoints)$/i.test(found.name)
    ? `${found.name}=${found.value}`
    : found.name;
  const what =
    `"${site}" is not served, because the front would bypass "${setting}", which may protect all or part of it`;
  const fix =
    `Protect the site with "allow" or "login" in ${sitesKey}, then remove "${found.name}". ` +
    `Or write "${sitesKey}: []", and run the proxy on a host or port that the front does not use`;
  const key = kind === "lost" ? "proxy-restriction" : "proxy-labels";
  service.addNote(kind, found.at, what, { key, fix });
  return true;
}

function labelRequests(service: ServiceImport): readonly SiteRequest[] {
  const found = sitesOfLabels(service.definition, [...service.context.services.values()]);
  if (!found) return [];
  const { proxy, requests, labels, unsupported, applied } = found;
  // As an input, a variable would change the label but not the site.
  for (const name of labels.flatMap(({ variables }) => variables)) {
    service.context.inputs.exclude(name);
  }
  if (requests.some(({ site }) => reportRestriction(service, site, "decide", applied))) return [];
  const refuse = (
    at: YamlNode,
    reason: string,
    fix = `Describe the sites and their restrictions in ${sitesKey}`,
  ) => {
    const what = `the ${proxy} labels are not converted to sites, because ${reason}`;
    service.addNote("decide", at, what, { key: "proxy-labels", fix });
    return [];
  };
  if (unsupported) {
    const fix = `If the front may serve the application without that setting, add ${sitesKey}`;
    return refuse(unsupported.at, `the front cannot apply "${unsupported.name}"`, fix);
  }
  for (const request of requests) {
    const { site, port = defaultPort, at } = request;
    if (!isPort(port)) return refuse(at, `the port of "${site}" is not valid`);
    const invalid = checkRequest(service, request);
    if (invalid) {
      return refuse(
        at,
        `the front cannot serve "${site}" with its settings. ${invalid.why}`,
        invalid.fix,
      );
    }
  }
  const mixed = findRepeated(requests) ?? findMixedRestriction(requests);
  return mixed
    ? refuse(mixed.at, `the routes of "${mixed.site}" have different settings`)
    : requests;
}

function isPort(text: string): boolean {
  return /^[1-9]\d{0,4}$/.test(text) && Number(text) < 65_536;
}

function sitesOf(requests: readonly SiteRequest[]): readonly string[] {
  return [...new Set(requests.map(({ site }) => site.replace(/\/$/, "")))];
}

/** Adds a port that only the front's hosts can reach, so that no client bypasses HTTPS or forges a forwarding header. */
async function addPort(
  service: ServiceImport,
  inside: number,
  requests: readonly SiteRequest[],
): Promise<TemplatePath> {
  const { context: { draft }, name, node } = service;
  const port = draft.node(draft.freeName(`${name}-site`, `${name}-site-${inside}`), "Port");
  const isOnHost = node.properties.get("host_network") === true;
  if (isOnHost) port.properties.set("port", inside);
  const { plain, configured = [] } = Object.groupBy(
    requests,
    ({ settings = {} }) => Object.keys(settings).length > 0 ? "configured" : "plain",
  );
  const place = port.at("properties", plain ? "sites" : "site_settings");
  if (plain) port.properties.set("sites", sitesOf(plain).map(literal));
  const settings = new Map<string, Writable>();
  for (const each of configured) {
    settings.set(sitesOf([each])[0], await writeSettings(service, each, place));
  }
  if (settings.size > 0) port.properties.set("site_settings", settings);
  if (!isOnHost) port.properties.set("open_to", ["connections"]);
  // A pod also runs without this service, and then must not offer the service's sites to the front.
  const count = service.networkOwner === node ? undefined : node.count;
  service.networkOwner.require("port", port.name, isOnHost ? {} : { inside }, count);
  for (const { at } of requests) draft.recordOrigin(at, place);
  return place;
}

/** Returns the container's only TCP port, from the first source that names any: `expose`, `ports`, the Dockerfile, proxy labels. */
async function findOnlyPort(
  service: ServiceImport,
  at: YamlNode,
  isRequired: boolean,
): Promise<string | undefined> {
  const { context, definition } = service;
  const labelled = isRequired
    ? sitesOfLabels(definition, [...context.services.values()])
    : undefined;
  const sources = [
    itemsOf(get(definition, "expose")).map(peek),
    itemsOf(get(definition, "ports"))
      .map((item) => `${peek(get(item, "target"))}/${peek(get(item, "protocol")) ?? "tcp"}`),
    await exposedByDockerfile(service),
    labelled?.requests.map(({ port }) => port) ?? [],
  ].map((words) => [...new Set(words.map((word) => word?.replace(/\/tcp$/, "") ?? ""))]);
  const ports = sources.map((words) => words.filter(isPort)).find(({ length }) => length > 0) ?? [];
  if (ports.length === 1) return ports[0];
  const more = { key: "site-port", fix: `Name the port: ${portExample}` };
  if (ports.length === 0) {
    const what = `the service names no port, so its sites use the container's port ${defaultPort}`;
    service.addNote("decide", at, what, more);
    return defaultPort;
  }
  const what = `the site is not served, because the container has several ports: ${
    ports.join(", ")
  }`;
  service.addNote(isRequired ? "lost" : "decide", at, what, more);
}

/** Returns the words of the `EXPOSE` instructions in the stage that is built. */
async function exposedByDockerfile(service: ServiceImport): Promise<readonly string[]> {
  const { files, folder } = service.context;
  const build = get(service.definition, "build");
  if (!build) return [];
  const context = peek(get(build, "context")) ?? folder;
  for (const name of [peek(get(build, "dockerfile")) ?? "Dockerfile", "Containerfile"]) {
    const path = normalPath(joinPath(context, name));
    if (await files.kind(path) !== "file") continue;
    const args = new Map(
      entriesOf(get(build, "args")).map(({ name, value }) => [name, peek(value)]),
    );
    return exposedWords(await readText(files, path), peek(get(build, "target")), args);
  }
  return [];
}
