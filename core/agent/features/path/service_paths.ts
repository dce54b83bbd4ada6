/** Derives the paths that a service needs on this host from the service's state. */
import { formatServiceRef, type ServiceRef } from "../../../base/mod.ts";
import { type Clout, type Edge, hasType, type Vertex } from "../../../clout/mod.ts";
import {
  exposesReplicas,
  externalTargets,
  portOfRelationship,
  type Replica,
} from "../../../mesh/mod.ts";
import {
  type Instance,
  isChallengePort,
  isSitePort,
  outermost,
  partsOfInstanceId,
  scheduleOf,
  subnetClaim,
} from "../../../plan/mod.ts";
import { isBridged, managesItsNetwork } from "../../../plugin/mod.ts";
import type { Endpoint } from "../../../ports/mod.ts";
import type { ServiceSnapshot } from "../../services/items/built_item.ts";
import { hasSubnet, membersOf, partsOf } from "../../services/items/network_members.ts";
import { knownCallers, reservesType } from "../../services/state/open_ports.ts";
import {
  observedHere,
  type ServiceState,
  servingPhaseOf,
} from "../../services/state/service_state.ts";
import { instanceKey, type Link, wire, type Wiring } from "../../services/state/wiring.ts";
import { isIpv6, lacksIpv6, portsAtHostAddress } from "../../services/path/ipv6_ports.ts";
import type { ClientCheck, PathCheck, PortCheck } from "./path_check.ts";

export interface LocalHost {
  readonly id: string;
  /** Root's podman runs the containers, so the kernel redirects their ports, and the agent can enter their namespaces. */
  readonly isRoot: boolean;
}

/** A UDP port that the kernel redirects to a container. `run` changes when the container restarts. */
export interface UdpPort {
  readonly port: number;
  readonly run: unknown;
}

/** A container's TCP port that has no redirection for the host's IPv6 address, at which its clients connect. */
export interface Ipv4Port {
  readonly port: number;
  readonly ref: ServiceRef;
}

const connectionType = "org.khutulun:1.0::Connection";
/** No program is expected on this port. A reset proves the path too. */
const discardPort = 9;
const dnsPort = 53;
/** Each host probes this many of a network's other hosts, so that the cost does not grow with the network. */
const networkHostsMax = 2;

export class ServicePaths {
  readonly checks: PathCheck[] = [];
  readonly udpPorts: UdpPort[] = [];
  readonly ipv4Ports: Ipv4Port[] = [];
  /** The TCP ports that podman reserves with a listening socket, and that the kernel redirects to a container. */
  readonly reservations: Endpoint[] = [];
  /** A server is not ready yet. No local event reports the change, so the state must be read again. */
  awaitsServer = false;
  readonly #clout: Clout;
  readonly #wiring: Wiring;

  /** @param external Needed only if the service connects to other services. */
  constructor(
    private readonly state: ServiceState,
    private readonly host: LocalHost,
    private readonly external: Pick<ServiceSnapshot, "elsewhere" | "remote"> = {},
  ) {
    this.#clout = state.graph!.spec.clout;
    this.#wiring = wire(this.#clout, state.instances);
    const local = state.instances.filter((each) => each.host === host.id && this.#isServing(each));
    for (const instance of local) {
      for (const port of this.#portsOf(instance)) this.#addPort(instance, port);
      this.#addConnections(instance);
      if (host.isRoot && hasSubnet(instance)) this.#addNetwork(instance);
    }
  }

  #addPort(program: Instance, instance: Instance): void {
    const { address, callers, port } = observedHere(this.state, instance)?.attributes ?? {};
    const vertex = this.#vertexOf(instance);
    if (typeof port !== "number" || vertex === undefined) return;
    const isRedirected = this.host.isRoot && isBridged(this.#vertexOf(program));
    if (!hasTcpClaim(instance, port)) {
      if (isRedirected) this.udpPorts.push({ port, run: this.#pidOf(program) });
      return;
    }
    if (isRedirected && typeof address === "string") {
      this.reservations.push({ host: address, port });
    }
    if (address !== this.state.addressOf?.(this.host.id)) return;
    if (isChallengePort(this.#clout, port)) return;
    const owner = this.#vertexOf(program)!;
    if (isRedirected && isIpv6(String(address)) && lacksIpv6(this.#clout, owner)) {
      const isNeeded = portsAtHostAddress(this.#clout, owner).includes(vertex);
      if (isNeeded) this.ipv4Ports.push({ port, ref: this.state.ref });
      return;
    }
    const openTo = vertex.properties.get("open_to");
    const clients: PortCheck["clients"] = Array.isArray(openTo)
      ? openTo.flatMap((each) => each === "connections" ? knownCallers(callers) : String(each))
      : undefined;
    const isRequired = clients !== undefined ||
      vertex.properties.get("forward_to_container") === true;
    const users = this.#wiring.incoming.get(instanceKey(program)) ?? [];
    const hasKnownClients = isSitePort(vertex) ||
      users.some((link) => exposesReplicas(link.edge) && this.#portOf(link) === instance);
    const isOnlyRedirection = !isRequired && hasKnownClients;
    if (isOnlyRedirection && !isRedirected) return;
    const common = this.#common(
      `port ${port}`,
      isRequired || isOnlyRedirection,
      `port ${nodeOf(instance)}`,
    );
    this.checks.push({ kind: "port", ...common, port, clients, isRedirected, isOnlyRedirection });
  }

  #addConnections(client: Instance): void {
    const from = this.#namespaceOf(client);
    const links = this.#wiring.outgoing.get(instanceKey(client)) ?? [];
    for (const edge of this.#vertexOf(client)?.edges.filter(exposesReplicas) ?? []) {
      const own = links.filter((link) => link.edge === edge).flatMap((it) => this.#serverOf(it));
      for (const { address, host, port } of [...own, ...this.#externalServers(edge)]) {
        if (port === undefined || host === this.host.id && from === undefined) continue;
        const name = `connection ${nodeOf(client)} ${host} ${port}`;
        const common = this.#common(name, hasType(edge, connectionType));
        this.checks.push({
          kind: "connection",
          ...common,
          to: { host: address, port },
          host,
          from,
          lacksIpv6: from !== undefined && isIpv6(address) &&
            lacksIpv6(this.#clout, this.#vertexOf(client)!),
        });
      }
    }
  }

  #serverOf(link: Link): Pick<Replica, "address" | "host" | "port">[] {
    const instance = this.#portOf(link);
    if (instance === undefined || !this.#isServerReady(link.target)) return [];
    const { address, port } = observedHere(this.state, instance)?.attributes ?? {};
    return typeof address === "string" && typeof port === "number" && hasTcpClaim(instance, port)
      ? [{ address, host: instance.host, port }]
      : [];
  }

  #externalServers(edge: Edge): Replica[] {
    const replicas = this.external.elsewhere?.get(edge.target);
    if (replicas === undefined) return [];
    const { all, to } = externalTargets(edge, replicas, this.host.id);
    if (all.some(({ phase }) => phase !== "ready")) this.awaitsServer = true;
    const owner = this.external.remote?.services.find(({ nodes }) => nodes.has(edge.target));
    return to.filter(({ host, phase, port }) =>
      phase === "ready" &&
      owner?.state.instances.some((each) => each.host === host && hasTcpClaim(each, port))
    );
  }

  /** One local member probes the DNS server, and one member on this host and on each of the next hosts. */
  #addNetwork(part: Instance): void {
    const service = { clout: this.#clout, instances: this.state.instances, state: this.state };
    const parts = partsOf(service, part.vertex).filter(hasSubnet);
    const members = membersOf(service, parts).filter(({ instance, serves }) =>
      this.#isServerReady(instance) && serves && this.#isPlainContainer(instance)
    );
    const client = members.find((each) => each.part === part)?.instance;
    const from = client && this.#namespaceOf(client);
    if (client === undefined || from === undefined) return;
    const dns = { to: { host: addressIn(part, 1), port: dnsPort }, host: part.host, from };
    this.checks.push({ kind: "dns", ...this.#common(`dns ${nodeOf(part)}`, true), ...dns });
    const byHost = Map.groupBy(
      members.filter((it) => it.instance !== client),
      (it) => it.part.host,
    );
    const hosts = [part.host, ...successors(part.host, [...byHost.keys()], networkHostsMax)];
    for (const candidates of hosts.map((each) => byHost.get(each) ?? [])) {
      // Replicas of one node may never connect to each other.
      const other = candidates.find(({ instance }) => instance.vertex !== client.vertex);
      const member = other ?? candidates.at(0);
      const claim = member?.instance.claims.find(({ name }) => name === "network-address");
      if (member === undefined || claim === undefined) continue;
      const { host } = member.part;
      const to = { host: addressIn(member.part, Number(claim.key)), port: discardPort };
      const common = this.#common(`network ${nodeOf(part)} ${host}`, other !== undefined);
      const [own, remote] = [part.host, host].map((each) => this.state.addressOf?.(each));
      const isMixed = own && remote && isIpv6(own) !== isIpv6(remote);
      const mixed = isMixed ? { mixedAddresses: [own, remote] as const } : {};
      this.checks.push({ kind: "network", ...common, to, host, from, ...mixed });
    }
  }

  #common(
    name: string,
    isRequired: boolean,
    optionalName = name,
  ): Pick<ClientCheck, "key" | "services" | "optionalName"> {
    const { ref } = this.state;
    return {
      key: `${formatServiceRef(ref)} ${name}`,
      services: [ref],
      ...(!isRequired && { optionalName }),
    };
  }

  #isServing(instance: Instance): boolean {
    return this.#isLongRunning(instance) && servingPhaseOf(this.state, instance) === "ready" &&
      observedHere(this.state, instance)?.attributes.exited !== true;
  }

  #isServerReady(server: Instance): boolean {
    if (this.#isLongRunning(server) && servingPhaseOf(this.state, server) !== "ready") {
      this.awaitsServer = true;
    }
    return this.#isServing(server);
  }

  #isLongRunning(instance: Instance): boolean {
    return instance.want === "running" && scheduleOf(this.#vertexOf(instance)) === undefined;
  }

  /** A probe from a container with its own firewall says nothing about the host. The members of a pod share one firewall. */
  #isPlainContainer(instance: Instance): boolean {
    const vertex = this.#vertexOf(instance);
    const root = vertex && outermost(this.#clout, vertex);
    return isBridged(vertex) && isBridged(root) &&
      !this.#clout.vertexes.values().some((each) =>
        managesItsNetwork(each) && outermost(this.#clout, each) === root
      );
  }

  #namespaceOf(instance: Instance): number | undefined {
    return this.host.isRoot && this.#isPlainContainer(instance) ? this.#pidOf(instance) : undefined;
  }

  #pidOf(instance: Instance): number | undefined {
    const pid = observedHere(this.state, instance)?.attributes.pid;
    return typeof pid === "number" ? pid : undefined;
  }

  #portsOf(instance: Instance): Instance[] {
    return (this.#wiring.outgoing.get(instanceKey(instance)) ?? [])
      .filter(({ edge }) => hasType(edge, reservesType)).map(({ target }) => target);
  }

  #portOf({ edge, target }: Link): Instance | undefined {
    const ports = this.#portsOf(target).map((instance) => ({ name: nodeOf(instance), instance }));
    return portOfRelationship(edge, ports)?.instance;
  }

  #vertexOf(instance: Instance): Vertex | undefined {
    return this.#clout.vertexes.get(instance.vertex);
  }
}

function nodeOf({ id }: Instance): string {
  return partsOfInstanceId(id).node;
}

function hasTcpClaim({ claims }: Instance, port: number | undefined): boolean {
  return claims.some(({ key, kind }) => kind === "tcp" && key === String(port));
}

/** Each host has 256 addresses of an elastic network's subnet. Its bridge has the number 1. */
function addressIn(part: Instance, number: number): string {
  const subnet = part.claims.find(({ kind }) => kind === subnetClaim)!.key;
  const first = subnet.split("/")[0].split(".").reduce((sum, each) => sum * 256 + Number(each), 0);
  const address = first + part.index * 256 + number;
  return [24, 16, 8, 0].map((shift) => address >>> shift & 255).join(".");
}

/** Returns the hosts that follow `own` in a ring that is sorted by id. */
export function successors(own: string, hosts: readonly string[], count: number): string[] {
  const sorted = hosts.toSorted();
  return [...sorted.filter((it) => it > own), ...sorted.filter((it) => it < own)].slice(0, count);
}
