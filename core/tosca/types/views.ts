import type { Json } from "../../base/mod.ts";
import type { TypeSection } from "../resolve/model.ts";

/** The kinds of types, each with the section of a file that defines them. */
export const typeKinds = {
  node: "node_types",
  capability: "capability_types",
  relationship: "relationship_types",
  policy: "policy_types",
  group: "group_types",
  data: "data_types",
  interface: "interface_types",
  artifact: "artifact_types",
} as const satisfies Record<string, TypeSection>;

export type TypeKind = keyof typeof typeKinds;

/** A summary of a type that templates can use. */
export interface TypeSummary {
  readonly kind: TypeKind;
  readonly name: string;
  /** The name and version of the type's profile, such as `org.khutulun:1.0`. */
  readonly profile: string;
  readonly description?: string;
  /** The qualified name of the parent type, such as `org.khutulun:1.0::Dependency`. */
  readonly derivedFrom?: string;
}

/** A description of a property or attribute. */
export interface ValueDefinition {
  readonly name: string;
  /** The data type in words, such as `string` or `list of string`. */
  readonly type: string;
  readonly description?: string;
  /** Whether a template must assign the property, because it is required and has no default. Absent for attributes. */
  readonly required?: boolean;
  readonly default?: Json;
  /** A fixed value, which templates cannot override. */
  readonly fixed?: Json;
  /** The validation clauses in words, such as `at least 1`. Clauses without an English form appear as source text. */
  readonly constraints: readonly string[];
}

/** An input of a service template. */
export interface InputDefinition extends ValueDefinition {
  /** The valid values of the input, if the template enumerates them. */
  readonly allowed?: readonly Json[];
}

export interface CapabilityView {
  readonly name: string;
  readonly type: string;
  readonly description?: string;
}

export interface RequirementView {
  readonly name: string;
  readonly description?: string;
  /** The required node type of the target, if any. */
  readonly node?: string;
  readonly capability?: string;
  readonly relationship?: string;
  /** The minimum number of relationships. */
  readonly min: number;
  /** The maximum number of relationships; absent if unbounded. */
  readonly max?: number;
}

export interface InterfaceView {
  readonly name: string;
  readonly type: string;
  readonly operations: readonly { readonly name: string; readonly description?: string }[];
}

/** The full description of a type. */
export interface TypeDetail extends TypeSummary {
  /** The qualified names of the type's ancestors, nearest first. */
  readonly ancestors: readonly string[];
  readonly properties: readonly ValueDefinition[];
  readonly attributes: readonly ValueDefinition[];
  readonly capabilities: readonly CapabilityView[];
  readonly requirements: readonly RequirementView[];
  readonly interfaces: readonly InterfaceView[];
  /** The validation clauses of a data type, in words. */
  readonly constraints: readonly string[];
  /** The units of a scalar data type. */
  readonly units?: readonly string[];
  /** A minimal valid template that uses the type; absent if none could be generated. */
  readonly example?: string;
}
