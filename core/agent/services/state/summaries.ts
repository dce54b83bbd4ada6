import { formatServiceRef, mapConcurrently, type ServiceRef } from "../../../base/mod.ts";
import { certificatesIn, usageByHost } from "../../../plan/mod.ts";
import { isSettled, type Store } from "../../../store/mod.ts";
import type { Controller } from "../../runtime/controllers/controller.ts";
import { crowdedNodesOf } from "../status/crowded_nodes.ts";
import { dependenciesOf } from "../status/dependencies.ts";
import { ownStatusOf } from "../status/own_status.ts";
import { isEarlierBoot } from "./current_status.ts";
import type { CachedSummary, ServiceSummary, SummaryCache } from "./summary_cache.ts";
import { describeService } from "./make_views.ts";
import { metricsPorts } from "./metrics_ports.ts";
import {
  awayAmong,
  isRemoved,
  type Presence,
  readServiceStates,
  type ServiceState,
} from "./service_state.ts";
import { serviceHealthOf } from "./service_health.ts";

/** The limit on concurrent service reads. It is much higher than the reconcile concurrency, so that the first service list after a restart is fast. */
const readsMax = 128;

/** Delays the first full read, so that the first reconcile passes go first. */
const prepareAfterMs = 60_000;

/** Refreshes the cache, so that the agent's next start finds most summaries current. */
const prepareEveryMs = 3_600_000;

/** The fraction of new summaries at which writing the cache to disk saves more reads than it costs. */
const unsavedFractionMax = 0.1;

/** Caches a summary of each service. A service is read again only if the stamps of its two directories have changed. */
export class ServiceSummaries {
  #summaries: Promise<Map<string, CachedSummary>> | undefined;
  /** The number of summaries that have changed since the cache was last written to disk. */
  #unsavedCount = 0;

  constructor(
    private readonly store: Store,
    private readonly presence: Presence,
    private readonly cache: Pick<SummaryCache, "read" | "write">,
  ) {
  }

  /** Returns the summaries of the services in one namespace or in all namespaces, sorted by name. */
  async all(namespace?: string): Promise<ServiceSummary[]> {
    const known = await (this.#summaries ??= this.cache.read());
    const refs = await this.store.services(namespace);
    if (namespace === undefined) {
      const keys = new Set(refs.map(formatServiceRef));
      for (const key of known.keys()) if (!keys.has(key)) known.delete(key);
    }
    const found = await this.of(refs);
    await this.#persist(known);
    return found;
  }

  /** Returns the summaries of the given services that exist. */
  async of(refs: readonly ServiceRef[]): Promise<ServiceSummary[]> {
    const known = await (this.#summaries ??= this.cache.read());
    // Take the stamps before reading the documents, so that a concurrent write invalidates the summary.
    const stamps = await this.store.stamps(refs);
    const found = refs.map((ref, index) => {
      const before = known.get(formatServiceRef(ref));
      const summary = this.#isSame(before, stamps[index]) ? before?.summary : undefined;
      return { ref, stamp: stamps[index], summary };
    });
    const changed = found.filter(({ summary }) => summary === undefined);
    // Summarise each service immediately, because all graphs together may not fit into memory.
    const read = await mapConcurrently(changed, readsMax, async ({ ref, stamp }) => {
      const [state] = await readServiceStates(this.store, [ref], this.presence);
      return state && this.#summarize(known, state, stamp);
    });
    const fresh = read.values();
    return found.flatMap(({ summary }) => summary ?? fresh.next().value ?? []);
  }

  /** Returns the graph generations of the services that, according to the cache, certainly do not involve a host. */
  async unrelatedTo(host: string): Promise<Map<string, number>> {
    const known = await (this.#summaries ??= this.cache.read());
    const refs = (await this.store.services()).filter((ref) => known.has(formatServiceRef(ref)));
    const stamps = await this.store.stamps(refs);
    const found = new Map<string, number>();
    for (const [index, key] of refs.map(formatServiceRef).entries()) {
      const cached = known.get(key); // A concurrent `all()` may have evicted the entry.
      if (!cached?.concerned || cached.stamp !== stamps[index] || !isSettled(cached.stamp)) {
        continue;
      }
      if (!cached.concerned.includes(host)) found.set(key, cached.summary.view.generation);
    }
    return found;
  }

  /** Keeps the cache warm, so that lists and the agent's next start read only the services that have changed. */
  controller(): Controller {
    return {
      name: "summaries",
      action: "read the services",
      initialDelay: { ms: prepareAfterMs },
      interval: { ms: prepareEveryMs },
      isDetached: true,
      // Each later call of `all()` reports the same error to its caller.
      reconcile: () => this.all().then(() => {}, () => {}),
    };
  }

  #isSame(before: CachedSummary | undefined, stamp: string | undefined): boolean {
    return before !== undefined && before.stamp === stamp &&
      Object.entries(before.boots).every(([host, boot]) =>
        !isEarlierBoot(boot, this.presence.boot?.(host))
      ) &&
      before.away === awayAmong(before.summary.hosts.map(({ host }) => host), this.presence).join();
  }

  #summarize(
    known: Map<string, CachedSummary>,
    state: ServiceState,
    stamp: string | undefined,
  ): ServiceSummary {
    const summary = summaryOf(state);
    const key = formatServiceRef(state.ref);
    const statuses = [...state.observed];
    const isRebooting = statuses.some(([, { items }]) =>
      items.some((each) => each.phaseBeforeBoot)
    );
    if (stamp === undefined || isRebooting) known.delete(key);
    else {
      const away = summary.hosts.map(({ host }) => host).filter((host) => state.away.has(host));
      const concerned = concernedHosts(state);
      const boots = Object.fromEntries(statuses.map(([host, { boot }]) => [host, boot]));
      known.set(key, { stamp, away: away.join(), boots, ...(concerned && { concerned }), summary });
      this.#unsavedCount++;
    }
    return summary;
  }

  async #persist(known: ReadonlyMap<string, CachedSummary>): Promise<void> {
    if (this.#unsavedCount === 0 || this.#unsavedCount < known.size * unsavedFractionMax) return;
    this.#unsavedCount = 0;
    await this.cache.write(known);
  }
}

export function summaryOf(state: ServiceState): ServiceSummary {
  const { graph, instances } = state;
  const hosts = usageByHost(graph?.spec.clout, instances, (each) => isRemoved(state, each));
  const metrics = metricsPorts(state);
  const certificates = certificatesIn(graph?.spec.clout);
  const crowded = crowdedNodesOf(state);
  return {
    view: describeService(state),
    own: ownStatusOf(state),
    hosts,
    standing: serviceHealthOf(state),
    ...(metrics.length > 0 && { metrics }),
    ...(certificates.length > 0 && { certificates }),
    ...(crowded.length > 0 && { crowded }),
    ...dependenciesOf(state),
  };
}

/**
 * Returns the hosts that may have work for a service: hosts with instances, move targets, and hosts that report
 * leftovers. Returns `undefined` if any host may have work, because the service has no graph or is being deleted.
 */
export function concernedHosts(
  { asked, graph, instances, observed }: Pick<
    ServiceState,
    "asked" | "graph" | "instances" | "observed"
  >,
): readonly string[] | undefined {
  const isWanted = instances.some(({ want }) => want !== "absent");
  if (!isWanted || graph === undefined || asked === undefined || asked.spec.deleting) {
    return undefined;
  }
  const hosts = new Set(instances.flatMap(({ host, moves }) => moves ? [host, moves.to] : [host]));
  for (const [host, { items, removed, holds = [] }] of observed) {
    if (items.length > 0 || removed.length > 0 || holds.length > 0) hosts.add(host);
  }
  return [...hosts];
}
