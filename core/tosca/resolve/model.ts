/**
 * The resolved TOSCA model: files, types, their members, and the `Model` that resolves them.
 *
 * These types are mutually recursive, so they share one file. The other files of this folder implement them.
 */
import type { Float } from "../../base/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import type {
  ArtifactDefinition,
  ArtifactTypeDefinition,
  ImplementationDefinition,
} from "../read/artifact.ts";
import type { AttributeDefinition } from "../read/attribute_definition.ts";
import type { CapabilityTypeDefinition } from "../read/capability.ts";
import type { DataTypeDefinition } from "../read/data_type.ts";
import type { Expression } from "../read/expression.ts";
import type { FileDefinition, ImportDefinition } from "../read/file.ts";
import type { FunctionDefinition } from "../read/function_definition.ts";
import type { Entries, Entry } from "../read/grammar.ts";
import type { GroupTypeDefinition } from "../read/group.ts";
import type { InterfaceTypeDefinition } from "../read/interface.ts";
import type { NodeTypeDefinition } from "../read/node_type.ts";
import type { Fix } from "../read/suggestions.ts";
import type { PolicyTypeDefinition, TriggerDefinition } from "../read/policy.ts";
import type { PropertyDefinition } from "../read/property_definition.ts";
import type { RelationshipTypeDefinition } from "../read/relationship.ts";
import type { Report } from "../read/report.ts";
import type { Text } from "../read/scalars.ts";

/** A parsed TOSCA file with its resolved imports. */
export interface ToscaFile {
  /** Unique in the process, because a run may use cached files of earlier runs. */
  readonly id: string;
  readonly path: string;
  /** The file name that problems show. */
  readonly file: string;
  /** The root of the repository that the file was imported from, or `undefined` for a file of the package itself. */
  readonly root: string | undefined;
  /** Whether paths in the file must stay within the root of its package or archive. */
  readonly isContained: boolean;
  /** The prefix for the file's artifact paths in the Clout. */
  readonly artifactPrefix: string;
  /** See `SourceFiles.profilePaths`. */
  readonly profilePaths?: ReadonlySet<string>;
  readonly definition: FileDefinition;
  /**
   * The names that later profile versions added, from the `khutulun.added` metadata. Other definitions of these names
   * take priority.
   */
  readonly added: ReadonlySet<string>;
  /** The earlier profile version whose definitions this file's definitions hide, from `khutulun.supersedes`. */
  readonly supersededProfile?: string;
  /**
   * The profile that the file's types belong to: the file's own profile, or else the importer's (TOSCA 2.0, section
   * 6.7).
   */
  readonly profile: string | undefined;
  readonly imports: ResolvedImport[];
  /** The namespaces of failed imports. Unknown names in these namespaces are not reported. */
  readonly failed: (string | undefined)[];
  /** The cache of the file's resolved types. `functions` caches its resolved functions. */
  readonly types: Map<Entry<unknown>, AnyType | "resolving">;
  readonly functions: Map<Entry<unknown>, CustomFunction>;
}

/** An import whose file was loaded successfully. */
export interface ResolvedImport {
  readonly toscaFile: ToscaFile;
  readonly namespace: string | undefined;
  readonly definition: ImportDefinition;
}

/** The file sections whose names are namespaced, each with the noun for its entries. */
export const sections = {
  artifact_types: "artifact type",
  data_types: "data type",
  capability_types: "capability type",
  interface_types: "interface type",
  relationship_types: "relationship type",
  node_types: "node type",
  group_types: "group type",
  policy_types: "policy type",
  functions: "function",
} as const;

export type Section = keyof typeof sections;

/** The sections that hold types. */
export type TypeSection = Exclude<Section, "functions">;

/** The keynames that all type definitions have in common. */
export interface TypeDefinition {
  readonly at: YamlNode;
  readonly isPartial?: boolean;
  readonly derived_from?: Text;
  readonly version?: Text;
  readonly metadata?: YamlNode;
  readonly description?: Text;
  readonly interfaces?: ReadonlyMap<string, unknown>;
  readonly capabilities?: ReadonlyMap<string, unknown>;
}

/** The common base of all resolved types: name, defining file and parent (TOSCA 2.0, section 6.4). */
export interface TypeBase<D extends TypeDefinition> {
  /** The length of the derivation chain, including this type. */
  depth: number;
  readonly section: Section;
  /** The defining file; `undefined` for built-in types. */
  readonly toscaFile: ToscaFile | undefined;
  readonly entry: Entry<D>;
  readonly parent: TypeBase<D> | undefined;
  /** Whether the type or an ancestor could not be fully resolved, so that some definitions are unknown. */
  readonly isPartial: boolean;
  /** Drops the reference to the model after the type is fully resolved, so that the type can be cached across runs. */
  seal(): void;
  readonly name: string;
  readonly definition: D;
  /** The YAML node of the type's name; `undefined` for built-in types. */
  readonly key: YamlNode | undefined;
  /** The type's name in messages, such as `node type "Server"`. */
  readonly label: string;
  /** The qualified name, `profile::Name`, or the plain name for a type outside any profile. */
  readonly fullName: string;
  /**
   * Returns the name for a message that also mentions another type: the qualified name if both types have the same
   * name.
   */
  nameBeside(other: TypeBase<D>): string;
  /** The qualified names of the type and its ancestors, nearest first. */
  readonly lineage: readonly string[];
  /**
   * Whether the type may inherit unknown definitions from an unresolved ancestor. Refinements of unknown names are then
   * not reported.
   */
  readonly mayInheritMore: boolean;
  /** Whether this type or an ancestor declares a name under a keyname, even if the declaration is invalid. */
  defines(keyname: "interfaces" | "capabilities", name: string): boolean;
  /** Whether this type is `other` or derives from `other`. Types are compared by identity, not by content. */
  derivesFrom(other: TypeBase<D>): boolean;
}

/** The definition of a type that has properties. */
export interface PropertiedDefinition extends TypeDefinition {
  readonly properties?: Entries<PropertyDefinition>;
}

/** The definition of a type that has properties and attributes. */
export interface ValuedDefinition extends PropertiedDefinition {
  readonly attributes?: Entries<AttributeDefinition>;
}

/** A resolved type that has properties. */
export interface PropertiedType<D extends PropertiedDefinition> extends TypeBase<D> {
  /** The properties: first those that the type defines or refines, then those inherited unchanged. */
  readonly properties: ReadonlyMap<string, Property>;
  /**
   * The names of the properties and attributes, defined by this type or an ancestor, that shadow later additions to a
   * profile.
   */
  readonly own: readonly string[];
}

/** A resolved type that has properties and attributes. */
export interface ValuedType<D extends ValuedDefinition> extends PropertiedType<D> {
  /** The attributes, with inherited attributes first. */
  readonly attributes: ReadonlyMap<string, Property>;
}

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

/** The built-in type at the root of a data type's derivation chain, or `complex` for a type with properties. */
export type Base =
  | "string"
  | "integer"
  | "float"
  | "boolean"
  | "bytes"
  | "nil"
  | "timestamp"
  | "scalar"
  | "version"
  | "list"
  | "map"
  | "complex";

/** A data type (TOSCA 2.0, section 9): built in, or defined in a file. */
export interface DataType extends TypeBase<DataTypeDefinition> {
  readonly section: "data_types";
  readonly base: Base;
  readonly isBuiltIn: boolean;
  /** Whether this is the abstract type `scalar`, which has no values of its own. */
  readonly isAbstractScalar: boolean;
  /** Whether the type's structure is unknown because of an already reported error. */
  readonly isUnknown: boolean;
  /** The properties of a complex type, with inherited properties first. */
  readonly properties: ReadonlyMap<string, Property>;
  /** Validation clauses of the type and its ancestors, ancestors first. */
  readonly clauses: readonly Clause[];
  /** The units of a scalar type, or `undefined` if the units are invalid. */
  readonly units: ScalarUnits | undefined;
  readonly keySchema: Schema | undefined;
  readonly entrySchema: Schema | undefined;
  /** The schema of this type without additional constraints. */
  readonly schema: Schema;
}

/** The units of a scalar type (TOSCA 2.0, section 9.1.2.2). */
export interface ScalarUnits {
  /** The data type of the scalar's number: integer, float, or a type derived from either. */
  readonly number: DataType;
  /** The multiplier that converts each valid unit, including prefixed units, to the canonical unit. */
  readonly multipliers: ReadonlyMap<string, bigint | Float>;
  readonly canonical: string;
}

/** The constraints on a value: a data type, plus additional validation clauses and key and entry schemas. */
export interface Schema {
  readonly type: DataType;
  /** The validation clauses that apply in addition to those of the data type. */
  readonly clauses: readonly Clause[];
  /** The schema of a map's keys. */
  readonly key?: Schema;
  /** The schema of a list's or map's entries. */
  readonly entry?: Schema;
}

/** A validation clause (TOSCA 2.0, section 9.11). */
export interface Clause {
  readonly expression: Expression;
  /** The file in which names of functions are looked up. */
  readonly toscaFile: ToscaFile;
}

/** A YAML value with the file whose namespace resolves the names in the value. */
export interface ScopedValue {
  readonly node: YamlNode;
  readonly toscaFile: ToscaFile;
}

/** A property or attribute definition after all refinements (TOSCA 2.0, sections 9.4 and 9.7). */
export interface Property {
  readonly name: string;
  /** The key of the most recent definition or refinement. */
  readonly key: YamlNode;
  /** The label of the defining type, such as `node type "Server"`. */
  readonly owner: string;
  /** `undefined` if the data type is unknown, which was already reported. Values are then not checked. */
  readonly schema: Schema | undefined;
  readonly isRequired: boolean;
  readonly default?: ScopedValue;
  /** A fixed value, which templates and derived types cannot override. */
  readonly fixed?: ScopedValue;
  readonly metadata?: YamlNode;
  readonly description?: string;
}

/** An input or output parameter (TOSCA 2.0, section 9.9). */
export interface Parameter {
  readonly name: string;
  readonly key: YamlNode;
  readonly owner: string;
  /** `undefined` if the parameter has no type or an unknown type. */
  readonly schema: Schema | undefined;
  readonly isRequired: boolean;
  readonly default?: ScopedValue;
  readonly fixed?: ScopedValue;
  /** The attribute selection that stores the parameter's value. */
  readonly mapping?: ScopedValue;
  /** The definition's metadata has `khutulun.secret: true`. */
  readonly isSecret?: true;
}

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

/** An interface type (TOSCA 2.0, section 11.1). */
export interface InterfaceType extends TypeBase<InterfaceTypeDefinition>, InterfaceParts {
  readonly section: "interface_types";
}

/** The members that interface types and interface definitions have in common. */
export interface InterfaceParts {
  readonly inputs: ReadonlyMap<string, Parameter>;
  readonly operations: ReadonlyMap<string, Operation>;
  readonly notifications: ReadonlyMap<string, Operation>;
}

/** An interface of a node or relationship type (TOSCA 2.0, section 11.2). */
export interface InterfaceSlot extends InterfaceParts {
  readonly name: string;
  readonly key: YamlNode;
  readonly type: InterfaceType;
}

/** An operation or notification after all refinements (TOSCA 2.0, sections 11.4 and 11.8). */
export interface Operation {
  readonly name: string;
  readonly key: YamlNode;
  readonly implementation?: {
    readonly definition: ImplementationDefinition;
    readonly toscaFile: ToscaFile;
  };
  readonly inputs: ReadonlyMap<string, Parameter>;
  readonly outputs: ReadonlyMap<string, Parameter>;
  readonly description?: string;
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

/** A function that a template or profile defines (TOSCA 2.0, section 10.4). */
export interface CustomFunction {
  readonly name: string;
  readonly key: YamlNode;
  readonly signatures: readonly Signature[];
}

/** One signature of a custom function. A call uses the first matching signature. */
export interface Signature {
  readonly args: readonly (Schema | undefined)[];
  readonly optional: readonly (Schema | undefined)[];
  readonly isVariadic: boolean;
  /** `undefined` if the result may have any type. */
  readonly result: Schema | undefined;
  readonly implementation?: {
    readonly definition: ImplementationDefinition;
    readonly toscaFile: ToscaFile;
  };
}

/** A definition and the file that contains it. */
export interface FoundDefinition {
  readonly toscaFile: ToscaFile;
  // deno-lint-ignore no-explicit-any
  readonly entry: Entry<any>;
}

/** Hints for reporting an unknown name. */
export interface UnknownName {
  /** The explanation to use if no similar name exists. */
  readonly absent?: { readonly why: string; readonly fix: Fix };
  /** Built-in names to suggest in addition to the names defined in files. */
  readonly builtIn?: readonly string[];
  /** Whether a name is valid in this position and may be suggested. */
  readonly isFit?: (name: string) => boolean;
}

/** Resolves names in the namespaces of a file (TOSCA 2.0, section 6.8.4). */
export interface Names {
  /** Whether any name was resolved through an import. */
  isUsed(each: ResolvedImport): boolean;
  /** Marks imports as used. */
  markUsed(imports: Iterable<ResolvedImport>): void;
  /** Returns the definition that `name` refers to in `toscaFile`. */
  find(toscaFile: ToscaFile, section: Section, name: string): FoundDefinition | undefined;
  /**
   * Like `find`, but ignores definitions added in later profile versions. Used if the name could also refer to another
   * kind of entity.
   */
  findIgnoringAdded(
    toscaFile: ToscaFile,
    section: Section,
    name: string,
  ): FoundDefinition | undefined;
  /** Reports an unknown name and suggests the most similar known name. */
  reportUnknown(
    toscaFile: ToscaFile,
    section: Section,
    name: Text,
    report: Report,
    label: string,
    hints?: UnknownName,
  ): void;
  /** Whether a name could be defined in a file that failed to import. The failed import was already reported. */
  mayBeMissing(toscaFile: ToscaFile, name: string): boolean;
  /**
   * Returns a bounded list of the names visible in a file, as spelling suggestions for `name`. Names with more
   * namespace prefixes than `name` are omitted, because they are never similar.
   */
  visibleNames(toscaFile: ToscaFile, section: Section, name: string): readonly string[];
}

/** An artifact of a node in the compiled graph. */
export interface GraphArtifact {
  /** The id of the node that has the artifact. */
  readonly node: string;
  readonly name: string;
  /** The artifact's file as it appears in the Clout: a path from the package root, or a URL. */
  readonly file: string;
  readonly label: string;
  readonly definition: ArtifactDefinition;
  /** Whether the artifact is an archive to extract, as indicated by `khutulun.unpacked` in its type's metadata. */
  readonly isUnpacked: boolean;
  /** Whether the artifact is a folder, as indicated by `khutulun.folder` in its type's metadata. */
  readonly isFolder: boolean;
}

/** A value that is being evaluated, with the details needed to report a dependency cycle. */
export interface Evaluated {
  readonly label: string;
  readonly expression: { readonly at: YamlNode } | undefined;
}

/** Callbacks for checking values and expressions, which the `check/` phase implements. */
export interface ValueChecks {
  checkTypeValue(value: ScopedValue, schema: Schema, label: string): void;
  checkClause(clause: Clause, schema: Schema, label: string): void;
}

/**
 * Resolves types and functions on first use and caches them in their files. Unchanged files keep the types of earlier
 * runs.
 *
 * Types are identified by their definition: two definitions with equal content are different types (TOSCA 2.0, section
 * 5.1).
 */
export interface Model {
  readonly names: Names;
  /** The artifacts of all nodes in the compiled graph. */
  readonly artifacts: GraphArtifact[];
  /** The names of the artifacts that values refer to, keyed by node id. */
  readonly namedArtifacts: Map<string, Set<string>>;
  /** The given values of the secret inputs. */
  readonly secretValues: string[];
  /** The stack of values that are being evaluated, used to detect cycles. */
  readonly evaluating: Evaluated[];
  /** The nesting depth of provisional evaluations (see `LazyValue.preview`). */
  previewDepth: number;
  readonly report: Report;
  checkTypeValue(value: ScopedValue, schema: Schema, label: string): void;
  checkClause(clause: Clause, schema: Schema, label: string): void;
  /** Defers a check until the types that are being resolved are complete. */
  defer(check: () => void): void;
  /** Runs the deferred checks, including any checks that they defer. */
  runDeferred(): void;
  /** Records that a value refers to an artifact. */
  nameArtifact(node: string, name: string): void;
  builtIn(base: Base): DataType;
  /** Resolves the name of a built-in or user-defined data type. Reports an unknown name. */
  dataType(
    toscaFile: ToscaFile,
    name: Text,
    label: string,
    child?: FoundDefinition,
  ): DataType | undefined;
  nodeType(toscaFile: ToscaFile, name: Text, label: string): NodeType | undefined;
  /** Resolves a type name in a file. Reports an unknown name. */
  type(
    section: TypeSection,
    toscaFile: ToscaFile,
    name: Text,
    label: string,
    /** The type whose `derived_from` is being resolved. Its descendants are not suggested as corrections. */
    child?: FoundDefinition,
  ): AnyType | undefined;
  /** Resolves a type definition. Reports a derivation cycle and returns `undefined`. */
  typeOf(section: TypeSection, found: FoundDefinition): AnyType | undefined;
  /** Resolves the name of a custom function in a file. Returns `undefined` if the function is not defined. */
  function(toscaFile: ToscaFile, name: string): CustomFunction | undefined;
  functionOf(toscaFile: ToscaFile, entry: Entry<FunctionDefinition>): CustomFunction;
}
