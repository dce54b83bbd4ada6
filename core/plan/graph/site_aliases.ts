/**
 * Aliases of restricted paths. If `a.org/api` strips its prefix and has the same program as `a.org/admin`, the program
 * receives the same request for `a.org/api/admin` as for `a.org/admin`.
 */
import { type ConfiguredSite, restrictionsOf, sameJson, type Site } from "../../base/mod.ts";

export interface SiteAlias<T> extends Site {
  /** The site that strips its prefix. */
  readonly through: T;
  readonly restricted: T;
}

/** `portOf` returns the same text for sites that lead to the same port. */
export function* siteAliases<T extends ConfiguredSite>(
  sites: readonly T[],
  portOf: (site: T) => string,
): Generator<SiteAlias<T>> {
  const forwarded = sites.filter(({ path, settings }) =>
    path !== "/" && settings !== undefined && settings.redirect === undefined
  );
  for (const group of Map.groupBy(forwarded, (each) => `${each.name} ${portOf(each)}`).values()) {
    const targets = group.filter((each) =>
      !each.settings!.strip_prefix && restrictionsOf(each).length > 0
    );
    for (const through of group.filter(({ settings }) => settings!.strip_prefix)) {
      for (const restricted of targets) {
        if (hasRestrictionsOf(through, restricted)) continue;
        yield { name: through.name, path: through.path + restricted.path, through, restricted };
      }
    }
  }
}

function hasRestrictionsOf(site: ConfiguredSite, other: ConfiguredSite): boolean {
  return restrictionsOf(other).every((name) =>
    sameJson(site.settings?.[name], other.settings?.[name])
  );
}
