import type { NamedCertificate, ServiceHostUsage } from "../../../plan/mod.ts";
import type { Files } from "../../../ports/mod.ts";
import { sha256 } from "../../../store/mod.ts";
import type { CrowdedNode } from "../status/crowded_nodes.ts";
import type { Dependencies } from "../status/dependencies.ts";
import type { ServiceStatus } from "../status/service_cause.ts";
import type { MetricsPort } from "./metrics_ports.ts";
import type { ServiceHealth } from "./service_health.ts";
import type { ServiceFacts } from "./views.ts";

/** A cached service summary, with the data that is needed to invalidate it. */
export interface CachedSummary {
  readonly stamp: string;
  /** The service's hosts that were down. */
  readonly away: string;
  /** The boot in each host's status. */
  readonly boots: Readonly<Record<string, string | undefined>>;
  /** The result of `concernedHosts`. */
  readonly concerned?: readonly string[];
  readonly summary: ServiceSummary;
}

/** Increment this when the summary format changes, because all agents that run from a checkout have the same version. */
const formatVersion = 10;

/**
 * Persists service summaries on the local disk, so that a restarted agent reads only the changed services. A file that
 * is missing, damaged, or from another version or cluster is treated as empty.
 */
export class SummaryCache {
  readonly #path: string;
  readonly #kind: string;

  constructor(
    private readonly files: Files,
    { own, version, cluster }: Readonly<Record<"own" | "version" | "cluster", string>>,
  ) {
    this.#path = `${own}/summaries.json`;
    this.#kind = `${formatVersion} ${version} ${cluster}`;
  }

  async read(): Promise<Map<string, CachedSummary>> {
    try {
      const text = await this.files.readText(this.#path);
      const end = text.indexOf("\n");
      const summaries = text.slice(end + 1);
      return new Map(text.slice(0, end) === this.#head(summaries) ? JSON.parse(summaries) : []);
    } catch {
      return new Map();
    }
  }

  async write(summaries: ReadonlyMap<string, CachedSummary>): Promise<void> {
    const text = JSON.stringify([...summaries]);
    const temporary = `${this.#path}.tmp`;
    try {
      await this.files.remove(temporary).catch(() => {}); // A killed agent may have left this file.
      await this.files.append(temporary, `${this.#head(text)}\n${text}`, { mode: 0o600 });
      await this.files.rename(temporary, this.#path);
    } catch {
      // The cache is optional, and a full disk needs the space for other files.
      await this.files.remove(temporary).catch(() => {});
    }
  }

  #head(summaries: string): string {
    return `${this.#kind} ${sha256(summaries)}`;
  }
}

/** The facts about a service that service lists and cluster totals need. */
export interface ServiceSummary extends Dependencies {
  readonly view: ServiceFacts;
  /** See `ownStatusOf`. */
  readonly own: ServiceStatus;
  readonly hosts: readonly ServiceHostUsage[];
  readonly standing: ServiceHealth;
  readonly metrics?: readonly MetricsPort[];
  readonly certificates?: readonly NamedCertificate[];
  readonly crowded?: readonly CrowdedNode[];
}
