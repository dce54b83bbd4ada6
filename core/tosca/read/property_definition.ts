import { stringOf, type YamlNode } from "../../yaml/mod.ts";
import { type Entity, entity, type Reader, shapedLike } from "./grammar.ts";
import type { Report } from "./report.ts";
import { anyMap, anyValue, flag, nameText, text } from "./scalars.ts";
import { legacyValueKeynames, schemaDefinition } from "./schema_definition.ts";

const fields = {
  type: nameText,
  description: text,
  metadata: anyMap,
  required: flag,
  default: anyValue,
  value: anyValue,
  validation: anyValue,
  key_schema: schemaDefinition,
  entry_schema: schemaDefinition,
};

/** A property definition (TOSCA 2.0, section 9.4). */
export interface PropertyDefinition extends Entity<typeof fields> {
  /**
   * Set if the body is not in long notation. The body is then a fixed value in a refinement, and an error otherwise.
   */
  readonly isShort?: true;
}

const long = entity("property definition", fields, {
  legacy: {
    ...legacyValueKeynames,
    derived_from: 'Write "type": a definition has a type, it does not derive from one',
  },
});

/** Reads a property definition. Short notation is validated later, when the refined definition is known. */
export const propertyDefinition: Reader<PropertyDefinition> = shapedLike(
  long,
  (node, report, label) => {
    if (isLongForm(node, fields)) return long(node, report, label);
    return { at: node, isShort: true };
  },
);

/** Re-reads a short-notation property that refines no inherited property as long notation, to report its errors. */
export function readAsLongProperty(
  definition: PropertyDefinition,
  report: Report,
  label: string,
): PropertyDefinition | undefined {
  return definition.isShort ? long(definition.at, report, label) : definition;
}

/** Whether a node is in long notation: a non-empty map whose keys are all in `table` (TOSCA 2.0, section 9.4.1). */
export function isLongForm(node: YamlNode, table: Readonly<Record<string, unknown>>): boolean {
  return node.kind === "map" && node.entries.length > 0 &&
    node.entries.every(({ key }) => Object.hasOwn(table, stringOf(key) ?? ""));
}
