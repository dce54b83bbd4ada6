import { stringOf } from "../../yaml/mod.ts";
import { attributeDefinition } from "./attribute_definition.ts";
import { entity, listOf, mapOf, type Read, type Reader, shapedLike } from "./grammar.ts";
import { interfaceAssignment, interfaceDefinition } from "./interface.ts";
import { propertyDefinition } from "./property_definition.ts";
import { anyMap, anyValue, flag, nameText, text } from "./scalars.ts";

const longRelationship = entity("relationship definition", {
  type: nameText,
  description: text,
  metadata: anyMap,
  properties: mapOf("property", propertyDefinition),
  attributes: mapOf("attribute", attributeDefinition),
  interfaces: mapOf("interface", interfaceDefinition),
});

/** The relationship of a requirement definition (TOSCA 2.0, section 8.4); refinements may leave out its type. */
export type RelationshipDefinition = Read<typeof longRelationship>;

const relationshipDefinition: Reader<RelationshipDefinition> = shapedLike(
  longRelationship,
  (node, report, label) => {
    const value = stringOf(node);
    if (value !== undefined && value !== "") return { at: node, type: { value, node } };
    return longRelationship(node, report, label);
  },
);

const longDefinition = entity("requirement definition", {
  relationship: relationshipDefinition,
  capability: nameText,
  node: nameText,
  node_filter: anyValue,
  count_range: anyValue,
  description: text,
  metadata: anyMap,
}, {
  legacy: {
    occurrences: 'Write "count_range": [ MIN, MAX ]; its default is now [ 0, UNBOUNDED ]',
  },
});

/** A requirement definition in a node type (TOSCA 2.0, section 8.4). */
export type RequirementDefinition = Read<typeof longDefinition> & {
  /** Set if the definition is only a capability type name, which earlier TOSCA drafts allowed. */
  readonly isShort?: true;
};

/**
 * Reads a requirement definition. The short notation of earlier drafts, a capability type name, is accepted with a
 * warning.
 */
export const requirementDefinition: Reader<RequirementDefinition> = shapedLike(
  longDefinition,
  (node, report, label) => {
    const value = stringOf(node);
    if (value !== undefined && value !== "") {
      report.warn("TOSCA_REQUIREMENT_SHORT", node, {
        what: `Cannot determine the relationship of ${label}: it names only a capability type`,
        why:
          "TOSCA 2.0 requires a relationship type; without one, any type that the capability allows is accepted",
        fix: `Write { capability: ${value}, relationship: TYPE }`,
      });
      return { at: node, capability: { value, node }, isShort: true };
    }
    return longDefinition(node, report, label);
  },
);

const longRelationshipAssignment = entity("relationship assignment", {
  type: nameText,
  properties: mapOf("property", anyValue),
  attributes: mapOf("attribute", anyValue),
  interfaces: mapOf("interface", interfaceAssignment),
  description: text,
  metadata: anyMap,
});

/** The relationship of a requirement assignment (TOSCA 2.0, section 8.5.2). */
export type RelationshipAssignment = Read<typeof longRelationshipAssignment> & {
  /** Set if the relationship is only a name, which refers to a relationship type or else to a relationship template. */
  readonly isName?: true;
};

const relationshipAssignment: Reader<RelationshipAssignment> = shapedLike(
  longRelationshipAssignment,
  (node, report, label) => {
    const value = stringOf(node);
    if (value !== undefined && value !== "") {
      return { at: node, type: { value, node }, isName: true };
    }
    return longRelationshipAssignment(node, report, label);
  },
);

const longAssignment = entity("requirement assignment", {
  node: anyValue,
  capability: nameText,
  relationship: relationshipAssignment,
  allocation: mapOf("allocation", anyValue),
  count: anyValue,
  node_filter: anyValue,
  directives: listOf(text),
  optional: flag,
  description: text,
  metadata: anyMap,
}, {
  legacy: { occurrences: 'Write "count", and "optional: true" if it may stay unfulfilled' },
});

/** A requirement assignment in a node template (TOSCA 2.0, section 8.5). */
export type RequirementAssignment = Read<typeof longAssignment>;

/** Reads a requirement assignment. The short notation is a node template name, or a list of a name and an index. */
export const requirementAssignment: Reader<RequirementAssignment> = shapedLike(
  longAssignment,
  (node, report, label) => {
    if (node.kind === "list" || stringOf(node)) return { at: node, node };
    return longAssignment(node, report, label);
  },
);
