/** Records the sites that a pass gives to the local fronts, for the checks of those sites. */
import { offeredSites, type ServedSite } from "../../../mesh/mod.ts";
import { type Instance, servesSites } from "../../../plan/mod.ts";
import type { PassHooks } from "../../engine/hooks.ts";
import { awaitedSite } from "../../engine/host_plan/rendered_files.ts";
import type { ServiceSnapshot } from "../../services/items/built_item.ts";
import type { SitesContext } from "./sites_context.ts";

/** No notification reports that a new front has waited long enough for a firewall. */
const closedSitePollMs = 5_000;

export function loadedSitesHooks({ host, siteWatcher }: SitesContext): PassHooks {
  return {
    onSnapshot(snapshot) {
      siteWatcher.recordLoading(snapshot.ref, localFronts(host, snapshot)?.sites);
    },
    beforeReport(snapshot, { hasLoadedConfiguration, isDown }) {
      const { front, ref } = snapshot;
      siteWatcher.recordLoading(ref, undefined);
      const local = localFronts(host, snapshot);
      if (local) {
        const { fronts, sites } = local;
        const running = fronts.filter(({ id }) => !isDown(id));
        const isStale = running.some(({ id }) => !hasLoadedConfiguration(id));
        siteWatcher.recordPending(ref, isStale ? sites : []);
        if (running.length === fronts.length && !isStale) siteWatcher.recordLoaded(ref, sites);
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
