/** The routes, fronts and floating addresses that a change affects, as facts for the impact. */
import { formatServiceRef, sameJson, type ServiceRef, wildcardOf } from "../../../base/mod.ts";
import { type Clout, hasType } from "../../../clout/mod.ts";
import {
  type FactsChange,
  hasFronts,
  type Need,
  type Provision,
  type RouteFact,
  servesSites,
  sitesIn,
} from "../../../plan/mod.ts";
import { isDamaged, type SiteHolderSpec, skipDamaged, type Store } from "../../../store/mod.ts";
import type { AssessedChange, PlacedGraph } from "../../engine/deploy_hooks.ts";
import { readFronts } from "./fronts.ts";
import { liveGraphOf, readSiteHolders } from "./site_claims.ts";
import { reservesType } from "../../services/state/open_ports.ts";
import { allAlive, readServiceState } from "../../services/state/service_state.ts";

const frontKey = "front";

export async function siteFacts(store: Store, change: AssessedChange): Promise<FactsChange[]> {
  const [before, after] = [change.before, change.after].map((version) => {
    const value = hasFronts(version?.clout) && version!.clout.service.inputs.get("trusted_proxies");
    return { trustedProxies: Array.isArray(value) ? value.map(String) : [] };
  });
  return [{ before, after }, await routeAndFrontFacts(store, change)];
}

async function routeAndFrontFacts(store: Store, change: AssessedChange): Promise<FactsChange> {
  const { after, before, state: { ref } } = change;
  const [oldRoutes, newRoutes] = [before, after].map((each) => each ? routesOf(ref, each) : []);
  const oldFronts = before ? frontsOf(before) : [];
  const newFronts = change.isEject
    ? oldFronts.map((each) => ({ ...each, pause: "no longer learns of changes" }))
    : after
    ? frontsOf(after)
    : [];
  const own = {
    before: { routes: oldRoutes, provisions: oldFronts },
    after: { routes: newRoutes, provisions: newFronts },
  };
  const reroutes = !sameJson(oldRoutes.map(routingOf), newRoutes.map(routingOf));
  const affectsFronts = oldFronts.length > 0 &&
    (!change.isUnattended || !newFronts.some(({ key }) => key === frontKey));
  if (!reroutes && !affectsFronts) return own;
  try {
    const excluded = new Set([ref, ...change.leaving ?? []].map(formatServiceRef));
    const isOther = (each: ServiceRef): boolean =>
      each.namespace !== ref.namespace || !excluded.has(formatServiceRef(each));
    const holders = (await readSiteHolders(store)).filter(isOther);
    const routes = reroutes
      ? await overlappingRoutes(store, ref, holders, [...oldRoutes, ...newRoutes])
      : [];
    const fronts = affectsFronts ? await otherFronts(store, isOther) : [];
    return {
      before: { routes: [...oldRoutes, ...routes], provisions: [...oldFronts, ...fronts] },
      after: { routes: [...newRoutes, ...routes], provisions: [...newFronts, ...fronts] },
      needs: affectsFronts ? needsOf(holders, change, fronts.length === 0) : [],
    };
  } catch (error) {
    if (!isDamaged(error)) throw error;
    return { ...own, unknown: ["The sites of other services are unknown: their list is damaged"] };
  }
}

function routesOf(owner: ServiceRef, { clout, instances }: PlacedGraph): RouteFact[] {
  const sites = sitesIn(clout);
  if (sites.length === 0) return [];
  const running = new Set(
    instances.flatMap(({ vertex, want }) => want === "running" ? vertex : []),
  );
  const reservations = [...clout.vertexes.values()].flatMap((vertex) =>
    vertex.edges.filter((edge) => hasType(edge, reservesType))
      .map(({ target }) => ({ target, vertex }))
  );
  const byPort = Map.groupBy(reservations, ({ target }) => target);
  return sites.map(({ ports, ...site }) => {
    const servers = ports.flatMap((each) => byPort.get(each) ?? []).map(({ vertex }) => vertex);
    const isDown = !servers.some(({ id }) => running.has(id)) && !site.settings?.redirect;
    return { ...site, owner, nodes: servers.map(({ name }) => name), isDown };
  });
}

function routingOf({ name, path, settings = {} }: RouteFact): unknown {
  return [name, path, settings];
}

/** Reads the sites with the names of the given sites, or with their wildcards. All of them are in one namespace. */
async function overlappingRoutes(
  store: Store,
  { namespace }: ServiceRef,
  holders: readonly SiteHolderSpec[],
  own: readonly RouteFact[],
): Promise<RouteFact[]> {
  const matching = new Set(own.flatMap(({ name }) => [name, wildcardOf(name)]));
  const routes: RouteFact[] = [];
  for (const { service, sites = [], ...holder } of holders) {
    if (holder.namespace !== namespace) continue;
    if (!sites.some((site) => matching.has(site.split("/", 1)[0]))) continue;
    const owner = { namespace, service };
    const state = await readServiceState(store, owner, allAlive, "newest").catch(skipDamaged);
    // A damaged service keeps its claims. Its settings are unknown, so its sites count as public.
    const found = state ? sitesIn(await liveGraphOf(store, state)) : sites.map(parseClaim);
    routes.push(
      ...found.filter(({ name }) => matching.has(name))
        .map(({ name, path, settings }) => ({ name, path, settings, owner })),
    );
  }
  return routes;
}

function parseClaim(site: string): Omit<RouteFact, "owner"> {
  const [, name, path] = /^([^/]*)(.*)$/s.exec(site)!;
  return { name, path: path || "/" };
}

function frontsOf({ clout, instances }: PlacedGraph): Provision[] {
  if (!hasFronts(clout)) return [];
  const fronts = instances.filter(({ vertex, want }) =>
    want !== "absent" && servesSites(clout.vertexes.get(vertex))
  );
  if (fronts.length === 0) return [];
  const isStopped = fronts.every(({ want }) => want === "stopped");
  const address = floatingAddressOf(clout);
  return [frontKey, ...address ? [addressKey(address)] : []]
    .map((key) => ({ key, ...(isStopped && { pause: "stops" }) }));
}

/** A service with a front declares its floating address in the input `address`, as `library/front` does. */
export function floatingAddressOf({ service }: Clout): string | undefined {
  const address = service.inputs.get("address");
  return typeof address === "string" && address !== "" ? address.split("/")[0] : undefined;
}

function addressKey(address: string): string {
  return `address ${address}`;
}

/** A stopped front of another service is no replacement. */
async function otherFronts(
  store: Store,
  isOther: (ref: ServiceRef) => boolean,
): Promise<Provision[]> {
  const { all } = await readFronts({ store, presence: allAlive });
  const services = new Set(all.map(({ service }) => service).filter(({ ref }) => isOther(ref)));
  return [...services]
    .map(({ graph, instances }) => frontsOf({ clout: graph!.spec.clout, instances }))
    .filter((each) => each.every(({ pause }) => pause === undefined)).flat();
}

function needsOf(
  holders: readonly SiteHolderSpec[],
  { after, before }: AssessedChange,
  isOnlyFront: boolean,
): Need[] {
  const { clout } = before!;
  const node = isOnlyFront ? clout.vertexes.values().find(servesSites)?.name : undefined;
  const address = floatingAddressOf(clout);
  const replacement = after && frontsOf(after).length > 0
    ? floatingAddressOf(after.clout)
    : undefined;
  return holders.flatMap(({ namespace, service, sites = [] }): Need[] => {
    if (sites.length === 0) return [];
    const common = { client: { namespace, service }, sites };
    return [
      { ...common, kind: "front", keys: [frontKey], node },
      ...address
        ? [
          {
            ...common,
            kind: "address",
            keys: [addressKey(address)],
            name: address,
            replacement,
          } as const,
        ]
        : [],
    ];
  });
}
