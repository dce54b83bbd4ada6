/**
 * Caches the cluster's sites for the fronts on this host. The claims name the services that have sites, and a service is read again only
 * after a notification, after a host's liveness has changed, or if its change stamp differs.
 *
 * A service that cannot be read keeps its cached sites, and never delays the sites of other services.
 */
import {
  compareSites,
  formatServiceRef,
  formatSite,
  mapConcurrently,
  Mutex,
  parseSite,
  ProblemError,
  type ServiceRef,
  stableJson,
  toProblem,
  wildcardOf,
} from "../../../base/mod.ts";
import { FlapDamper, type ServedSite } from "../../../mesh/mod.ts";
import { type Instance, sitesIn } from "../../../plan/mod.ts";
import { isDamaged, sha256, type SiteHolderSpec } from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import type { ClusterSites } from "../../services/items/built_item.ts";
import { observedService } from "../../services/items/known_service.ts";
import { observedAttributes } from "../../services/items/observed_attributes.ts";
import {
  isDraining,
  readServiceState,
  servingPhaseOf,
} from "../../services/state/service_state.ts";
import { backendName, closedSite, servedSitesOf } from "./served_sites.ts";
import { liveGraphOf, readSiteHolders } from "./site_claims.ts";
import { isOpenToConnections } from "../../services/state/open_ports.ts";
import { statusDelayMs } from "../../services/state/local_state.ts";
import { frontAcknowledgement } from "../../services/items/draining_fronts.ts";

const readsMax = 16;

/** The minimum interval between comparisons of the change stamps, which find the changes whose notification was lost. */
const stampIntervalMs = 20_000;

/** The delay before a service is read again after an error. A damaged service is read again when its stamp changes. */
const retryMs = 2_000;

/**
 * After the agent starts, a service that cannot be read has no cached sites. A front then keeps its files for at most this long, because
 * the error may be temporary, and the files still list the service's replicas.
 */
const firstReadGraceMs = 10_000;

interface CachedService {
  readonly ref: ServiceRef;
  readonly damper: FlapDamper;
  /** The monotonic time from which the service must be read again. */
  dueMs: number;
  readMs?: number;
  stamp?: string;
  hosts: ReadonlySet<string>;
  /** Absent until the service has been read. */
  found?: ClusterSites;
  /** The error of the last read. */
  error?: ProblemError;
}

type Context = Pick<AgentContext, "bus" | "clock" | "host" | "logger" | "membership" | "store">;

export class SiteCache {
  readonly #services = new Map<string, CachedService>();
  readonly #mutex = new Mutex();
  #holders: readonly SiteHolderSpec[] | undefined;
  #stampedMs = -Infinity;
  #firstReadMs: number | undefined;
  /** The digest of the last result. */
  #digest: string | undefined;
  #draining: ReadonlySet<string> = new Set();
  /** Whether the last read has thrown, so that a front may be waiting for the sites. */
  #hasFailed = false;

  constructor(
    private readonly context: Context,
    private readonly addressesOf: (all: readonly Instance[]) => Promise<Map<string, string>>,
  ) {}

  /** Returns the current sites, and publishes the signal `sites` if they have changed. Throws if the sites are not known yet. */
  read(): Promise<ClusterSites> {
    return this.#mutex.run(async () => {
      const hasFailed = this.#hasFailed;
      this.#hasFailed = true;
      const holders = (await this.#readHolders()).filter(({ sites }) => sites !== undefined);
      await this.#refresh(holders);
      const claimed = new Set(holders.flatMap(({ sites }) => sites!));
      const parts = holders.map((each) => this.#claimedPartOf(each, claimed));
      // A proxy may refuse a file that lists a site twice.
      const unique = new Map(
        parts.flatMap(({ sites }) => sites).map((each) => [formatSite(each), each]),
      );
      const result = {
        sites: [...unique.values()].sort(compareSites),
        draining: parts.flatMap(({ draining }) => draining).sort(),
        closed: parts.find(({ closed }) => closed)?.closed,
        firewalled: parts.find(({ firewalled }) => firewalled)?.firewalled,
      };
      // The end of a drain needs no pass: an obsolete acknowledgement matches no later drain.
      const hasNewDrain = result.draining.some((each) => !this.#draining.has(each));
      this.#draining = new Set(result.draining);
      const [before, digest] = [this.#digest, sha256(stableJson({ ...result, draining: [] }))];
      this.#digest = digest;
      this.#hasFailed = false;
      if (hasFailed || before !== undefined && (before !== digest || hasNewDrain)) {
        this.context.bus.publish({ kind: "sites" });
      }
      return result;
    });
  }

  /** Marks a service as changed. The notifications of a service on many hosts are batched. Returns whether the service has sites. */
  invalidate(ref: ServiceRef): boolean {
    const cached = this.#services.get(formatServiceRef(ref));
    if (cached) {
      cached.dueMs = Math.min(
        cached.dueMs,
        (cached.readMs ?? -Infinity) + statusDelayMs(cached.hosts.size),
      );
    }
    return cached !== undefined;
  }

  /** Marks the services on the given hosts as changed, or all services. */
  invalidateHosts(hosts?: readonly string[]): void {
    for (const cached of this.#services.values()) {
      if (hosts?.some((host) => cached.hosts.has(host)) ?? true) cached.dueMs = -Infinity;
    }
  }

  /** The delay until flap damping or a retry needs another `read`, or `Infinity`. */
  get dueInMs(): number {
    const dueMs = this.#services.values().reduce(
      (min, each) => Math.min(min, each.dueMs),
      Infinity,
    );
    return Math.max(0, dueMs - this.context.clock.monotonicMs());
  }

  async #readHolders(): Promise<readonly SiteHolderSpec[]> {
    try {
      return this.#holders = await readSiteHolders(this.context.store);
    } catch (error) {
      if (!isDamaged(error) || this.#holders === undefined) throw error;
      return this.#holders;
    }
  }

  async #refresh(holders: readonly SiteHolderSpec[]): Promise<void> {
    const { clock, store } = this.context;
    const keys = new Set(holders.map(formatServiceRef));
    for (const key of this.#services.keys()) if (!keys.has(key)) this.#services.delete(key);
    for (const { namespace, service } of holders) {
      const ref = { namespace, service };
      if (this.#services.has(formatServiceRef(ref))) continue;
      const cached = { ref, damper: new FlapDamper(), dueMs: -Infinity, hosts: new Set<string>() };
      this.#services.set(formatServiceRef(ref), cached);
    }
    const all = [...this.#services.values()];
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#stampedMs >= stampIntervalMs) {
      // Take the stamps before reading, so that a concurrent write changes the next stamp.
      const stamps = await store.stamps(all.map(({ ref }) => ref));
      this.#stampedMs = nowMs;
      for (const [index, cached] of all.entries()) {
        if (stamps[index] === undefined || stamps[index] !== cached.stamp) cached.dueMs = -Infinity;
        cached.stamp = stamps[index];
      }
    }
    const due = all.filter(({ dueMs }) => dueMs <= nowMs);
    await mapConcurrently(due, readsMax, (cached) => this.#tryRead(cached));
    if (this.#digest !== undefined || nowMs - (this.#firstReadMs ??= nowMs) >= firstReadGraceMs) {
      return;
    }
    const unread = all.find(({ found, error }) => !found && !isDamaged(error));
    if (unread) throw unread.error;
  }

  async #tryRead(cached: CachedService): Promise<void> {
    const { clock, logger } = this.context;
    // A notification during the read makes the service due again.
    cached.dueMs = Infinity;
    cached.readMs = clock.monotonicMs();
    let afterMs: number | undefined;
    try {
      afterMs = await this.#read(cached);
      cached.error = undefined;
    } catch (error) {
      const problem = toProblem(error, "read the sites of a service");
      const { what, why } = problem;
      if (!cached.error) logger.log("warning", what, { ...cached.ref, why });
      cached.error = new ProblemError(problem);
      afterMs = isDamaged(error) ? undefined : retryMs;
    }
    cached.dueMs = Math.min(cached.dueMs, clock.monotonicMs() + (afterMs ?? Infinity));
  }

  /** Reads a service. Returns the delay until flap damping changes its replicas. */
  async #read(cached: CachedService): Promise<number | undefined> {
    const { clock, host, membership, store } = this.context;
    const { ref, damper } = cached;
    const state = await readServiceState(store, ref, membership, "newest");
    const { instances, observed } = state;
    const clout = await liveGraphOf(store, state);
    const addresses = await this.addressesOf(instances);
    const afterMs = damper.record(
      instances.filter((each) => !isDraining(state, each)),
      (each) => servingPhaseOf(state, each) === "ready",
      clock.monotonicMs(),
    );
    const attributes = observedAttributes(state);
    const service = clout && observedService({ clout, instances, addresses, attributes }, state);
    cached.hosts = new Set(instances.map((each) => each.host));
    const sites = service ? servedSitesOf(state, { ...service, steadiness: damper }, host) : [];
    cached.found = {
      sites,
      closed: service && closedSite(state, service, sites),
      firewalled: sitesIn(clout).find(({ ports }) =>
        isOpenToConnections(clout!.vertexes.get(ports[0]))
      )?.name,
      draining: [...observed.values()].flatMap(({ ending = [] }) =>
        ending.map((entry) => frontAcknowledgement(ref, entry))
      ),
    };
    return afterMs;
  }

  /** Returns the sites that a service has claimed. If the service has never been readable, its sites have no replicas. */
  #claimedPartOf(holder: SiteHolderSpec, allClaimed: ReadonlySet<string>): ClusterSites {
    const { ref, found } = this.#services.get(formatServiceRef(holder))!;
    const claimed = new Set(holder.sites);
    if (found) {
      // The claims and the graph are read at different times. Without a restricted site, a shorter path would serve its requests.
      const names = new Set(
        found.sites.filter((each) => claimed.has(formatSite(each))).map(({ name }) => name),
      );
      const isNeeded = (site: ServedSite): boolean =>
        site.settings !== undefined && !allClaimed.has(formatSite(site)) &&
        (names.has(site.name) || names.has(wildcardOf(site.name)));
      return {
        ...found,
        sites: found.sites.filter((each) => claimed.has(formatSite(each)) || isNeeded(each)),
      };
    }
    const sites = [...claimed].map(parseSite).flatMap((site): ServedSite[] =>
      "why" in site ? [] : [{ ...site, ...ref, backend: backendName(ref, ""), to: [] }]
    );
    return { sites, draining: [] };
  }
}
