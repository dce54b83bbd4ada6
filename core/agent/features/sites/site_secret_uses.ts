import type { ConfiguredSite } from "../../../base/mod.ts";

/** A secret that the fronts need for a site. */
export interface SiteSecretUse<S extends ConfiguredSite = ConfiguredSite> {
  readonly kind: "login" | "certificate";
  readonly secret: string;
  readonly site: S;
}

/** Returns the secrets of sorted sites. If several paths of a name have a certificate, that of the shortest path applies. */
export function siteSecretUses<S extends ConfiguredSite>(sites: readonly S[]): SiteSecretUse<S>[] {
  const uses = new Map<string, SiteSecretUse<S>>();
  for (const site of sites) {
    const { login, certificate } = site.settings ?? {};
    if (login) uses.set(`${site.name} ${login}`, { kind: "login", secret: login, site });
    if (certificate) uses.set(site.name, { kind: "certificate", secret: certificate, site });
  }
  return [...uses.values()];
}
