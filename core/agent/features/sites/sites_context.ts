import type { Kernel } from "../../engine/mod.ts";
import { SiteCache } from "./site_cache.ts";
import { SiteWatcher } from "./site_watcher.ts";

/** The kernel, with the cluster's sites. Other features that read sites receive this context too. */
export interface SitesContext extends Kernel {
  readonly sites: SiteCache;
  readonly siteWatcher: SiteWatcher;
}

export function createSitesContext(kernel: Kernel): SitesContext {
  const sites = new SiteCache(kernel, (instances) => kernel.snapshots.addressesOf(instances));
  return { ...kernel, sites, siteWatcher: new SiteWatcher(kernel, sites) };
}
