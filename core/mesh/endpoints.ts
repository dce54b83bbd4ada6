import { formatEndpoint, type JsonObject } from "../base/mod.ts";
import { type Clout, type Edge, hasType, ownNames } from "../clout/mod.ts";
import type { Instance } from "../plan/mod.ts";

const reservesType = "org.khutulun:1.0::Reserves";
const connectionType = "org.khutulun:1.0::Connection";
const watchType = "org.khutulun:1.0::Watch";

/** A relationship of an instance, with its target instance. */
export interface Related {
  readonly edge: Edge;
  readonly target: Instance;
}

/** The parts of a placed service that are needed to compute the endpoints of its replicas. */
export interface PlacedService {
  readonly clout: Clout;
  /** Returns the relationships of an instance. */
  readonly relatedTo: (instance: Instance) => readonly Related[];
  /** The reported attributes, by instance id. */
  readonly attributes: ReadonlyMap<string, JsonObject>;
}

/** A port that an instance has reserved. */
export interface ReservedPort {
  /** The name of the port's node. */
  readonly name: string;
  /** Absent until the port is claimed. */
  readonly port?: number;
  /** The bind address. Absent if the port uses the host's address. */
  readonly address?: string;
  /** The port's instance. */
  readonly instance: Instance;
}

/** Returns the ports that an instance has reserved, in the order of its requirements. */
export function portsOf(service: PlacedService, instance: Instance): readonly ReservedPort[] {
  const { clout, relatedTo, attributes } = service;
  return relatedTo(instance).filter(({ edge }) => hasType(edge, reservesType)).map(({ target }) => {
    const { port, address } = attributes.get(target.id) ?? {};
    return {
      name: clout.vertexes.get(target.vertex)?.name ?? target.vertex,
      instance: target,
      ...(typeof port === "number" && { port }),
      ...(typeof address === "string" && { address }),
    };
  });
}

/** Returns the port that a relationship uses: the port named by its `port_name` property, or else the first port. */
export function portOfRelationship<T extends Pick<ReservedPort, "name">>(
  edge: Edge,
  ports: readonly T[],
): T | undefined {
  const name = edge.properties.get("port_name");
  if (typeof name !== "string") return ports[0];
  return ports.find((each) => each.name === name) ??
    ports[portPositions(ports.map((each) => each.name)).get(name) ?? -1];
}

/**
 * Returns the position of each port by the names that `port_name` accepts. Another service can omit the prefixes of
 * substituted nodes, as in `imap` for `store.imap`.
 */
export function portPositions(names: readonly string[]): ReadonlyMap<string, number> {
  const positions = new Map(names.map((name, at) => [name, at]));
  for (const [at, name] of names.entries()) {
    for (const { index } of name.matchAll(/\./g)) positions.getOrInsert(name.slice(index + 1), at);
  }
  return positions;
}

/** Whether a relationship allows its source to discover the replicas of its target. */
export function exposesReplicas(edge: Edge): boolean {
  return hasType(edge, connectionType) || hasType(edge, watchType);
}

const endpointAttributes: ReadonlySet<string> = new Set(["address", "port", "endpoints"]);

/**
 * Whether an attribute of a relationship is a built-in endpoint attribute, rather than an attribute that the template
 * defines.
 */
export function isEndpointAttribute(edge: Edge, name: string): boolean {
  return endpointAttributes.has(name) && exposesReplicas(edge) && !ownNames(edge).has(name);
}

/**
 * Returns the `ADDRESS:PORT` endpoints of a relationship's targets, or `undefined` while any target has no port yet.
 *
 * The list includes replicas that are not ready. Otherwise a program with the list in its environment would restart
 * whenever a replica stops.
 */
export function endpointsOf(
  service: PlacedService,
  related: readonly Related[],
): readonly string[] | undefined {
  const endpoints: string[] = [];
  for (const { edge, target } of related) {
    const targetPort = portOfRelationship(edge, portsOf(service, target));
    if (targetPort === undefined) continue;
    if (targetPort.port === undefined || targetPort.address === undefined) return undefined;
    endpoints.push(formatEndpoint({ host: targetPort.address, port: targetPort.port }));
  }
  return endpoints;
}
