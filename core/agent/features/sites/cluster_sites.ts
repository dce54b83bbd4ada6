/** Lists the sites of all services. */
import type { ConfiguredSite, ServiceRef } from "../../../base/mod.ts";
import type { SitesContext } from "./sites_context.ts";

/** A site with the service that has it. */
export interface ClusterSite extends ConfiguredSite, ServiceRef {}

/**
 * Returns the sites of all namespaces, in the order of `compareSites`. A service that cannot be read keeps its sites. On a host that runs
 * a front, the bus signal `sites` reports each change.
 */
export async function listSites({ sites }: SitesContext): Promise<readonly ClusterSite[]> {
  return (await sites.read()).sites;
}
