import { z } from "zod";
import { formatEndpoint } from "../../../../base/mod.ts";
import { type Infer, texts } from "../../../runtime/api/schemas.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import type { ServiceSummaries } from "../../../services/state/summaries.ts";

export const metricsTargets = z.strictObject({
  targets: texts,
  labels: z.record(z.string(), z.string()),
}).meta({
  id: "MetricsTargets",
  description: "Targets of Prometheus, as http_sd_config takes them",
});
export type MetricsTargets = Infer<typeof metricsTargets>;

export type TargetKind = "services" | "agents";

interface TargetsContext extends Pick<AgentContext, "store"> {
  readonly summaries: Pick<ServiceSummaries, "all">;
}

/**
 * Prometheus service discovery: returns the addresses of all agents, or of all service ports that declare a metrics
 * path.
 */
export async function findTargets(
  context: TargetsContext,
  kind: TargetKind,
): Promise<MetricsTargets[]> {
  const hosts = await hostsOf(context);
  return kind === "agents" ? agentsOn(hosts) : await servicesOn(context, hosts);
}

interface Host {
  readonly name: string;
  readonly address: string;
  readonly api: string;
}

async function hostsOf({ store }: TargetsContext): Promise<ReadonlyMap<string, Host>> {
  const hosts = new Map<string, Host>();
  for (const id of await store.hosts()) {
    const spec = await store.host(id).read();
    if (spec) hosts.set(id, spec);
  }
  return hosts;
}

function agentsOn(hosts: ReadonlyMap<string, Host>): MetricsTargets[] {
  return [...hosts.values()].filter(({ api }) => api !== "").map(({ api, name }) => ({
    targets: [api],
    labels: { host: name },
  }));
}

async function servicesOn(
  { summaries }: TargetsContext,
  hosts: ReadonlyMap<string, Host>,
): Promise<MetricsTargets[]> {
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
