/** The paths of all services on this host. A service is read again only after a change, so an idle host reads nothing. */
import { formatServiceRef, type ServiceRef } from "../../../base/mod.ts";
import { externalNodesIn } from "../../../plan/mod.ts";
import type { Endpoint } from "../../../ports/mod.ts";
import { currentSnapshot } from "../../services/items/current_snapshot.ts";
import { readLocalState } from "../../services/state/local_state.ts";
import type { ClientCheck, PathCheck } from "./path_check.ts";
import { type Ipv4Port, type LocalHost, ServicePaths, type UdpPort } from "./service_paths.ts";
import type { SitesContext } from "../sites/sites_context.ts";

type Paths = Pick<ServicePaths, "checks" | "ipv4Ports" | "reservations" | "udpPorts">;

export class LocalPaths {
  readonly #services = new Map<string, Paths>();
  readonly #changed = new Map<string, ServiceRef>();
  #hasListed = false;

  constructor(private readonly context: SitesContext, private readonly host: LocalHost) {}

  invalidate(ref: ServiceRef): void {
    this.#changed.set(formatServiceRef(ref), ref);
  }

  /** Like `invalidate`, but ignores the services that have no path on this host. */
  invalidateKnown(ref: ServiceRef): void {
    if (this.#services.has(formatServiceRef(ref))) this.invalidate(ref);
  }

  async refresh(): Promise<void> {
    if (!this.#hasListed) {
      (await this.context.own.ledger.services()).forEach((it) => this.invalidate(it));
    }
    this.#hasListed = true;
    for (const [name, ref] of [...this.#changed]) {
      this.#changed.delete(name);
      // If the state cannot be read, the known paths stay. The service's reconcile pass reports the error.
      const paths = await this.#read(ref).catch(() => "unreadable" as const);
      if (paths === "unreadable" || paths?.awaitsServer) this.invalidate(ref);
      if (paths === "unreadable") continue;
      const { checks = [], ipv4Ports = [], reservations = [], udpPorts = [] } = paths ?? {};
      if (checks.length + reservations.length + udpPorts.length > 0) {
        this.#services.set(name, { checks, ipv4Ports, reservations, udpPorts });
      } else this.#services.delete(name);
    }
  }

  /** Returns one check for each key. */
  checks(): PathCheck[] {
    const own = this.#services.values().flatMap(({ checks }) => checks);
    const routes = this.#routes().filter(({ host }) => host !== this.host.id);
    return [...new Map([...own, ...routes].map((each) => [each.key, each])).values()];
  }

  isRedirected(port: number): boolean {
    return this.#services.values().flatMap(({ checks }) => checks)
      .some((each) => each.kind === "port" && each.port === port && each.isRedirected);
  }

  ipv4Ports(): Ipv4Port[] {
    return [...this.#services.values()].flatMap(({ ipv4Ports }) => ipv4Ports);
  }

  reservations(): Endpoint[] {
    return [...this.#services.values()].flatMap(({ reservations }) => reservations);
  }

  udpPorts(): UdpPort[] {
    return [...this.#services.values()].flatMap(({ udpPorts }) => udpPorts);
  }

  /** A front is a client of each ready replica of its sites. */
  #routes(): ClientCheck[] {
    return this.context.siteWatcher.loaded.flat().flatMap(({ namespace, service, to }) =>
      to.filter(({ phase, port }) => phase === "ready" && port !== undefined).map((replica) => ({
        kind: "connection",
        key: `${namespace}/${service} site ${replica.host} ${replica.port}`,
        services: [{ namespace, service }],
        to: { host: replica.address, port: replica.port! },
        host: replica.host,
      }))
    );
  }

  async #read(ref: ServiceRef): Promise<ServicePaths | undefined> {
    const state = await readLocalState(this.context, ref);
    if (state.graph === undefined || !state.instances.some(({ host }) => host === this.host.id)) {
      return undefined;
    }
    const hasExternal = externalNodesIn(state.graph.spec.clout).size > 0;
    const snapshot = hasExternal ? await currentSnapshot(this.context, state) : undefined;
    return new ServicePaths(state, this.host, snapshot);
  }
}
