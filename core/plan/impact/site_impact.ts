/** Compares who can reach each site and path, after the front's routing across all services. */
import { compareSites, formatSite, type Site, wildcardOf } from "../../base/mod.ts";
import {
  type Consequence,
  describeService,
  formatNames,
  isChangedService,
  type Viewpoint,
  visibleName,
} from "./entries.ts";
import type { Facts, RouteFact } from "./facts.ts";
import { admitsEveryone, isAdmitted } from "./subnet_lists.ts";

/** The routing rules of a front. */
class Router {
  readonly #byName: ReadonlyMap<string, readonly RouteFact[]>;

  constructor(routes: readonly RouteFact[]) {
    this.#byName = Map.groupBy(routes.toSorted(compareSites), ({ name }) => name);
  }

  /** A name with a site of its own never uses the wildcard. */
  routesOf(name: string): readonly RouteFact[] {
    return this.#byName.get(name) ?? this.#byName.get(wildcardOf(name)) ?? [];
  }

  /** The longest matching path wins. */
  route(request: Site): RouteFact | undefined {
    return this.routesOf(request.name).find((each) => coversPath(each, request));
  }
}

export function coversPath(outer: Site, { path }: Site): boolean {
  return outer.path === "/" || `${path}/`.startsWith(`${outer.path}/`);
}

export function siteImpact(before: Facts, after: Facts, viewpoint: Viewpoint): Consequence[] {
  const routers = [before, after].map(({ routes }) => new Router(routes));
  const names = new Set([...before.routes, ...after.routes].map(({ name }) => name));
  // The routing can change only at the path of a site, so one request for each such path covers all requests.
  return [...names].flatMap((name) => {
    const paths = new Set(routers.flatMap((it) => it.routesOf(name).map(({ path }) => path)));
    return [...paths].flatMap((path) => {
      const [old, next] = routers.map((each) => each.route({ name, path }));
      return old ? compareRoutes({ name, path }, old, next, viewpoint) ?? [] : [];
    });
  });
}

export function proxyImpact(before: Facts, after: Facts): Consequence[] {
  if (admitsEveryone(before.trustedProxies) || !admitsEveryone(after.trustedProxies)) return [];
  const message =
    "The front trusts every client as a proxy, so anyone can pass the allow list of any site";
  return [{ level: "warning", kind: "access", message }];
}

function compareRoutes(
  request: Site,
  old: RouteFact,
  next: RouteFact | undefined,
  viewpoint: Viewpoint,
): Consequence | undefined {
  const site = formatSite(request);
  const warning = (kind: Consequence["kind"], event: string): Consequence => (
    { level: "warning", kind, site, message: `The site ${site} ${event}` }
  );
  const target = next && `${formatSite(next)} of ${describeService(next.owner, viewpoint)}`;
  if (next && !isPublic(old) && isRestricted(old) && isPublic(next)) {
    const isOwn = isChangedService(next.owner, viewpoint);
    const client = isOwn ? undefined : visibleName(next.owner, viewpoint);
    const isSame = formatSite(next) === formatSite(old);
    const route = formatSite(next) === site
      ? `as a site of ${describeService(next.owner, viewpoint)}`
      : `through ${target}`;
    return {
      ...warning("public", isSame ? "becomes public" : `becomes public, ${route}`),
      ...{ level: "harm", code: "PLAN_SITE_PUBLIC", ...(client && { client }) },
      problem: {
        what: `The site "${site}" becomes public`,
        why: isSame
          ? 'This version has neither "allow" nor "login" for it'
          : `Its requests would go to the public site ${target}, instead of the restricted site ${
            formatSite(old)
          }`,
        fix: "Keep a site with the restriction at that path. " +
          "To make the path public, repeat the command with --confirm",
      },
    };
  }
  // A new site below a path, or a new name beside a wildcard, ends no site.
  const hasEnded = next === undefined
    ? old.path === request.path
    : formatSite(old) === site && formatSite(next) !== site;
  if (hasEnded) return warning("site", next ? `ends, and its requests go to ${target}` : "ends");
  if (next === undefined) return undefined;
  const widening = wideningOf(old, next);
  if (widening) return warning("access", widening);
  const goesDown = next.isDown && !old.isDown && formatSite(next) === site;
  return goesDown ? warning("downtime", "is down until one of its replicas runs again") : undefined;
}

function isRestricted({ settings }: RouteFact): boolean {
  return settings?.allow !== undefined || settings?.login !== undefined;
}

/** Whether everyone reaches the program. */
function isPublic({ settings: { allow, login, redirect } = {} }: RouteFact): boolean {
  return !login && !redirect && (allow === undefined || admitsEveryone(allow));
}

/** Describes the further clients that a restricted site admits. */
function wideningOf({ settings: old }: RouteFact, next: RouteFact): string | undefined {
  const { allow, login, redirect } = next.settings ?? {};
  if (redirect) return undefined;
  if (old?.login && !login) return "no longer needs a login";
  if (old?.allow === undefined || admitsEveryone(old.allow)) return undefined;
  if (allow === undefined) return "opens to all addresses, with a login";
  const added = allow.filter((each) => !isAdmitted(each, old.allow!));
  return added.length > 0 ? `opens to ${formatNames(added)}` : undefined;
}
