/** Builds the nodes of a resolved Compose model, with the positions of a quadlet's settings. */
import { YamlList, YamlMap, type YamlNode, type YamlScalar } from "../../yaml/mod.ts";
import { scalarAt, scalarText, sliceScalar, usesOf } from "../compose/mod.ts";

/** Map entries. An entry whose value is `undefined` is omitted. */
export type Fields = Readonly<Record<string, YamlNode | undefined>>;

export function mapNode(fields: Fields | ReadonlyMap<string, YamlNode>, at: YamlNode): YamlMap {
  const all: [string, YamlNode | undefined][] = fields instanceof Map
    ? [...fields]
    : Object.entries(fields);
  const entries = all.flatMap(([name, value]) =>
    value ? [{ key: scalarAt(name, value), value }] : []
  );
  return new YamlMap(entries, at.source, at.start, at.end);
}

/** Returns a list at the position of its first item, or `undefined` if there are no items. */
export function listNode(items: readonly YamlNode[]): YamlList | undefined {
  const [first] = items;
  return first && new YamlList(items, first.source, first.start, first.end);
}

/** Returns a map for `NAME=VALUE` words, or `undefined` if there are no words. */
export function assignmentsNode(words: readonly YamlScalar[]): YamlMap | undefined {
  const entries = words.map((word) => {
    const [name] = scalarText(word).split("=");
    return [name, sliceScalar(word, name.length + 1)] as const;
  });
  return words[0] && mapNode(new Map(entries), words[0]);
}

/** Returns text that was parsed out of `whole`. The text keeps its variables, so that passwords are still recognised. */
export function partOf(whole: YamlScalar, text: string): YamlScalar {
  const uses = usesOf(whole).flatMap((use) => {
    const value = scalarText(whole).slice(use.start, use.end);
    const start = value === "" ? -1 : text.indexOf(value);
    return start < 0 ? [] : [{ ...use, start, end: start + value.length, isPartial: true }];
  });
  return scalarAt(text, whole, uses);
}

/** Splits `name=value,flag` into its options. The value of a flag is `undefined`. */
export function parseOptions(text: string): readonly (readonly [string, string | undefined])[] {
  return text.split(",").filter((option) => option !== "").map((option) => {
    const equals = option.indexOf("=");
    return equals < 0 ? [option, undefined] : [option.slice(0, equals), option.slice(equals + 1)];
  });
}

/** The named volumes or networks of the model, which containers refer to by their names in podman. */
export class Definitions {
  readonly nodes = new Map<string, YamlNode>();
  readonly #keys = new Map<string, string>();
  readonly #external = new Set<string>();

  /**
   * Returns the key of a volume or network in the model. The first call with `fields` defines the volume or network;
   * without a definition it is external.
   */
  keyOf(podmanName: string, preferredKey: string, at: YamlNode, fields?: () => Fields): string {
    const known = this.#keys.get(podmanName);
    if (known !== undefined && !(fields && this.#external.delete(known))) return known;
    let key = known ?? preferredKey;
    for (let number = 2; !known && this.nodes.has(key); number++) key = `${preferredKey}-${number}`;
    this.#keys.set(podmanName, key);
    if (!fields) this.#external.add(key);
    const own = fields?.() ?? { external: scalarAt(true, at) };
    this.nodes.set(key, mapNode(own, at));
    return key;
  }

  /** The name in podman of each key. */
  get podmanNames(): ReadonlyMap<string, string> {
    return new Map([...this.#keys].map(([name, key]) => [key, name]));
  }
}
