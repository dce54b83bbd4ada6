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
  traefikOptionsOf,
} from "./proxy_settings.ts";
import type { LabelSites } from "./site_request.ts";
import { caddySites } from "./caddy_labels.ts";
import { convertMiddlewares } from "./traefik_middlewares.ts";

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
  const serverSetting = (rule: Label, key: "port" | "scheme") => {
    const service = valueOf(rule.name.replace(/\w+$/, "service"))?.replace(/@(docker|swarm)$/, "");
    if (service !== undefined) {
      return valueOf(`traefik.http.services.${service}.loadbalancer.server.${key}`);
    }
    const all = labels.filter(({ name }) =>
      new RegExp(`^traefik\\.http\\..+\\.server\\.${key}$`, "i").test(name)
    );
    return all.length === 1 ? all[0].value : undefined;
  };
  const routesOf = (router: Label) => {
    const [rule, list = ""] = ["rule", "middlewares"].map((key) =>
      valueOf(router.name.replace(/\w+$/, key))
    );
    const all = services.flatMap(labelsOf);
    return sitesOfRule(rule ?? "")?.map((site) => ({
      site,
      effect: convertMiddlewares(list, site, all),
    }));
  };
  const isSupported = (label: Label): boolean => {
    const words = label.value.split(/\s*,\s*/);
    switch (routerKey(label)) {
      case "rule":
        return !label.value.includes("*") && sitesOfRule(label.value) !== undefined;
      case "entrypoints":
        return words.every(isPublicEntryPoint);
      case "middlewares":
        return routesOf(label)?.every(({ effect }) => effect) ?? false;
      case "service":
        return !/@(?!(docker|swarm)$)/.test(label.value);
      default:
        return minorTraefikLabel.test(label.name) ||
          (/\.server\.scheme$/i.test(label.name) && /^(http|h2c)$/.test(label.value));
    }
  };
  const routes = rules.flatMap((rule) => (routesOf(rule) ?? []).map((each) => ({ ...each, rule })));
  // The front redirects to HTTPS by itself, so a router that does nothing else yields to the site's other router.
  const isRedirect = ({ effect }: typeof routes[number]): boolean =>
    Object.keys(effect ?? {}).join() === "toHttps";
  const serving = routes.filter((route) =>
    !isRedirect(route) || routes.every((other) => other.site !== route.site || isRedirect(other))
  );
  return {
    proxy: "Traefik",
    labels,
    applied: labels.filter((each) => routerKey(each) === "middlewares" && isSupported(each)),
    unsupported: labels.find((each) => !isSupported(each)) ??
      services.flatMap(traefikOptionsOf).find(({ name }) =>
        /^providers\.(docker|swarm)\.constraints$/.test(name)
      ),
    requests: serving.map(({ site, rule, effect: { toHttps: _, ...settings } = {} }) => ({
      site,
      port: serverSetting(rule, "port"),
      settings: { ...settings, ...(serverSetting(rule, "scheme") === "h2c" && { http2: true }) },
      at: rule.at,
    })),
  };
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
