import { Float } from "../../base/mod.ts";
import { YamlMap, type YamlNode, YamlScalar } from "../../yaml/mod.ts";

/** A `NAME=VALUE` list item, or a `NAME: VALUE` map entry. */
export interface Pair {
  readonly name: string;
  /** Absent if only the name is given. */
  readonly value?: YamlNode;
  readonly at: YamlNode;
}

/**
 * Returns a scalar's source text, so that `1.10` and `007` are preserved. Returns `undefined` for null, lists and maps.
 */
export function textOf(node: YamlNode | undefined): string | undefined {
  if (node?.kind !== "scalar" || node.value === null) return undefined;
  if (typeof node.value === "string") return node.value;
  const written = node.source.text.slice(node.start, node.end).trim();
  if (written !== "" && !/[\n#]/.test(written)) return written;
  return node.value instanceof Float ? String(node.value.value) : String(node.value);
}

export function isTrue(node: YamlNode | undefined): boolean {
  return /^(true|yes|on|1)$/i.test(textOf(node) ?? "");
}

/** Returns the items of a list. A single value is treated as a list of one item. */
export function itemsOf(node: YamlNode | undefined): readonly YamlNode[] {
  if (node?.kind === "list") return node.items;
  return node === undefined || (node.kind === "scalar" && node.value === null) ? [] : [node];
}

/** Returns the entries of a map, with keys as strings. */
export function entriesOf(node: YamlNode | undefined): readonly Required<Pair>[] {
  if (node?.kind !== "map") return [];
  return node.entries.map(({ key, value }) => ({ name: textOf(key) ?? "", value, at: key }));
}

/** Returns the value at a path of map keys, or `undefined`. */
export function get(node: YamlNode | undefined, ...path: readonly string[]): YamlNode | undefined {
  return path.reduce<YamlNode | undefined>(
    (at, key) => at?.kind === "map" ? at.get(key) : undefined,
    node,
  );
}

/** Normalises name-value pairs that are written as a list or as a map. */
export function pairsOf(node: YamlNode | undefined, between = "="): readonly Pair[] {
  if (node?.kind === "map") {
    return entriesOf(node).map(({ name, value, at }) => {
      const isGiven = value.kind !== "scalar" || value.value !== null;
      return { name, at, ...(isGiven && { value }) };
    });
  }
  return itemsOf(node).flatMap((item) => {
    const text = textOf(item);
    if (text === undefined) return pairsOf(item, between);
    const at = text.indexOf(between);
    if (at < 0) return [{ name: text, at: item }];
    return [{ name: text.slice(0, at).trim(), value: scalar(text.slice(at + 1), item), at: item }];
  });
}

/** Normalises names that are written as a list, or as a map from name to options. */
export function namedOf(node: YamlNode | undefined): readonly Pair[] {
  if (node?.kind === "map") return entriesOf(node);
  return itemsOf(node).map((item) => ({ name: textOf(item) ?? "", at: item }));
}

/** Creates a string node with the source position of `at`. */
export function scalar(text: string, at: YamlNode): YamlScalar {
  return new YamlScalar(text, at.source, at.start, at.end);
}

/** Creates a map node with the source position of `at`. */
export function mapOf(pairs: readonly Pair[], at: YamlNode): YamlMap {
  const entries = pairs.map(({ name, value, at: site }) => ({
    key: scalar(name, site),
    value: value ?? new YamlScalar(null, site.source, site.start, site.end),
  }));
  return new YamlMap(entries, at.source, at.start, at.end);
}
