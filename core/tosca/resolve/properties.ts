import { nearest } from "../../base/mod.ts";
import { stringOf, type YamlNode } from "../../yaml/mod.ts";
import { type AttributeDefinition, readAsLongAttribute } from "../read/attribute_definition.ts";
import { type Entries, type Entry, formatNames } from "../read/grammar.ts";
import { suggestNearest } from "../read/suggestions.ts";
import { type PropertyDefinition, readAsLongProperty } from "../read/property_definition.ts";
import { placeOf } from "../read/report.ts";
import type { Text } from "../read/scalars.ts";
import type { Model, Property, Schema, ScopedValue, ToscaFile } from "./model.ts";
import { resolveSchema } from "./schema.ts";

export interface PropertiesOptions {
  readonly inherited?: ReadonlyMap<string, Property>;
  /** The label of the defining type in messages, such as `node type "Server"`. */
  readonly owner: string;
  /** If set, only refinements are allowed. The value labels the refined type, such as `capability type "Host"`. */
  readonly refines?: string;
  /**
   * Whether unknown definitions may be inherited from an unresolved ancestor. A definition without a type is then
   * assumed to refine one of them.
   */
  readonly isOpen?: boolean;
}

/** Resolves property definitions: the inherited properties first, refined and extended by `own`. */
export function resolveProperties(
  model: Model,
  toscaFile: ToscaFile,
  own: Entries<PropertyDefinition> | undefined,
  options: PropertiesOptions,
): ReadonlyMap<string, Property> {
  const properties = new Map(options.inherited);
  for (const entry of own?.values() ?? []) {
    const inherited = properties.get(entry.name);
    if (!inherited && options.refines !== undefined) {
      reportAddition(model, "property", entry, properties.keys(), options);
      continue;
    }
    if (!inherited && options.isOpen && !entry.value.type) {
      properties.set(entry.name, placeholder(entry, options.owner));
      continue;
    }
    const result = resolveProperty(model, toscaFile, entry, inherited, options.owner);
    if (result) properties.set(entry.name, result);
  }
  return properties;
}

function resolveProperty(
  model: Model,
  toscaFile: ToscaFile,
  entry: Entry<PropertyDefinition>,
  inherited: Property | undefined,
  owner: string,
): Property | undefined {
  const { name, key } = entry;
  const label = `property "${name}" of ${owner}`;
  const shortValue = inherited && entry.value.isShort && mayBeValue(entry.value.at, inherited)
    ? entry.value.at
    : undefined;
  const definition = shortValue
    ? { at: entry.value.at, value: shortValue } as PropertyDefinition
    : readAsLongProperty(entry.value, model.report, label);
  if (!definition) return inherited ?? placeholder(entry, owner);
  if (inherited?.fixed && !isSameFixed(definition, inherited)) {
    reportFixed(model, key, label, inherited);
    return inherited;
  }
  if (!definition.type && !inherited) {
    reportNoType(model, entry, label, definition);
    return placeholder(entry, owner);
  }
  const parts = shortValue ? { at: key } : definition;
  const errorsBefore = model.report.errorCount;
  const schema = inherited && !inherited.schema && !definition.type
    ? undefined
    : resolveSchema(model, toscaFile, parts, label, inherited?.schema);
  const isRequired = resolveRequired(model, definition, inherited, label);
  const fallback = resolveDefault(model, toscaFile, definition, inherited, isRequired, label);
  const fixed = definition.value ? { node: definition.value, toscaFile } : inherited?.fixed;
  const result: Property = {
    name,
    key,
    owner,
    schema,
    // The part that failed to parse may have contained `required: false` or a default.
    isRequired: isRequired && !(definition.isPartial && !fallback),
    ...(fallback ? { default: fallback } : {}),
    ...(fixed ? { fixed } : {}),
    ...(definition.metadata ?? inherited?.metadata
      ? { metadata: definition.metadata ?? inherited?.metadata }
      : {}),
    ...describedBy(definition, inherited),
  };
  if (model.report.errorCount === errorsBefore) {
    checkDefaults(model, result, label, inherited, definition.validation ?? definition.type?.node);
  }
  return result;
}

/**
 * Whether a short-notation body is plausibly a value. A map is treated as a faulty definition if the refined property
 * is not a map, or if no key is a field of the data type.
 */
function mayBeValue(body: YamlNode, { schema }: Property): boolean {
  if (body.kind !== "map" || body.entries.length === 0 || !schema) return true;
  const { type } = schema;
  if (type.base === "map" || type.base === "complex" && type.isPartial) return true;
  return body.entries.some(({ key }) => {
    const name = stringOf(key) ?? "";
    return name.startsWith("$") || type.base === "complex" && isField(name, type.properties);
  });
}

function isField(name: string, fields: ReadonlyMap<string, Property>): boolean {
  return fields.has(name) || nearest(name, fields.keys()) !== undefined;
}

/** Checks a property's default and fixed value against its type, once all types are known. */
function checkDefaults(
  model: Model,
  property: Property,
  label: string,
  inherited: Property | undefined,
  refinement: YamlNode | undefined,
): void {
  const { schema } = property;
  if (!schema) return;
  for (const scoped of [property.default, property.fixed]) {
    if (!scoped) continue;
    const isInherited = scoped === inherited?.default || scoped === inherited?.fixed;
    model.defer(() =>
      isInherited && refinement
        ? checkInheritedDefault(model, scoped, schema, label, refinement)
        : model.checkTypeValue(
          scoped,
          schema,
          `the ${scoped === property.fixed ? "value" : "default"} of ${label}`,
        )
    );
  }
}

/** Checks an inherited default against a refined schema. A mismatch is reported at the refinement, which caused it. */
function checkInheritedDefault(
  model: Model,
  scoped: ScopedValue,
  schema: Schema,
  label: string,
  refinement: YamlNode,
): void {
  if (model.report.hasErrorIn(scoped.node)) return;
  const findings = model.report.collect(() => model.checkTypeValue(scoped, schema, label));
  const found = findings.find(({ problem }) => problem.severity === "error")?.problem;
  if (!found) return;
  model.report.error(found.code, refinement, {
    what: `Cannot refine ${label} like this: its inherited default would be invalid`,
    why: `The default ${
      scoped.node.source.text.slice(scoped.node.start, scoped.node.end).trim()
    } is at ${placeOf(scoped.node)}`,
    fix: 'Add a valid "default", or loosen the refinement',
  });
}

function resolveRequired(
  model: Model,
  definition: PropertyDefinition,
  inherited: Property | undefined,
  label: string,
): boolean {
  const written = definition.required;
  if (!written) return inherited?.isRequired ?? true;
  if (inherited?.isRequired && !written.value) {
    model.report.error("TOSCA_REQUIRED_REFINED", written.node, {
      what: `Cannot make ${label} optional: the refined definition requires it`,
      why: `It is required by ${inherited.owner} (${placeOf(inherited.key)})`,
      fix: 'Remove "required: false"; a refinement may only make an optional property required',
    });
    return true;
  }
  return written.value;
}

function resolveDefault(
  model: Model,
  toscaFile: ToscaFile,
  definition: PropertyDefinition,
  inherited: Property | undefined,
  isRequired: boolean,
  label: string,
): ScopedValue | undefined {
  if (!definition.default) return isRequired ? inherited?.default : undefined;
  if (!isRequired) {
    const at = definition.default.site ?? definition.default;
    if (definition.value) {
      model.report.warn("TOSCA_DEFAULT_OPTIONAL", at, {
        what: `Cannot use the default of ${label}: its value is fixed`,
        why: "The property always has the fixed value, even if it is not required",
        fix: 'Remove "default" and "required"',
      });
      return undefined;
    }
    model.report.error("TOSCA_DEFAULT_OPTIONAL", at, {
      what: `Cannot give ${label} a default: it is not required`,
      why: "A property that is not required stays undefined without a value",
      fix: optionalDefaultFix(inherited),
    });
    return undefined;
  }
  return { node: definition.default, toscaFile };
}

/** A refinement of an optional definition stays optional, unless it has `required: true`. */
export function optionalDefaultFix(inherited: Pick<Property, "isRequired"> | undefined): string {
  return inherited?.isRequired === false
    ? 'Write "required: true" beside the default, because the refined definition is optional'
    : 'Remove "default", or remove "required: false"';
}

/** Resolves attribute definitions: the inherited attributes first, refined and extended by `own`. */
export function resolveAttributes(
  model: Model,
  toscaFile: ToscaFile,
  own: Entries<AttributeDefinition> | undefined,
  options: PropertiesOptions & { readonly properties?: ReadonlyMap<string, Property> },
): ReadonlyMap<string, Property> {
  const attributes = new Map(options.inherited);
  for (const entry of own?.values() ?? []) {
    const inherited = attributes.get(entry.name) ?? options.properties?.get(entry.name);
    if (!inherited && options.refines !== undefined) {
      reportAddition(model, "attribute", entry, attributes.keys(), options);
      continue;
    }
    if (!inherited && options.isOpen && !entry.value.type) {
      attributes.set(entry.name, placeholder(entry, options.owner));
      continue;
    }
    const result = resolveAttribute(model, toscaFile, entry, inherited, options.owner);
    if (result) attributes.set(entry.name, result);
  }
  return attributes;
}

function resolveAttribute(
  model: Model,
  toscaFile: ToscaFile,
  entry: Entry<AttributeDefinition>,
  inherited: Property | undefined,
  owner: string,
): Property | undefined {
  const { name, key } = entry;
  const label = `attribute "${name}" of ${owner}`;
  const shortValue = inherited && entry.value.isShort ? entry.value.at : undefined;
  const definition = shortValue
    ? { at: entry.value.at, default: shortValue } as AttributeDefinition
    : readAsLongAttribute(entry.value, model.report, label);
  if (!definition) return inherited ?? placeholder(entry, owner);
  if (!definition.type && !inherited) {
    reportNoType(model, entry, label, definition);
    return placeholder(entry, owner);
  }
  const parts = shortValue ? { at: key } : definition;
  const errorsBefore = model.report.errorCount;
  const schema = resolveSchema(model, toscaFile, parts, label, inherited?.schema);
  // Drop the inherited default after an invalid refinement, to avoid a follow-up type error.
  const isGood = model.report.errorCount === errorsBefore;
  const fallback = definition.default
    ? { node: definition.default, toscaFile }
    : isGood
    ? inherited?.default
    : undefined;
  const result: Property = {
    name,
    key,
    owner,
    schema,
    isRequired: false,
    ...(fallback ? { default: fallback } : {}),
    ...describedBy(definition, inherited),
  };
  if (isGood) {
    checkDefaults(model, result, label, inherited, definition.validation ?? definition.type?.node);
  }
  return result;
}

/** Returns a definition's description, falling back to the inherited description. */
export function describedBy(
  definition: { readonly description?: Text },
  inherited: { readonly description?: string } | undefined,
): { readonly description?: string } {
  const description = definition.description?.value ?? inherited?.description;
  return description === undefined ? {} : { description };
}

/**
 * Returns an untyped placeholder for an invalid definition, so that uses of the definition cause no follow-up errors.
 */
function placeholder(entry: Entry<unknown>, owner: string): Property {
  return { name: entry.name, key: entry.key, owner, schema: undefined, isRequired: false };
}

function isSameFixed(definition: PropertyDefinition, inherited: Property): boolean {
  const text = (node: YamlNode) => node.source.text.slice(node.start, node.end).trim();
  return definition.value !== undefined && text(definition.value) === text(inherited.fixed!.node);
}

/** Reports an attempt to refine or assign a fixed value. */
export function reportFixed(model: Model, at: YamlNode, label: string, fixed: Property): void {
  if (fixed.fixed && model.report.hasErrorIn(fixed.fixed.node)) return; // The fixed value may be a malformed definition.
  model.report.error("TOSCA_FIXED", at, {
    what: `Cannot change ${label}: its value is fixed`,
    why: `It is fixed by ${fixed.owner} (${placeOf(fixed.fixed?.node ?? fixed.key)})`,
    fix: "Remove it here; to let others assign it, make the fixed value a default",
  });
}

function reportNoType(
  model: Model,
  entry: Entry<unknown>,
  label: string,
  { at, isPartial }: { readonly at: YamlNode; readonly isPartial?: boolean },
): void {
  if (at.kind !== "map" || at.entry("type") || isPartial) return; // Already reported by the parser.
  model.report.error("TOSCA_KEYNAME_MISSING", entry.key, {
    what: `Cannot read ${label}: the mandatory keyname "type" is missing`,
    why: "It has no inherited definition to take the type from",
    fix: 'Add "type"',
  });
}

function reportAddition(
  model: Model,
  noun: string,
  entry: Entry<unknown>,
  known: Iterable<string>,
  options: PropertiesOptions,
): void {
  const names = [...known];
  model.report.error("TOSCA_NOT_REFINING", entry.key, {
    what: `Cannot add the ${noun} "${entry.name}" in ${options.owner}`,
    why: `Only the definitions of ${options.refines} may be refined here: ${formatNames(names)}`,
    fix: suggestNearest(entry.name, names) ?? `Define "${entry.name}" in ${options.refines}`,
  });
}
