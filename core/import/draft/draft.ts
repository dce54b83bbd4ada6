import type { Message } from "../../base/mod.ts";
import { pathKey, positionOf, type Writable, type YamlNode } from "../../yaml/mod.ts";
import type { NoteKind, RawNote, SourceLine } from "./notes.ts";
import type { Names } from "./values.ts";

/** A path below `service_template`, as map keys and list indexes. */
export type TemplatePath = readonly (string | number)[];

/** An input of the template. */
export interface InputDraft {
  readonly type: "string" | "integer";
  default?: Writable;
  description?: string;
}

/** A node template under construction. */
export class NodeDraft {
  readonly properties: Names = new Map();
  readonly artifacts: Names = new Map();
  readonly requirements: (readonly [requirement: string, target: Writable])[] = [];
  description?: string;
  count?: Writable;
  /** The node template from which this node inherits, through TOSCA's `copy`. */
  copy?: string;

  constructor(readonly name: string, readonly type: string) {}

  /** Adds a requirement unless it already exists, and returns its path. `properties` belong to the relationship. */
  require(
    requirement: string,
    target: string,
    properties: Record<string, Writable> = {},
    count?: Writable,
  ): TemplatePath {
    const value = Object.keys(properties).length === 0 && count === undefined
      ? target
      : { node: target, ...(count !== undefined && { count }), relationship: { properties } };
    const text = JSON.stringify([requirement, value]);
    let at = this.requirements.findIndex((each) => JSON.stringify(each) === text);
    if (at < 0) at = this.requirements.push([requirement, value]) - 1;
    return this.at("requirements", at);
  }

  /** Appends to the `podman_arguments` property, and returns the property's path. */
  addArguments(...words: readonly Writable[]): TemplatePath {
    const before = this.properties.get("podman_arguments") as Writable[] | undefined;
    this.properties.set("podman_arguments", [...before ?? [], ...words]);
    return this.at("properties", "podman_arguments");
  }

  /** Returns the value of a map property, creating an empty map if needed. */
  map(property: string): Names {
    const map = this.properties.get(property) as Names | undefined ?? new Map();
    this.properties.set(property, map);
    return map;
  }

  at(...path: TemplatePath): TemplatePath {
    return ["node_templates", this.name, ...path];
  }
}

/** The fields of a new note about one line of an imported file. */
export interface NoteParts {
  readonly at: SourceLine | YamlNode;
  /** Where the note appears in the template. Defaults to the part that was generated from the line. */
  readonly place?: TemplatePath;
  readonly service?: string;
  /** See `Note.key`. Defaults to the path of the setting `at` in a compose project, or else to the kind of the note. */
  readonly key?: string;
  readonly isImportOnly?: boolean;
  /** See `RawNote.item`. */
  readonly item?: string;
  readonly what: string;
  readonly fix?: Message;
}

/** A template under construction, with the import's notes and a map from source lines to template paths. */
export class Draft {
  readonly inputs = new Map<string, InputDraft>();
  readonly nodes = new Map<string, NodeDraft>();
  readonly policies = new Map<string, Writable>();
  readonly notes: (RawNote & { readonly place?: TemplatePath; readonly node?: YamlNode })[] = [];
  /** The template path generated from each source line, by file and line number. The first mapping wins. */
  readonly origins = new Map<string, Map<number, TemplatePath>>();
  /** The source line of each template path, by `pathKey`. The first mapping wins. */
  readonly sources = new Map<string, SourceLine>();
  /** Explanatory end-of-line comments for the generated template. */
  readonly remarks: (readonly [TemplatePath, string])[] = [];
  /** Whether the template may have values from env files. */
  hasPrivateValues = false;
  /** Whether the template has no empty lines between its parts, and short properties and requirements on one line. */
  isCompact = false;
  readonly #taken = new Set<string>();

  /** Reserves node names, so that `freeName()` does not return them. */
  reserve(names: Iterable<string>): void {
    for (const name of names) this.#taken.add(name);
  }

  isTaken(name: string): boolean {
    return this.#taken.has(name);
  }

  /** Claims the first unused candidate name. If all are taken, appends a number to the last candidate. */
  freeName(...candidates: readonly string[]): string {
    const names = candidates.map(cleanName);
    let name = names.find((each) => !this.#taken.has(each)) ?? names.at(-1)!;
    for (let number = 2; this.#taken.has(name); number++) name = `${names.at(-1)}-${number}`;
    this.#taken.add(name);
    return name;
  }

  /** Adds a node template with an unused or reserved name, at the end or in front of `before`. */
  node(name: string, type: string, before?: NodeDraft): NodeDraft {
    const node = new NodeDraft(name, type);
    this.nodes.set(name, node);
    if (!before) return node;
    const names = [...this.nodes.keys()];
    for (const each of names.slice(names.indexOf(before.name), -1)) {
      const moved = this.nodes.get(each)!;
      this.nodes.delete(each);
      this.nodes.set(each, moved);
    }
    return node;
  }

  policy(
    preferred: string,
    type: string,
    target: string | readonly string[],
    properties: Record<string, Writable>,
  ): TemplatePath {
    let name = preferred;
    for (let number = 2; this.policies.has(name); number++) name = `${preferred}-${number}`;
    this.policies.set(name, { type, targets: [target].flat(), properties });
    return ["policies", this.policies.size - 1];
  }

  addNote(kind: NoteKind, parts: NoteParts): void {
    const { at, place, service, key, isImportOnly, item, what, fix } = parts;
    const { file, line } = sourceLine(at);
    const services = service === undefined ? [] : [service];
    this.notes.push({
      kind,
      key,
      ...(isImportOnly && { isImportOnly }),
      file,
      line,
      services,
      what,
      ...(item !== undefined && { item }),
      ...(fix !== undefined && { fix }),
      ...(place && { place }),
      ...(!("line" in at) && { node: at }),
    });
  }

  /** Records the template path generated from a source line, for the line's comments and for the source map. */
  recordOrigin(at: SourceLine | YamlNode, place: TemplatePath): void {
    const { file, line } = sourceLine(at);
    let lines = this.origins.get(file);
    if (!lines) this.origins.set(file, lines = new Map());
    if (!lines.has(line)) lines.set(line, place);
    if (!this.sources.has(pathKey(place))) this.sources.set(pathKey(place), { file, line });
    // Many settings add to one list of arguments. The new arguments come from this line.
    const words = place.at(-1) === "podman_arguments" &&
      this.nodes.get(String(place[1]))?.properties.get("podman_arguments");
    for (const index of Array.isArray(words) ? words.keys() : []) {
      this.sources.getOrInsert(pathKey([...place, index]), { file, line });
    }
  }
}

export function sourceLine(at: SourceLine | YamlNode): SourceLine {
  return "line" in at ? at : positionOf(at);
}

/** Converts text to a node name: letters, digits, underscores and dashes. */
export function cleanName(text: string): string {
  return text.replaceAll(/[^A-Za-z0-9_]+/g, "-").replaceAll(/^-+|-+$/g, "") || "node";
}
