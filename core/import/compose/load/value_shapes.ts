/** The shapes of scalars, lists and name-value pairs, with their conversions. */
import { Float } from "../../../base/mod.ts";
import type { ScalarValue, YamlEntry, YamlNode, YamlScalar } from "../../../yaml/mod.ts";
import type { Diagnostics } from "./diagnostics.ts";
import {
  entries,
  isNull,
  isString,
  items,
  listAt,
  mapAt,
  type Path,
  type Rule,
  textAt,
} from "./nodes.ts";
import {
  normalizeDuration,
  parseBoolean,
  parseInteger,
  parseSingle,
  parseSize,
} from "./quantities.ts";
import {
  convertScalar,
  cutScalar,
  hasUnsetUse,
  joinScalars,
  scalarAt,
  scalarText,
  sliceScalar,
  splitScalar,
} from "./scalars.ts";
import { mustBe, type Shape } from "./shapes.ts";
import { splitCommand } from "./words.ts";

/** Returns a rule that converts a scalar with `convert`, and rejects the scalar if the result is `undefined`. */
function converter(
  expected: string,
  convert: (text: string, value: ScalarValue) => ScalarValue | undefined,
): Rule<Diagnostics> {
  return (node, diagnostics, path) => {
    if (node.kind !== "scalar" || node.value === null) return node;
    const value = convert(scalarText(node), node.value);
    if (value !== undefined) return convertScalar(node, value);
    if (diagnostics.allowMissing && hasUnsetUse(node)) return node;
    return diagnostics.reject("ignored-value", mustBe(expected, node, path));
  };
}

function integerOf(text: string, value: ScalarValue): bigint | undefined {
  return value instanceof Float ? BigInt(Math.trunc(value.value)) : parseInteger(text);
}

export const toBoolean = converter("true or false", parseBoolean);
export const toInteger = converter("an integer", integerOf);
export const toFloat = converter("a number", parseSingle);
const toText = converter("a string", (text) => text);
const toUnsigned = converter("an integer that is not negative", (text, value) => {
  const integer = typeof value === "string" ? undefined : integerOf(text, value);
  return integer !== undefined && integer >= 0n ? integer : undefined;
});

export const text: Shape = { scalars: ["string"] };
export const textOrNumber: Shape = { scalars: ["string", "number"], decode: toText };
export const flag: Shape = { scalars: ["boolean", "string"], decode: toBoolean, zero: "false" };
export const integer: Shape = { scalars: ["integer", "string"], decode: toInteger, zero: "0" };
/** An integer field that also accepts a fraction, which is dropped. */
export const truncated: Shape = { ...integer, scalars: ["number", "string"] };
export const unsigned: Shape = { ...integer, decode: toUnsigned };
export const float: Shape = { scalars: ["number", "string"], decode: toFloat, zero: "0" };

/** A string that holds an integer. Compose accepts an integer in its place, but no fraction. */
export const textOrInteger: Shape = {
  scalars: ["string", "number"],
  decode: converter("a string or an integer", (text, value) => {
    return value instanceof Float ? undefined : text;
  }),
};

/** A number of bytes, as a string. Compose ignores a size that is written as a float. */
export const size: Shape = {
  scalars: ["integer", "string"],
  zero: "0",
  decode: converter("a size, such as 512m", (text, value) => {
    return value instanceof Float ? "0" : parseSize(text)?.toString();
  }),
};

export const duration: Shape = {
  ...text,
  zero: "0s",
  decode: converter("a duration, such as 1m30s", normalizeDuration),
};

export const fileMode: Shape = {
  scalars: ["number", "string"],
  decode: converter("an octal file mode, such as 0440", (text, value) => {
    if (typeof value === "bigint") return `0${value.toString(8)}`;
    const isOctal = typeof value === "string" && /^[0-7]{1,20}$/.test(text);
    return isOctal ? `0${BigInt(`0o${text}`).toString(8)}` : undefined;
  }),
};

export const deviceCount: Shape = {
  ...integer,
  decode: converter(
    'an integer or "all"',
    (text) => /^all$/i.test(text) ? -1n : parseInteger(text),
  ),
};

export function kept(shape: Shape): Shape {
  return { ...shape, keepsZero: true };
}

export function oneOf(...choices: string[]): Shape {
  return { ...text, choices };
}

export function nullable(shape: Shape): Shape {
  return { ...shape, scalars: [...shape.scalars ?? [], "null"] };
}

export const texts: Shape = { items: text };
export const uniqueTexts: Shape = { items: text, isUnique: true };

export function toList(node: YamlNode): YamlNode {
  return isString(node) ? listAt([node], node) : node;
}

export const textOrList: Shape = { ...text, ...uniqueTexts, decode: toList };

export const command: Shape = {
  scalars: ["string", "null"],
  items: text,
  keepsZero: true,
  decode: (node, diagnostics) => {
    if (!isString(node)) return node;
    const words = splitCommand(node, diagnostics);
    const isUnset = words.length === 0 && diagnostics.allowMissing && hasUnsetUse(node);
    return listAt(isUnset ? [node] : words, node);
  },
};

export const healthTest: Shape = {
  ...text,
  ...texts,
  decode: (node) => isString(node) ? listAt([scalarAt("CMD-SHELL", node), node], node) : node,
};

/** Returns the entries of a map, or of a list of `NAME=value`. A name without a value has a null value. */
export function pairsOf(node: YamlNode | undefined): readonly YamlEntry[] {
  if (node?.kind !== "list") return entries(node);
  return node.items.filter(isString).map((item) => {
    const [key, value = scalarAt(null, item)] = cutScalar(item, "=");
    return { key, value };
  });
}

const pairValue: Shape = { scalars: ["string", "number", "boolean", "null"], decode: toText };

/** Name-value pairs in which a name without a value stays null. */
export const variables: Shape = {
  ...uniqueTexts,
  values: pairValue,
  decode: (node, diagnostics, path) => {
    const pairs = pairsOf(node).map(({ key, value }) => {
      if (node.kind === "map" || !/\s$/.test(textAt(key))) return { key, value };
      diagnostics.reject("invalid-value", mustBe('written without a space before "="', key, path));
      return { key: scalarAt(textAt(key).trim(), key), value };
    });
    return mapAt(pairs, node);
  },
};

/** Name-value pairs in which a name without a value has an empty value. */
export const labels: Shape = {
  ...uniqueTexts,
  values: {
    ...pairValue,
    decode: (node, ...rest) => isNull(node) ? scalarAt("", node) : toText(node, ...rest),
  },
  decode: (node) => mapAt(pairsOf(node), node),
};

export const options: Shape = { values: textOrNumber };

/** Becomes a list of `host=address`. */
export const extraHosts: Shape = {
  ...uniqueTexts,
  values: { ...text, ...texts },
  decode: (node, diagnostics, path) => {
    const hosts = node.kind === "map"
      ? node.entries.flatMap(({ key, value }) =>
        items(toList(value)).map((address) => hostLine(key, address, diagnostics, path))
      )
      : items(node).filter(isString).flatMap((item) => {
        const [host, addresses] = cutScalar(item, item.value.includes("=") ? "=" : ":");
        if (!addresses) return diagnostics.reject("ignored-value", mustBe(hostForm, item, path));
        return splitScalar(addresses, ",").map((each) => hostLine(host, each, diagnostics, path));
      });
    return listAt(hosts.filter((host) => host !== undefined), node);
  },
};

const hostForm = "written as host=address";

function hostLine(
  host: YamlNode,
  address: YamlNode,
  diagnostics: Diagnostics,
  path: Path,
): YamlScalar | undefined {
  if (!isString(host) || !isString(address) || !/^[^:=]+$/.test(host.value)) {
    return diagnostics.reject("ignored-value", mustBe(hostForm, host, path));
  }
  const hasBrackets = /^\[.+\]$/.test(address.value);
  const bare = hasBrackets ? sliceScalar(address, 1, address.value.length - 1) : address;
  return joinScalars([host, "=", bare], address);
}
