import {
  didYouMean,
  fail,
  formatServiceRef,
  mapConcurrently,
  message,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import { requireService, type ServiceState } from "../../../services/state/service_state.ts";
import { reconcileOnAllHosts } from "../reconcile_on_all_hosts.ts";
import type { CertificateController } from "./certificate_controller.ts";
import {
  certificateNodes,
  type CertificateView,
  expandSites,
  viewEach,
} from "./certificate_status.ts";
import { frontCertificatesOf } from "./service_sites.ts";
import { setCommand } from "../site_secrets/secret_value.ts";
import { sitesIn } from "../../../../plan/mod.ts";
import type { SitesContext } from "../../sites/sites_context.ts";

const writesMax = 8;

/**
 * Handles `certificate renew`. `name` selects a Certificate node or the host name of a site, and defaults to all
 * certificates of the service.
 */
export async function renewCertificates(
  context: SitesContext,
  controller: Pick<CertificateController, "requestRenewal">,
  ref: ServiceRef,
  name: string | undefined,
): Promise<CertificateView[]> {
  const state = await requireService(context.store, ref, context.membership);
  const all = [
    ...await expandSites(context, certificateNodes(state)),
    ...await frontCertificatesOf(context, state),
  ];
  const chosen = all.filter(({ node, site }) =>
    name === undefined || name === node || name === site
  );
  if (chosen.length === 0) {
    refuseOwnCertificate(state, name);
    const known = new Set(all.flatMap(({ node, site }) => site ? [node, site] : [node]));
    fail("TRUST_CERTIFICATE_UNKNOWN", {
      what: `Service "${formatServiceRef(ref)}" has no certificate${name ? ` "${name}"` : ""}`,
      fix: (name && didYouMean(name, [...known])) || message("See: ", suggest("certificate list")),
    });
  }
  // A certificate that cannot be renewed now must not keep the other certificates from being renewed.
  const errors: unknown[] = [];
  await mapConcurrently(
    chosen,
    writesMax,
    (each) => controller.requestRenewal(each).catch((error) => void errors.push(error)),
  );
  for (
    const owner of new Set(errors.length < chosen.length ? chosen.map((each) => each.ref) : [])
  ) {
    await reconcileOnAllHosts(context, owner, "certificate");
  }
  if (errors.length > 0) throw errors[0];
  return (await viewEach(context, chosen)).map((each) => ({ ...each, ref }));
}

function refuseOwnCertificate({ graph, ref }: ServiceState, name: string | undefined): void {
  for (const site of sitesIn(graph?.spec.clout)) {
    const secret = site.settings?.certificate;
    if (secret === undefined || site.name !== (name ?? site.name)) continue;
    fail("TRUST_CERTIFICATE_UNKNOWN", {
      what: `Cannot renew the certificate of ${site.name}`,
      why: `It comes from the secret "${secret}"`,
      fix: message("Replace it: ", setCommand({ namespace: ref.namespace, name: secret })),
    });
  }
}
