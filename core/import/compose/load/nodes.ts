/** Helpers that read and rebuild the immutable YAML tree. */
import {
  type ScalarValue,
  type YamlEntry,
  YamlList,
  YamlMap,
  type YamlNode,
  type YamlScalar,
} from "../../../yaml/mod.ts";
import {
  isDefault,
  markDefault,
  scalarAt,
  scalarText,
  usesOf,
  withWrittenForm,
  writtenFormOf,
} from "./scalars.ts";

/** The keys from the root to a node. A list item has the key `[]`. */
export type Path = readonly string[];

export type StringScalar = YamlScalar & { readonly value: string };

export function isString(node: YamlNode | undefined): node is StringScalar {
  return node?.kind === "scalar" && typeof node.value === "string";
}

export function isNull(node: YamlNode | undefined): boolean {
  return node?.kind === "scalar" && node.value === null;
}

export function field(node: YamlNode | undefined, ...path: Path): YamlNode | undefined {
  return path.reduce((at, key) => at?.kind === "map" ? at.get(key) : undefined, node);
}

/** Returns the value of the scalar at a path, or `undefined` if there is no scalar. */
export function valueAt(node: YamlNode | undefined, ...path: Path): ScalarValue | undefined {
  const found = field(node, ...path);
  return found?.kind === "scalar" ? found.value : undefined;
}

/** Returns the text of the scalar at a path, or the empty string if there is no scalar. */
export function textAt(node: YamlNode | undefined, ...path: Path): string {
  const found = field(node, ...path);
  return found?.kind === "scalar" ? scalarText(found) : "";
}

export function nameOf({ key }: YamlEntry): string {
  return textAt(key);
}

export function entries(node: YamlNode | undefined): readonly YamlEntry[] {
  return node?.kind === "map" ? node.entries : [];
}

export function items(node: YamlNode | undefined): readonly YamlNode[] {
  return node?.kind === "list" ? node.items : [];
}

/** Creates a list with the position of `at`. */
export function listAt(items: readonly YamlNode[], at: YamlNode): YamlList {
  return new YamlList(items, at.source, at.start, at.end);
}

/** Creates a map with the position of `at`. If a key repeats, the last entry replaces the first. */
export function mapAt(entries: readonly YamlEntry[], at: YamlNode): YamlMap {
  const unique = new Map(entries.map((entry) => [nameOf(entry), entry]));
  return new YamlMap([...unique.values()], at.source, at.start, at.end);
}

export type Fields = Readonly<Record<string, YamlNode | undefined>>;

/** Creates a map from the fields that are not `undefined`. */
export function recordAt(fields: Fields, at: YamlNode): YamlMap {
  return withFields(mapAt([], at), fields);
}

/** Returns a map with fields replaced or added. A field that is `undefined` is removed. */
export function withFields(map: YamlMap, fields: Fields): YamlMap {
  const all = new Map(map.entries.map((entry) => [nameOf(entry), entry]));
  for (const [name, value] of Object.entries(fields)) {
    if (value) all.set(name, { key: all.get(name)?.key ?? scalarAt(name, value), value });
    else all.delete(name);
  }
  return withDefaultMark(map, mapAt([...all.values()], map));
}

/** Returns a map with default values for the keys that it lacks. */
export function withDefaults(map: YamlMap, values: Readonly<Record<string, ScalarValue>>): YamlMap {
  const missing = Object.entries(values).filter(([name]) => !map.get(name));
  return withFields(
    map,
    Object.fromEntries(missing.map(([name, value]) => [name, defaultAt(value, map)])),
  );
}

export function defaultAt(value: ScalarValue, at: YamlNode): YamlScalar {
  return markDefault(scalarAt(value, at));
}

/** Marks `copy` as a default value if `original` is one. */
export function withDefaultMark<Node extends YamlNode>(original: YamlNode, copy: Node): Node {
  return isDefault(original) ? markDefault(copy) : copy;
}

/** Replaces each child of a list or map. A child that becomes `undefined` is removed. */
export function mapChildren<Node extends YamlNode>(
  node: Node,
  replace: (child: YamlNode, name: string) => YamlNode | undefined,
): Node {
  if (node.kind === "scalar") return node;
  const copy = node.kind === "list"
    ? listAt(node.items.flatMap((item) => replace(item, "[]") ?? []), node)
    : mapAt(
      node.entries.flatMap((entry) => {
        const value = replace(entry.value, nameOf(entry));
        return value ? [{ key: entry.key, value }] : [];
      }),
      node,
    );
  return withDefaultMark(node, copy as Node);
}

/** Values by path pattern. A pattern is keys joined by dots, and `*` matches any key or list item. */
export class PathTable<Value> {
  value: Value | undefined;
  readonly #children = new Map<string, PathTable<Value>>();

  /** Each key of `patterns` is one pattern, or several that are separated by spaces. */
  constructor(patterns: Readonly<Record<string, Value>> = {}) {
    for (const [group, value] of Object.entries(patterns)) {
      for (const pattern of group.split(" ")) this.#add(pattern.split("."), value);
    }
  }

  #add([key, ...rest]: Path, value: Value): void {
    const child = this.#children.get(key) ?? new PathTable<Value>();
    this.#children.set(key, child);
    if (rest.length === 0) child.value = value;
    else child.#add(rest, value);
  }

  /** Returns the patterns below a key. */
  child(key: string): PathTable<Value> | undefined {
    return this.#children.get(key) ?? this.#children.get("*");
  }
}

/** Prefixes patterns, which are separated by spaces, with the path of a service. */
export function inService(...patterns: string[]): string {
  return patterns.join(" ").replaceAll(/\S+/g, "services.*.$&");
}

export type Rule<Context> = (node: YamlNode, context: Context, path: Path) => YamlNode | undefined;

/** Applies rules to the matching nodes, parents first. A rule that returns `undefined` removes its node. */
export function rewrite<Context>(
  root: YamlMap,
  rules: PathTable<Rule<Context>>,
  context: Context,
  path: Path = [],
): YamlMap {
  const visit = <Node extends YamlNode>(node: Node, table: typeof rules, path: Path): Node =>
    mapChildren(node, (child, name) => {
      const below = table.child(name);
      if (!below) return child;
      const childPath = [...path, name];
      const replaced = below.value ? below.value(child, context, childPath) : child;
      return replaced && visit(replaced, below, childPath);
    });
  return visit(root, rules, path);
}

/** Calls `visit` for a node and all its descendants, including keys. */
export function forEachNode(node: YamlNode, visit: (node: YamlNode) => void): void {
  visit(node);
  for (const item of items(node)) forEachNode(item, visit);
  for (const { key, value } of entries(node)) {
    visit(key);
    forEachNode(value, visit);
  }
}

/** Returns a string that is equal for equal values, regardless of key order. */
export function fingerprint(node: YamlNode | undefined): string {
  if (!node) return "";
  if (node.kind === "scalar") return isString(node) ? JSON.stringify(node.value) : `${node.value}`;
  if (node.kind === "list") return `[${node.items.map(fingerprint)}]`;
  return `{${node.entries.map(({ key, value }) => fingerprint(key) + fingerprint(value)).sort()}}`;
}

/** Copies a tree, so that no node occurs twice. */
export function deepCopy<Node extends YamlNode>(node: Node): Node {
  const copy = node.kind === "scalar"
    ? scalarAt(node.value, node, usesOf(node))
    : node.kind === "list"
    ? listAt(node.items.map(deepCopy), node)
    : mapAt(node.entries.map(copyEntry), node);
  return withDefaultMark(node, withWrittenForm(copy as Node, writtenFormOf(node)));
}

function copyEntry(entry: YamlEntry): YamlEntry {
  const [key, value] = [deepCopy(entry.key), deepCopy(entry.value)];
  value.site = key;
  return { key, value };
}

/** Formats a path for a message: `services.web.ports`. */
export function formatPath(path: Path): string {
  return path.filter((key) => key !== "[]").join(".");
}
