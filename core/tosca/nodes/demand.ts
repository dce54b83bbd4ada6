import type { YamlNode } from "../../yaml/mod.ts";
import type { RequirementAssignment } from "../read/requirement.ts";
import type {
  CapabilityType,
  Condition,
  NodeType,
  RelationshipSlot,
  RelationshipType,
  Requirement,
} from "../resolve/model.ts";
import type { RelationshipTemplate, Template } from "../resolve/templates.ts";
import type { GraphNode } from "./graph.ts";

/** A resolved requirement assignment, shared by all nodes of a node template. */
export interface Assignment {
  readonly requirement: Requirement;
  /** The assignment in the template, or `undefined` if the requirement definition implies the assignment. */
  readonly written: RequirementAssignment | undefined;
  readonly at: YamlNode;
  /** The explicit target node template, if any. `targetIndex` may select one of its nodes. */
  readonly target: Template | undefined;
  readonly targetIndex: YamlNode | undefined;
  /** The required node type of the target. */
  readonly targetType: NodeType | undefined;
  readonly capabilityType: CapabilityType | undefined;
  readonly capabilityName: string | undefined;
  readonly relationship: RelationshipSlot | undefined;
  readonly relationshipType: RelationshipType | undefined;
  readonly relationshipTemplate: RelationshipTemplate | undefined;
  readonly filters: readonly Condition[];
  readonly count: YamlNode | number;
  readonly isOptional: boolean;
  /**
   * The number of relationships from earlier assignments of the same requirement; `undefined` if their count is
   * computed.
   */
  readonly offset: number | undefined;
}

/** A requirement assignment applied to one source node: a request for `count` relationships to distinct targets. */
export interface Demand {
  readonly assignment: Assignment;
  readonly source: GraphNode;
  readonly count: number;
}

/** Returns the implicit assignment for a requirement that the node template does not assign. */
export function impliedAssignment(template: Template, requirement: Requirement): Assignment {
  return {
    requirement,
    written: undefined,
    at: template.key,
    target: undefined,
    targetIndex: undefined,
    targetType: requirement.node,
    capabilityType: requirement.capability,
    capabilityName: requirement.capabilityName,
    relationship: requirement.relationship,
    relationshipType: requirement.relationship?.type,
    relationshipTemplate: undefined,
    filters: requirement.filters,
    count: requirement.count.min,
    isOptional: false,
    offset: 0,
  };
}
