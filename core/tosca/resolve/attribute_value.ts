import { stringOf, type YamlNode } from "../../yaml/mod.ts";
import type { Report } from "../read/report.ts";
import type { Property } from "./model.ts";

/**
 * Returns the value of an attribute assignment. The long notation of earlier TOSCA versions, a map of `description` and
 * `value`, is accepted with a warning if the attribute cannot be a map.
 */
export function attributeValue(
  node: YamlNode,
  { schema }: Property,
  report?: Report,
  label?: string,
): YamlNode | undefined {
  if (node.kind !== "map" || node.entries.length === 0 || !schema) return node;
  if (schema.type.base === "map" || schema.type.base === "complex") return node;
  const isLong = node.entries.every(({ key }) => ["description", "value"].includes(stringOf(key)!));
  if (!isLong) return node;
  report?.warn("TOSCA_KEYNAME_DRAFT", node, {
    what: `Cannot use the long notation for ${label} in TOSCA 2.0`,
    why: 'A map of "description" and "value" was an attribute assignment in earlier TOSCA',
    fix: "Write the value alone",
  });
  return node.entry("value")?.value;
}
