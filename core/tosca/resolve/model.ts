/**
 * The resolved TOSCA model: the `Model` interface, and the declarations of `model/`, which other files import from here.
 * The other files of this folder implement these interfaces.
 */
import type { YamlNode } from "../../yaml/mod.ts";
import type { ArtifactDefinition } from "../read/artifact.ts";
import type { FunctionDefinition } from "../read/function_definition.ts";
import type { Entry } from "../read/grammar.ts";
import type { Report } from "../read/report.ts";
import type { Text } from "../read/scalars.ts";
import type { AnyType, NodeType } from "./model/entity_types.ts";
import type { CustomFunction } from "./model/functions.ts";
import type { Names } from "./model/name_lookup.ts";
import type { FoundDefinition, ToscaFile, TypeSection } from "./model/tosca_file.ts";
import type { Base, Clause, DataType, Schema, ScopedValue } from "./model/value_types.ts";

export type * from "./model/base_types.ts";
export type * from "./model/entity_types.ts";
export type * from "./model/functions.ts";
export type * from "./model/interface_types.ts";
export type * from "./model/name_lookup.ts";
export * from "./model/tosca_file.ts";
export type * from "./model/value_types.ts";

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

/** The file that implements an operation. */
export interface GraphScript {
  readonly file: string;
  readonly at: YamlNode;
  /** Names the operation in messages. */
  readonly label: string;
}

/**
 * Resolves types and functions on first use and caches them per file. Unchanged files keep the types of earlier
 * runs.
 *
 * Types are identified by their definition: two definitions with equal content are different types (TOSCA 2.0, section
 * 5.1).
 */
export interface Model {
  readonly names: Names;
  /** The artifacts of all nodes in the compiled graph. */
  readonly artifacts: GraphArtifact[];
  /** The primary files of all operations in the compiled graph. */
  readonly scripts: GraphScript[];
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
