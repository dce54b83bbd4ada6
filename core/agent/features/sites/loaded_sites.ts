/** Records the sites that a pass gives to the local fronts, for the checks of those sites and for the fronts' leases. */
import { offeredSites, type ServedSite } from "../../../mesh/mod.ts";
import { type Instance, servesSites } from "../../../plan/mod.ts";
import type { PassHooks } from "../../engine/hooks.ts";
import { awaitedSite } from "../../engine/host_plan/rendered_files.ts";
import type { ServiceSnapshot } from "../../services/items/built_item.ts";
import type { FrontLeases } from "./front_leases.ts";
import { leaseFileOf } from "./fronts.ts";
import type { SitesContext } from "./sites_context.ts";

/** No notification reports that a new front has waited long enough for a firewall. */
const closedSitePollMs = 5_000;

export function loadedSitesHooks(
  { host, siteWatcher }: SitesContext,
  leases: FrontLeases,
): PassHooks {
  return {
    onSnapshot(snapshot) {
      const local = localFronts(host, snapshot);
      siteWatcher.recordLoading(snapshot.ref, local?.sites);
      if (local) leases.recordRead(snapshot.ref);
      else leases.record(snapshot.ref, []);
    },
    beforeReport(snapshot, { hasLoadedConfiguration, isDown, waitsForTurn }) {
      const { clout, front, ref } = snapshot;
      siteWatcher.recordLoading(ref, undefined);
      const local = localFronts(host, snapshot);
      if (local) {
        const { fronts, sites } = local;
        const running = fronts.filter(({ id }) => !isDown(id));
        const isStale = running.some(({ id }) => !hasLoadedConfiguration(id));
        siteWatcher.recordPending(
          ref,
          isStale ? sites : [],
          running.some(({ id }) => waitsForTurn(id)),
        );
        const isCurrent = running.length === fronts.length && !isStale;
        if (isCurrent) siteWatcher.recordLoaded(ref, sites);
        const files = fronts.flatMap(({ vertex }) => leaseFileOf(clout.vertexes.get(vertex)) ?? []);
        leases.record(ref, isCurrent ? files : []);
      }
      return front?.found && awaitedSite(snapshot) ? closedSitePollMs : undefined;
    },
  };
}

function localFronts(
  host: string,
  { clout, front, instances }: ServiceSnapshot,
): { readonly fronts: readonly Instance[]; readonly sites: readonly ServedSite[] } | undefined {
  if (front?.found === undefined) return undefined;
  const fronts = instances.filter((each) =>
    each.host === host && each.want === "running" && servesSites(clout.vertexes.get(each.vertex))
  );
  if (fronts.length === 0) return undefined;
  return { fronts, sites: offeredSites(front.found.sites, clout.vertexes.get(fronts[0].vertex)) };
}
