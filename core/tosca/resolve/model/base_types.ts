/** The members that all resolved types have in common. */
import type { YamlNode } from "../../../yaml/mod.ts";
import type { Entry } from "../../read/grammar.ts";
import type { Text } from "../../read/scalars.ts";
import type { Section, ToscaFile } from "./tosca_file.ts";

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
