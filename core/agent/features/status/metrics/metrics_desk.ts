/** Prometheus metrics: local metrics, cluster metrics from the overview, and the metrics of other features. */
import { toProblem } from "../../../../base/mod.ts";
import type { Gauges } from "../../../../ports/mod.ts";
import type { StatusSource } from "../../../engine/feature.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import type { MetricFamily } from "../../../runtime/context/metric_family.ts";
import { type Board, clusterMetrics, serviceMetrics } from "./cluster_metrics.ts";
import { ownMetrics } from "./own_metrics.ts";

/** Prometheus times out after 10 s by default, so omit slow cluster metrics instead of failing the whole scrape. */
const clusterMsMax = 5_000;

export interface MetricsOptions {
  /** Whether to include per-service metrics. */
  readonly services?: boolean;
}

interface Parts {
  readonly gauges?: Gauges;
  readonly board: () => Promise<Board>;
  readonly sources: readonly StatusSource[];
}

/** Collects this agent's metrics for a scrape. */
export class MetricsDesk {
  readonly #context: AgentContext;
  readonly #parts: Parts;

  constructor(context: AgentContext, parts: Parts) {
    this.#context = context;
    this.#parts = parts;
  }

  async metrics({ services = false }: MetricsOptions): Promise<MetricFamily[]> {
    const { heartbeat: { load }, host, isolation, options: { version }, tallies } = this.#context;
    const { gauges, sources } = this.#parts;
    const [board, ...others] = await Promise.all([
      this.#fromState(this.#parts.board),
      ...sources.flatMap(({ metrics }) =>
        metrics ? [this.#fromState(() => metrics(services))] : []
      ),
    ]);
    const isIsolated = isolation.problem !== undefined;
    return [
      ...ownMetrics({ version, isIsolated, tallies, load, gauges }),
      ...(board ? clusterMetrics(board, host) : []),
      ...(board && services ? serviceMetrics(board) : []),
      ...others.flatMap((families) => families ?? []),
    ];
  }

  /** Reads from shared storage. Returns `undefined` if the read fails or times out. */
  async #fromState<T>(read: () => Promise<T>): Promise<T | undefined> {
    const { clock, isolation, logger } = this.#context;
    const told = new AbortController();
    const found = isolation.guard(read).catch((error) => {
      const { what, why } = toProblem(error, "read the services for metrics");
      if (!isolation.problem) logger.log("warning", what, { why });
      return undefined;
    });
    try {
      return await Promise.race([
        found,
        clock.sleep(clusterMsMax, told.signal).then(() => undefined, () => undefined),
      ]);
    } finally {
      told.abort();
    }
  }
}
