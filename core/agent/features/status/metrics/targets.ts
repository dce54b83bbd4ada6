import * as z from "zod";
import { formatEndpoint } from "../../../../base/mod.ts";
import type { HostSpec } from "../../../../store/mod.ts";
import type { Kernel } from "../../../engine/mod.ts";
import { type Infer, texts } from "../../../runtime/api/schemas.ts";

export const metricsTargets = z.strictObject({
  targets: texts,
  labels: z.record(z.string(), z.string()),
}).meta({
  id: "MetricsTargets",
  description: "Prometheus scrape targets in the format of http_sd_config",
});
export type MetricsTargets = Infer<typeof metricsTargets>;

export type TargetKind = "services" | "agents";

/**
 * Prometheus service discovery: returns the addresses of all agents, or of all service ports that declare a metrics
 * path.
 */
export async function findTargets(
  { store, summaries }: Kernel,
  kind: TargetKind,
): Promise<MetricsTargets[]> {
  const hosts = new Map<string, HostSpec>();
  for (const id of await store.hosts()) {
    const spec = await store.host(id).read();
    if (spec) hosts.set(id, spec);
  }
  if (kind === "agents") {
    return [...hosts.values()].filter(({ api }) => api !== "").map(({ api, name }) => ({
      targets: [api],
      labels: { host: name },
    }));
  }
  const all = await summaries.all();
  return all.flatMap(({ metrics = [], view: { ref } }) =>
    metrics.flatMap(({ host, instance, name, node, number, path }) => {
      const at = hosts.get(host);
      if (at === undefined) return [];
      return [{
        targets: [formatEndpoint({ host: at.address, port: Number(number) })],
        labels: {
          __metrics_path__: path,
          namespace: ref.namespace,
          service: ref.service,
          node,
          instance,
          port: name,
          host: at.name,
        },
      }];
    })
  );
}
