import type { YamlNode } from "../../yaml/mod.ts";
import type { Entries } from "../read/grammar.ts";
import type { InterfaceAssignment } from "../read/interface.ts";
import type {
  CapabilityType,
  Condition,
  NodeType,
  RelationshipSlot,
  RelationshipType,
} from "../resolve/model.ts";
import type { Template } from "../resolve/templates.ts";
import { type LazyValues, noValues } from "./lazy_value.ts";

/** A node of the representation graph. */
export class GraphNode {
  properties: LazyValues = noValues;
  attributes: LazyValues = noValues;
  readonly capabilities: Map<string, GraphCapability> = new Map();
  /** The outgoing relationships, keyed by requirement name and ordered by index. */
  readonly edges: Map<string, GraphEdge[]> = new Map();
  /** The number of unsettled demands per requirement; `undefined` if all demands are settled. */
  pending: Map<string, number> | undefined;
  /** The inner service, if the node is substituted. */
  substitution:
    | {
      readonly template: string;
      readonly graph: unknown;
      /** Maps each capability name of the node to an inner capability. */
      readonly capabilities: ReadonlyMap<string, GraphCapability>;
    }
    | undefined;

  constructor(
    readonly template: Template,
    readonly type: NodeType,
    readonly index: number,
    readonly count: number,
    /** Whether the node exists outside this service, so that its values are unknown at compile time. */
    readonly isExternal: boolean,
    /**
     * In a substituting service, the substituted node's id and a dot. The prefix keeps ids unique in the whole graph.
     */
    readonly prefix = "",
  ) {}

  get id(): string {
    const { name } = this.template;
    return `${this.prefix}${this.count === 1 ? name : `${name}[${this.index}]`}`;
  }

  get label(): string {
    return this.count === 1
      ? `node template "${this.template.name}"`
      : `node ${this.index} of node template "${this.template.name}"`;
  }
}

/** A capability of a node. */
export class GraphCapability {
  properties: LazyValues = noValues;
  attributes: LazyValues = noValues;
  readonly incoming: GraphEdge[] = [];

  constructor(
    readonly node: GraphNode,
    readonly name: string,
    readonly type: CapabilityType | undefined,
  ) {}

  get label(): string {
    return `capability "${this.name}" of ${this.node.label}`;
  }
}

/** A relationship: from a requirement of its source to a capability of its target. */
export class GraphEdge {
  properties: LazyValues = noValues;
  attributes: LazyValues = noValues;
  allocation: LazyValues = noValues;
  /** The interface assignments of the relationship. */
  interfaces: Entries<InterfaceAssignment> | undefined;

  constructor(
    readonly name: string,
    /** The index among the relationships of the same requirement. It can change until the requirement is settled. */
    public index: number,
    readonly source: GraphNode,
    readonly capability: GraphCapability,
    readonly type: RelationshipType | undefined,
    readonly slot: RelationshipSlot | undefined,
    readonly at: YamlNode,
    /** The node filters that the target must satisfy. */
    readonly filters: readonly Condition[] = [],
  ) {}

  get target(): GraphNode {
    return this.capability.node;
  }

  get label(): string {
    return `relationship "${this.name}" of ${this.source.label}`;
  }
}

/**
 * Sorts a requirement's relationships into assignment order and renumbers them. They were created in order of
 * fulfilment.
 */
export function sortByAssignment(edges: GraphEdge[] | undefined): void {
  if (!edges) return;
  if (edges.length > 1) edges.sort((a, b) => a.at.start - b.at.start || a.index - b.index);
  for (const [index, edge] of edges.entries()) edge.index = index;
}
