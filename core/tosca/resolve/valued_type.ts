import type { Text } from "../read/scalars.ts";
import { inheritedBy, shadowingNames } from "./inherited.ts";
import type {
  AnyType,
  PropertiedDefinition,
  PropertiedType,
  Property,
  TypeSection,
  ValidTypes,
  ValuedDefinition,
  ValuedType,
} from "./model.ts";
import { resolveAttributes, resolveProperties } from "./properties.ts";
import { LazyType } from "./type_base.ts";
import { resolveValidTypes } from "./valid_types.ts";

export abstract class LazyPropertiedType<D extends PropertiedDefinition> extends LazyType<D>
  implements PropertiedType<D> {
  #properties: ReadonlyMap<string, Property> | undefined;
  #own: readonly string[] | undefined;
  readonly #validTypes = new Map<string, ValidTypes | undefined>();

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

export abstract class LazyValuedType<D extends ValuedDefinition> extends LazyPropertiedType<D>
  implements ValuedType<D> {
  #attributes: ReadonlyMap<string, Property> | undefined;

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
