import type { Value } from "../../clout/mod.ts";
import { parseYaml, type YamlNode } from "../../yaml/mod.ts";
import type { Base } from "../resolve/model.ts";

/** The base types for which a string input must be parsed as YAML. */
const parsed = new Set<Base>(["integer", "float", "boolean", "list", "map", "complex"]);

/**
 * Parses a string input according to the input's type, because a command line can only pass strings: `8080` becomes an
 * integer if the input is an integer. Invalid YAML stays a string and then fails the type check.
 */
export function readInputText(given: Value, base: Base | undefined): Value {
  if (typeof given !== "string" || base === undefined || !parsed.has(base)) return given;
  const { value, problems } = parseYaml(given, "input");
  return value === undefined || problems.length > 0 ? given : valueOf(value);
}

function valueOf(node: YamlNode): Value {
  switch (node.kind) {
    case "list":
      return node.items.map(valueOf);
    case "map":
      return new Map(node.entries.map(({ key, value }) => [String(keyOf(key)), valueOf(value)]));
    case "scalar":
      return node.value;
  }
}

function keyOf(key: YamlNode): Value {
  return key.kind === "scalar" ? key.value : null;
}
