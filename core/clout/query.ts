import type { Clout, Edge, Policy, Vertex } from "./model.ts";

/** An edge together with its source vertex. */
export interface IncomingEdge {
  readonly source: Vertex;
  readonly edge: Edge;
}

/** Whether a vertex, edge or other entity has the given type or a type derived from it. */
export function hasType(element: { readonly types: readonly string[] }, type: string): boolean {
  return element.types.includes(type);
}

/** Returns the key that identifies an edge within its source vertex, such as `port.0`. */
export function edgeKey(edge: Pick<Edge, "name" | "index">): string {
  return `${edge.name}.${edge.index}`;
}

/** Returns the nodes that require a vertex. Omits substituted nodes, whose mapped relationships belong to their inner nodes. */
export function usersOf({ vertexes }: Pick<Clout, "vertexes">, id: string): Vertex[] {
  return [...vertexes.values()].filter(({ edges, substitution }) =>
    !substitution && edges.some(({ target }) => target === id)
  );
}

/** Lookup tables for repeated queries on a Clout. The tables are built once, in the constructor. */
export class CloutIndex {
  readonly #incoming = new Map<string, IncomingEdge[]>();
  readonly #byName = new Map<string, Vertex[]>();

  constructor(readonly clout: Clout) {
    for (const vertex of clout.vertexes.values()) {
      push(this.#byName, vertex.name, vertex);
      for (const edge of vertex.edges) push(this.#incoming, edge.target, { source: vertex, edge });
    }
  }

  /** Returns the edges that target a vertex, in the order of their source vertexes. */
  incoming(vertexId: string): readonly IncomingEdge[] {
    return this.#incoming.get(vertexId) ?? [];
  }

  /** Returns the vertexes of a node template, in index order. */
  ofTemplate(name: string): readonly Vertex[] {
    return this.#byName.get(name) ?? [];
  }

  /** Returns the names of all node templates, in vertex order. */
  templates(): string[] {
    return [...this.#byName.keys()];
  }

  ofType(type: string): Vertex[] {
    return [...this.clout.vertexes.values()].filter((vertex) => hasType(vertex, type));
  }

  /** Returns the distinct node templates that a policy targets, with groups expanded to their members. */
  templatesOf(policy: Policy): string[] {
    const { groups } = this.clout.service;
    const names = policy.targets.flatMap((target) =>
      groups.find((group) => group.name === target)?.members ?? [target]
    );
    return [...new Set(names)];
  }
}

function push<T>(map: Map<string, T[]>, key: string, item: T): void {
  const items = map.get(key);
  if (items) items.push(item);
  else map.set(key, [item]);
}
