/**
 * Requests reconcile passes for the local services that depend on other services' sites or fronts: for a front if a site has changed, and
 * for a service with `open_to: [connections]` if the fronts' hosts have changed. Reads nothing if this host runs no such service.
 */
import { formatServiceRef, formatSite, type ServiceRef, stableJson } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import type { ServedSite } from "../../../mesh/mod.ts";
import { isSitePort, servesSites } from "../../../plan/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import type { Signal } from "../../runtime/context/bus.ts";
import {
  afterMs,
  type Controller,
  type ControllerTrigger,
  onHeartbeat,
} from "../../runtime/controllers/controller.ts";
import { type FrontHosts, isOpenToConnections } from "../../services/state/open_ports.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { hostsOfFronts, readFronts, siteErrorsFileOf } from "./fronts.ts";
import type { SiteCache } from "./site_cache.ts";
import { hasUnsettledSites, trySettleSites } from "./site_claims.ts";

/** Gossip can lose a notification, so the watcher also runs every 15 heartbeats, which is 30 seconds. */
const beatsPerPoll = 15;
/** One host that does not open its firewall must not keep a front from serving the other sites. */
const newFrontMs = 60_000;
/** After a front has left a host, other hosts may report for this long that they admit the host, while they close their firewalls. */
const closingMs = 30_000;

export class SiteWatcher {
  /** The services that run a front on this host, by name. */
  readonly #fronts = new Map<string, ServiceRef>();
  /** The services that have a port on this host that is open to the fronts' hosts, by name. */
  readonly #opened = new Map<string, ServiceRef>();
  /** The sites that each local front service has loaded, by name. */
  readonly #loaded = new Map<string, readonly ServedSite[]>();
  /** The sites that a running pass is about to load into each local front service, by name. */
  readonly #loading = new Map<string, readonly ServedSite[]>();
  /** The sites, or their new settings or replicas, that each local front service should have loaded, by name. */
  readonly #pending = new Map<string, readonly ServedSite[]>();
  /** The names of the local front services that wait for their turn in a rolling update. */
  readonly #waiting = new Set<string>();
  /** The files in which each local front service lists its site errors. */
  readonly #errorFiles = new Map<string, readonly string[]>();
  /** The monotonic time of each local front service's first pass. */
  readonly #placedMs = new Map<string, number>();
  /** When a front last left this host while its other replicas kept running, as in a drain. */
  #leftMs = -Infinity;
  /** The result of the last `frontHosts`. */
  #known: { readonly hosts: string; readonly services: ReadonlySet<string> } | undefined;

  constructor(private readonly context: AgentContext, private readonly cache: SiteCache) {}

  /** Called at the start of each reconcile pass. Also takes the service's missing claims, as after the loss of the claims' document. */
  async track({ ref, graph, instances }: ServiceState): Promise<void> {
    const { bus, clock, host, membership, store } = this.context;
    const clout = graph?.spec.clout;
    const here = instances.filter((each) => each.host === host && each.want === "running")
      .map(({ vertex }) => clout?.vertexes.get(vertex));
    const record = (services: Map<string, ServiceRef>, isMember: boolean) =>
      isMember ? services.set(formatServiceRef(ref), ref) : services.delete(formatServiceRef(ref));
    const hasLeft = this.#fronts.has(formatServiceRef(ref)) && !here.some(servesSites);
    if (hasLeft && instances.some(({ want }) => want === "running")) {
      this.#leftMs = clock.monotonicMs();
    }
    record(this.#fronts, here.some(servesSites));
    if (here.some(servesSites)) {
      this.#placedMs.getOrInsert(formatServiceRef(ref), clock.monotonicMs());
      this.#errorFiles.set(formatServiceRef(ref), here.flatMap((it) => siteErrorsFileOf(it) ?? []));
    } else {
      for (
        const each of [
          this.#errorFiles,
          this.#loaded,
          this.#loading,
          this.#pending,
          this.#placedMs,
          this.#waiting,
        ]
      ) {
        each.delete(formatServiceRef(ref));
      }
    }
    record(this.#opened, here.some((each) => isSitePort(each) && isOpenToConnections(each)));
    if (here.length === 0 || !await hasUnsettledSites(store, ref, clout!)) return;
    if (!await trySettleSites(this.context, ref)) return;
    bus.publish({ kind: "observed", ref, host: "" });
    membership.hint({ ref, generation: graph!.generation });
  }

  hasFrontJustLeft(): boolean {
    return this.context.clock.monotonicMs() - this.#leftMs < closingMs;
  }

  isNewFront(ref: ServiceRef): boolean {
    return this.context.clock.monotonicMs() -
        (this.#placedMs.get(formatServiceRef(ref)) ?? -Infinity) < newFrontMs;
  }

  /** Records that a service's fronts on this host have loaded their configuration for these sites. */
  recordLoaded(front: ServiceRef, sites: readonly ServedSite[]): void {
    this.#loaded.set(formatServiceRef(front), sites);
  }

  /** Records the sites of a running pass, or with `undefined` that the pass has ended. */
  recordLoading(front: ServiceRef, sites: readonly ServedSite[] | undefined): void {
    if (sites) this.#loading.set(formatServiceRef(front), sites);
    else this.#loading.delete(formatServiceRef(front));
  }

  get loading(): readonly (readonly ServedSite[])[] {
    return [...this.#loading.values()];
  }

  /** Records the sites of a configuration that a service's running fronts have not loaded. */
  recordPending(front: ServiceRef, sites: readonly ServedSite[], waitsForTurn: boolean): void {
    const name = formatServiceRef(front);
    if (waitsForTurn) this.#waiting.add(name);
    else this.#waiting.delete(name);
    const keyOf = (site: ServedSite): string =>
      stableJson([
        formatSite(site),
        site.settings,
        site.to.map(({ address, port }) => [address, port]),
      ]);
    const loaded = new Set(sites.length > 0 ? this.#loaded.get(name)?.map(keyOf) : []);
    this.#pending.set(name, sites.filter((each) => !loaded.has(keyOf(each))));
  }

  get waitsForTurn(): boolean {
    return this.#waiting.size > 0;
  }

  get pending(): readonly ServedSite[] {
    return [...this.#pending.values()].flat();
  }

  /** The loaded sites of each front service on this host. */
  get loaded(): readonly (readonly ServedSite[])[] {
    return [...this.#loaded.values()];
  }

  /** Returns the error files of one local front service, or of all of them. */
  errorFiles(service?: string): readonly string[] {
    if (service === undefined) return [...this.#errorFiles.values()].flat();
    return this.#errorFiles.get(service) ?? [];
  }

  /** Returns the hosts to which a graph's site ports must be open. Reads nothing if no such port restricts its clients. */
  async frontHostsFor({ vertexes }: Clout): Promise<FrontHosts | undefined> {
    const isNeeded = vertexes.values().some((each) =>
      isSitePort(each) && isOpenToConnections(each)
    );
    return isNeeded ? await this.#frontHosts() : undefined;
  }

  controller(): Controller {
    const { bus, heartbeat, isolation, membership } = this.context;
    const onHosts = (enqueue: () => void) => (hosts?: readonly string[]) => {
      this.cache.invalidateHosts(hosts);
      enqueue();
    };
    const triggers: ControllerTrigger[] = [
      (enqueue) => bus.listen((signal) => this.#onSignal(signal) && enqueue()),
      (enqueue) => membership.onChange(onHosts(enqueue)),
      (enqueue) => membership.onMoved((host) => onHosts(enqueue)([host])),
      (enqueue) => isolation.onLifted(() => onHosts(enqueue)()),
      onHeartbeat(heartbeat, beatsPerPoll),
    ];
    return {
      name: "sites",
      action: "read the cluster's sites",
      triggers: triggers.map((trigger) => (enqueue) =>
        trigger(() => this.#fronts.size + this.#opened.size > 0 && enqueue())
      ),
      reconcile: async () => {
        if (this.#opened.size > 0) await this.#frontHosts();
        if (this.#fronts.size === 0) return;
        await this.cache.read();
        return afterMs(this.cache.dueInMs);
      },
    };
  }

  /** Returns whether the signal may affect the sites or the fronts' hosts. */
  #onSignal(signal: Signal): boolean {
    if (signal.kind === "sites") {
      for (const ref of this.#fronts.values()) this.context.bus.requestReconcile(ref, "sites");
      // The read that found the change may also have started flap damping.
      return true;
    }
    if (signal.kind !== "graph" && signal.kind !== "observed" && signal.kind !== "reported") {
      return false;
    }
    const isNewGraph = signal.kind === "graph" || signal.kind === "observed" && signal.host === "";
    return this.cache.invalidate(signal.ref) || isNewGraph ||
      (this.#known?.services.has(formatServiceRef(signal.ref)) ?? false);
  }

  async #frontHosts(): Promise<FrontHosts> {
    const { bus, membership, store } = this.context;
    const fronts = await readFronts({ store, presence: membership });
    const hosts = hostsOfFronts(fronts);
    const before = this.#known;
    const services = new Set(fronts.all.map(({ service }) => formatServiceRef(service.ref)));
    this.#known = { hosts: hosts.join(), services };
    if (before !== undefined && before.hosts !== this.#known.hosts) {
      for (const ref of this.#opened.values()) bus.requestReconcile(ref, "sites");
    }
    return { hosts, isComplete: fronts.isComplete };
  }
}
