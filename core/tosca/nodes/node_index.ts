import type { NodeType } from "../resolve/model.ts";
import type { GraphNode } from "./graph.ts";

/** An index of nodes by node type and capability type, including ancestor types. */
export class NodeIndex {
  readonly #byType = new Map<unknown, GraphNode[]>();
  readonly #keys = new Map<NodeType, ReadonlySet<unknown>>();

  constructor(nodes: Iterable<GraphNode>) {
    for (const node of nodes) this.#add(node);
  }

  /** Returns the nodes that have a type, in insertion order. */
  of(type: unknown): readonly GraphNode[] {
    return this.#byType.get(type) ?? [];
  }

  #add(node: GraphNode): void {
    let keys = this.#keys.get(node.type);
    if (!keys) this.#keys.set(node.type, keys = typeKeys(node.type));
    for (const key of keys) {
      const known = this.#byType.get(key);
      if (known) known.push(node);
      else this.#byType.set(key, [node]);
    }
  }
}

/** Returns a node type, its capability types, and all their ancestors. */
function typeKeys(type: NodeType): ReadonlySet<unknown> {
  interface Derived {
    readonly parent: Derived | undefined;
  }
  const keys = new Set<unknown>();
  const starts: (Derived | undefined)[] = [type];
  for (const capability of type.capabilities.values()) starts.push(capability.type);
  for (const start of starts) {
    for (let each = start; each; each = each.parent) keys.add(each);
  }
  return keys;
}
