import type { Float, SourcePosition } from "../base/mod.ts";
import type { SourceText } from "./source_text.ts";

/** The value of a scalar in YAML's core schema. */
export type ScalarValue = null | boolean | bigint | Float | string;

/** A parsed YAML value with its source position. */
export type YamlNode = YamlScalar | YamlList | YamlMap;

/** A null, boolean, integer, float or string. */
export class YamlScalar {
  readonly kind = "scalar";
  /** The alias through which the value was reached, if any. `start` and `end` still refer to the anchored value. */
  alias: AliasSite | undefined = undefined;
  /** The map key of this value. Problems that concern the whole value are reported at this key. */
  site: YamlNode | undefined = undefined;

  constructor(
    readonly value: ScalarValue,
    readonly source: SourceText,
    readonly start: number,
    readonly end: number,
  ) {}
}

/** A YAML sequence. */
export class YamlList {
  readonly kind = "list";
  alias: AliasSite | undefined = undefined;
  site: YamlNode | undefined = undefined;

  constructor(
    readonly items: readonly YamlNode[],
    readonly source: SourceText,
    readonly start: number,
    readonly end: number,
  ) {}
}

/** A YAML map in source order. Keys may be any node, and string keys are unique. */
export class YamlMap {
  readonly kind = "map";
  alias: AliasSite | undefined = undefined;
  site: YamlNode | undefined = undefined;
  #index: Map<string, YamlEntry> | undefined;

  constructor(
    readonly entries: readonly YamlEntry[],
    readonly source: SourceText,
    readonly start: number,
    readonly end: number,
  ) {}

  /** Returns the entry whose key is the string `key`. */
  entry(key: string): YamlEntry | undefined {
    this.#index ??= indexEntries(this.entries);
    return this.#index.get(key);
  }

  /** Returns the value under the string `key`. */
  get(key: string): YamlNode | undefined {
    return this.entry(key)?.value;
  }
}

/** One key of a map with its value. */
export interface YamlEntry {
  readonly key: YamlNode;
  readonly value: YamlNode;
}

/** The source range of an alias (`*name`). */
export interface AliasSite {
  readonly name: string;
  readonly source: SourceText;
  readonly start: number;
  readonly end: number;
}

/** Returns a node's source position. For an alias, returns the position of the anchored value. */
export function positionOf(node: YamlNode): SourcePosition {
  return node.source.position(node.start, node.end);
}

/** Returns a node's string value, or `undefined` if the node is not a string. */
export function stringOf(node: YamlNode): string | undefined {
  return node.kind === "scalar" && typeof node.value === "string" ? node.value : undefined;
}

/** Describes a node's kind for messages, such as `a map`, `an integer` or `null`. */
export function describeNode(node: YamlNode): string {
  if (node.kind === "map") return "a map";
  if (node.kind === "list") return "a list";
  if (node.value === null) return "null";
  switch (typeof node.value) {
    case "boolean":
      return "a boolean";
    case "bigint":
      return "an integer";
    case "string":
      return "a string";
    default:
      return "a float";
  }
}

function indexEntries(entries: readonly YamlEntry[]): Map<string, YamlEntry> {
  const index = new Map<string, YamlEntry>();
  for (const entry of entries) {
    const key = stringOf(entry.key);
    if (key !== undefined && !index.has(key)) index.set(key, entry);
  }
  return index;
}
