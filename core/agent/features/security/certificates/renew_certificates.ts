import { didYouMean, fail, formatServiceRef, type ServiceRef } from "../../../../base/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { requireService } from "../../../services/state/service_state.ts";
import type { CertificateKeeper } from "./certificate_keeper.ts";
import { certificateNodes, type CertificateView, viewCertificate } from "./tell_certificates.ts";

/** Handles `certificate renew`: requests the renewal of the certificate `node`, or of all certificates of the service. */
export async function renewCertificates(
  context: AgentContext,
  keeper: Pick<CertificateKeeper, "requestRenewal">,
  ref: ServiceRef,
  node: string | undefined,
): Promise<CertificateView[]> {
  const all = certificateNodes(await requireService(context.store, ref, context.membership));
  const chosen = all.filter((each) => node === undefined || each.node === node);
  if (chosen.length === 0) {
    fail("TRUST_CERTIFICATE_UNKNOWN", {
      what: `Service "${formatServiceRef(ref)}" has no certificate${node ? ` "${node}"` : ""}`,
      fix: (node && didYouMean(node, all.map((each) => each.node))) ||
        "See: khutulun certificate list",
    });
  }
  for (const each of chosen) await keeper.requestRenewal(each);
  return await Promise.all(chosen.map((each) => viewCertificate(context, each)));
}
