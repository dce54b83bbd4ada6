/**
 * Reads the sites that a service's labels define for Traefik or for caddy-docker-proxy.
 *
 * The labels of a service are converted completely or not at all. A label that the front cannot apply may restrict
 * access to a part of the application, and any converted site would bypass that restriction.
 */
import type { YamlNode } from "../../yaml/mod.ts";
import {
  isEnabledInTraefik,
  isPublicEntryPoint,
  type Label,
  labelsOf,
  middlewareSettings,
  type ProxySetting,
  traefikOptionsOf,
} from "./proxy_settings.ts";

/** A site that a compose service asks for. */
export interface SiteRequest {
  readonly site: string;
  /** The container's port, if the request names one. */
  readonly port?: string;
  readonly at: YamlNode;
}

export interface LabelSites {
  readonly proxy: "Traefik" | "Caddy";
  readonly requests: readonly SiteRequest[];
  /** The labels that the proxy reads. */
  readonly labels: readonly Label[];
  /** The first setting that prevents the conversion. */
  readonly unsupported?: ProxySetting;
}

/** Returns `undefined` if no label routes requests to the service. Middlewares may be defined on any of `services`. */
export function sitesOfLabels(
  service: YamlNode,
  services: readonly YamlNode[],
): LabelSites | undefined {
  const labels = (prefix: RegExp) => labelsOf(service).filter(({ name }) => prefix.test(name));
  const forTraefik = isEnabledInTraefik(service, services) ? labels(/^traefik\./i) : [];
  return traefikSites(forTraefik, services) ??
    caddySites(labels(/^caddy(\b|_)/));
}

/** Traefik labels whose effect the front provides by itself, or that do not change who can reach the application. */
const minorTraefikLabel =
  /^traefik\.(enable|(docker|swarm)\.\w+|http\.middlewares\..+|http\.routers\.[^.]+\.(service|priority|tls|tls\.certresolver|tls\.domains\b.+)|http\.services\.[^.]+\.loadbalancer\.(server\.port|healthcheck\.\w+))$/i;

function traefikSites(
  labels: readonly Label[],
  services: readonly YamlNode[],
): LabelSites | undefined {
  const valueOf = (name: string) =>
    labels.find((each) => each.name.toLowerCase() === name.toLowerCase())?.value;
  const routerKey = ({ name }: Label) =>
    /^traefik\.http\.routers\.[^.]+\.(\w+)$/i.exec(name)?.[1].toLowerCase();
  const rules = labels.filter((each) => routerKey(each) === "rule");
  if (rules.length === 0) return undefined;
  const ports = labels.filter(({ name }) => /^traefik\.http\..+\.server\.port$/i.test(name));
  const portOf = (rule: Label) => {
    const service = valueOf(rule.name.replace(/\w+$/, "service"))?.replace(/@(docker|swarm)$/, "");
    if (service === undefined) return ports.length === 1 ? ports[0].value : undefined;
    return valueOf(`traefik.http.services.${service}.loadbalancer.server.port`);
  };
  const isSupported = (label: Label): boolean => {
    const words = label.value.split(/\s*,\s*/);
    switch (routerKey(label)) {
      case "rule":
        return sitesOfRule(label.value) !== undefined;
      case "entrypoints":
        return words.every(isPublicEntryPoint);
      case "middlewares":
        return words.every((word) => isMinorMiddleware(word, services.flatMap(labelsOf)));
      case "service":
        return !/@(?!(docker|swarm)$)/.test(label.value);
      default:
        return minorTraefikLabel.test(label.name) ||
          (/\.server\.scheme$/i.test(label.name) && label.value === "http");
    }
  };
  return {
    proxy: "Traefik",
    labels,
    unsupported: labels.find((each) => !isSupported(each)) ??
      services.flatMap(traefikOptionsOf).find(({ name }) =>
        /^providers\.(docker|swarm)\.constraints$/.test(name)
      ),
    requests: rules.flatMap((rule) =>
      (sitesOfRule(rule.value) ?? []).map((site) => ({ site, port: portOf(rule), at: rule.at }))
    ),
  };
}

/** Whether the project defines the middleware, and the middleware only redirects to HTTPS or compresses responses. */
function isMinorMiddleware(name: string, labels: readonly Label[]): boolean {
  const settings = middlewareSettings(name, labels).map((each) => each.name);
  return settings.length > 0 && settings.every((each) => /^(redirectscheme|compress)\b/.test(each));
}

/** Converts a rule of `Host` matchers, each with at most one `PathPrefix`. Returns `undefined` for other rules. */
export function sitesOfRule(rule: string): readonly string[] | undefined {
  const sites: string[] = [];
  for (const alternative of splitOutsideParentheses(rule, "||")) {
    const terms = splitOutsideParentheses(withoutParentheses(alternative), "&&");
    const [hosts, paths] = ["Host", "PathPrefix"].map((matcher) =>
      terms.map((term) => argumentsOf(matcher, term)).filter((each) => each !== undefined)
    );
    if (hosts.length !== 1 || paths.length > 1 || terms.length > 1 + paths.length) return undefined;
    for (const host of hosts[0]) {
      sites.push(...(paths[0] ?? [""]).map((path) => host.toLowerCase() + path));
    }
  }
  return sites;
}

/** Returns the arguments of a term such as ``(Host(`a`, `b`) || Host(`c`))``, if the term has no other matcher. */
function argumentsOf(matcher: string, term: string): readonly string[] | undefined {
  const call = new RegExp(`^${matcher}\\(((?:\\s*[\`"][^\`"]+[\`"]\\s*,?)+)\\)$`);
  const lists = splitOutsideParentheses(withoutParentheses(term), "||")
    .map((each) => call.exec(each)?.[1]);
  if (lists.includes(undefined)) return undefined;
  return [...lists.join().matchAll(/[`"]([^`"]+)[`"]/g)].map(([, word]) => word);
}

function withoutParentheses(text: string): string {
  const isEnclosed = /^\(.*\)$/s.test(text) &&
    ["||", "&&"].every((operator) => splitOutsideParentheses(text, operator).length === 1);
  return isEnclosed ? withoutParentheses(text.slice(1, -1).trim()) : text;
}

function splitOutsideParentheses(text: string, operator: string): readonly string[] {
  const parts: string[] = [];
  let [depth, start] = [0, 0];
  for (let at = 0; at < text.length; at++) {
    if (text[at] === "(") depth++;
    else if (text[at] === ")") depth--;
    else if (depth === 0 && at >= start && text.startsWith(operator, at)) {
      parts.push(text.slice(start, at));
      start = at + operator.length;
    }
  }
  return [...parts, text.slice(start)].map((part) => part.trim());
}

/** A `reverse_proxy` directive to the container itself, with an optional path prefix and an optional port. */
const caddyUpstream = /^(?:(\/\S*?)\*\s+)?\{\{\s*upstreams(?:\s+http)?(?:\s+(\d+))?\s*\}\}$/;

function caddySites(labels: readonly Label[]): LabelSites | undefined {
  const isProxy = ({ name }: Label) => /^caddy(_\d+)?\.(\d+_)?reverse_proxy(_\d+)?$/.test(name);
  if (!labels.some(isProxy)) return undefined;
  const hostsOf = ({ name }: Label) =>
    (labels.find((each) => each.name === name.split(".")[0])?.value ?? "").split(/[\s,]+/)
      .map((address) => address.replace(/^https?:\/\//, "").toLowerCase());
  const isSupported = (label: Label): boolean =>
    isProxy(label)
      ? caddyUpstream.test(label.value) && hostsOf(label).every((host) => /^[\w.-]+$/.test(host))
      : /^caddy(_\d+)?(\.(encode|log|tls))?$|^caddy_ingress_network$/.test(label.name);
  return {
    proxy: "Caddy",
    labels,
    unsupported: labels.find((each) => !isSupported(each)),
    requests: labels.filter(isProxy).flatMap((label) => {
      const [, path = "", port] = caddyUpstream.exec(label.value) ?? [];
      return hostsOf(label).map((host) => ({ site: host + path, port, at: label.at }));
    }),
  };
}
