import { type Clout, hasType, type Vertex } from "../../clout/mod.ts";
import type { ServiceRef } from "../../base/mod.ts";

const elsewhereType = "org.khutulun:1.0::Elsewhere";

/** A node of another service. */
export interface ExternalNode {
  /** See `relativeName`. */
  readonly service: string;
  readonly node: string;
}

/** Returns the node of another service that a vertex represents, or `undefined` for an ordinary vertex. */
export function externalNodeOf(vertex: Vertex): ExternalNode | undefined {
  if (!hasType(vertex, elsewhereType)) return undefined;
  const [service, node] = ["service", "node"].map((name) => vertex.properties.get(name));
  return { service: String(service), node: String(node) };
}

/** Returns the nodes of other services that a graph references, by vertex id. */
export function externalNodesIn({ vertexes }: Clout): ReadonlyMap<string, ExternalNode> {
  const found = new Map<string, ExternalNode>();
  for (const [id, vertex] of vertexes) {
    const node = externalNodeOf(vertex);
    if (node) found.set(id, node);
  }
  return found;
}

/** Whether the template allows other services to connect to a node. */
export function isOpenToServices({ capabilities }: Pick<Vertex, "capabilities">): boolean {
  return [...capabilities.values()].some(({ isExternal }) => isExternal);
}

/** Returns the name by which `viewer` refers to a service: `db` in the same namespace, or else `default/db`. */
export function relativeName(
  { namespace, service }: ServiceRef,
  viewer: Pick<ServiceRef, "namespace">,
): string {
  return namespace === viewer.namespace ? service : `${namespace}/${service}`;
}

/** The inverse of `relativeName`. */
export function resolveName(name: string, viewer: Pick<ServiceRef, "namespace">): ServiceRef {
  const [, namespace = viewer.namespace, service = name] =
    /^([a-z\d-]+)\/([a-z\d-]+)$/.exec(name) ?? [];
  return { namespace, service };
}

/** Resolves a part of another service, such as `db/sql-0` or `default/db/sql-0`. */
export function resolvePart(
  name: string,
  viewer: ServiceRef,
): { readonly ref: ServiceRef; readonly id: string } {
  const at = name.lastIndexOf("/");
  return { ref: resolveName(name.slice(0, at), viewer), id: name.slice(at + 1) };
}
