import { assert } from "../../base/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import type { Entry } from "../read/grammar.ts";
import {
  type Model,
  type Section,
  sections,
  type ToscaFile,
  type TypeBase,
  type TypeDefinition,
} from "./model.ts";

/** The base class of all types. Subclasses resolve their members on first access, because types may refer to each other. */
export abstract class LazyType<D extends TypeDefinition> implements TypeBase<D> {
  #model: Model | undefined;
  depth = 1;

  constructor(
    model: Model | undefined,
    readonly section: Section,
    readonly toscaFile: ToscaFile | undefined,
    readonly entry: Entry<D>,
    readonly parent: TypeBase<D> | undefined,
    readonly isPartial: boolean,
  ) {
    this.#model = model;
  }

  /** The model of the run that resolves the type. Unavailable after `seal`. */
  protected get model(): Model {
    assert(this.#model, `${this.label} is fully resolved before it is sealed`);
    return this.#model;
  }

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

  get key(): YamlNode | undefined {
    return this.toscaFile && this.entry.key;
  }

  get label(): string {
    return `${sections[this.section]} "${this.name}"`;
  }

  get fullName(): string {
    const profile = this.toscaFile?.profile;
    return profile === undefined ? this.name : `${profile}::${this.name}`;
  }

  nameBeside({ name }: TypeBase<D>): string {
    return name === this.name ? this.fullName : this.name;
  }

  get lineage(): readonly string[] {
    return this.#lineage ??= [this.fullName, ...this.parent?.lineage ?? []];
  }
  #lineage: readonly string[] | undefined;

  get mayInheritMore(): boolean {
    if (this.parent) return this.parent.mayInheritMore;
    const { at, isPartial } = this.definition;
    return Boolean(isPartial) || at.kind === "map" && at.entry("derived_from") !== undefined;
  }

  defines(keyname: "interfaces" | "capabilities", name: string): boolean {
    const written: TypeDefinition = this.definition;
    return written[keyname]?.has(name) || (this.parent?.defines(keyname, name) ?? false);
  }

  derivesFrom(other: TypeBase<D>): boolean {
    return this === other || (this.parent?.derivesFrom(other) ?? false);
  }
}
