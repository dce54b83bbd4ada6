/**
 * Access to the resolved model. Reading a scalar with `textOf()` or `isTrue()` marks the scalar as converted.
 * `reportUnconverted()` later reports every value without such a mark, so that no setting is dropped silently.
 */
import type { YamlNode } from "../../yaml/mod.ts";
import { scalarText } from "./load/mod.ts";

/** A map entry. */
export interface Pair {
  readonly name: string;
  /** Absent if only the name is given. */
  readonly value?: YamlNode;
  readonly at: YamlNode;
}

const converted = new WeakSet<YamlNode>();
const ignored = new WeakSet<YamlNode>();

/** Returns a scalar's text without marking the scalar as converted. Returns `undefined` for null, lists and maps. */
export function peek(node: YamlNode | undefined): string | undefined {
  return node?.kind === "scalar" && node.value !== null ? scalarText(node) : undefined;
}

/** Returns a scalar's text, and marks the scalar as converted. Returns `undefined` for null, lists and maps. */
export function textOf(node: YamlNode | undefined): string | undefined {
  if (node?.kind === "scalar") converted.add(node);
  return peek(node);
}

/** Reads a boolean, and marks it as converted. */
export function isTrue(node: YamlNode | undefined): boolean {
  return /^(true|yes|on|1)$/i.test(textOf(node) ?? "");
}

/** Marks a node and its descendants as handled, although their text does not appear in the template. */
export function ignore(node: YamlNode | undefined): void {
  if (node) ignored.add(node);
}

export function isConverted(node: YamlNode): boolean {
  return converted.has(node);
}

export function isIgnored(node: YamlNode): boolean {
  return ignored.has(node);
}

/** Returns the items of a list. A single value is treated as a list of one item. */
export function itemsOf(node: YamlNode | undefined): readonly YamlNode[] {
  if (node?.kind === "list") return node.items;
  return node === undefined || isNull(node) ? [] : [node];
}

export function isNull(node: YamlNode): boolean {
  return node.kind === "scalar" && node.value === null;
}

/** Returns the entries of a map, with keys as strings. */
export function entriesOf(node: YamlNode | undefined): readonly Required<Pair>[] {
  if (node?.kind !== "map") return [];
  return node.entries.map(({ key, value }) => ({ name: peek(key) ?? "", value, at: key }));
}

/** Returns the value at a path of map keys, or `undefined`. */
export function get(node: YamlNode | undefined, ...path: readonly string[]): YamlNode | undefined {
  return path.reduce<YamlNode | undefined>(
    (at, key) => at?.kind === "map" ? at.get(key) : undefined,
    node,
  );
}
