/** Finds the sites that worked before an update. The update is rolled back if a changed program closes the port of such a site. */
import { formatServiceRef, formatSite, type ServiceRef, siteUrl } from "../../../base/mod.ts";
import { type Clout, hasType } from "../../../clout/mod.ts";
import { sitesIn } from "../../../plan/mod.ts";
import { type GraphSpec, skipDamaged, type Store } from "../../../store/mod.ts";
import { runningSites } from "../status/front_status.ts";
import { reservesType } from "./open_ports.ts";
import type { ServiceState } from "./service_state.ts";

/**
 * Returns `workingPorts` and `takeoverPorts` for the next graph. A site has worked if it has a ready replica, and no front reports a failure for it.
 *
 * @param previous The rollback target of the next graph.
 */
export async function workingPortsOf(
  store: Store,
  state: ServiceState,
  { clout, previous }: Pick<GraphSpec, "clout" | "previous">,
  readFronts: () => Promise<readonly ServiceRef[] | undefined>,
): Promise<Pick<GraphSpec, "workingPorts" | "takeoverPorts">> {
  if (previous === undefined || sitesIn(clout).length === 0) return {};
  const current = state.graph!.spec;
  const inherited = previous === current.previous ? current.workingPorts ?? [] : undefined;
  if (!inherited && !(await readFronts())?.length) return {};
  const failing = inherited ? new Set() : await failingUrls(store, state.ref);
  const running = new Set(runningSites(state));
  const working = new Set(
    forwardedSites(current.clout).filter((site) =>
      inherited
        ? site.ports.some((port) => inherited.includes(port))
        : running.has(formatSite(site)) && !failing.has(siteUrl(site))
    ).map(formatSite),
  );
  const sites = forwardedSites(clout).filter((site) => working.has(formatSite(site)));
  if (sites.length === 0) return {};
  const takeoverPorts = portsTakingOver(current.clout, sites);
  return {
    workingPorts: [...new Set(sites.flatMap(({ ports }) => ports))],
    ...(takeoverPorts.length > 0 && { takeoverPorts }),
  };
}

/** Returns the nodes whose Port takes over a site. Such a node must pass a check, even if its instances do not change. */
export function nodesTakingOverSites(before: Clout | undefined, after: Clout): Set<string> {
  const ports = new Set(before ? portsTakingOver(before, forwardedSites(after)) : []);
  if (ports.size === 0) return new Set();
  return new Set(
    after.vertexes.values()
      .filter(({ edges }) =>
        edges.some((edge) => hasType(edge, reservesType) && ports.has(edge.target))
      )
      .map(({ name }) => name),
  );
}

/** Returns the existing Ports that get one of `sites` from another Port. */
function portsTakingOver(before: Clout, sites: ReturnType<typeof sitesIn>): string[] {
  const former = new Map(forwardedSites(before).map((site) => [formatSite(site), site.ports]));
  const ports = sites.flatMap((site) =>
    site.ports.filter((port) =>
      before.vertexes.has(port) && former.get(formatSite(site))?.includes(port) === false
    )
  );
  return [...new Set(ports)];
}

/** A front answers a redirect itself. */
function forwardedSites(clout: Clout): ReturnType<typeof sitesIn> {
  return sitesIn(clout).filter(({ settings }) => !settings?.redirect);
}

async function failingUrls(store: Store, ref: ServiceRef): Promise<ReadonlySet<string>> {
  const document = await store.maintenance.failures().newest().catch(skipDamaged);
  return new Set(
    Object.values(document?.spec.failures ?? {}).flatMap(({ kind, of, urls = [] }) =>
      kind === "site" && of && formatServiceRef(of.ref) === formatServiceRef(ref) ? urls : []
    ),
  );
}
