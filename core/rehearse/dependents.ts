import { type Clout, hasType } from "../clout/mod.ts";
import {
  type ExternalNode,
  externalNodeOf,
  isCertificate,
  isProgram,
  serverNodes,
} from "../plan/mod.ts";

const reservesType = "org.khutulun:1.0::Reserves";

/** The dependencies between the nodes of one namespace's services. */
export class DependencyGraph {
  /** Maps each node to the nodes that its downtime affects directly. */
  readonly #affected = new Map<string, string[]>();
  readonly #programs = new Map<string, ExternalNode>();

  /** @param graphs By service name. */
  constructor(graphs: Iterable<readonly [string, Clout]>) {
    for (const [service, clout] of graphs) {
      const { vertexes } = clout;
      for (const [node, server] of serverNodes(clout)) {
        if (node !== server) this.#add({ service, node: server }, { service, node });
      }
      for (const vertex of vertexes.values()) {
        if (externalNodeOf(vertex) || isCertificate(vertex)) continue;
        const source = { service, node: vertex.name };
        if (isProgram(vertex) && !vertex.substitution) this.#programs.set(keyOf(source), source);
        for (const edge of vertex.edges) {
          const target = vertexes.get(edge.target);
          if (target === undefined) continue;
          const used = externalNodeOf(target) ?? { service, node: target.name };
          this.#add(used, source);
          // A port is down if the listening program is down.
          if (hasType(edge, reservesType)) this.#add(source, used);
        }
      }
    }
  }

  /** Returns the programs that depend on a node, directly or indirectly, nearest first. */
  dependentsOf(node: ExternalNode): ExternalNode[] {
    const reached = new Set([keyOf(node)]);
    for (const key of reached) for (const next of this.#affected.get(key) ?? []) reached.add(next);
    return [...reached].slice(1).flatMap((key) => this.#programs.get(key) ?? []);
  }

  #add(down: ExternalNode, affected: ExternalNode): void {
    const known = this.#affected.get(keyOf(down)) ?? [];
    known.push(keyOf(affected));
    this.#affected.set(keyOf(down), known);
  }
}

function keyOf({ service, node }: ExternalNode): string {
  return `${service}/${node}`;
}
