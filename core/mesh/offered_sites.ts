import { isOptionalFeature, missingFeatures } from "../base/mod.ts";
import type { Vertex } from "../clout/mod.ts";
import { siteFeaturesOf } from "../plan/mod.ts";
import type { ServedSite } from "./view.ts";

/**
 * Returns the sites as one front sees them. If a site needs a feature that the front lacks, all of its service's sites with that name
 * lose their replicas, because a shorter path or a wildcard would otherwise serve the site's requests without the feature.
 */
export function offeredSites(
  sites: readonly ServedSite[],
  front: Vertex | undefined,
): ServedSite[] {
  const features = siteFeaturesOf(front);
  const keyOf = ({ name, service }: ServedSite): string => `${service} ${name}`;
  const withheld = new Set(
    sites.filter((each) => !missingFeatures(each, features).every(isOptionalFeature)).map(keyOf),
  );
  return sites.filter((each) => !missingFeatures(each, features).includes("wildcard")).map(
    (each) => {
      if (!withheld.has(keyOf(each))) return each;
      const { settings: _, ...site } = each;
      return { ...site, backend: "withheld", to: [] };
    },
  );
}
