import { type YamlEntry, YamlList, YamlMap, type YamlNode } from "../../yaml/mod.ts";
import { entriesOf, mapOf, namedOf, pairsOf, scalar, textOf } from "./tree.ts";

/** Keys that accept a list or a map: `A=b` and `A: b` are equivalent. */
const pairKeys = new Set([
  "environment",
  "labels",
  "annotations",
  "sysctls",
  "args",
  "extra_hosts",
]);
const nameKeys = new Set(["depends_on", "networks"]);
/** Keys whose value is replaced by an override instead of being merged. */
const replacedKeys = new Set(["command", "entrypoint", "test"]);

/** The YAML tags `!reset` and `!override`, with which a later compose file turns off merging. */
type MergeTag = "reset" | "override" | undefined;

function mergeTag(node: YamlNode): MergeTag {
  const before = node.source.text.slice(Math.max(0, node.start - 40), node.start);
  const after = node.source.text.slice(node.start, node.start + 12);
  const found = /!(reset|override)\s*$/.exec(before) ?? /^!(reset|override)\b/.exec(after);
  return found?.[1] as MergeTag;
}

/** Merges `over` into `under` by the rules of compose. `path` is their position in the file. */
export function overlay(under: YamlNode, over: YamlNode, path: readonly string[]): YamlNode {
  // The first two levels are section names and user-chosen names, to which the per-key merge rules do not apply.
  const key = path.length > 2 ? path.at(-1)! : "";
  if (mergeTag(over) === "override" || replacedKeys.has(key)) return over;
  if (under.kind === "list" && over.kind === "list" && !pairKeys.has(key) && !nameKeys.has(key)) {
    return mergeLists(under, over, key);
  }
  const formOf = (node: YamlNode) =>
    pairKeys.has(key)
      ? mapOf(pairsOf(node), node)
      : nameKeys.has(key)
      ? mapOf(namedOf(node), node)
      : key === "build"
      ? buildOf(node)
      : node;
  return overlayMap(formOf(under), formOf(over), path);
}

function overlayMap(under: YamlNode, over: YamlNode, path: readonly string[]): YamlNode {
  if (under.kind !== "map" || over.kind !== "map") return over;
  const entries = new Map<string, YamlEntry>();
  for (const { name, value, at } of entriesOf(under)) entries.set(name, { key: at, value });
  for (const { name, value, at } of entriesOf(over)) {
    const before = entries.get(name);
    if (mergeTag(value) === "reset") entries.delete(name);
    else if (!before) entries.set(name, { key: at, value });
    else if (value.kind !== "scalar" || value.value !== null) {
      entries.set(name, { key: at, value: overlay(before.value, value, [...path, name]) });
    }
  }
  return new YamlMap([...entries.values()], over.source, over.start, over.end);
}

/** Concatenates two lists without duplicates. For volumes and devices, the later item with the same target wins. */
function mergeLists(under: YamlList, over: YamlList, key: string): YamlNode {
  const placeOf = (item: YamlNode) =>
    key === "volumes" || key === "devices" ? targetOf(item) : canonicalForm(item);
  const items = new Map(under.items.map((item) => [placeOf(item), item]));
  for (const item of over.items) items.set(placeOf(item), item);
  return new YamlList([...items.values()], over.source, over.start, over.end);
}

/** Returns the path of a volume or device inside the container. */
export function targetOf(item: YamlNode): string {
  if (item.kind === "map") return textOf(item.get("target")) ?? canonicalForm(item);
  const parts = (textOf(item) ?? "").replaceAll(/\$\{[^}]*\}/g, (each) => each.replaceAll(":", ""))
    .split(":");
  return parts[1] ?? parts[0];
}

/** Returns a canonical string for comparing list items. */
function canonicalForm(item: YamlNode): string {
  if (item.kind === "scalar") return textOf(item) ?? "";
  if (item.kind === "list") return JSON.stringify(item.items.map(canonicalForm));
  return JSON.stringify(entriesOf(item).map(({ name, value }) => [name, canonicalForm(value)]));
}

function buildOf(node: YamlNode): YamlNode {
  const context = textOf(node);
  if (context === undefined) return node;
  return mapOf([{ name: "context", value: scalar(context, node), at: node }], node);
}
