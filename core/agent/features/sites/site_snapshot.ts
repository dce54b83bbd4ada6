/** Adds the cluster's sites and fronts to a service's snapshot. */
import { ProblemError } from "../../../base/mod.ts";
import { hasFronts } from "../../../plan/mod.ts";
import type { ServiceSnapshot } from "../../services/items/built_item.ts";
import type { DrainingFronts } from "../../services/items/draining_fronts.ts";
import type { SnapshotParts } from "../../services/items/snapshots.ts";
import { readDrainingFronts } from "./fronts.ts";
import type { SiteCache } from "./site_cache.ts";
import type { SitesContext } from "./sites_context.ts";

export async function siteSnapshot(
  { membership, sites, siteWatcher, store }: SitesContext,
  { clout, ref, state }: SnapshotParts,
): Promise<Partial<ServiceSnapshot>> {
  let fronts: Promise<DrainingFronts> | undefined;
  return {
    drainingFronts: state &&
      (() => fronts ??= readDrainingFronts(state, clout, { store, presence: membership })),
    frontHosts: await siteWatcher.frontHostsFor(clout),
    front: hasFronts(clout) ? await readSites(sites) : undefined,
    isFrontNew: siteWatcher.isNewFront(ref),
    hasFrontJustLeft: siteWatcher.hasFrontJustLeft(),
  };
}

/** An error only holds back the front's files, so that the rest of its service can still be changed. */
async function readSites(sites: SiteCache): Promise<ServiceSnapshot["front"]> {
  try {
    return { found: await sites.read() };
  } catch (error) {
    if (!(error instanceof ProblemError)) throw error;
    return { problem: error.problem };
  }
}
