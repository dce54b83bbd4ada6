import { type Entity, entity, type Reader, shapedLike } from "./grammar.ts";
import { isLongForm } from "./property_definition.ts";
import type { Report } from "./report.ts";
import { anyMap, anyValue, nameText, text } from "./scalars.ts";
import { legacyValueKeynames, schemaDefinition } from "./schema_definition.ts";

const fields = {
  type: nameText,
  description: text,
  metadata: anyMap,
  default: anyValue,
  validation: anyValue,
  key_schema: schemaDefinition,
  entry_schema: schemaDefinition,
};

/** An attribute definition (TOSCA 2.0, section 9.7). */
export interface AttributeDefinition extends Entity<typeof fields> {
  /**
   * Set if the body is not in long notation. The body is then a new default in a refinement, and an error otherwise.
   */
  readonly isShort?: true;
}

const long = entity("attribute definition", fields, {
  legacy: {
    ...legacyValueKeynames,
    required: "Remove it: attributes may always be undefined",
    value: 'Write "default": an attribute has an initial value, not a fixed value',
  },
});

/** Reads an attribute definition. */
export const attributeDefinition: Reader<AttributeDefinition> = shapedLike(
  long,
  (node, report, label) => {
    if (isLongForm(node, fields) || node.kind === "map" || node.kind === "list") {
      return long(node, report, label);
    }
    return { at: node, isShort: true };
  },
);

/** Re-reads a short-notation attribute that refines no inherited attribute as long notation, to report its errors. */
export function readAsLongAttribute(
  definition: AttributeDefinition,
  report: Report,
  label: string,
): AttributeDefinition | undefined {
  return definition.isShort ? long(definition.at, report, label) : definition;
}
