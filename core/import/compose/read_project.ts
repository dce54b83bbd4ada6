import { fail, joinPath, normalPath, parentOf, ProblemError } from "../../base/mod.ts";
import { parseYaml, positionOf, type YamlNode } from "../../yaml/mod.ts";
import {
  type CommentedFile,
  type Draft,
  type ImportFiles,
  limits,
  readText,
} from "../draft/mod.ts";
import { overlay } from "./merge.ts";
import { entriesOf, get, itemsOf, mapOf, type Pair, textOf } from "./tree.ts";

/** The merged contents of one or more compose files. */
export interface Project {
  /** The merged top-level map: `services`, `volumes`, `networks`, `secrets`, `configs`. */
  readonly root: YamlNode;
  /** The folder of the first file, against which relative paths are resolved. */
  readonly folder: string;
  /** The files named on the command line. Paths in included files are resolved against those files' own folders. */
  readonly given: ReadonlySet<string>;
  readonly texts: readonly CommentedFile[];
  /** Variable values from the env file. */
  readonly known: ReadonlyMap<string, string>;
}

const sections = ["services", "volumes", "networks", "secrets", "configs"];

/** Reads and merges compose files, resolving `include` and `extends`. */
export async function readProject(
  files: ImportFiles,
  draft: Draft,
  paths: readonly string[],
): Promise<Omit<Project, "known">> {
  return await new ProjectReader(files, draft, parentOf(paths[0])).read(paths);
}

class ProjectReader {
  readonly #texts = new Map<string, string>();
  readonly #roots = new Map<string, YamlNode>();

  constructor(
    readonly files: ImportFiles,
    readonly draft: Draft,
    readonly folder: string,
  ) {}

  async read(paths: readonly string[]): Promise<Omit<Project, "known">> {
    let root: YamlNode | undefined;
    for (const path of paths) {
      const next = await this.#file(path, []);
      root = root ? overlay(root, next, []) : next;
    }
    const services = get(root, "services");
    if (services?.kind !== "map" || services.entries.length === 0) {
      fail("IMPORT_FORM", {
        what: `Cannot import "${paths[0]}"`,
        where: { position: positionOf(services ?? root!) },
        why: "It has no services",
        fix: 'Name a compose file that has entries under "services"',
      });
    }
    checkSize(root!, paths[0]);
    const texts = [...this.#texts].map(([file, text]) => ({ file, text }));
    return { root: root!, folder: this.folder, given: new Set(paths), texts };
  }

  /** Reads a file and its includes. `above` is the chain of including files, for cycle detection. */
  async #file(path: string, above: readonly string[]): Promise<YamlNode> {
    const own = await this.#root(path);
    const services = get(own, "services");
    const extended: Pair[] = [];
    for (const { name, value, at } of entriesOf(services)) {
      extended.push({ name, at, value: await this.#extended(path, name, value, []) });
    }
    let root: YamlNode = mapOf(
      entriesOf(own).filter(({ name }) => name !== "include").map((each) =>
        each.name === "services" && services?.kind === "map"
          ? { ...each, value: mapOf(extended, services) }
          : each
      ),
      own,
    );
    for (const { name, at } of entriesOf(own)) {
      if (sections.includes(name) || /^(include|name|version|x-.*)$/.test(name)) continue;
      this.draft.addNote("lost", { at, what: `"${name}" is not supported in a template` });
    }
    for (const item of itemsOf(get(own, "include"))) {
      for (const { name, at } of entriesOf(item)) {
        if (name !== "path") {
          this.draft.addNote("lost", { at, what: `${name} of an included file` });
        }
      }
      for (const target of itemsOf(item.kind === "map" ? item.get("path") : item)) {
        const file = this.#inside(path, target, "the included file");
        if (file === undefined) continue;
        if (above.includes(file) || file === path) {
          this.draft.addNote("lost", { at: target, what: `"${file}" includes itself` });
        } else root = overlay(await this.#file(file, [...above, path]), root, []);
      }
    }
    return root;
  }

  /** Returns a service merged with the service that it extends. */
  async #extended(
    path: string,
    name: string,
    service: YamlNode,
    above: readonly string[],
  ): Promise<YamlNode> {
    const extending = get(service, "extends");
    if (!extending || service.kind !== "map") return service;
    const own = mapOf(entriesOf(service).filter((each) => each.name !== "extends"), service);
    const target = textOf(extending) ?? textOf(get(extending, "service")) ?? name;
    const named = get(extending, "file");
    const file = named ? this.#inside(path, named, "the file named by extends") : path;
    const key = `${file}\n${target}`;
    const base = file && !above.includes(key) && get(await this.#root(file), "services", target);
    if (!base) {
      if (file) {
        this.draft.addNote("lost", {
          at: extending,
          service: name,
          what: `the service extends "${target}", which ${
            above.includes(key) ? "forms a cycle" : "does not exist"
          }`,
        });
      }
      return own;
    }
    return overlay(await this.#extended(file, target, base, [...above, key]), own, [
      "services",
      name,
    ]);
  }

  /**
   * Resolves the path of an included or extended file. Adds a note and returns `undefined` if the file is outside the
   * project folder.
   */
  #inside(from: string, node: YamlNode, noun: string): string | undefined {
    const name = textOf(node) ?? "";
    const path = normalPath(joinPath(parentOf(from), name));
    const home = this.files.absolute(this.folder || ".");
    const isInside = `${this.files.absolute(path)}/`.startsWith(`${home === "/" ? "" : home}/`);
    if (isInside && !/^\w+:|\$/.test(name)) return path;
    this.draft.addNote("lost", {
      at: node,
      what:
        `${noun}, "${name}", was not read, because it is outside the folder of the compose file`,
      fix: "Copy the file into that folder, and import again",
    });
    return undefined;
  }

  async #root(path: string): Promise<YamlNode> {
    const known = this.#roots.get(path);
    if (known) return known;
    if (this.#texts.size >= limits.filesMax) {
      fail("IMPORT_LIMIT", {
        what: `Cannot import "${path}"`,
        why: `${limits.filesMax} files were read already`,
        fix: "Import the included files one by one",
      });
    }
    const text = await readText(this.files, path);
    this.#texts.set(path, text);
    const root = rootOf(text, path);
    this.#roots.set(path, root);
    return root;
  }
}

/** Parses a compose file and returns its top-level map. Fails with a specific message for other kinds of file. */
function rootOf(text: string, path: string): YamlNode {
  const what = `Cannot import "${path}"`;
  if ((text.match(/(?<=[\s,[:-])\*[\w.-]+/g)?.length ?? 0) > limits.aliasesMax) {
    fail("IMPORT_LIMIT", { what, why: `It has more than ${limits.aliasesMax} aliases` });
  }
  const { value, problems } = parseYaml(text, path);
  // Unknown tags are allowed, because compose defines `!reset` and `!override`.
  const broken = problems.find(({ code }) => code !== "YAML_TAG");
  if (broken) throw new ProblemError(broken);
  const fix = "Name a compose file, a quadlet or a unit";
  if (value?.kind !== "map") fail("IMPORT_FORM", { what, why: "It is not a compose file", fix });
  const keys = entriesOf(value);
  if (keys.some(({ name }) => sections.includes(name) || name === "include")) return value;
  const where = { position: positionOf(value) };
  if (value.get("tosca_definitions_version")) {
    const fix = `Deploy it: khutulun service deploy NAME ${path}`;
    fail("IMPORT_FORM", { what, where, why: "It is a template already", fix });
  }
  if (value.get("apiVersion")) {
    fail("IMPORT_FORM", { what, where, why: "It is a Kubernetes manifest", fix });
  }
  if (keys.some(({ value }) => get(value, "image") ?? get(value, "build"))) {
    fail("IMPORT_FORM", {
      what,
      where,
      why: 'It is a compose file of version 1, which has no "services"',
      fix: 'Write "services:" on a line above, and indent the rest by two spaces',
    });
  }
  fail("IMPORT_FORM", { what, where, why: 'It is not a compose file: it has no "services"', fix });
}

/** Limits the expanded size of the YAML, because nested aliases can make a small file huge. */
function checkSize(root: YamlNode, path: string): void {
  let count = 0;
  const waiting: YamlNode[] = [root];
  for (let node = waiting.pop(); node; node = waiting.pop()) {
    if (++count > limits.valuesMax) {
      fail("IMPORT_LIMIT", {
        what: `Cannot import "${path}"`,
        why: `Its aliases expand to more than ${limits.valuesMax} values`,
        fix: "Replace nested aliases with their values",
      });
    }
    if (node.kind === "list") waiting.push(...node.items);
    if (node.kind === "map") waiting.push(...node.entries.map(({ value }) => value));
  }
}
