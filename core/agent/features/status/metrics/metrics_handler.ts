/** Prometheus metrics: local metrics, cluster metrics from the overview, and the metrics of other features. */
import { toProblem, waitAtMost } from "../../../../base/mod.ts";
import type { StatusSource } from "../../../engine/feature.ts";
import type { Kernel } from "../../../engine/mod.ts";
import type { MetricFamily } from "../../../runtime/context/metric_family.ts";
import { clusterMetrics, type MetricsOverview, serviceMetrics } from "./cluster_metrics.ts";
import { localMetrics } from "./local_metrics.ts";

/** Prometheus times out after 10 s by default, so omit slow cluster metrics instead of failing the whole scrape. */
const storageTimeoutMs = 5_000;

export interface MetricsOptions {
  /** Whether to include per-service metrics. */
  readonly services?: boolean;
  /** Limits the metrics to the services of these namespaces. The agent's own metrics are then omitted. */
  readonly namespaces?: readonly string[];
}

/** Collects this agent's metrics for a scrape. */
export class MetricsHandler {
  constructor(
    private readonly context: Kernel,
    private readonly readOverview: (namespaces?: readonly string[]) => Promise<MetricsOverview>,
    private readonly sources: readonly StatusSource[],
  ) {}

  async metrics({ services = false, namespaces }: MetricsOptions): Promise<MetricFamily[]> {
    const { heartbeat: { load }, host, isolation, options: { version }, counters } = this.context;
    const { gauges } = this.context.ports;
    const [overview, ...others] = await Promise.all([
      this.#readShared(() => this.readOverview(namespaces)),
      ...this.sources.flatMap(({ metrics }) =>
        metrics ? [this.#readShared(() => metrics(services))] : []
      ),
    ]);
    const isIsolated = isolation.problem !== undefined;
    return [
      ...(namespaces ? [] : localMetrics({ version, isIsolated, counters, load, gauges })),
      ...(overview ? clusterMetrics(overview, host) : []),
      ...(overview && services ? serviceMetrics(overview) : []),
      ...inNamespaces(others.flatMap((families) => families ?? []), namespaces),
    ];
  }

  /** Reads from shared storage. Returns `undefined` if the read fails or times out. */
  async #readShared<T>(read: () => Promise<T>): Promise<T | undefined> {
    const { clock, isolation, logger } = this.context;
    let result: T | undefined;
    const work = isolation.guard(read).then((value) => result = value, (error) => {
      const { what, why } = toProblem(error, "read the services for metrics");
      if (!isolation.problem) logger.log("warning", what, { why });
    });
    return await waitAtMost(clock, storageTimeoutMs, work) ? result : undefined;
  }
}

/** Keeps the samples whose label `namespace` is one of `namespaces`. Totals over all namespaces are dropped. */
function inNamespaces(
  families: MetricFamily[],
  namespaces: readonly string[] | undefined,
): MetricFamily[] {
  if (namespaces === undefined) return families;
  return families.map((family) => ({
    ...family,
    samples: family.samples.filter(({ labels }) => namespaces.includes(labels?.namespace ?? "")),
  })).filter(({ samples }) => samples.length > 0);
}
