import { lowerFirst } from "../../../base/mod.ts";
import { type Clout, type Edge, hasType, type Vertex } from "../../../clout/mod.ts";
import { exposesReplicas, portOfRelationship } from "../../../mesh/mod.ts";
import {
  hostLocalNodes,
  type Instance,
  isSitePort,
  targetsAllReplicas,
} from "../../../plan/mod.ts";
import { isRemoved, observedHere, type ServiceState } from "./service_state.ts";
import { instanceKey, type Link, type Wiring } from "./wiring.ts";

export const portType = "org.khutulun:1.0::Port";
export const reservesType = "org.khutulun:1.0::Reserves";

interface Placed {
  readonly clout: Clout;
  readonly wiring: Wiring;
}

/** A program of another service that connects to a node of this service. */
export interface ExternalCaller {
  readonly host: string;
  readonly node: string;
  readonly edge: Edge;
  /** The program is being stopped, but may still be running. */
  readonly isLeaving: boolean;
}

/** The hosts on which fronts run. */
export interface FrontHosts {
  readonly hosts: readonly string[];
  /** False if a damaged document may hide a front. */
  readonly isComplete: boolean;
}

export interface Callers {
  readonly hosts: readonly string[];
  /** The hosts in `hosts` whose clients are being removed, but may still connect. */
  readonly leaving: readonly string[];
}

/** Values of `open_to` that admit every host of the cluster. */
const wider = ["all", "cluster"];

/** Whether a port is open only to the hosts of its clients (`open_to: connections`). */
export function isOpenToConnections(vertex: Vertex | undefined): boolean {
  const openTo = vertex?.properties.get("open_to");
  return vertex !== undefined && hasType(vertex, portType) && Array.isArray(openTo) &&
    openTo.includes("connections") && !wider.some((each) => openTo.includes(each));
}

/** Returns the port that a relationship opens to the host of its source. */
export function portOpenedBy(
  { clout, wiring }: Placed,
  { edge, target }: Pick<Link, "edge" | "target">,
): Instance | undefined {
  if (!exposesReplicas(edge)) return undefined;
  const ports = (wiring.outgoing.get(instanceKey(target)) ?? [])
    .filter((each) => hasType(each.edge, reservesType))
    .map((each) => ({ name: clout.vertexes.get(each.target.vertex)?.name ?? "", at: each.target }));
  const port = portOfRelationship(edge, ports)?.at;
  return isOpenToConnections(port && clout.vertexes.get(port.vertex)) ? port : undefined;
}

/**
 * Returns the replicas of a node that another service's relationship targets. The replica of a `host_local` node counts only if
 * the client's `host` is given.
 */
export function targetedReplicas(
  { clout, instances }: { readonly clout: Clout; readonly instances: readonly Instance[] },
  node: string,
  edge: Edge,
  host?: string,
): readonly Instance[] {
  const replicas = instances.filter(({ vertex, want }) =>
    want !== "absent" && clout.vertexes.get(vertex)?.name === node
  ).sort((a, b) => a.index - b.index);
  if (targetsAllReplicas(edge)) return replicas;
  return hostLocalNodes(clout).has(node)
    ? replicas.filter((each) => each.host === host)
    : replicas.slice(0, 1);
}

/**
 * Returns the ids of the hosts whose programs connect to a port, or `undefined` unless the port is open to connections.
 * A host keeps access until it has applied the newest change, because its programs may use the port until then.
 */
export function callersOf(
  service: Placed & {
    readonly instances: readonly Instance[];
    readonly state?: ServiceState;
    readonly elsewhere?: readonly ExternalCaller[];
    readonly frontHosts?: FrontHosts;
  },
  port: Instance,
  before: unknown,
): Callers | undefined {
  const { clout, wiring, state, elsewhere = [] } = service;
  const isOpened = (link: Pick<Link, "edge" | "target">) => portOpenedBy(service, link) === port;
  if (port.want !== "running" || !isOpenToConnections(clout.vertexes.get(port.vertex))) {
    return undefined;
  }
  const users = (wiring.incoming.get(instanceKey(port)) ?? [])
    .filter(({ edge }) => hasType(edge, reservesType)).map(({ source }) => source);
  const links = users.flatMap((user) => wiring.incoming.get(instanceKey(user)) ?? []);
  const others = elsewhere.filter(({ node, edge, host }) =>
    targetedReplicas(service, node, edge, host).some((target) => isOpened({ edge, target }))
  );
  const fronts = isSitePort(clout.vertexes.get(port.vertex)) ? service.frontHosts : undefined;
  const connected = new Set([
    ...fronts?.hosts ?? [],
    ...(fronts?.isComplete === false ? knownCallers(before) : []),
    ...links.filter((link) => link.source.want === "running" && isOpened(link))
      .map(({ source }) => source.host),
    ...others.filter(({ isLeaving }) => !isLeaving).map(({ host }) => host),
  ]);
  const isPlanned = state?.graph?.spec.clout !== clout;
  const leaving = new Set([
    ...knownCallers(before).filter((host) => state && isChanging(state, host, isPlanned)),
    ...others.map(({ host }) => host),
  ]).difference(connected);
  return { hosts: [...connected, ...leaving].sort(), leaving: [...leaving] };
}

/** Whether a host may still run instances of an older generation of the service. */
export function isChanging(state: ServiceState, host: string, isPlanned = false): boolean {
  const { away, graph, instances, observed } = state;
  const here = instances.filter((each) => each.host === host);
  if (here.length === 0 || away.has(host)) return false;
  const { acted = 0, items = [] } = observed.get(host) ?? {};
  return isPlanned || acted < (graph?.generation ?? 0) ||
    items.some(({ outdated }) => outdated !== undefined) ||
    here.some((each) => each.want === "absent" && !isRemoved(state, each));
}

/** Returns the reason why a port is not yet open to a host, or `undefined` if the port is open. */
export function whyClosed(state: ServiceState, port: Instance, caller: string): string | undefined {
  return port.host === caller ? undefined : whyNotAdmitted(state, port, caller);
}

/** Like `whyClosed`, but also checks the port's own host, whose containers pass the firewall only as its callers. */
export function whyNotAdmitted(
  state: ServiceState,
  port: Instance,
  caller: string,
): string | undefined {
  const seen = observedHere(state, port);
  if (knownCallers(seen?.attributes.callers).includes(caller)) return undefined;
  const number = port.claims.find(({ name }) => name === "port")?.key;
  const address = state.addressOf?.(caller) ?? `host "${caller}"`;
  const because = seen?.why === undefined ? "" : `: ${lowerFirst(seen.why)}`;
  return `host "${port.host}" has not opened port ${number} for ${address} yet${because}`;
}

/** Returns the reason why a relationship's source cannot reach the target's port. */
export function whyUnreached(state: ServiceState, wiring: Wiring, link: Link): string | undefined {
  const { graph } = state;
  if (graph === undefined || link.source.want !== "running") return undefined;
  const port = portOpenedBy({ clout: graph.spec.clout, wiring }, link);
  return port && whyClosed(state, port, link.source.host);
}

export function knownCallers(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.filter((each) => typeof each === "string") : [];
}
