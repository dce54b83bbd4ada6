/** The certificates of one service's sites. They belong to a front or come from secrets, but the service's team sees and renews them. */
import { isSameService, type ServiceRef, toProblem } from "../../../../base/mod.ts";
import { sitesIn } from "../../../../plan/mod.ts";
import type { OwnCertificate } from "../../../../trust/mod.ts";
import { formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import { listSites } from "../../sites/cluster_sites.ts";
import { readFronts } from "../../sites/fronts.ts";
import { readSiteHolders } from "../../sites/site_claims.ts";
import { siteSecretUses } from "../../sites/site_secret_uses.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { type OpenSecret, parseSiteSecret } from "../site_secrets/secret_value.ts";
import { certificateNodes, type CertificateView, viewEach } from "./certificate_status.ts";
import { type CertificateNode, siteCertificate } from "./renewal.ts";
import type { SitesContext } from "../../sites/sites_context.ts";

type IsListed = (front: ServiceRef) => boolean;

/** Returns the certificates that other services' fronts have for a service's sites. Omits the fronts that are listed anyway. */
export async function frontCertificatesOf(
  context: SitesContext,
  { ref, graph }: ServiceState,
  isListed: IsListed = () => false,
): Promise<CertificateNode[]> {
  if (sitesIn(graph?.spec.clout).length === 0) return [];
  const { all } = await readFronts({ store: context.store, presence: context.membership });
  const nodes = [...new Set(all.map(({ service }) => service))].flatMap(certificateNodes)
    .filter((each) => each.wish.forSites && !isSameService(each.ref, ref) && !isListed(each.ref));
  if (nodes.length === 0) return [];
  const holders = await readSiteHolders(context.store);
  const namesOf = (isOwn: boolean): Set<string> =>
    new Set(
      holders.filter((each) => isSameService(each, ref) === isOwn).flatMap(({ sites = [] }) =>
        sites.map((it) => it.split("/")[0])
      ),
    );
  const names = namesOf(true);
  // Other services are read only if they can have an own certificate for one of these names.
  const related = names.isDisjointFrom(namesOf(false))
    ? sitesIn(graph?.spec.clout)
    : await listSites(context);
  for (const { name, settings } of related) if (settings?.certificate) names.delete(name);
  return nodes.flatMap((node) => [...names].map((name) => siteCertificate(node, name)));
}

export async function viewServiceSites(
  context: SitesContext,
  open: OpenSecret,
  state: ServiceState,
  isListed?: IsListed,
): Promise<CertificateView[]> {
  const { ref, graph } = state;
  const issued = await viewEach(context, await frontCertificatesOf(context, state, isListed));
  const views: CertificateView[] = issued.map((each) => ({ ...each, ref }));
  for (const use of siteSecretUses(sitesIn(graph?.spec.clout))) {
    const { kind, secret, site: { name, ports: [node] } } = use;
    if (kind !== "certificate") continue;
    const view = { ref, node, site: name, names: [name], secret };
    try {
      const value = await open({ namespace: ref.namespace, name: secret });
      const { notAfterMs } = (parseSiteSecret(use, value) as OwnCertificate).facts;
      const state = notAfterMs > context.clock.nowMs() ? "valid" : "expired";
      views.push({ ...view, state, until: formatRfc3339(notAfterMs) });
    } catch (error) {
      const { what, why = what } = toProblem(error, `read the secret "${secret}"`);
      views.push({ ...view, state: "waiting", why });
    }
  }
  return views;
}
