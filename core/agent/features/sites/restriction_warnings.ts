/** Warns if a template lets clients get past its own allow list or login. */
import { formatSite, type Problem, problem, restrictionsOf } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { coversPath, type ServiceSite, siteAliases, sitesIn } from "../../../plan/mod.ts";

/** A service can have a thousand sites with the same mistake. */
const warningsMax = 5;

/** Reports the restricted sites whose program can also be reached directly, or through a public site. */
export function bypassWarnings(clout: Clout): Problem[] {
  const sites = sitesIn(clout);
  const restricted = sites.filter(isRestricted);
  const declared = new Set(sites.map(formatSite));
  const guarded = siteAliases(sites, ({ ports }) => ports.join()).map(formatSite)
    .filter((each) => !declared.has(each));
  const texts = new Set([...restricted.map(formatSite), ...guarded]);
  return restricted.flatMap((site) => {
    const [subject] = site.ports;
    const warn = (why: string, fix: string): Problem =>
      problem("PLAN_SITE", {
        severity: "warning",
        what: `Clients can bypass the restrictions of "${formatSite(site)}"`,
        ...{ where: { subject }, why, fix },
      });
    const clients = clout.vertexes.get(subject)!.properties.get("open_to");
    if (!Array.isArray(clients) || clients.includes("all")) {
      return warn(
        "Its port accepts direct connections, unless the host's own firewall blocks them",
        "Give the port the setting open_to: [connections]",
      );
    }
    const alias = sites.filter((it) => it.ports[0] === subject && isPublic(it))
      .map((it) => aliasOf(site, it)).find((it) => it && !texts.has(it));
    return alias
      ? warn(
        `${alias} is public, and reaches the same path of the same program`,
        `Restrict "${alias}" too, unless the program tells the two apart`,
      )
      : [];
  }).slice(0, warningsMax);
}

/** Returns the address below `other` at which the program receives the same path as for `site`. */
function aliasOf(site: ServiceSite, other: ServiceSite): string | undefined {
  const received = { name: other.name, path: site.settings?.strip_prefix ? "/" : site.path };
  if (other.settings?.strip_prefix) return formatSite({ ...received, name: formatSite(other) });
  return coversPath(other, received) ? formatSite(received) : undefined;
}

function isRestricted(site: ServiceSite): boolean {
  return restrictionsOf(site).length > 0;
}

function isPublic(site: ServiceSite): boolean {
  return !isRestricted(site) && site.settings?.redirect === undefined;
}
