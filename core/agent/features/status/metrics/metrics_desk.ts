import { toProblem } from "../../../../base/mod.ts";
import type { Gauges } from "../../../../ports/mod.ts";
import type { FencingContext } from "../../../runtime/fencing/fencing_context.ts";
import type { Isolation } from "../../../runtime/fencing/isolation.ts";
import { type BackupAge, backupMetrics } from "../../data/backups/backup_metrics.ts";
import { type Board, clusterMetrics, serviceMetrics } from "./cluster_metrics.ts";
import type { MetricFamily } from "../../../runtime/context/metric_family.ts";
import { ownMetrics } from "./own_metrics.ts";

/** Whoever asks gives up after ten seconds by default, and would know nothing: the rest is told without what takes longer. */
const clusterMsMax = 5_000;

export interface MetricsOptions {
  /** With values for each service. */
  readonly services?: boolean;
}

interface Parts {
  readonly isolation: Isolation;
  readonly gauges?: Gauges;
  readonly board: () => Promise<Board>;
  readonly backupAges: () => Promise<readonly BackupAge[]>;
  readonly certificates: (perService: boolean) => Promise<MetricFamily[]>;
}

/** Tells the metrics of this agent when it is asked for them. */
export class MetricsDesk {
  readonly #context: FencingContext;
  readonly #parts: Parts;

  constructor(context: FencingContext, parts: Parts) {
    this.#context = context;
    this.#parts = parts;
  }

  async metrics({ services = false }: MetricsOptions): Promise<MetricFamily[]> {
    const { heartbeat: { load }, host, options: { version }, tallies } = this.#context;
    const { gauges, isolation } = this.#parts;
    const [board, backupAges, certificates = []] = await Promise.all([
      this.#fromState(this.#parts.board),
      this.#fromState(this.#parts.backupAges),
      this.#fromState(() => this.#parts.certificates(services)),
    ]);
    const isIsolated = isolation.problem !== undefined;
    return [
      ...ownMetrics({ version, isIsolated, tallies, load, gauges }),
      ...(board ? clusterMetrics(board, host) : []),
      ...(board && services ? serviceMetrics(board) : []),
      ...(backupAges ? backupMetrics(backupAges, services) : []),
      ...certificates,
    ];
  }

  /** Reads from shared storage. Returns `undefined` if the read fails or times out. */
  async #fromState<T>(read: () => Promise<T>): Promise<T | undefined> {
    const { clock, logger } = this.#context;
    const { isolation } = this.#parts;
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
