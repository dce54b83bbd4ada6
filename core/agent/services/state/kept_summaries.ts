import type { NamedCertificate, ServiceHostUsage } from "../../../plan/mod.ts";
import type { Files } from "../../../ports/mod.ts";
import { sha256 } from "../../../store/mod.ts";
import type { MetricsPort } from "./metrics_ports.ts";
import type { Standing } from "./standing.ts";
import type { ServiceView } from "./views.ts";

/** The summary of a service, and what it was made of. */
export interface KnownSummary {
  readonly stamp: string;
  /** The hosts of its instances that were away. */
  readonly away: string;
  /** The hosts that may have had something to do for it; nothing where that may be any: see `concernedHosts`. */
  readonly concerned?: readonly string[];
  readonly summary: ServiceSummary;
}

/** To be raised when summaries get other facts: two builds may have the same version. */
const form = 3;

/**
 * Summaries of services on the host's own disk, so that after a restart of the agent only what has changed since is read. All of it may be
 * lost: what is missing, damaged, or of another version or cluster counts as nothing.
 */
export class KeptSummaries {
  readonly #files: Files;
  readonly #path: string;
  readonly #kind: string;

  /** `version` is the product's: another one may make other summaries of the same documents. */
  constructor(
    files: Files,
    { own, version, cluster }: {
      readonly own: string;
      readonly version: string;
      readonly cluster: string;
    },
  ) {
    this.#files = files;
    this.#path = `${own}/summaries.json`;
    this.#kind = `${form} ${version} ${cluster}`;
  }

  /** Returns the summaries by service. */
  async read(): Promise<Map<string, KnownSummary>> {
    try {
      const text = await this.#files.readText(this.#path);
      const end = text.indexOf("\n");
      const summaries = text.slice(end + 1);
      return new Map(text.slice(0, end) === this.#head(summaries) ? JSON.parse(summaries) : []);
    } catch {
      return new Map();
    }
  }

  async write(summaries: ReadonlyMap<string, KnownSummary>): Promise<void> {
    const text = JSON.stringify([...summaries]);
    const temporary = `${this.#path}.tmp`;
    try {
      await this.#files.remove(temporary).catch(() => {}); // an agent that was killed may have left it
      await this.#files.append(temporary, `${this.#head(text)}\n${text}`, { mode: 0o600 });
      await this.#files.rename(temporary, this.#path);
    } catch {
      // The summaries can be read again. On a full disk, their space is needed for other files.
      await this.#files.remove(temporary).catch(() => {});
    }
  }

  #head(summaries: string): string {
    return `${this.#kind} ${sha256(summaries)}`;
  }
}

/** The facts about a service that lists and sums over all services need. */
export interface ServiceSummary {
  readonly view: ServiceView;
  readonly hosts: readonly ServiceHostUsage[];
  readonly standing: Standing;
  /** Absent where it has none. */
  readonly metrics?: readonly MetricsPort[];
  readonly certificates?: readonly NamedCertificate[];
}
