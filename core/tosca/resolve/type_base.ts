import { assert } from "../../base/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import type { Entry } from "../read/grammar.ts";
import type { Text } from "../read/scalars.ts";
import type { ToscaFile } from "./load_files.ts";
import type { Model } from "./model.ts";
import { type Section, sections } from "./names.ts";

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
export abstract class TypeBase<D extends TypeDefinition> {
  #model: Model | undefined;
  /** The length of the derivation chain, including this type. */
  depth = 1;

  constructor(
    model: Model | undefined,
    readonly section: Section,
    /** The defining file; `undefined` for built-in types. */
    readonly toscaFile: ToscaFile | undefined,
    readonly entry: Entry<D>,
    readonly parent: TypeBase<D> | undefined,
    /** Whether the type or an ancestor could not be fully resolved, so that some definitions are unknown. */
    readonly isPartial: boolean,
  ) {
    this.#model = model;
  }

  /** The model of the run that resolves the type. Unavailable after `seal`. */
  protected get model(): Model {
    assert(this.#model, `all of ${this.label} is worked out before it is sealed`);
    return this.#model;
  }

  /** Drops the reference to the model after the type is fully resolved, so that the type can be cached across runs. */
  seal(): void {
    this.#model = undefined;
  }

  /** The parent type, typed as the same class. */
  protected get above(): this | undefined {
    return this.parent as this | undefined;
  }

  get name(): string {
    return this.entry.name;
  }

  get definition(): D {
    return this.entry.value;
  }

  /** The YAML node of the type's name; `undefined` for built-in types. */
  get key(): YamlNode | undefined {
    return this.toscaFile && this.entry.key;
  }

  /** The type's name in messages, such as `node type "Server"`. */
  get label(): string {
    return `${sections[this.section]} "${this.name}"`;
  }

  /** The qualified name, `profile::Name`, or the plain name for a type outside any profile. */
  get fullName(): string {
    const profile = this.toscaFile?.profile;
    return profile === undefined ? this.name : `${profile}::${this.name}`;
  }

  /**
   * Returns the name for a message that also mentions another type: the qualified name if both types have the same
   * name.
   */
  nameBeside({ name }: TypeBase<D>): string {
    return name === this.name ? this.fullName : this.name;
  }

  /** The qualified names of the type and its ancestors, nearest first. */
  get lineage(): readonly string[] {
    return this.#lineage ??= [this.fullName, ...this.parent?.lineage ?? []];
  }
  #lineage: readonly string[] | undefined;

  /**
   * Whether the type may inherit unknown definitions from an unresolved ancestor. Refinements of unknown names are then
   * not reported.
   */
  get mayInheritMore(): boolean {
    if (this.parent) return this.parent.mayInheritMore;
    const { at, isPartial } = this.definition;
    return Boolean(isPartial) || at.kind === "map" && at.entry("derived_from") !== undefined;
  }

  /** Whether this type or an ancestor declares a name under a keyname, even if the declaration is invalid. */
  defines(keyname: "interfaces" | "capabilities", name: string): boolean {
    const written: TypeDefinition = this.definition;
    return written[keyname]?.has(name) || (this.parent?.defines(keyname, name) ?? false);
  }

  /** Whether this type is `other` or derives from `other`. Types are compared by identity, not by content. */
  derivesFrom(other: TypeBase<D>): boolean {
    return this === other || (this.parent?.derivesFrom(other) ?? false);
  }
}
