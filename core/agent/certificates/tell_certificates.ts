import type { ServiceRef } from "../../base/mod.ts";
import { certificateWishOf, isCertificate } from "../../plan/mod.ts";
import { type AgentContext, timeText } from "../context/agent_context.ts";
import type { ServiceState } from "../service/service_state.ts";
import { endMs, keyName, orderDueMs } from "./renewal.ts";

/** A Certificate node. Times are RFC 3339. */
export interface CertificateView {
  readonly ref: ServiceRef;
  readonly node: string;
  readonly names: readonly string[];
  /** Its ACME server; absent where the cluster's own authority issues it. */
  readonly acme?: string;
  /** `waiting` for its first certificate; its programs have one of the cluster's own authority meanwhile. */
  readonly state: "valid" | "waiting" | "expired";
  readonly until?: string;
  /** When the next one is asked for. */
  readonly next?: string;
  /** Why the last order has failed. */
  readonly why?: string;
}

export interface CertificateUseCases {
  list(
    filter: { readonly namespace?: string; readonly service?: string },
  ): Promise<CertificateView[]>;
  /** Returns the certificate (PEM) of the cluster's own authority for such nodes, which clients are to trust. */
  authority(): Promise<{ readonly certificate: string }>;
}

export async function viewCertificates(
  { clock, store }: AgentContext,
  { ref, graph }: ServiceState,
): Promise<CertificateView[]> {
  const nodes = [...graph?.spec.clout.vertexes.values() ?? []].filter(isCertificate);
  return await Promise.all(nodes.map(async (vertex): Promise<CertificateView> => {
    const wish = certificateWishOf(vertex);
    const known = (await store.upkeep.key(keyName(ref, wish)).newest())?.spec;
    const { isStandIn = known === undefined, attempts } = known?.served ?? {};
    const nowMs = clock.nowMs();
    return {
      ...{ ref, node: vertex.name, names: wish.names },
      ...(wish.acme && { acme: wish.acme.directory }),
      state: isStandIn ? "waiting" : endMs(known!) > nowMs ? "valid" : "expired",
      ...(!isStandIn && { until: timeText(endMs(known!)) }),
      ...(known && { next: timeText(Math.max(nowMs, orderDueMs(known, nowMs))) }),
      ...(attempts?.why && { why: attempts.why }),
    };
  }));
}

/** Returns what `why` says of the certificates of a service. */
export async function certificateNotes(
  context: AgentContext,
  state: ServiceState,
): Promise<string[]> {
  return (await viewCertificates(context, state)).map(({ node, state, until, why, next }) => {
    const how = state === "waiting"
      ? "is not issued yet: clients refuse the one that stands in for it"
      : `${state === "valid" ? "is valid until" : "has expired at"} ${until}`;
    return `Certificate "${node}" ${how}${why ? `. ${why}. It is tried again at ${next}` : ""}`;
  });
}
