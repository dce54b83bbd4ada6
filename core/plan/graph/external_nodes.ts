import { type Clout, hasType, type Vertex } from "../../clout/mod.ts";

const elsewhereType = "org.khutulun:1.0::Elsewhere";

/** A node of another service in the same namespace. */
export interface ExternalNode {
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
