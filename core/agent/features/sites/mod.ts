/** Checks and claims the sites of a deploy. `services/sites/` has the claims and the lists from which fronts are configured. */
import type { Feature } from "../../engine/feature.ts";
import type { Kernel } from "../../engine/mod.ts";
import { missingFrontWarnings } from "../../services/sites/fronts.ts";
import {
  hasOtherSiteClaims,
  siteConflicts,
  takeSites,
  trySettleSites,
} from "../../services/sites/site_claims.ts";

export function sitesFeature(kernel: Kernel) {
  const { membership, store } = kernel;
  return {
    controllers: [kernel.siteWatcher.controller()],
    deployHooks: {
      async validate({ clout, instances, isRequested, state }) {
        if (instances === undefined) return [];
        // A failover or a restart must not depend on the claims.
        if (!isRequested && !await hasOtherSiteClaims(store, state, clout)) return [];
        return [
          ...await siteConflicts(store, state, clout),
          ...await missingFrontWarnings(state.ref, clout, { store, presence: membership }),
        ];
      },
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
