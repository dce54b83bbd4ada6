/** Sites: claims their names for a deploy, lists them for the fronts, and checks that they work. */
import type { Feature } from "../../engine/feature.ts";
import { answerSiteCheck } from "./check_sites.ts";
import { missingFrontWarnings } from "./fronts.ts";
import {
  hasOtherSiteClaims,
  readFrontServices,
  siteConflicts,
  takeSites,
  trySettleSites,
} from "./site_claims.ts";
import { SiteMonitor } from "./site_monitor.ts";
import {
  routeCount,
  routeProblems,
  unsupportedSites,
  withheldSiteWarnings,
} from "./front_support.ts";
import { bypassWarnings } from "./restriction_warnings.ts";
import { siteFacts } from "./site_facts.ts";
import type { SitesContext } from "./sites_context.ts";
import { siteSnapshot } from "./site_snapshot.ts";
import { loadedSitesHooks } from "./loaded_sites.ts";
import { FrontLeases } from "./front_leases.ts";
import { frontCauses } from "./front_causes.ts";
import { skipDamaged } from "../../../store/mod.ts";

export function sitesFeature(kernel: SitesContext) {
  const { membership, store } = kernel;
  const leases = new FrontLeases(kernel);
  return {
    controllers: [
      kernel.siteWatcher.controller(),
      new SiteMonitor(kernel).controller(),
      leases.controller(),
    ],
    extendSnapshot: (parts) => siteSnapshot(kernel, parts),
    hooks: {
      beforePass: (state) => kernel.siteWatcher.track(state),
      forPass: () => Promise.resolve(loadedSitesHooks(kernel, leases)),
      frontServices: () => readFrontServices(store).catch(skipDamaged),
      serviceCauses: (services) => frontCauses(kernel, services),
    },
    peerRequests: {
      sites: (request) => answerSiteCheck(kernel, request),
    },
    deployHooks: {
      async validate({ clout, instances, isRequested, state }) {
        if (instances === undefined) return [];
        const tooMany = routeProblems(
          state.ref,
          routeCount(state.graph?.spec.clout, state.instances),
          routeCount(clout, instances),
        );
        if (tooMany.length > 0) return tooMany;
        // A failover or a restart must not depend on the claims.
        if (!isRequested && !await hasOtherSiteClaims(store, state, clout)) return [];
        return [
          ...await siteConflicts(store, state, clout),
          ...isRequested ? await unsupportedSites(kernel, state.ref, clout) : [],
          ...isRequested ? await withheldSiteWarnings(kernel, clout) : [],
          ...isRequested ? bypassWarnings(clout) : [],
          ...await missingFrontWarnings(state.ref, clout, { store, presence: membership }),
        ];
      },
      facts: (change) => siteFacts(store, change),
      reserve: ({ clout, state }) => takeSites(store, state, clout),
      async afterCommit(result) {
        const { outcome, state } = result;
        if (outcome === "deleted" || await hasOtherSiteClaims(store, state, result.clout)) {
          await trySettleSites(kernel, state.ref, { hasFailed: outcome === "failed" });
        }
        return [];
      },
    },
  } satisfies Feature;
}
