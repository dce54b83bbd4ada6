import { mapConcurrently } from "../../../../base/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import {
  type MetricFamily,
  type MetricSample,
  servicesMax,
} from "../../../runtime/context/metric_family.ts";
import type { ServiceSummaries } from "../../../services/state/summaries.ts";
import { viewCertificate } from "./tell_certificates.ts";

const readsMax = 16;

/** Returns the earliest expiry of the certificates in use, and with `perService` the expiry of each. */
export async function certificateMetrics(
  context: AgentContext & { readonly summaries: Pick<ServiceSummaries, "all"> },
  perService: boolean,
): Promise<MetricFamily[]> {
  const nodes = (await context.summaries.all()).flatMap(({ view: { ref }, certificates = [] }) =>
    certificates.map((each) => ({ ref, ...each }))
  );
  const views = await mapConcurrently(nodes, readsMax, (each) => viewCertificate(context, each));
  const samples = views.flatMap(({ ref, node, until, previous }): MetricSample[] => {
    const end = previous?.until ?? until;
    return end === undefined ? [] : [{ labels: { ...ref, node }, value: Date.parse(end) / 1_000 }];
  }).sort((a, b) => a.value - b.value);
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
    samples: samples.slice(0, servicesMax),
  };
  return perService ? [earliest, each] : [earliest];
}
