/**
 * Shapes describe the values of the Compose format. `validate` checks each merged file against them, and `decode`
 * converts the final model to its types.
 */
import { didYouMean, Float } from "../../../base/mod.ts";
import { describeNode, type YamlList, type YamlMap, type YamlNode } from "../../../yaml/mod.ts";
import type { Diagnostics } from "./diagnostics.ts";
import {
  fingerprint,
  formatPath,
  isNull,
  isString,
  listAt,
  mapAt,
  mapChildren,
  type Path,
  type Rule,
} from "./nodes.ts";
import { convertScalar, hasUnsetUse, scalarText } from "./scalars.ts";

type ScalarType = "string" | "integer" | "number" | "boolean" | "null";

/** A value may be a scalar if the shape has `scalars`, a list if it has `items`, and a map with `fields` or `values`. */
export interface Shape {
  readonly scalars?: readonly ScalarType[];
  /** The allowed strings. */
  readonly choices?: readonly string[];
  readonly format?: { readonly pattern: RegExp; readonly description: string };
  readonly range?: readonly [number, number];
  readonly items?: Shape;
  readonly isUnique?: boolean;
  /** The keys of a map with fixed keys. Keys that start with `x-` are also allowed. */
  readonly fields?: Readonly<Record<string, Shape>>;
  /** The `x-` keys that Khutulun reads in this map, for suggestions. */
  readonly extensions?: readonly string[];
  readonly required?: readonly string[];
  readonly allowsUnknownKeys?: boolean;
  /** The values of a map whose keys the user chooses, and the pattern for those keys. */
  readonly values?: Shape;
  readonly names?: RegExp;
  /** Converts the value to its final type, before its children are decoded. */
  readonly decode?: Rule<Diagnostics>;
  /** The text of the decoded value that is equivalent to an absent field. Defaults to the empty string. */
  readonly zero?: string;
  /** Whether a zero, false or empty value differs from an absent field, and therefore stays in the model. */
  readonly keepsZero?: boolean;
}

/** Checks a value. With `allowMissing`, returns the repaired value, or `undefined` if the value is unusable. */
export function validate(
  node: YamlNode,
  shape: Shape,
  diagnostics: Diagnostics,
  path: Path,
): YamlNode | undefined {
  if (node.kind === "list" && shape.items) return validateList(node, shape, diagnostics, path);
  if (node.kind === "map" && (shape.fields || shape.values)) {
    return validateMap(node, shape, diagnostics, path);
  }
  if (diagnostics.allowMissing && hasUnsetUse(node) && shape.scalars) return node;
  if (shape.scalars?.some((type) => hasType(node, type))) {
    const expected = unmetConstraint(node, shape);
    if (!expected) return node;
    return diagnostics.reject("ignored-value", mustBe(expected, node, path));
  }
  const finding = mustBe(`${describeShape(shape)}, but is ${describeNode(node)}`, node, path);
  if (node.kind !== "scalar") return diagnostics.reject("ignored-value", finding);
  const isText = shape.scalars?.includes("string") && !isNull(node);
  const repaired = isText
    ? convertScalar(node, scalarText(node))
    : isNull(node)
    ? (shape.fields || shape.values) && mapAt([], node)
    : shape.items && listAt([node], node);
  diagnostics.reject(repaired ? "invalid-value" : "ignored-value", {
    ...finding,
    ...(isText && { fix: "Put the value in quotes" }),
  });
  return repaired && validate(repaired, shape, diagnostics, path);
}

export function mustBe(expected: string, at: YamlNode, path: Path): { at: YamlNode; what: string } {
  const subject = `${path.at(-1) === "[]" ? "An item of " : ""}"${formatPath(path)}"`;
  return { at, what: `${subject} must be ${expected}` };
}

function hasType(node: YamlNode, type: ScalarType): boolean {
  if (node.kind !== "scalar") return false;
  const { value } = node;
  if (typeof value === "bigint") return type === "integer" || type === "number";
  if (!(value instanceof Float)) return type === (value === null ? "null" : typeof value);
  return type === "number"
    ? Number.isFinite(value.value)
    : type === "integer" && Number.isInteger(value.value);
}

function unmetConstraint(node: YamlNode, { choices, format, range }: Shape): string | undefined {
  if (isString(node)) {
    if (choices && !choices.includes(node.value)) return `one of ${choices.join(", ")}`;
    return format && !format.pattern.test(node.value) ? format.description : undefined;
  }
  if (!range || node.kind !== "scalar") return undefined;
  const [value, [least, most]] = [Number(scalarText(node)), range];
  if (value >= least && value <= most) return undefined;
  return most === Infinity ? `at least ${least}` : `between ${least} and ${most}`;
}

function describeShape({ scalars = [], items, fields, values }: Shape): string {
  const types = scalars.filter((type) => type !== "null");
  const nouns = [
    ...types.map((type) => type === "integer" ? "an integer" : `a ${type}`),
    ...items ? ["a list"] : [],
    ...fields || values ? ["a map"] : [],
  ];
  return nouns.length > 1 ? `${nouns.slice(0, -1).join(", ")} or ${nouns.at(-1)}` : nouns[0];
}

function validateList(
  list: YamlList,
  shape: Shape,
  diagnostics: Diagnostics,
  path: Path,
): YamlNode {
  const seen = new Set<string>();
  return mapChildren(list, (item) => {
    if (shape.isUnique && seen.size === seen.add(fingerprint(item)).size) {
      const what = `"${formatPath(path)}" has the same item twice`;
      return diagnostics.reject("invalid-value", {
        at: item,
        what,
        fix: "Remove one of the items",
      });
    }
    return validate(item, shape.items!, diagnostics, [...path, "[]"]);
  });
}

function validateMap(
  map: YamlMap,
  shape: Shape,
  diagnostics: Diagnostics,
  path: Path,
): YamlNode | undefined {
  const parent = path.length > 0 ? `"${formatPath(path)}"` : "a compose file";
  const checked = mapChildren(map, (value, name) => {
    const child = shapeOf(shape, name);
    const at = map.entry(name)!.key;
    if (shape.names?.test(name) === false) {
      const what = `"${name}" is not a valid name in ${parent}`;
      const fix = 'Use only letters, digits, ".", "_" and "-"';
      diagnostics.reject("invalid-value", { at, what, fix });
    }
    if (child) return validate(value, child, diagnostics, [...path, name]);
    if (!name.startsWith("x-") && !shape.allowsUnknownKeys) {
      diagnostics.reject("unknown-key", {
        at,
        what: `"${name}" is not a key of ${parent}`,
        fix: didYouMean(name, [...Object.keys(shape.fields!), ...shape.extensions ?? []]) ??
          `Remove it, or rename it to x-${name}`,
      });
    }
    return value;
  });
  const missing = shape.required?.find((name) => !checked.get(name));
  if (missing === undefined) return checked;
  const finding = mustBe(`a map with the key "${missing}"`, map, path);
  if (missing !== "condition") return diagnostics.reject("ignored-value", finding);
  // A dependency without a condition has an obvious meaning, and the long syntax adds the default.
  diagnostics.reject("invalid-value", finding);
  return checked;
}

function shapeOf({ fields, values }: Shape, name: string): Shape | undefined {
  return fields && Object.hasOwn(fields, name) ? fields[name] : values;
}

/** Converts a valid value to its final type, and removes the fields that Compose treats as absent. */
export function decode(
  node: YamlNode,
  shape: Shape,
  diagnostics: Diagnostics,
  path: Path,
): YamlNode | undefined {
  const decoded = shape.decode ? shape.decode(node, diagnostics, path) : node;
  return decoded && mapChildren(decoded, (value, name) => {
    const child = decoded.kind === "list" ? shape.items : shapeOf(shape, name);
    if (!child) return value;
    const result = decode(value, child, diagnostics, [...path, name]);
    if (!result || decoded.kind === "list" || !shape.fields) return result;
    const isKept = (child.keepsZero && !isNull(result)) || !isZero(result, child) ||
      (diagnostics.allowMissing && hasUnsetUse(result));
    return isKept ? result : undefined;
  });
}

function isZero(node: YamlNode, shape: Shape): boolean {
  if (node.kind === "list") return node.items.length === 0;
  if (node.kind === "map") return node.entries.length === 0 && !shape.fields;
  return node.value === null || scalarText(node) === (shape.zero ?? "");
}
