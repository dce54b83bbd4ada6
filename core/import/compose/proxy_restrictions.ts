/** Finds the settings of Traefik or caddy-docker-proxy that limit who can reach a site. A setting with an unknown effect counts as one. */
import type { YamlNode } from "../../yaml/mod.ts";
import { sitesOfRule } from "./proxy_labels.ts";
import {
  isPublicEntryPoint,
  type Label,
  labelsOf,
  middlewareSettings,
  namesIn,
  type ProxySetting,
  traefikOptionsOf,
} from "./proxy_settings.ts";
import { get, itemsOf, peek } from "./tree.ts";

/** A router of Traefik, or a site block of Caddy. */
interface Route {
  /** Empty if the route may match any site. */
  readonly sites: readonly string[];
  readonly restriction?: ProxySetting;
}

type IsApplied = (label: Label) => boolean;

const openMiddleware =
  /^(addprefix|buffering|circuitbreaker|compress|contenttype|errors|grpcweb|headers|inflightreq|ratelimit|redirect\w+|replacepath\w*|retry|stripprefix\w*)\b/;
const openDirective =
  /^(encode|header|log|request_body|request_header|reverse_proxy|tls(?!.*client_auth))(_\d+)?(\.|$)/;

/** Returns a restriction that the front would bypass if it served the service as that site, and enforced the `applied` labels. */
export function restrictionOf(
  site: string,
  service: YamlNode,
  services: readonly YamlNode[],
  applied: readonly Label[] = [],
): ProxySetting | undefined {
  const isApplied: IsApplied = ({ name, value }) =>
    applied.some((it) => it.name === name && it.value === value);
  const own = [
    ...traefikRoutes(service, services, isApplied),
    ...caddyRoutes(service, services, isApplied),
  ];
  const matches = ({ sites }: Route): boolean => sites.some((each) => overlap(each, site));
  // A site with a new name reaches the same application as all of its routes.
  const routes = own.some(matches) ? own.filter((it) => matches(it) || it.sites.length === 0) : own;
  // Caddy merges the blocks of all containers that have the same address.
  const names = [site, ...routes.flatMap(({ sites }) => sites)];
  const merged = services.flatMap((each) =>
    caddyRoutes(each, services, (it) => each === service && isApplied(it))
  )
    .filter(({ sites }) => sites.some((each) => names.some((name) => overlap(each, name))));
  return [...routes, ...merged].find(({ restriction }) => restriction)?.restriction;
}

/** Whether one site starts with the other. The proxies compare prefixes as plain text. */
export function overlap(first: string, second: string): boolean {
  const [a, b] = [first, second].map((site) => site.includes("/") ? site : `${site}/`);
  return a.startsWith(b) || b.startsWith(a);
}

/** Returns the routers that lead to a service, including those that another container defines. */
function traefikRoutes(
  service: YamlNode,
  services: readonly YamlNode[],
  isApplied: IsApplied,
): Route[] {
  const [own, all] = [labelsOf(service), services.flatMap(labelsOf)];
  const nameIn = (section: string, { name }: Label): string | undefined =>
    new RegExp(`^traefik\\.http\\.${section}\\.([^.]+)\\.`, "i").exec(name)?.[1];
  const backends = own.flatMap((label) => nameIn("services", label) ?? []);
  const foreign = all.filter(({ name, value }) =>
    /\.service$/i.test(name) && backends.includes(value.split("@")[0])
  );
  const routers = new Set([...own, ...foreign].flatMap((label) => nameIn("routers", label) ?? []));
  return [...routers].map((router) => {
    const labels = all.filter((label) => nameIn("routers", label) === router);
    const valueOf = (key: RegExp): string => labels.find(({ name }) => key.test(name))?.value ?? "";
    const rule = valueOf(/\.rule$/i);
    const hosts = [...rule.matchAll(/(?<!!)\bHost\([^)]*\)/g)].map(([term]) => term).join("||");
    const entryPoints = namesIn(valueOf(/\.entrypoints$/i).toLowerCase());
    return {
      sites: sitesOfRule(rule) ?? sitesOfRule(hosts) ?? [],
      restriction: labels.find((label) => !isApplied(label) && isRestriction(label, all)) ??
        services.map((proxy) => entryPointRestriction(proxy, entryPoints, all)).find(Boolean),
    };
  });
}

/** A router that names no entry point uses all of them. The front replaces only the public ones. */
function entryPointRestriction(
  proxy: YamlNode,
  entryPoints: readonly string[],
  labels: readonly Label[],
): ProxySetting | undefined {
  const options = traefikOptionsOf(proxy);
  const all = options.filter(({ name }) => name.startsWith("entrypoints."));
  const nameOf = ({ name }: ProxySetting): string => name.split(".")[1];
  const names = entryPoints.length > 0 ? entryPoints : all.map(nameOf).filter(isPublicEntryPoint);
  const used = all.filter((each) => names.length === 0 || names.includes(nameOf(each)));
  const isTraefik = options.length > 0 || /(^|\/)traefik([:@]|$)/.test(imageOf(proxy));
  const ports = used.flatMap(({ name, value }) =>
    name.endsWith(".address") ? /:(\d+)(\/tcp)?$/.exec(value)?.[1] ?? [] : []
  );
  return used.find((each) => isRestriction(each, labels)) ??
    (isTraefik ? boundPort(proxy, ports.length > 0 ? ports : undefined) : undefined);
}

function isRestriction({ name, value }: ProxySetting, labels: readonly Label[]): boolean {
  if (/\.middlewares(\[\d+\])?$/i.test(name)) return !areOpen(value, labels, new Set());
  if (/\.entrypoints$/i.test(name)) return !namesIn(value).some(isPublicEntryPoint);
  if (/\.rule$/i.test(name)) return /!|\b(ClientIP|Header|Method|Query)\w*\s*\(/i.test(value);
  if (/\.address$/.test(name)) return !isAnyAddress(value.replace(/:[^:]*$/, ""));
  return /\.tls\.options$/i.test(name);
}

/** Whether the project defines all middlewares of a list, and none of them rejects clients. */
function areOpen(list: string, labels: readonly Label[], seen: Set<string>): boolean {
  return namesIn(list).filter((each) => !seen.has(each)).every((middleware) => {
    seen.add(middleware);
    const settings = middlewareSettings(middleware, labels);
    return settings.length > 0 &&
      settings.every(({ name, value }) =>
        name === "chain.middlewares" ? areOpen(value, labels, seen) : openMiddleware.test(name)
      );
  });
}

function caddyRoutes(
  service: YamlNode,
  services: readonly YamlNode[],
  isApplied: IsApplied,
): Route[] {
  const labels = labelsOf(service);
  return labels.filter(({ name }) => /^caddy(_\d+)?$/.test(name)).map((block) => {
    const directives = labels.filter(({ name }) => name.startsWith(`${block.name}.`));
    const isOpen = ({ name }: Label): boolean =>
      openDirective.test(
        name.slice(block.name.length + 1).replace(
          /^((\d+_)?(handle(_path)?|route)(_\d+)?\.)*(\d+_)?/,
          "",
        ),
      ) || /\.(\d+_)?(handle(_path)?|route)(_\d+)?$/.test(name);
    const proxies = services.filter((each) => imageOf(each).includes("caddy-docker-proxy"));
    return {
      sites: namesIn(block.value.toLowerCase()).map((it) => it.replace(/^https?:\/\/|:\d+$/g, "")),
      restriction: directives.find((each) => !isApplied(each) && !isOpen(each)) ??
        proxies.map((proxy) => boundPort(proxy)).find(Boolean),
    };
  });
}

/** Returns a port of the proxy that is published on one address only, such as the address of a VPN. */
function boundPort(proxy: YamlNode, targets = ["80", "443"]): ProxySetting | undefined {
  for (const at of itemsOf(get(proxy, "ports"))) {
    const [value = "", target = ""] = ["host_ip", "target"].map((key) => peek(get(at, key)));
    if (targets.includes(target) && !isAnyAddress(value)) {
      return { name: `ports: ${value}`, value, at };
    }
  }
}

function isAnyAddress(address: string): boolean {
  return /^(|0\.0\.0\.0|\[?::\]?)$/.test(address);
}

function imageOf(service: YamlNode): string {
  return peek(get(service, "image")) ?? "";
}
