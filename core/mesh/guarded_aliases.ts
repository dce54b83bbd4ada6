import { compareSites, formatSite, isWildcard, restrictionsOf } from "../base/mod.ts";
import { coversPath, siteAliases } from "../plan/mod.ts";
import type { ServedSite } from "./view.ts";

/**
 * Adds a site for each alias of a restricted path, so that `strip_prefix` cannot bypass the restriction. The new site has
 * the restrictions and no replica, and redirects to the restricted site if the front can. Deployed fronts therefore need
 * no new feature. `sites` must be in the order of `compareSites`.
 */
export function withGuardedAliases(
  sites: readonly ServedSite[],
  features: readonly string[],
): readonly ServedSite[] {
  const aliases = [...siteAliases(sites, ({ backend }) => backend)];
  if (aliases.length === 0) return sites;
  const byName = Map.groupBy(sites, ({ name }) => name);
  const guards = aliases.flatMap(({ through, restricted, ...alias }): ServedSite[] => {
    // A site with a longer path takes the alias's requests, and has its own settings.
    if (byName.get(alias.name)!.find((each) => coversPath(each, alias)) !== through) return [];
    const settings = {
      ...Object.fromEntries(restrictionsOf(restricted).map((it) => [it, restricted.settings![it]])),
      ...features.includes("redirect") && !isWildcard(alias.name) &&
        { redirect: formatSite(restricted) },
    };
    return [{ ...restricted, ...alias, backend: "withheld", to: [], settings }];
  });
  return [...sites, ...guards].sort(compareSites);
}
