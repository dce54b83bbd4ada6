/** Functions and conditions of earlier TOSCA versions, with their replacements in 2.0. */
import { stringOf, type YamlNode } from "../../yaml/mod.ts";

/** The replacement advice for each function that TOSCA 2.0 removed. */
export const successors: Readonly<Record<string, string>> = {
  in_range:
    "Write { $and: [ { $greater_or_equal: [ $value, MIN ] }, { $less_or_equal: [ $value, MAX ] } ] }",
  min_length: "Write { $greater_or_equal: [ { $length: [ $value ] }, MIN ] }",
  max_length: "Write { $less_or_equal: [ { $length: [ $value ] }, MAX ] }",
  pattern: "Write { $matches: [ $value, PATTERN ] }",
  schema: "Remove it: describe the value with data types",
  get_operation_output: 'Map the output to an attribute with "outputs", and read the attribute',
  get_nodes_of_type: "Use a path with ALL: { $get_property: [ TEMPLATE, ALL, PROPERTY ] }",
  get_target_name: "Use a path: { $get_property: [ SELF, TARGET, PROPERTY ] }",
};

/** Constraint operators that had the checked value as an implicit first argument. */
const operators = ["equal", "greater_than", "greater_or_equal", "less_than", "less_or_equal"]
  .concat("valid_values");

/** Explains a value of the wrong type that is written in the form of an earlier TOSCA version. */
export function explainEarlierForm(
  node: YamlNode,
  isCondition: boolean,
): { readonly why: string; readonly fix: string } | undefined {
  const first = node.kind === "list" && isCondition ? node.items[0] : node;
  if (first?.kind !== "map" || first.entries.length === 0) return undefined;
  const name = stringOf(first.entries[0].key) ?? "";
  const explained = (form: string, fix: string) => ({
    why: `${form} belongs to an earlier TOSCA, not to 2.0`,
    fix,
  });
  if (isCondition && (name === "properties" || name === "capabilities")) {
    const path = name === "properties" ? "SELF" : "SELF, CAPABILITY, NAME";
    return explained(
      `A filter with a list of "${name}"`,
      `Write one boolean expression: { $equal: [ { $get_property: [ ${path}, PROPERTY ] }, VALUE ] }`,
    );
  }
  if (first.entries.length > 1) return undefined;
  if (isCondition && operators.includes(name)) {
    const joined = node.kind === "list" ? "; join several conditions with $and" : "";
    return explained(`The constraint "${name}"`, `Write { $${name}: [ $value, … ] }${joined}`);
  }
  const isRemoved = Object.hasOwn(successors, name) && (isCondition || name.startsWith("get_"));
  return isRemoved ? explained(`"${name}"`, successors[name]) : undefined;
}
