import { Float } from "../../base/mod.ts";
import { Call, Scalar, type Value } from "../../clout/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import type { Schema } from "../resolve/model.ts";

/** The content of a datum. Maps are stored as lists of pairs, because unvalidated keys need not be strings. */
export type Content =
  | null
  | boolean
  | bigint
  | Float
  | string
  | Scalar
  | Call
  | DatumList
  | DatumMap;

/** A value during evaluation, with its source node and, if known, its schema. */
export class Datum {
  constructor(
    readonly content: Content,
    readonly at: YamlNode | undefined,
    readonly schema?: Schema,
  ) {}
}

export class DatumList {
  constructor(readonly items: readonly Datum[]) {}
}

export class DatumMap {
  constructor(readonly entries: readonly DatumEntry[]) {}

  get(key: string): Datum | undefined {
    return this.entries.find((each) => each.key.content === key)?.value;
  }
}

export interface DatumEntry {
  readonly key: Datum;
  readonly value: Datum;
}

/** Converts a datum to a Clout value. */
export function toValue(datum: Datum): Value {
  const { content } = datum;
  if (content instanceof DatumList) return content.items.map(toValue);
  if (content instanceof DatumMap) {
    return new Map(content.entries.map(({ key, value }) => [keyText(key), toValue(value)]));
  }
  return content;
}

/** Converts a Clout value to a datum without a schema. All parts get the same source node, `at`. */
export function fromValue(value: Value, at?: YamlNode): Datum {
  if (Array.isArray(value)) {
    return new Datum(new DatumList(value.map((each) => fromValue(each, at))), at);
  }
  if (value instanceof Map) {
    const entries = [...value].map(([key, each]) => ({
      key: new Datum(key, at),
      value: fromValue(each, at),
    }));
    return new Datum(new DatumMap(entries), at);
  }
  return new Datum(value as Content, at);
}

/** Converts a value to a datum, giving each nested part the position of the matching YAML node. */
export function datumWithPositions(value: Value, node: YamlNode): Datum {
  if (Array.isArray(value) && node.kind === "list") {
    const items = value.map((each, index) => datumWithPositions(each, node.items[index] ?? node));
    return new Datum(new DatumList(items), node);
  }
  if (!(value instanceof Map) || node.kind !== "map") return fromValue(value, node);
  const written = new Map(node.entries.map((each) => [String(plain(each.key)), each]));
  const entries = [...value].map(([key, each]) => {
    const entry = written.get(key);
    return {
      key: new Datum(key, entry?.key ?? node),
      value: entry ? datumWithPositions(each, entry.value) : fromValue(each, node),
    };
  });
  return new Datum(new DatumMap(entries), node);
}

function plain(node: YamlNode): unknown {
  return node.kind === "scalar" ? node.value : undefined;
}

/** Whether a datum contains a call that can only be evaluated at run time. */
export function hasDeferredCall(datum: Datum): boolean {
  const { content } = datum;
  if (content instanceof Call) return true;
  if (content instanceof DatumList) return content.items.some(hasDeferredCall);
  if (content instanceof DatumMap) {
    return content.entries.some(({ key, value }) => hasDeferredCall(key) || hasDeferredCall(value));
  }
  return false;
}

/** Converts a map key to a string. Non-string keys have already been reported. */
export function keyText(key: Datum): string {
  const { content } = key;
  return typeof content === "string" ? content : content === null ? "null" : String(content);
}

/** Formats a datum for messages, truncated to `lengthMax` characters. */
export function formatDatum(datum: Datum, lengthMax = 60): string {
  const text = write(datum);
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`;
}

function write({ content }: Datum): string {
  if (typeof content === "string") return JSON.stringify(content);
  if (content === null) return "null";
  if (content instanceof DatumList) return `[${content.items.map(write).join(", ")}]`;
  if (content instanceof DatumMap) {
    return `{${
      content.entries.map((each) => `${keyText(each.key)}: ${write(each.value)}`).join(", ")
    }}`;
  }
  if (content instanceof Call) return `$${content.name}`;
  return String(content);
}

/** Describes the kind of a datum for messages, such as "a list". */
export function describeDatum({ content }: Datum): string {
  if (content === null) return "null";
  if (content instanceof DatumList) return "a list";
  if (content instanceof DatumMap) return "a map";
  if (content instanceof Float) return "a float";
  if (content instanceof Scalar) return "a scalar";
  if (content instanceof Call) return "a value known only at run time";
  switch (typeof content) {
    case "boolean":
      return "a boolean";
    case "bigint":
      return "an integer";
    default:
      return "a string";
  }
}
