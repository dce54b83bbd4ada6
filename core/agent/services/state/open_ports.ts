import { lowerFirst } from "../../../base/mod.ts";
import { type Clout, type Edge, hasType, type Vertex } from "../../../clout/mod.ts";
import { exposesReplicas, portOfRelationship } from "../../../mesh/mod.ts";
import { type Instance, targetsAllReplicas } from "../../../plan/mod.ts";
import { isRemoved, observedHere, type ServiceState } from "./service_state.ts";
import { type Link, placeOf, type Wiring } from "./wiring.ts";

const portType = "org.khutulun:1.0::Port";
const reservesType = "org.khutulun:1.0::Reserves";

/** A service as it is placed. */
interface Placed {
  readonly clout: Clout;
  readonly wiring: Wiring;
}

/** A program of another service that connects to a node of this one. */
export interface CallerElsewhere {
  readonly host: string;
  readonly node: string;
  readonly edge: Edge;
  /** It is to stop there, and still may run. */
  readonly isLeaving: boolean;
}

/** The hosts that a port is open to, by id. */
export interface Callers {
  readonly hosts: readonly string[];
  /** Those of them on which nothing is to connect to it any more, but may still do so. */
  readonly leaving: readonly string[];
}

/** Words of `open_to` that let in all hosts of the cluster, whether or not anything there connects. */
const wider = ["all", "cluster"];

/** Whether a port is open to hosts because their programs connect to its user: `open_to` has the word `connections`. */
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
  const ports = (wiring.outgoing.get(placeOf(target)) ?? [])
    .filter((each) => hasType(each.edge, reservesType))
    .map((each) => ({ name: clout.vertexes.get(each.target.vertex)?.name ?? "", at: each.target }));
  const meant = portOfRelationship(edge, ports)?.at;
  return isOpenToConnections(meant && clout.vertexes.get(meant.vertex)) ? meant : undefined;
}

/** Returns the copies of a node that a relationship of another service leads to. */
export function copiesLedTo(
  { clout, instances }: { readonly clout: Clout; readonly instances: readonly Instance[] },
  node: string,
  edge: Edge,
): readonly Instance[] {
  const copies = instances.filter(({ vertex, want }) =>
    want !== "absent" && clout.vertexes.get(vertex)?.name === node
  ).sort((a, b) => a.index - b.index);
  return targetsAllReplicas(edge) ? copies : copies.slice(0, 1);
}

/**
 * Returns the hosts whose programs connect to the user of a port; nothing where others decide who may connect.
 *
 * A host that the port was open to stays one of them until it has made the newest change: what runs there may use the port until then.
 */
export function callersOf(
  service: Placed & {
    readonly instances: readonly Instance[];
    readonly state?: ServiceState;
    readonly elsewhere?: readonly CallerElsewhere[];
  },
  port: Instance,
  before: unknown,
): Callers | undefined {
  const { clout, wiring, state, elsewhere = [] } = service;
  const isOpened = (link: Pick<Link, "edge" | "target">) => portOpenedBy(service, link) === port;
  if (port.want !== "running" || !isOpenToConnections(clout.vertexes.get(port.vertex))) {
    return undefined;
  }
  const users = (wiring.incoming.get(placeOf(port)) ?? [])
    .filter(({ edge }) => hasType(edge, reservesType)).map(({ source }) => source);
  const links = users.flatMap((user) => wiring.incoming.get(placeOf(user)) ?? []);
  const others = elsewhere.filter(({ node, edge }) =>
    copiesLedTo(service, node, edge).some((target) => isOpened({ edge, target }))
  );
  const connected = new Set([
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

/** Whether a host may still have something of a service as an older generation wanted it. */
export function isChanging(
  state: ServiceState,
  host: string,
  isPlanned = false,
): boolean {
  const { away, graph, instances, observed } = state;
  const here = instances.filter((each) => each.host === host);
  if (here.length === 0 || away.has(host)) return false;
  const { acted = 0, items = [] } = observed.get(host) ?? {};
  return isPlanned || acted < (graph?.generation ?? 0) ||
    items.some(({ outdated }) => outdated !== undefined) ||
    here.some((each) => each.want === "absent" && !isRemoved(state, each));
}

/** Returns why a host cannot reach a port yet that is open to connections; nothing where it can. */
export function whyClosed(
  state: ServiceState,
  port: Instance,
  caller: string,
): string | undefined {
  if (port.host === caller) return undefined;
  const seen = observedHere(state, port);
  if (knownCallers(seen?.attributes.callers).includes(caller)) return undefined;
  const number = port.claims.find(({ name }) => name === "port")?.key;
  const address = state.addressOf?.(caller) ?? `host "${caller}"`;
  const because = seen?.why === undefined ? "" : `: ${lowerFirst(seen.why)}`;
  return `host "${port.host}" has not opened port ${number} for ${address} yet${because}`;
}

/** Returns why the source of a relationship cannot reach the port that it leads to. */
export function whyUnreached(state: ServiceState, wiring: Wiring, link: Link): string | undefined {
  const { graph } = state;
  if (graph === undefined || link.source.want !== "running") return undefined;
  const port = portOpenedBy({ clout: graph.spec.clout, wiring }, link);
  return port && whyClosed(state, port, link.source.host);
}

function knownCallers(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.filter((each) => typeof each === "string") : [];
}
