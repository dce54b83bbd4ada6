import { stringOf, type YamlNode, YamlScalar } from "../../yaml/mod.ts";
import { expected, type Reader } from "./grammar.ts";

/** A string with its source YAML node. */
export interface Text {
  readonly value: string;
  readonly node: YamlNode;
}

/** A boolean with its source YAML node. */
export interface Flag {
  readonly value: boolean;
  readonly node: YamlNode;
}

/** Reads a string. */
export const text: Reader<Text> = (node, report, label) => {
  const value = stringOf(node);
  if (value === undefined) return void expected("a string", node, report, label);
  return { value, node };
};

/** Reads a name, which is a non-empty string. */
export const nameText: Reader<Text> = (node, report, label) => {
  const value = stringOf(node);
  if (value === undefined || value === "") {
    return void expected("a name", node, report, label);
  }
  return { value, node };
};

/** Reads `true` or `false`. */
export const flag: Reader<Flag> = (node, report, label) => {
  if (node instanceof YamlScalar && typeof node.value === "boolean") {
    return { value: node.value, node };
  }
  return void expected("true or false", node, report, label);
};

/** Accepts any YAML value unchanged. Function calls in the value are parsed later. */
export const anyValue: Reader<YamlNode> = (node) => node;

/** Accepts any YAML map, such as `metadata`. */
export const anyMap: Reader<YamlNode> = (node, report, label) => {
  if (node.kind !== "map") return void expected("a map", node, report, label);
  return node;
};
