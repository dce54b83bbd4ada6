import type { AttributeDefinition } from "../read/attribute_definition.ts";
import type { Entries } from "../read/grammar.ts";
import type { PropertyDefinition } from "../read/property_definition.ts";
import type { Text } from "../read/scalars.ts";
import { inheritedBy, shadowingNames } from "./inherited.ts";
import type { AnyType } from "./model.ts";
import type { TypeSection } from "./names.ts";
import { type Property, resolveAttributes, resolveProperties } from "./properties.ts";
import { TypeBase, type TypeDefinition } from "./type_base.ts";
import { resolveValidTypes, type ValidTypes } from "./valid_types.ts";

/** The definition of a type that has properties. */
export interface PropertiedDefinition extends TypeDefinition {
  readonly properties?: Entries<PropertyDefinition>;
}

/** The definition of a type that has properties and attributes. */
export interface ValuedDefinition extends PropertiedDefinition {
  readonly attributes?: Entries<AttributeDefinition>;
}

/** A resolved type that has properties. */
export abstract class PropertiedType<D extends PropertiedDefinition> extends TypeBase<D> {
  #properties: ReadonlyMap<string, Property> | undefined;
  #own: readonly string[] | undefined;
  readonly #validTypes = new Map<string, ValidTypes | undefined>();

  /** The properties: first those that the type defines or refines, then those inherited unchanged. */
  get properties(): ReadonlyMap<string, Property> {
    return this.#properties ??= withFirst(
      this.definition.properties?.keys() ?? [],
      resolveProperties(
        this.model,
        this.toscaFile!,
        this.definition.properties,
        {
          inherited: inheritedBy(this, this.above?.properties, "properties", "attributes"),
          owner: this.label,
          isOpen: this.mayInheritMore,
        },
      ),
    );
  }

  /**
   * The names of the properties and attributes, defined by this type or an ancestor, that shadow later additions to a
   * profile.
   */
  get own(): readonly string[] {
    return this.#own ??= [...shadowingNames(this), ...this.above?.own ?? []];
  }

  /** Resolves and caches the list of valid types under a keyname. Returns `undefined` if all types are valid. */
  protected validTypes<T extends AnyType>(
    keyname: keyof D & string,
    sections: readonly TypeSection[],
  ): ValidTypes<T> | undefined {
    if (this.#validTypes.has(keyname)) {
      return this.#validTypes.get(keyname) as ValidTypes<T> | undefined;
    }
    const written = this.definition[keyname] as readonly Text[] | undefined;
    const result = resolveValidTypes<T>(this.model, this.toscaFile!, written, {
      keyname,
      owner: this.label,
      sections,
      inherited: this.above?.validTypes<T>(keyname, sections),
    });
    this.#validTypes.set(keyname, result);
    return result;
  }
}

/** A resolved type that has properties and attributes. */
export abstract class ValuedType<D extends ValuedDefinition> extends PropertiedType<D> {
  #attributes: ReadonlyMap<string, Property> | undefined;

  /** The attributes, with inherited attributes first. */
  get attributes(): ReadonlyMap<string, Property> {
    return this.#attributes ??= resolveAttributes(
      this.model,
      this.toscaFile!,
      this.definition.attributes,
      {
        inherited: inheritedBy(this, this.above?.attributes, "properties", "attributes"),
        owner: this.label,
        properties: this.properties,
        isOpen: this.mayInheritMore,
      },
    );
  }
}

/** Reorders properties so that the named properties come first. */
function withFirst(
  names: Iterable<string>,
  properties: ReadonlyMap<string, Property>,
): ReadonlyMap<string, Property> {
  const first = [...names].flatMap((name) => {
    const property = properties.get(name);
    return property === undefined ? [] : [[name, property] as const];
  });
  return new Map([...first, ...properties]);
}
