/** Reads the YAML documents of a compose file with Compose's rules for scalars, merge keys and tags. */
import { fail, Float, message, ProblemError, suggest } from "../../../base/mod.ts";
import {
  parseRawDocuments,
  positionOf,
  type RawDocuments,
  type ScalarValue,
  type YamlEntry,
  type YamlMap,
  type YamlNode,
} from "../../../yaml/mod.ts";
import { limits } from "../../draft/mod.ts";
import type { Diagnostics } from "./diagnostics.ts";
import { field, isNull, listAt, mapAt, nameOf, type Path, textAt } from "./nodes.ts";
import { formatDate } from "./quantities.ts";
import { scalarAt } from "./scalars.ts";

export interface ComposeDocument {
  readonly root: YamlMap;
  /** The paths that `!reset` and `!override` remove from the earlier definitions. */
  readonly resets: readonly Path[];
}

export const sections = ["services", "volumes", "networks", "secrets", "configs", "models"];

const mergeTag = "tag:yaml.org,2002:merge";

export function readDocuments(
  text: string,
  file: string,
  diagnostics: Diagnostics,
): readonly ComposeDocument[] {
  if ((text.match(/(?<=[\s,[:-])\*[\w.-]+/g)?.length ?? 0) > limits.aliasesMax) {
    const why = `It has more than ${limits.aliasesMax} aliases`;
    fail("IMPORT_LIMIT", { what: `Cannot import "${file}"`, why });
  }
  const { value: { documents, tags }, problems } = parseRawDocuments(text, file);
  if (problems.length > 0) throw new ProblemError(problems[0]);
  return documents.flatMap((document) => {
    const reader = new DocumentReader(tags, diagnostics);
    const root = reader.read(document, []);
    if (root && isNull(root) && documents.length > 1) {
      const what = "The YAML document is empty";
      diagnostics.reject("ignored-value", { at: root, what, fix: 'Remove the line "---"' });
      return [];
    }
    return [{ root: checkKind(root ?? document, file), resets: reader.resets }];
  });
}

class DocumentReader {
  readonly resets: Path[] = [];

  constructor(readonly tags: RawDocuments["tags"], readonly diagnostics: Diagnostics) {}

  /** Returns `undefined` for `!reset`. `path` is `undefined` inside `!override`, where tags have no effect. */
  read(node: YamlNode, path: Path | undefined): YamlNode | undefined {
    this.diagnostics.addValues(1, node);
    const tag = this.tags.get(node);
    if (path && (tag === "!reset" || tag === "!override")) {
      this.resets.push(path);
      if (tag === "!reset") return undefined;
      path = undefined;
    }
    if (node.kind === "scalar") {
      this.diagnostics.addText(textAt(node).length, 0, node);
      return node.value === null ? node : scalarAt(resolveScalar(textAt(node), tag), node);
    }
    if (node.kind === "map") return this.#readMap(node, path);
    const items = node.items.flatMap((item) => this.read(item, path && [...path, "[]"]) ?? []);
    return listAt(items, node);
  }

  /** A map's own keys take precedence over merged maps, and earlier merged maps over later ones. */
  #readMap(map: YamlMap, path: Path | undefined): YamlMap {
    const own: YamlEntry[] = [];
    const merged: YamlNode[] = [];
    for (const entry of map.entries) {
      const [at, name] = [entry.key, nameOf(entry)];
      const isPlain = this.tags.get(at) === "?";
      const isMergeKey = name === "<<" && (isPlain || this.tags.get(at) === mergeTag);
      const value = this.read(entry.value, isMergeKey ? path : path && [...path, name]);
      if (!value) continue;
      if (isMergeKey) {
        if (merged.length > 0) {
          const [what, fix] = [
            'The map has a second merge key "<<"',
            "Write <<: [*first, *second]",
          ];
          this.diagnostics.reject("invalid-value", { at, what, fix });
        }
        merged.push(value);
        continue;
      }
      if (at.kind !== "scalar" || (isPlain && typeof resolvePlain(name) !== "string")) {
        const [what, fix] = [`The key "${name}" is not a string`, "Put the key in quotes"];
        this.diagnostics.reject("invalid-value", { at, what, fix });
      }
      own.push({ key: scalarAt(name, at), value });
    }
    const all = new Map(own.map((entry) => [nameOf(entry), entry]));
    for (const source of merged.flatMap((each) => each.kind === "list" ? each.items : [each])) {
      if (source.kind !== "map") {
        fail("YAML_MERGE", {
          what: "Cannot merge a value that is not a map",
          where: { position: positionOf(source) },
          why: 'The merge key "<<" takes a map or a list of maps',
          fix: "Write an alias of a map after it: *NAME",
        });
      }
      for (const entry of source.entries) {
        if (!all.has(nameOf(entry))) all.set(nameOf(entry), entry);
      }
    }
    return mapAt([...all.values()], map);
  }
}

function resolveScalar(text: string, tag: string | undefined): ScalarValue {
  const isTyped = tag === "?" || /^tag:yaml\.org,2002:(int|float|bool|null)$/.test(tag ?? "");
  const value = isTyped ? resolvePlain(text) : text;
  return tag?.endsWith(":float") && typeof value === "bigint" ? new Float(Number(value)) : value;
}

/** Resolves an unquoted scalar like Compose's YAML library: `010` is octal, `1_000` is a number, `yes` is a string. */
function resolvePlain(text: string): ScalarValue {
  if (/^(~|null|Null|NULL|)$/.test(text)) return null;
  if (/^(true|True|TRUE|false|False|FALSE)$/.test(text)) return /^t/i.test(text);
  if (!/^[-+.\d]/.test(text)) return text;
  if (/^\.(nan|NaN|NAN)$/.test(text)) return new Float(NaN);
  if (/^[-+]?\.(inf|Inf|INF)$/.test(text)) return new Float(text[0] === "-" ? -Infinity : Infinity);
  const timestamp = formatDate(text);
  if (timestamp) return timestamp;
  if (text === "-0") return new Float(-0);
  const plain = text[0] === "." ? text : text.replaceAll("_", "");
  const integer = /^([-+]?)(?:(0x[\da-f]+|0o[0-7]+|0b[01]+|[1-9]\d*)|(0[0-7]*))$/i.exec(plain);
  if (integer && plain.length <= 70) {
    const [, sign, digits, octal] = integer;
    const value = BigInt(digits ?? `0o${octal}`) * (sign === "-" ? -1n : 1n);
    if (value >= -(2n ** 63n) && value < 2n ** (sign ? 63n : 64n)) return value;
  }
  const isFloat = /^[-+]?(\.\d+|\d+(\.\d*)?)([eE][-+]?\d+)?$/.test(plain);
  return isFloat && Number.isFinite(Number(plain)) ? new Float(Number(plain)) : text;
}

/** Returns the top-level map of a compose file. Fails with a specific message for other kinds of file. */
function checkKind(root: YamlNode, file: string): YamlMap {
  const what = `Cannot import "${file}"`;
  const fix = "Name a compose file, a quadlet or a unit";
  if (root.kind !== "map") fail("IMPORT_FORM", { what, why: "It is not a compose file", fix });
  const names = root.entries.map(nameOf);
  if (names.some((name) => sections.includes(name) || name === "include")) return root;
  if (names.every((name) => /^(name$|version$|x-)/.test(name))) return root;
  const where = { position: positionOf(root) };
  if (root.get("tosca_definitions_version")) {
    const fix = message("Deploy it: ", suggest(`service deploy NAME ${file}`));
    fail("IMPORT_FORM", { what, where, why: "It is a template already", fix });
  }
  if (root.get("apiVersion")) {
    fail("IMPORT_FORM", { what, where, why: "It is a Kubernetes manifest", fix });
  }
  if (root.entries.some(({ value }) => field(value, "image") ?? field(value, "build"))) {
    fail("IMPORT_FORM", {
      what,
      where,
      why: 'It is a compose file of version 1, which has no "services"',
      fix: 'Write "services:" on a line above, and indent the rest by two spaces',
    });
  }
  fail("IMPORT_FORM", { what, where, why: 'It is not a compose file: it has no "services"', fix });
}
