import { stringOf, type YamlNode } from "../../yaml/mod.ts";
import { entity, type Reader, shapedLike } from "./grammar.ts";
import { anyMap, anyValue, nameText, type Text, text } from "./scalars.ts";

/** A schema definition (TOSCA 2.0, section 9.3): the type of the entries or keys of a list or map. */
export interface SchemaDefinition {
  readonly at: YamlNode;
  readonly type?: Text;
  readonly description?: Text;
  readonly metadata?: YamlNode;
  readonly validation?: YamlNode;
  readonly key_schema?: SchemaDefinition;
  readonly entry_schema?: SchemaDefinition;
}

/** The keynames of value definitions in earlier TOSCA versions, each with the fix for TOSCA 2.0. */
export const legacyValueKeynames: Readonly<Record<string, string>> = {
  constraints: 'Write "validation" with a boolean expression: { $greater_or_equal: [ $value, 1 ] }',
  status: "Remove it: properties and attributes have no status",
  "external-schema": "Remove it: describe the value with data types",
  external_schema: "Remove it: describe the value with data types",
};

/** A forward reference to `schemaDefinition`, because schema definitions are recursive. */
const inner: Reader<SchemaDefinition> = (node, report, label) =>
  schemaDefinition(node, report, label);

const long: Reader<SchemaDefinition> = entity("schema definition", {
  type: nameText,
  description: text,
  metadata: anyMap,
  validation: anyValue,
  key_schema: inner,
  entry_schema: inner,
}, { legacy: legacyValueKeynames });

/** Reads a schema definition. The short notation is a type name. */
export const schemaDefinition: Reader<SchemaDefinition> = shapedLike(
  long,
  (node, report, label) => {
    const value = stringOf(node);
    if (value !== undefined && value !== "") return { at: node, type: { value, node } };
    return long(node, report, label);
  },
);
shapedLike(schemaDefinition, inner);
