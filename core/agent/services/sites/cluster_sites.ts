/** Lists the sites of all services. */
import { compareSites, type ServiceRef, type Site } from "../../../base/mod.ts";
import { sitesIn } from "../../../plan/mod.ts";
import { isDamaged } from "../../../store/mod.ts";
import type { ServicesContext } from "../services_context.ts";

/** A site with the service that has it. */
export interface ClusterSite extends Site, ServiceRef {}

/** Returns the sites of all namespaces, in the order of `compareSites`. A damaged service hides only its own sites. */
export async function listSites({ store }: ServicesContext): Promise<ClusterSite[]> {
  const found: ClusterSite[] = [];
  for (const ref of await store.services()) {
    const graph = await store.graph(ref).listed().catch((error) => {
      if (!isDamaged(error)) throw error;
    });
    found.push(...sitesIn(graph?.spec.clout).map(({ name, path }) => ({ name, path, ...ref })));
  }
  return found.sort(compareSites);
}
