import * as z from "zod";
import { mapConcurrently } from "../../../../base/mod.ts";
import { certificatesIn } from "../../../../plan/mod.ts";
import { type Infer, serviceRef, texts } from "../../../runtime/api/schemas.ts";
import { formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import {
  type MetricFamily,
  type MetricSample,
  servicesMax,
} from "../../../runtime/context/metric_family.ts";
import type { ServicesContext } from "../../../services/services_context.ts";
import { listSites } from "../../sites/cluster_sites.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { KeyListing } from "./key_listing.ts";
import {
  type CertificateNode,
  expiryMs,
  findPrevious,
  keyName,
  orderDueMs,
  siteCertificate,
} from "./renewal.ts";
import type { SitesContext } from "../../sites/sites_context.ts";

export const certificateView = z.strictObject({
  ref: serviceRef,
  node: z.string(),
  /** The host name, if the node has `for_sites` and therefore one certificate for each name. */
  site: z.string().optional(),
  names: texts,
  /** The ACME server. Absent if the cluster's CA issues the certificate. */
  acme: z.string().optional(),
  /** Set if the certificate comes from this secret, and is therefore not renewed. */
  secret: z.string().optional(),
  /** While `waiting`, programs use the `previous` certificate, or else one from the cluster's CA. */
  state: z.enum(["valid", "waiting", "expired"]),
  until: z.string().optional(),
  previous: z.strictObject({ names: texts, until: z.string() }).optional(),
  renewing: z.literal(true).optional(),
  /** The time of the next order. */
  next: z.string().optional(),
  why: z.string().optional(),
}).meta({
  id: "Certificate",
  description: "A TLS certificate that programs present to their clients",
});
export type CertificateView = Infer<typeof certificateView>;

export function certificateNodes({ ref, graph }: ServiceState): CertificateNode[] {
  return certificatesIn(graph?.spec.clout).map((each) => ({ ref, ...each }));
}

/** Replaces each node with `for_sites` by the certificates of the cluster's host names that have no own certificate. */
export async function expandSites(
  context: SitesContext,
  nodes: readonly CertificateNode[],
): Promise<CertificateNode[]> {
  const sites = nodes.some(({ wish }) => wish.forSites) ? await listSites(context) : [];
  const own = new Set(
    sites.filter(({ settings }) => settings?.certificate).map(({ name }) => name),
  );
  const names = [...new Set(sites.map(({ name }) => name)).difference(own)];
  return nodes.flatMap((each) =>
    each.wish.forSites ? names.map((name) => siteCertificate(each, name)) : each
  );
}

export async function viewCertificates(
  context: SitesContext,
  state: ServiceState,
): Promise<CertificateView[]> {
  return await viewEach(context, await expandSites(context, certificateNodes(state)));
}

const readsMax = 16;

export function viewEach(
  context: SitesContext,
  certificates: readonly CertificateNode[],
): Promise<CertificateView[]> {
  const listing = new KeyListing(context.store);
  return mapConcurrently(certificates, readsMax, (each) => viewCertificate(context, listing, each));
}

async function viewCertificate(
  { clock, store }: ServicesContext,
  listing: KeyListing,
  subject: CertificateNode,
): Promise<CertificateView> {
  const { ref, node, wish, site } = subject;
  const name = keyName(ref, wish);
  const known = site
    ? await listing.spec(name)
    : (await store.maintenance.key(name).newest())?.spec;
  const { isStandIn = known === undefined, isRenewalRequested, attempts } = known?.served ?? {};
  const nowMs = clock.nowMs();
  const previous = await findPrevious(listing, subject, known, nowMs);
  return {
    ...{ ref, node, ...(site && { site }), names: wish.names },
    ...(wish.acme && { acme: wish.acme.directory }),
    state: isStandIn ? "waiting" : expiryMs(known!) > nowMs ? "valid" : "expired",
    ...(!isStandIn && { until: formatRfc3339(expiryMs(known!)) }),
    ...(previous &&
      { previous: { names: previous.names, until: formatRfc3339(previous.endMs) } }),
    ...(isRenewalRequested && !attempts?.why && { renewing: true }),
    ...(known && { next: formatRfc3339(Math.max(nowMs, orderDueMs(known, nowMs))) }),
    ...(attempts?.why && { why: attempts.why }),
  };
}

/** `why` describes at most this many certificates of sites. */
const siteNotesMax = 10;

/** Returns the lines that `why` prints about a service's certificates. The valid certificates of sites are only counted. */
export async function certificateNotes(
  context: SitesContext,
  state: ServiceState,
  ofOwnSites: readonly CertificateView[],
): Promise<string[]> {
  const views = await viewCertificates(context, state);
  const sites = views.filter(({ site }) => site);
  const troubled = [...sites, ...ofOwnSites].filter(({ state, why, secret }) =>
    state !== "valid" || why || secret
  );
  const described = [...views.filter(({ site }) => !site), ...troubled.slice(0, siteNotesMax)];
  const lines = described.map((view) => {
    const { node, site = node, state, until, previous, why, next } = view;
    const status = previous
      ? `is not issued yet: the previous one, for ${previous.names.join(", ")}, is in use and ` +
        `valid until ${previous.until}`
      : state === "waiting"
      ? "is not issued yet: clients will reject the temporary certificate"
      : `${state === "valid" ? "is valid until" : "expired at"} ${until}`;
    return `Certificate "${site}" ${status}${why ? `. ${why}` : ""}${
      why && next ? `. The order is retried at ${next}` : ""
    }`;
  });
  if (sites.length === 0) return lines;
  const validCount = sites.filter(({ state }) => state === "valid").length;
  return [...lines, `Certificates of sites: ${validCount} of ${sites.length} valid`];
}

/** Returns the earliest expiry of the certificates in use, and with `perService` the earliest expiry of each node. */
export async function certificateMetrics(
  context: SitesContext,
  perService: boolean,
): Promise<MetricFamily[]> {
  const nodes = (await context.summaries.all()).flatMap(({ view: { ref }, certificates = [] }) =>
    certificates.map((each) => ({ ref, ...each }))
  );
  const views = await viewEach(context, await expandSites(context, nodes));
  const samples = views.flatMap(({ ref, node, until, previous }): MetricSample[] => {
    const end = previous?.until ?? until;
    return end === undefined ? [] : [{ labels: { ...ref, node }, value: Date.parse(end) / 1_000 }];
  }).sort((a, b) => a.value - b.value);
  const byNode = Map.groupBy(samples, ({ labels }) => JSON.stringify(labels));
  const common = { kind: "gauge", unit: "seconds" } as const;
  const earliest: MetricFamily = {
    ...common,
    name: "khutulun_cluster_certificate_expiry_timestamp_seconds",
    help: "Unix time at which the first certificate of a service expires",
    samples: samples.slice(0, 1).map(({ value }) => ({ value })),
  };
  const each: MetricFamily = {
    ...common,
    name: "khutulun_service_certificate_expiry_timestamp_seconds",
    help: "Unix time at which the certificate of a Certificate node expires",
    samples: [...byNode.values()].slice(0, servicesMax).map(([first]) => first),
  };
  return perService ? [earliest, each] : [earliest];
}
