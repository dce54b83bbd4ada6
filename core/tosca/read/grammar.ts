import { nearest } from "../../base/mod.ts";
import {
  describeNode,
  stringOf,
  type YamlEntry,
  type YamlMap,
  type YamlNode,
} from "../../yaml/mod.ts";
import {
  type Fix,
  suggestBoolean,
  suggestCorrection,
  type Suggestion,
  suggestString,
} from "./suggestions.ts";
import type { Report } from "./report.ts";

/**
 * Parses one element of the grammar. `label` names the element in messages, such as `node type "Server"`. If the
 * element is unusable, the reader reports the problem and returns `undefined`.
 */
export type Reader<T> = (node: YamlNode, report: Report, label: string) => T | undefined;

/** The result type of a reader. */
export type Read<R> = R extends Reader<infer T> ? T : never;

/** Maps each keyname of an element to the reader of its value. */
// deno-lint-ignore no-explicit-any
export type Fields = Readonly<Record<string, Reader<any>>>;

/** A parsed element. A keyname's field is absent if the keyname is missing or its value is invalid. */
export type Entity<F extends Fields> =
  & {
    readonly at: YamlNode;
    /** Whether part of the element failed to parse. Later checks then suppress errors about missing parts. */
    readonly isPartial?: boolean;
  }
  & {
    readonly [K in keyof F]?: Read<F[K]>;
  };

export interface EntityOptions {
  /** The keynames that must be present. */
  readonly mandatory?: readonly string[];
  /** The keyname that copies another element. If that keyname is present, mandatory keynames may be omitted. */
  readonly copiedBy?: string;
  /** The keynames of earlier TOSCA versions, each with the fix for TOSCA 2.0. */
  readonly legacy?: Readonly<Record<string, Fix>>;
  /** Recognizes an entry of an earlier TOSCA version whose key is a name of the author's choice. */
  readonly earlierForm?: (
    name: string,
    node: YamlMap,
  ) => { readonly form: string; readonly fix: Fix } | undefined;
  /** Maps renamed keynames of earlier TOSCA versions to their TOSCA 2.0 names. */
  readonly renamed?: Readonly<Record<string, string>>;
  /** Additional keynames that are accepted but not read. */
  readonly ignored?: readonly string[];
}

/**
 * Creates a reader for an element that is a map of keynames.
 *
 * A misspelt keyname is reported and then read as the intended keyname. Its content is therefore checked in the same
 * run, and the misspelling causes no follow-up errors.
 */
export function entity<F extends Fields>(
  noun: string,
  fields: F,
  options: EntityOptions = {},
): Reader<Entity<F>> {
  const names = Object.keys(fields);
  const template: Record<string, unknown> = { at: undefined, isPartial: false };
  for (const name of names) template[name] = undefined;
  const mandatory = options.mandatory ?? [];
  return shaped({ kind: "entity", noun, fields, mandatory }, (node, report, label) => {
    if (node.kind !== "map") {
      expected("a map", node, report, label);
      return { ...template, at: node, isPartial: true } as unknown as Entity<F>;
    }
    const result: Record<string, unknown> = { ...template, at: node };
    let hasUnread = false;
    for (const { key, value } of node.entries) {
      const written = stringOf(key);
      const isKnown = written !== undefined && Object.hasOwn(fields, written);
      const name = isKnown
        ? written
        : unknownKeyname(noun, names, options, node, key, report, label);
      if (name !== undefined) result[name] = fields[name](value, report, `"${name}" of ${label}`);
      if (options.ignored?.includes(written ?? "")) continue;
      const isLegacy = options.legacy?.[written ?? ""] !== undefined;
      // An unknown keyname could be a misspelling of any missing keyname, so skip the check for mandatory keynames.
      if (name === undefined && !isLegacy) hasUnread = true;
      const isLost = name === undefined
        ? !isLegacy || value.kind !== "scalar"
        : result[name] === undefined;
      if (isLost) result.isPartial = true;
    }
    if (!hasUnread) checkMandatory(node, result, options, report, label);
    return result as unknown as Entity<F>;
  });
}

/** Reports an unknown keyname. Returns the probably intended keyname, unless the element already has that keyname. */
function unknownKeyname(
  noun: string,
  names: readonly string[],
  options: EntityOptions,
  node: YamlMap,
  key: YamlNode,
  report: Report,
  label: string,
): string | undefined {
  const name = stringOf(key);
  if (name !== undefined && options.ignored?.includes(name)) return undefined;
  const successor = name === undefined ? undefined : options.legacy?.[name];
  const near = name === undefined
    ? undefined
    : nearest(name, names.filter((each) => !node.entry(each)));
  const earlier = successor === undefined && near === undefined && name !== undefined
    ? options.earlierForm?.(name, node)
    : undefined;
  report.error(successor || earlier ? "TOSCA_KEYNAME_DRAFT" : "TOSCA_KEYNAME_UNKNOWN", key, {
    what: `Cannot read ${label}: ${withArticle(noun)} has no keyname ${
      name === undefined ? `that is ${describeNode(key)}` : `"${name}"`
    }`,
    why: successor || earlier
      ? `${earlier?.form ?? `"${name}"`} belongs to an earlier TOSCA, not to 2.0`
      : `The keynames here are ${formatNames(names)}`,
    fix: successor ?? earlier?.fix ??
      (near === undefined
        ? "Remove it, or check under which element it belongs"
        : suggestCorrection(name!, near)),
  });
  const meant = successor === undefined ? near : options.renamed?.[name!];
  const isFree = meant !== undefined && !node.entry(meant);
  return isFree && !isEmpty(node.get(name!)!) ? meant : undefined;
}

function isEmpty(node: YamlNode): boolean {
  return node.kind === "map"
    ? node.entries.length === 0
    : node.kind === "list" && node.items.length === 0;
}

function checkMandatory(
  node: YamlMap,
  result: Readonly<Record<string, unknown>>,
  options: EntityOptions,
  report: Report,
  label: string,
): void {
  const { copiedBy } = options;
  if (copiedBy !== undefined && (result[copiedBy] !== undefined || node.entry(copiedBy))) return;
  for (const name of options.mandatory ?? []) {
    if (result[name] !== undefined || node.entry(name)) continue;
    report.error("TOSCA_KEYNAME_MISSING", node.site ?? node, {
      what: `Cannot read ${label}: the mandatory keyname "${name}" is missing`,
      fix: `Add "${name}"`,
    });
  }
}

/** A named entry of a map, or of a sequence of single-key maps. */
export interface Entry<T> {
  readonly name: string;
  /** The YAML node of the entry's name. */
  readonly key: YamlNode;
  readonly value: T;
}

/** Entries by name, in source order. */
export type Entries<T> = ReadonlyMap<string, Entry<T>>;

/** Creates a reader for a map from names to elements. Elements that fail to parse are omitted. */
export function mapOf<T>(noun: string, read: Reader<T>): Reader<Entries<T>> {
  return shaped({ kind: "map", noun, entry: read }, (node, report, label) => {
    if (node.kind !== "map") {
      expected("a map", node, report, label, "Write each as a key of one map, without the dash");
      if (node.kind !== "list") return undefined;
    }
    const entries = new Map<string, Entry<T>>();
    const written = node.kind === "map" ? node.entries : node.items.flatMap(entriesOfItem);
    for (const { key, value } of written) {
      const entry = readEntry(noun, read, key, value, report);
      if (entry) entries.set(entry.name, entry);
    }
    return entries;
  });
}

/** Creates a reader for a sequence of single-key maps (`- name: …`), in which names may repeat. */
export function namedListOf<T>(noun: string, read: Reader<T>): Reader<readonly Entry<T>[]> {
  return shaped({ kind: "named list", noun, entry: read }, (node, report, label) => {
    if (node.kind !== "list") {
      expected("a list", node, report, label, `Begin each with a dash: "- NAME:"`);
      if (node.kind !== "map") return undefined;
    }
    const entries: Entry<T>[] = [];
    const add = ({ key, value }: YamlEntry) => {
      const entry = readEntry(noun, read, key, value, report);
      if (entry) entries.push(entry);
    };
    if (node.kind === "map") {
      node.entries.forEach(add);
      return entries;
    }
    for (const item of node.items) {
      if (item.kind !== "map" || item.entries.length !== 1) {
        report.error("TOSCA_NAMED_LIST", item, {
          what: `Cannot read ${label}: each item must be a map of one key`,
          why: item.kind === "map"
            ? `This one has ${item.entries.length} keys`
            : `This one is ${describeNode(item)}`,
          fix: `Write "- NAME:" and indent the ${noun} below it`,
        });
        continue;
      }
      add(item.entries[0]);
    }
    return entries;
  });
}

/**
 * Error recovery: a list written instead of a map usually contains single-key maps, so their entries are still checked.
 */
function entriesOfItem(item: YamlNode): readonly YamlEntry[] {
  return item.kind === "map" ? item.entries : [];
}

function readEntry<T>(
  noun: string,
  read: Reader<T>,
  key: YamlNode,
  value: YamlNode,
  report: Report,
): Entry<T> | undefined {
  const name = stringOf(key);
  if (name === undefined || name === "") {
    report.error("TOSCA_NAME", key, {
      what: `Cannot use ${name === "" ? "an empty string" : describeNode(key)} as the name of ${
        withArticle(noun)
      }`,
      why: "Names are strings of at least one character",
      fix: suggestString(key) ?? "Write a name",
    });
    return undefined;
  }
  const result = read(value, report, `${noun} "${name}"`);
  return result === undefined ? undefined : { name, key, value: result };
}

/** Creates a reader for a sequence. */
export function listOf<T>(read: Reader<T>): Reader<readonly T[]> {
  return shaped({ kind: "list", item: read }, (node, report, label) => {
    if (node.kind !== "list") {
      expected("a list", node, report, label, "Begin each item with a dash, or write [ … ]");
      return undefined;
    }
    const items: T[] = [];
    node.items.forEach((item, index) => {
      const result = read(item, report, `item ${index} of ${label}`);
      if (result !== undefined) items.push(result);
    });
    return items;
  });
}

/** Reports a YAML node of the wrong kind, such as a list instead of a map. */
export function expected(
  kind: string,
  node: YamlNode,
  report: Report,
  label: string,
  fix: Fix = suggestForKind(kind, node) ?? fixes[kind] ?? `Write ${kind}`,
): void {
  const isNull = node.kind === "scalar" && node.value === null;
  if (isNull && node.alias) return; // The alias has no anchor, which was already reported.
  report.error("TOSCA_KIND", isNull && node.site ? node.site : node, {
    what: `Cannot read ${label}: it must be ${kind}, found ${describeNode(node)}`,
    fix: !isNull
      ? fix
      : kind === "a map"
      ? "Remove the keyname, or give it {}"
      : "Remove the keyname, or give it a value",
  });
}

function suggestForKind(kind: string, node: YamlNode): Suggestion | undefined {
  if (kind === "true or false") return suggestBoolean(stringOf(node));
  return kind === "a string" || kind === "a name" ? suggestString(node) : undefined;
}

const fixes: Readonly<Record<string, string>> = {
  "a map": "Write keynames below it, each with a colon",
  "a name": "Write one name",
  "a string": "Write one string, in quotes if it looks like a number",
  "true or false": "Write true or false, in lower case and without quotes",
};

/** Formats names as an English list: `"a", "b" and "c"`. */
export function formatNames(names: Iterable<string>, none = "none"): string {
  const quoted = [...names].map((each) => `"${each}"`);
  if (quoted.length === 0) return none;
  if (quoted.length === 1) return quoted[0];
  return `${quoted.slice(0, -1).join(", ")} and ${quoted.at(-1)}`;
}

/** Prefixes a noun with "a" or "an". */
export function withArticle(noun: string): string {
  return /^[aeiou]/.test(noun) ? `an ${noun}` : `a ${noun}`;
}

export function capitalised(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

// deno-lint-ignore no-explicit-any
export type AnyReader = Reader<any>;

/** The structure that a reader accepts, such as its keynames and their readers. Editor completion uses shapes. */
export type Shape =
  | {
    readonly kind: "entity";
    readonly noun: string;
    readonly fields: Readonly<Record<string, AnyReader>>;
    readonly mandatory: readonly string[];
  }
  /** Elements with user-chosen names. In a named list, each element is a list item (`- name: …`). */
  | { readonly kind: "map" | "named list"; readonly noun: string; readonly entry: AnyReader }
  | { readonly kind: "list"; readonly item: AnyReader };

const shapes = new WeakMap<AnyReader, () => Shape | undefined>();

/** Registers the shape of a reader. */
export function shaped<R extends AnyReader>(shape: Shape, reader: R): R {
  shapes.set(reader, () => shape);
  return reader;
}

/** Gives a reader that also accepts short notation the shape of the long-notation reader. */
export function shapedLike<R extends AnyReader>(long: AnyReader, reader: R): R {
  shapes.set(reader, () => shapeOf(long));
  return reader;
}

/** Returns the shape of a reader, or `undefined` if the reader accepts a name or an arbitrary value. */
export function shapeOf(reader: AnyReader): Shape | undefined {
  return shapes.get(reader)?.();
}
