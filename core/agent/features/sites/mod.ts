/** Claims the sites of a deploy, and checks that they work. `services/sites/` has the claims and the lists from which fronts are configured. */
import type { Feature } from "../../engine/feature.ts";
import type { Kernel } from "../../engine/mod.ts";
import { answerSiteCheck } from "../../services/sites/check_sites.ts";
import { missingFrontWarnings } from "../../services/sites/fronts.ts";
import {
  hasOtherSiteClaims,
  siteConflicts,
  takeSites,
  trySettleSites,
} from "../../services/sites/site_claims.ts";
import { SiteMonitor } from "./site_monitor.ts";
import {
  routeCount,
  routeProblems,
  unsupportedSites,
  withheldSiteWarnings,
} from "./front_support.ts";
import { bypassWarnings } from "./restriction_warnings.ts";
import { siteFacts } from "./site_facts.ts";

export function sitesFeature(kernel: Kernel) {
  const { membership, store } = kernel;
  return {
    controllers: [kernel.siteWatcher.controller(), new SiteMonitor(kernel).controller()],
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
