/** Resolved types of the entities in a graph. These types are mutually recursive, so they share one file. */
import type { YamlNode } from "../../../yaml/mod.ts";
import type { ArtifactDefinition, ArtifactTypeDefinition } from "../../read/artifact.ts";
import type { CapabilityTypeDefinition } from "../../read/capability.ts";
import type { Expression } from "../../read/expression.ts";
import type { Entry } from "../../read/grammar.ts";
import type { GroupTypeDefinition } from "../../read/group.ts";
import type { NodeTypeDefinition } from "../../read/node_type.ts";
import type { PolicyTypeDefinition, TriggerDefinition } from "../../read/policy.ts";
import type { RelationshipTypeDefinition } from "../../read/relationship.ts";
import type { InterfaceSlot, InterfaceType } from "./interface_types.ts";
import type { ToscaFile } from "./tosca_file.ts";
import type { DataType, PropertiedType, Property, ValuedType } from "./value_types.ts";

/** A resolved TOSCA type of any kind. `section` distinguishes the kinds. */
export type AnyType =
  | ArtifactType
  | CapabilityType
  | DataType
  | GroupType
  | InterfaceType
  | NodeType
  | PolicyType
  | RelationshipType;

/** A list of valid types, such as `valid_source_node_types`. An absent list allows all types. */
export interface ValidTypes<T extends AnyType = AnyType> {
  readonly types: readonly T[];
  readonly at: YamlNode | undefined;
}

/** A node type (TOSCA 2.0, section 7.1). */
export interface NodeType extends ValuedType<NodeTypeDefinition> {
  readonly section: "node_types";
  readonly capabilities: ReadonlyMap<string, CapabilitySlot>;
  readonly requirements: ReadonlyMap<string, Requirement>;
  readonly interfaces: ReadonlyMap<string, InterfaceSlot>;
  readonly artifacts: ReadonlyMap<string, ArtifactSlot>;
  /** The position of the type's definition, for messages. */
  readonly place: string;
}

/** An artifact definition with the file that its paths are relative to. */
export interface ArtifactSlot {
  readonly name: string;
  readonly key: YamlNode;
  readonly definition: ArtifactDefinition;
  readonly toscaFile: ToscaFile;
}

/** A capability type (TOSCA 2.0, section 8.1). */
export interface CapabilityType extends ValuedType<CapabilityTypeDefinition> {
  readonly section: "capability_types";
  readonly validSources: ValidTypes<NodeType> | undefined;
  readonly validRelationships: ValidTypes<RelationshipType> | undefined;
}

/** A capability of a node type after all refinements (TOSCA 2.0, section 8.2). */
export interface CapabilitySlot {
  readonly name: string;
  readonly key: YamlNode;
  /** `undefined` if the capability type is unknown, which was already reported. */
  readonly type: CapabilityType | undefined;
  readonly properties: ReadonlyMap<string, Property>;
  readonly attributes: ReadonlyMap<string, Property>;
  readonly validSources: ValidTypes<NodeType> | undefined;
  readonly validRelationships: ValidTypes<RelationshipType> | undefined;
  readonly description?: string;
}

/** A requirement of a node type after all refinements. */
export interface Requirement {
  readonly name: string;
  readonly key: YamlNode;
  /** The body of the most recent definition or refinement. */
  readonly at: YamlNode;
  readonly owner: NodeType;
  /** `undefined` if the capability type is unknown, which was already reported. */
  readonly capability: CapabilityType | undefined;
  /** The symbolic name of the target capability, if the definition names one. */
  readonly capabilityName: string | undefined;
  readonly node: NodeType | undefined;
  /** `undefined` if the relationship type is unconstrained or unknown. */
  readonly relationship: RelationshipSlot | undefined;
  readonly filters: readonly Condition[];
  readonly count: CountRange;
  /** Whether part of the requirement could not be resolved, which was already reported. */
  readonly isPartial: boolean;
  readonly description?: string;
}

/** The `count_range` of a requirement. `max` is `Infinity` for UNBOUNDED. */
export interface CountRange {
  readonly min: number;
  readonly max: number;
  readonly at: YamlNode | undefined;
}

/** A boolean expression with the file whose namespace resolves the names in the expression. */
export interface Condition {
  readonly expression: Expression;
  readonly toscaFile: ToscaFile;
}

/** A relationship type (TOSCA 2.0, section 7.3). */
export interface RelationshipType extends ValuedType<RelationshipTypeDefinition> {
  readonly section: "relationship_types";
  readonly interfaces: ReadonlyMap<string, InterfaceSlot>;
  readonly validCapabilities: ValidTypes<CapabilityType> | undefined;
  readonly validTargets: ValidTypes<NodeType> | undefined;
  readonly validSources: ValidTypes<NodeType> | undefined;
}

/** The relationship of a requirement definition, after all refinements (TOSCA 2.0, section 8.4). */
export interface RelationshipSlot {
  readonly type: RelationshipType;
  readonly properties: ReadonlyMap<string, Property>;
  readonly attributes: ReadonlyMap<string, Property>;
  readonly interfaces: ReadonlyMap<string, InterfaceSlot>;
}

/** An artifact type (TOSCA 2.0, section 12.1). */
export interface ArtifactType extends PropertiedType<ArtifactTypeDefinition> {
  readonly section: "artifact_types";
}

/** A group type (TOSCA 2.0, section 16.1). */
export interface GroupType extends ValuedType<GroupTypeDefinition> {
  readonly section: "group_types";
  readonly members: ValidTypes<NodeType> | undefined;
}

/** A policy type (TOSCA 2.0, section 16.3). */
export interface PolicyType extends PropertiedType<PolicyTypeDefinition> {
  readonly section: "policy_types";
  readonly targets: ValidTypes<NodeType | GroupType> | undefined;
  /** The triggers, with inherited triggers first. An inherited trigger must not be changed. */
  readonly triggers: ReadonlyMap<string, Entry<TriggerDefinition>>;
}
