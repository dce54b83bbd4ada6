import { isAlias, isMap, isScalar, isSeq, parseAllDocuments, parseDocument } from "yaml";
import type { Alias, Pair, ParsedNode, Scalar, YAMLMap, YAMLSeq } from "yaml";
import { type Outcome, type Problem, problem, type ProblemCode } from "../base/mod.ts";
import { readNumber, readPlain } from "./core_schema.ts";
import {
  parseCollectionKeys,
  type ParsedDocument,
  parseTolerantly,
  parseUnindented,
} from "./tolerant.ts";
import { normalizedSource, yamlLimits } from "./input.ts";
import { readQuickly } from "./quick.ts";
import {
  findLookalikeSpace,
  type LookalikeSpace,
  lookalikeSpaceProblem,
} from "./lookalike_spaces.ts";
import { SourceText } from "./source_text.ts";
import { explainSyntaxError, sentence } from "./syntax_error.ts";
import {
  positionOf,
  type ScalarValue,
  stringOf,
  type YamlEntry,
  YamlList,
  YamlMap,
  type YamlNode,
  YamlScalar,
} from "./tree.ts";

/**
 * Parses a YAML 1.2 document into a tree and returns all problems.
 *
 * Aliases and merge keys are resolved, and keys are unique. The value is `undefined` if the document is empty or has a
 * syntax error.
 */
export function parseYaml(text: string, file: string): Outcome<YamlNode | undefined> {
  const source = normalizedSource(file, text);
  if (text.length > yamlLimits.textLengthMax) {
    return {
      value: undefined,
      problems: [limitProblem(source, `it has ${text.length} characters`)],
    };
  }
  const fastResult = readQuickly(source);
  if (fastResult) return { value: fastResult, problems: [] };
  const control = controlCharacter.exec(source.text);
  return control
    ? { value: undefined, problems: [notPrintable(source, control)] }
    : readWithLibrary(source);
}

// deno-lint-ignore no-control-regex
const controlCharacter = /[\u0000-\u0008\u000b\u000c\u000e-\u001f]/;

/** Creates the problem for a control character that YAML forbids (YAML 1.2.2, section 5.1). */
function notPrintable(source: SourceText, { 0: found, index }: RegExpExecArray): Problem {
  const name = found.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0");
  return problem("YAML_SYNTAX", {
    what: "Cannot read the YAML text",
    where: { position: source.position(index, index + 1) },
    why: `The text contains the control character U+${name}`,
    fix: `Remove it; in a double-quoted string it is written "\\u${name}"`,
  });
}

/** Parses a document with the `yaml` library, which supports all YAML syntax and reports errors. */
export function readWithLibrary(source: SourceText): Outcome<YamlNode | undefined> {
  return new Reader(source).read();
}

/** The documents of a YAML stream, before tags and merge keys are resolved. */
export interface RawDocuments {
  /** Scalars are strings, or null if the value is absent. A merge key is an ordinary entry. */
  readonly documents: readonly YamlNode[];
  /** The tag of each tagged node. A plain scalar without a tag has YAML's non-specific tag, `?`. */
  readonly tags: ReadonlyMap<YamlNode, string>;
}

/** Parses all documents of a text, for formats that have their own rules for scalars, tags and merge keys. */
export function parseRawDocuments(text: string, file: string): Outcome<RawDocuments> {
  const source = new SourceText(file, text);
  const tags = new Map<YamlNode, string>();
  const control = controlCharacter.exec(text);
  if (control) return { value: { documents: [], tags }, problems: [notPrintable(source, control)] };
  const parsed = parseUnindented(text, options) ?? parseAllDocuments(text, options);
  const outcomes = parsed.map((document) => new Reader(source, tags).read(document));
  return {
    value: { documents: outcomes.flatMap(({ value }) => value ?? []), tags },
    problems: outcomes.flatMap(({ problems }) => problems),
  };
}

const options = {
  schema: "failsafe",
  resolveKnownTags: false,
  uniqueKeys: false,
  prettyErrors: false,
  keepSourceTokens: false,
  logLevel: "error",
  stringKeys: false,
} as const;

type LibraryNode = ParsedNode | null;

/** Converts the library's nodes to `YamlNode`s. Each instance parses one document. */
class Reader {
  readonly #problems: Problem[] = [];
  readonly #anchors = new Map<string, { readonly node: YamlNode; readonly weight: number }>();
  /** The anchors whose values are still being read. An alias to such an anchor would be recursive. */
  readonly #open = new Set<string>();
  #count = 0;

  /** If `rawTags` is given, the reader records tags there, and resolves neither tags nor merge keys. */
  constructor(readonly source: SourceText, readonly rawTags?: Map<YamlNode, string>) {}

  read(parsed?: ParsedDocument): Outcome<YamlNode | undefined> {
    try {
      let document: ParsedDocument = parsed ?? parseDocument(this.source.text, options);
      if (!parsed && document.errors.some(({ code }) => code === "IMPOSSIBLE")) {
        document = parseCollectionKeys(this.source.text, options) ?? document;
      }
      if (document.errors.some(({ code }) => code === "MISSING_CHAR")) {
        document = parseTolerantly(this.source.text, options) ?? document;
      }
      for (const error of document.errors) {
        if (error.code === "RESOURCE_EXHAUSTION") throw new LimitExceeded("it nests too deeply");
        const { start, end, why, fix } = explainSyntaxError(document, error);
        const blank = this.#lookalikeSpaceNear(start, end);
        if (blank) {
          this.#problems.push(lookalikeSpaceProblem(this.source, blank));
          break;
        }
        this.#report("YAML_SYNTAX", start, end, { what: "Cannot read the YAML text", why, fix });
      }
      // Report only the first syntax error, because later errors are usually its consequences.
      if (this.#problems.length > 0) return { value: undefined, problems: [this.#problems[0]] };
      const root = document.contents as LibraryNode;
      const value = root === null ? undefined : this.#node(root, 0);
      return { value, problems: this.#problems };
    } catch (error) {
      if (error instanceof LimitExceeded) {
        return { value: undefined, problems: [limitProblem(this.source, error.message)] };
      }
      if (error instanceof RangeError) {
        return { value: undefined, problems: [limitProblem(this.source, "it nests too deeply")] };
      }
      throw error;
    }
  }

  /** Searches the lines of a syntax error, and the preceding line, for a look-alike space. */
  #lookalikeSpaceNear(start: number, end: number): LookalikeSpace | undefined {
    const { text } = this.source;
    const line = text.lastIndexOf("\n", start - 1);
    const before = text.lastIndexOf("\n", line - 1) + 1;
    const after = text.indexOf("\n", end);
    return findLookalikeSpace(text, Math.max(0, before), after < 0 ? text.length : after);
  }

  #node(node: LibraryNode, depth: number): YamlNode {
    if (depth > yamlLimits.depthMax) {
      throw new LimitExceeded(`it nests deeper than ${yamlLimits.depthMax} levels`);
    }
    this.#add(1);
    if (node === null) return new YamlScalar(null, this.source, 0, 0);
    if (isAlias(node)) return this.#alias(node);
    const anchor = node.anchor;
    const before = this.#count;
    if (anchor) this.#open.add(anchor);
    const result = this.#content(node as Exclude<ParsedNode, Alias.Parsed>, depth);
    const tag = node.tag ?? (isScalar(node) && node.type === "PLAIN" ? "?" : undefined);
    if (tag !== undefined) this.rawTags?.set(result, tag);
    if (anchor) {
      this.#open.delete(anchor);
      this.#anchors.set(anchor, { node: result, weight: this.#count - before + 1 });
    }
    return result;
  }

  #content(node: Exclude<ParsedNode, Alias.Parsed>, depth: number): YamlNode {
    if (isScalar(node)) return this.#scalar(node as Scalar.Parsed);
    const [start, end] = node.range;
    if (isSeq(node)) {
      this.#checkTag(node.tag, "seq", start, end);
      const items = (node as YAMLSeq.Parsed).items.map((item) =>
        this.#node(item as LibraryNode, depth + 1)
      );
      return new YamlList(items, this.source, start, end);
    }
    if (isMap(node)) {
      this.#checkTag(node.tag, "map", start, end);
      const entries = this.#entries((node as YAMLMap.Parsed).items, depth, start);
      return new YamlMap(entries, this.source, start, end);
    }
    throw new LimitExceeded("it contains a value of an unknown kind");
  }

  #entries(pairs: readonly Pair[], depth: number, mapStart: number): YamlEntry[] {
    const entries: YamlEntry[] = [];
    const seen = new Map<string, YamlNode>();
    const merged: YamlNode[] = [];
    for (const pair of pairs) {
      const key = this.#node(pair.key as LibraryNode, depth + 1);
      const value = pair.value === null
        ? new YamlScalar(null, this.source, key.end, key.end)
        : this.#node(pair.value as LibraryNode, depth + 1);
      if (isMergeKey(pair.key)) {
        if (this.rawTags) entries.push({ key, value });
        else merged.push(value);
        continue;
      }
      const name = keyText(key);
      const first = name === undefined ? undefined : seen.get(name);
      if (first) {
        this.#duplicate(name!, key, first);
        continue;
      }
      if (name !== undefined) seen.set(name, key);
      value.site = key;
      entries.push({ key, value });
    }
    for (const value of merged) this.#merge(value, entries, seen, mapStart);
    return entries;
  }

  /** Applies a merge key (`<<` of YAML 1.1). The map's own keys take precedence, followed by earlier merged maps. */
  #merge(
    value: YamlNode,
    entries: YamlEntry[],
    seen: Map<string, YamlNode>,
    mapStart: number,
  ): void {
    const maps = value.kind === "list" ? value.items : [value];
    for (const map of maps) {
      if (map.kind !== "map") {
        const isReported = map.kind === "scalar" && map.value === null && map.alias;
        if (isReported) continue; // The missing anchor was already reported.
        this.#report("YAML_MERGE", map.start || mapStart, map.end || mapStart, {
          what: "Cannot merge a value that is not a map",
          why: 'The merge key "<<" takes a map or a list of maps',
          fix: "Write an alias of a map after it: *NAME",
        });
        continue;
      }
      for (const entry of map.entries) {
        const name = keyText(entry.key);
        if (name === undefined || seen.has(name)) continue;
        seen.set(name, entry.key);
        this.#add(1);
        entries.push(entry);
      }
    }
  }

  #scalar(node: Scalar.Parsed): YamlScalar {
    const [start, end] = node.range;
    const text = String(node.value ?? "");
    if (this.rawTags) return new YamlScalar(text, this.source, start, end);
    const isTaggedMerge = node.tag === mergeTag && isMergeKey(node);
    if (node.tag !== undefined && node.tag !== strTag && !isTaggedMerge) {
      return new YamlScalar(this.#tagged(node.tag, text, start, end), this.source, start, end);
    }
    const value = node.type === "PLAIN" && node.tag === undefined ? readPlain(text) : text;
    return new YamlScalar(value, this.source, start, end);
  }

  #tagged(tag: string, text: string, start: number, end: number): ScalarValue {
    const plain = readPlain(text);
    switch (tag) {
      case `${tagPrefix}int`:
        if (typeof plain === "bigint") return plain;
        break;
      case `${tagPrefix}float`: {
        const number = readNumber(text);
        if (number !== undefined && typeof number !== "bigint") return number;
        break;
      }
      case `${tagPrefix}bool`:
        if (typeof plain === "boolean") return plain;
        break;
      case `${tagPrefix}null`:
        if (plain === null) return null;
        break;
      case "!":
        return text;
    }
    this.#reportTag(tag, start, end);
    return text;
  }

  #checkTag(tag: string | undefined, core: string, start: number, end: number): void {
    if (!this.rawTags && tag !== undefined && tag !== tagPrefix + core && tag !== "!") {
      this.#reportTag(tag, start, end);
    }
  }

  #reportTag(tag: string, start: number, end: number): void {
    this.#report("YAML_TAG", start, end, {
      what: `Cannot use a value with the tag "${tag.replace(tagPrefix, "!!")}"`,
      why: "TOSCA values are those of YAML's core schema: " +
        "string, integer, float, boolean, null, list and map",
      fix: "Remove the tag, and put the value in quotes if it is a string",
    });
  }

  #alias(node: Alias.Parsed): YamlNode {
    const [start, end] = node.range;
    const name = node.source;
    const target = this.#anchors.get(name);
    if (!target) {
      this.#report("YAML_ALIAS", start, end, {
        what: `Cannot find the anchor of alias "*${name}"`,
        why: this.#open.has(name)
          ? "The value would contain itself"
          : `No anchor "&${name}" is defined earlier in this file`,
        fix: "Define the anchor earlier in the file, or remove the alias",
      });
      const nothing = new YamlScalar(null, this.source, start, end);
      nothing.alias = { name, source: this.source, start, end };
      return nothing;
    }
    this.#add(target.weight);
    const result = copyOf(target.node);
    result.alias = { name, source: this.source, start, end };
    const tag = this.rawTags?.get(target.node);
    if (tag !== undefined) this.rawTags!.set(result, tag);
    return result;
  }

  #duplicate(name: string, key: YamlNode, first: YamlNode): void {
    const at = positionOf(first);
    this.#report("YAML_DUPLICATE_KEY", key.start, key.end, {
      what: `Cannot use the key "${name}" twice in one map`,
      why: `"${name}" is defined first at ${at.line}:${at.column}`,
      fix: "Rename one of the two, or remove it",
    });
  }

  #add(weight: number): void {
    this.#count += weight;
    if (this.#count > yamlLimits.nodesMax) {
      throw new LimitExceeded(`it expands to more than ${yamlLimits.nodesMax} values`);
    }
  }

  #report(
    code: ProblemCode,
    start: number,
    end: number,
    parts: { what: string; why?: string; fix?: string },
  ): void {
    const position = this.source.position(start, end);
    this.#problems.push(problem(code, { ...parts, where: { position } }));
  }
}

const tagPrefix = "tag:yaml.org,2002:";
const strTag = `${tagPrefix}str`;
const mergeTag = `${tagPrefix}merge`;

class LimitExceeded extends Error {}

function limitProblem(source: SourceText, why: string): Problem {
  return problem("YAML_LIMIT", {
    what: "Cannot read the YAML text within its limits",
    where: { position: source.position(0, 0) },
    why: sentence(why),
    fix: "Split the file, or replace aliases of aliases by imports",
  });
}

function isMergeKey(key: unknown): boolean {
  return isScalar(key) && key.value === "<<" && (key.type === "PLAIN" || key.tag === mergeTag);
}

/** Returns a string that identifies a scalar key, for duplicate detection. The keys `1` and `"1"` are distinct. */
function keyText(key: YamlNode): string | undefined {
  const text = stringOf(key);
  if (text !== undefined) return text;
  return key.kind === "scalar" ? `\u0000${typeof key.value}:${key.value}` : undefined;
}

function copyOf(node: YamlNode): YamlNode {
  switch (node.kind) {
    case "scalar":
      return new YamlScalar(node.value, node.source, node.start, node.end);
    case "list":
      return new YamlList(node.items, node.source, node.start, node.end);
    case "map":
      return new YamlMap(node.entries, node.source, node.start, node.end);
  }
}
