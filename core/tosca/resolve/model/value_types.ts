/** Resolved data types, and the schemas, properties and parameters that use them. */
import type { Float } from "../../../base/mod.ts";
import type { YamlNode } from "../../../yaml/mod.ts";
import type { AttributeDefinition } from "../../read/attribute_definition.ts";
import type { DataTypeDefinition } from "../../read/data_type.ts";
import type { Expression } from "../../read/expression.ts";
import type { Entries } from "../../read/grammar.ts";
import type { PropertyDefinition } from "../../read/property_definition.ts";
import type { TypeBase, TypeDefinition } from "./base_types.ts";
import type { ToscaFile } from "./tosca_file.ts";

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
