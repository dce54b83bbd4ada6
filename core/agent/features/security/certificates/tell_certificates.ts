import type { ServiceRef } from "../../../../base/mod.ts";
import { certificatesIn } from "../../../../plan/mod.ts";
import { type AgentContext, timeText } from "../../../runtime/context/agent_context.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { type CertificateNode, findPrevious } from "./previous_certificate.ts";
import { endMs, keyName, orderDueMs } from "./renewal.ts";

/** A Certificate node. Times are RFC 3339. */
export interface CertificateView {
  readonly ref: ServiceRef;
  readonly node: string;
  readonly names: readonly string[];
  /** Its ACME server; absent where the cluster's own authority issues it. */
  readonly acme?: string;
  /** `waiting` for its first certificate; its programs have the `previous` one meanwhile, or else one from the cluster's own CA. */
  readonly state: "valid" | "waiting" | "expired";
  readonly until?: string;
  /** The earlier certificate that programs use until this one is issued. */
  readonly previous?: { readonly names: readonly string[]; readonly until: string };
  /** A requested renewal has neither succeeded nor failed yet. */
  readonly renewing?: true;
  /** When the next one is asked for. */
  readonly next?: string;
  /** Why the last order has failed. */
  readonly why?: string;
}

export interface CertificateUseCases {
  list(
    filter: { readonly namespace?: string; readonly service?: string },
  ): Promise<CertificateView[]>;
  /** Requests the renewal of one certificate of a service, or of all. Returns these certificates without waiting. */
  renew(ref: ServiceRef, options: { readonly node?: string }): Promise<CertificateView[]>;
  /** Returns the certificate (PEM) of the cluster's own authority for such nodes, which clients are to trust. */
  authority(): Promise<{ readonly certificate: string }>;
}

export function certificateNodes({ ref, graph }: ServiceState): CertificateNode[] {
  return certificatesIn(graph?.spec.clout).map((each) => ({ ref, ...each }));
}

export function viewCertificates(
  context: AgentContext,
  state: ServiceState,
): Promise<CertificateView[]> {
  return Promise.all(certificateNodes(state).map((each) => viewCertificate(context, each)));
}

export async function viewCertificate(
  { clock, store }: AgentContext,
  subject: CertificateNode,
): Promise<CertificateView> {
  const { ref, node, wish } = subject;
  const known = (await store.maintenance.key(keyName(ref, wish)).newest())?.spec;
  const { isStandIn = known === undefined, isRenewalRequested, attempts } = known?.served ?? {};
  const nowMs = clock.nowMs();
  const previous = await findPrevious(store, subject, known, nowMs);
  return {
    ...{ ref, node, names: wish.names },
    ...(wish.acme && { acme: wish.acme.directory }),
    state: isStandIn ? "waiting" : endMs(known!) > nowMs ? "valid" : "expired",
    ...(!isStandIn && { until: timeText(endMs(known!)) }),
    ...(previous && { previous: { names: previous.names, until: timeText(previous.endMs) } }),
    ...(isRenewalRequested && !attempts?.why && { renewing: true }),
    ...(known && { next: timeText(Math.max(nowMs, orderDueMs(known, nowMs))) }),
    ...(attempts?.why && { why: attempts.why }),
  };
}

/** Returns what `why` says of the certificates of a service. */
export async function certificateNotes(
  context: AgentContext,
  state: ServiceState,
): Promise<string[]> {
  return (await viewCertificates(context, state)).map((view) => {
    const { node, state, until, previous, why, next } = view;
    const how = previous
      ? `is not issued yet: the previous one, for ${previous.names.join(", ")}, is in use and ` +
        `valid until ${previous.until}`
      : state === "waiting"
      ? "is not issued yet: clients refuse the one that stands in for it"
      : `${state === "valid" ? "is valid until" : "has expired at"} ${until}`;
    return `Certificate "${node}" ${how}${why ? `. ${why}. It is tried again at ${next}` : ""}`;
  });
}
