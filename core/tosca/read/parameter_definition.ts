import { nearest } from "../../base/mod.ts";
import { stringOf, type YamlNode } from "../../yaml/mod.ts";
import { type Entity, entity, type Reader, shapedLike } from "./grammar.ts";
import { isLongForm } from "./property_definition.ts";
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
  mapping: anyValue,
  validation: anyValue,
  key_schema: schemaDefinition,
  entry_schema: schemaDefinition,
};

/** A parameter definition (TOSCA 2.0, section 9.9). */
export interface ParameterDefinition extends Entity<typeof fields> {
  /** Set for short notation: the body is the value of an outgoing parameter or the mapping of an incoming parameter. */
  readonly isShort?: true;
}

const long = entity("parameter definition", fields, {
  legacy: {
    ...legacyValueKeynames,
    derived_from: 'Write "type": a definition has a type, it does not derive from one',
  },
});

/** Reads a parameter definition. Any body that is not a map of parameter keynames is short notation. */
export const parameterDefinition: Reader<ParameterDefinition> = shapedLike(
  long,
  (node, report, label) => {
    const hasKeyname = node.kind === "map" &&
      (node.entries.length === 0 || ["type", "value", "mapping"].some((each) => node.entry(each)));
    if (isLongForm(node, fields) || hasKeyname || isMisspelt(node)) {
      return long(
        node,
        report,
        label,
      );
    }
    return { at: node, isShort: true };
  },
);

/**
 * Whether a map has only parameter keynames and misspellings of them. Such a map is a faulty definition, not a value.
 */
function isMisspelt(node: YamlNode): boolean {
  if (node.kind !== "map") return false;
  const names = node.entries.map(({ key }) => stringOf(key) ?? "");
  return names.some((each) => Object.hasOwn(fields, each)) &&
    names.every((each) => Object.hasOwn(fields, each) || nearest(each, Object.keys(fields)));
}

/** Re-reads an invalid short-notation parameter as long notation, to report its errors. */
export function readAsLongParameter(
  definition: ParameterDefinition,
  report: Report,
  label: string,
): ParameterDefinition | undefined {
  return definition.isShort ? long(definition.at, report, label) : definition;
}
