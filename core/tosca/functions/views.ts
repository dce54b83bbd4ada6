import type { NodeType, Property, RelationshipSlot } from "../resolve/model.ts";

/**
 * The static type information about a node, relationship or capability, used to check paths before the graph exists.
 */
export type View = NodeView | RelationshipView | CapabilityView;

export interface NodeView {
  readonly kind: "node";
  /** The node's name in messages, such as `node template "web"`. */
  readonly label: string;
  /** `undefined` if the node type is unknown or unconstrained. */
  readonly type: NodeType | undefined;
  /** Whether the actual node may have a derived type with additional definitions. */
  readonly isOpen: boolean;
  /** Set for the `SELF` of a definition that a node type or a relationship type may use. */
  readonly mayBeRelationship?: true;
  /** The names of the artifacts that the node template adds to those of its type. */
  readonly artifacts?: ReadonlySet<string>;
  /** Returns the node template that a requirement explicitly targets. */
  readonly targetOf?: (requirement: string) => NodeView | undefined;
}

export interface RelationshipView {
  readonly kind: "relationship";
  readonly label: string;
  readonly slot: Pick<RelationshipSlot, "properties" | "attributes"> | undefined;
  readonly isOpen: boolean;
  readonly source: NodeView | undefined;
  readonly target: NodeView | undefined;
  readonly capability: CapabilityView | undefined;
}

export interface CapabilityView {
  readonly kind: "capability";
  readonly label: string;
  readonly slot: {
    readonly properties: ReadonlyMap<string, Property>;
    readonly attributes: ReadonlyMap<string, Property>;
  } | undefined;
  readonly isOpen: boolean;
  readonly node: NodeView | undefined;
}

/** Returns the static view of a requirement's relationship, or `undefined` if the node has no such requirement. */
export function relationshipView(from: NodeView, name: string): RelationshipView | undefined {
  const requirement = from.type?.requirements.get(name);
  if (!requirement) return undefined;
  const fixed = from.targetOf?.(name);
  const target: NodeView | undefined = fixed ?? (requirement.node && {
    kind: "node",
    label: requirement.node.label,
    type: requirement.node,
    isOpen: true,
  });
  return {
    kind: "relationship",
    label: `relationship "${name}" of ${from.label}`,
    slot: requirement.relationship,
    isOpen: true,
    source: from,
    target,
    capability: requirement.capability && {
      kind: "capability",
      label: requirement.capability.label,
      slot: requirement.capability,
      isOpen: true,
      node: target,
    },
  };
}

/** Returns the static view of a capability, or `undefined` if the node has no such capability. */
export function capabilityView(from: NodeView, name: string): CapabilityView | undefined {
  const slot = from.type?.capabilities.get(name);
  return slot && {
    kind: "capability",
    label: `capability "${name}" of ${from.label}`,
    slot: slot.type ? slot : undefined,
    isOpen: from.isOpen,
    node: from,
  };
}
