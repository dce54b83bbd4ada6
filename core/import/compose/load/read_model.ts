/** Reads and merges the files of a project, with their includes and `extends`. */
import { parentOf, relativePath } from "../../../base/mod.ts";
import type { YamlMap, YamlNode } from "../../../yaml/mod.ts";
import { checkResources } from "./consistency.ts";
import type { Diagnostics } from "./diagnostics.ts";
import { type ComposeDocument, sections } from "./document.ts";
import { resolveFromVariables } from "./environment.ts";
import { interpolateTree, type Lookup } from "./interpolate.ts";
import { addDefaults, stringAs, toLongSyntax } from "./long_syntax.ts";
import { applyResets, merge, removeDuplicates } from "./merge.ts";
import {
  entries,
  field,
  fingerprint,
  forEachNode,
  isNull,
  items,
  mapAt,
  nameOf,
  type Path,
  rewrite,
  textAt,
  withFields,
} from "./nodes.ts";
import { isRemoteFile, resolvePaths } from "./paths.ts";
import { folderOf, type ProjectFiles, resolveIn } from "./project_files.ts";
import { casts, includeList, projectShape } from "./schema.ts";
import { addEnvFiles, dotEnvIn } from "./settings.ts";
import { validate } from "./shapes.ts";
import { toList } from "./value_shapes.ts";

/** The main project, or an included project. */
export interface Scope {
  readonly folder: string;
  readonly lookup: Lookup;
  readonly home: string | undefined;
  /** The files that include this project, for cycle detection. */
  readonly includedBy: readonly string[];
}

/** The services of one file, in which `extends` finds its base. */
interface ServiceFile {
  readonly services: YamlNode | undefined;
  readonly resets: readonly Path[];
  /** The services whose `extends` is resolved. The value is `undefined` while the resolution is in progress. */
  readonly resolved: Map<string, YamlNode | undefined>;
}

export class ModelReader {
  readonly #diagnostics: Diagnostics;
  readonly #baseFiles = new Map<string, ServiceFile>();

  constructor(readonly files: ProjectFiles, readonly scope: Scope) {
    this.#diagnostics = files.diagnostics;
  }

  /**
   * Returns the merged model in the long syntax, or `undefined` if all files are empty. Relative paths are joined to
   * `folder`. For an included project, `folder` is relative, so that merging recognises a path that both projects list.
   */
  async read(paths: readonly string[], folder = this.scope.folder): Promise<YamlMap | undefined> {
    let model: YamlMap | undefined;
    for (const path of paths) {
      for (const document of await this.files.documents(path)) {
        const { resets } = document;
        const included = await this.#include(this.#interpolate(document), resets, path);
        const root = await this.#extendAll(included, resets);
        const merged = this.#mergeDocument(model, root, resets);
        model = this.#expand(validate(merged, projectShape, this.#diagnostics, []) as YamlMap);
      }
    }
    if (!model) return undefined;
    model = addDefaults(model);
    checkResources(model, this.#diagnostics);
    return resolveFromVariables(resolvePaths(model, { ...this.scope, folder }), this.scope.lookup);
  }

  #interpolate({ root }: ComposeDocument): YamlMap {
    // The main project's values were counted when its files were parsed.
    if (this.scope.includedBy.length > 0) this.#countCopy(root, root);
    const interpolated = interpolateTree(root, this.scope.lookup, this.#diagnostics);
    return rewrite(interpolated, casts, this.#diagnostics);
  }

  #countCopy(node: YamlNode, at: YamlNode): void {
    forEachNode(node, () => this.#diagnostics.addValues(1, at));
  }

  #mergeDocument(model: YamlMap | undefined, root: YamlMap, resets: readonly Path[]): YamlMap {
    const merged = model ? merge(applyResets(model, resets), root, [], this.#diagnostics) : root;
    return removeDuplicates(merged as YamlMap, this.#diagnostics);
  }

  #expand(model: YamlMap): YamlMap {
    return removeDuplicates(toLongSyntax(model, this.#diagnostics), this.#diagnostics);
  }

  /** Adds the resources of the included projects. A resource that is already defined overrides the included one. */
  async #include(root: YamlMap, resets: readonly Path[], file: string): Promise<YamlMap> {
    const list = root.get("include");
    if (!list) return root;
    this.#diagnostics.countDropped(list);
    root = withFields(root, { include: undefined });
    if (isNull(list)) return root;
    for (const item of items(validate(list, includeList, this.#diagnostics, ["include"]))) {
      const included = await this.#readIncluded(stringAs("path")(item), file);
      for (const section of sections) {
        const [from, own] = [included?.get(section), root.get(section)];
        if (!from) continue;
        const resources = entries(from).map((entry) => {
          const [path, over] = [[section, nameOf(entry)], field(own, nameOf(entry))];
          if (!over || fingerprint(over) === fingerprint(entry.value)) return entry;
          const base = applyResets(entry.value, resets, path);
          return { key: entry.key, value: merge(base, over, path, this.#diagnostics) };
        });
        root = withFields(root, { [section]: mapAt([...entries(own), ...resources], own ?? from) });
      }
    }
    return root;
  }

  async #readIncluded(include: YamlNode, file: string): Promise<YamlMap | undefined> {
    this.#diagnostics.addInclude(include);
    const includedBy = [...this.scope.includedBy, file];
    const paths: string[] = [];
    for (const at of listed(include, "path")) {
      const path = await this.#locate(at, "included file");
      if (path === undefined) return undefined;
      if (includedBy.includes(path)) {
        const what = `"${
          this.files.nameOf(path)
        }" includes itself, directly or through other files`;
        return this.#diagnostics.reject("ignored-value", { at, what, fix: "Remove this include" });
      }
      paths.push(path);
    }
    if (paths.length === 0) return undefined;
    const directory = textAt(include, "project_directory");
    const folder = directory ? resolveIn(this.scope.folder, directory) : folderOf(paths[0]);
    const envFiles = listed(include, "env_file");
    const envPaths = envFiles.length === 0 ? [...await dotEnvIn(this.files, folder)] : [];
    for (const at of envFiles.filter((at) => textAt(at) !== "/dev/null")) {
      const path = resolveIn(this.scope.folder, textAt(at));
      if (await this.files.require(path, at, "env file", "Check the path")) envPaths.push(path);
    }
    const lookup = await addEnvFiles(this.files, envPaths, this.scope.lookup);
    const scope = { ...this.scope, folder, lookup, includedBy };
    const base = directory.startsWith("/") ? folder : this.#relative(folder);
    return await new ModelReader(this.files, scope).read(paths, base);
  }

  #relative(folder: string): string {
    return parentOf(relativePath(this.scope.folder, `${folder}/file`)) || ".";
  }

  /** Returns the absolute path of a compose file, or `undefined` if the file is remote or missing. */
  async #locate(at: YamlNode, noun: string): Promise<string | undefined> {
    if (isRemoteFile(textAt(at))) {
      return this.#diagnostics.reject("missing-file", {
        at,
        what: `The ${noun} is in a remote repository or registry, and only local files are read`,
        fix: "Download the file, and write its local path here",
      });
    }
    const path = resolveIn(this.scope.folder, textAt(at));
    return await this.files.require(path, at, noun, "Check the path") ? path : undefined;
  }

  async #extendAll(root: YamlMap, resets: readonly Path[]): Promise<YamlMap> {
    const services = root.get("services");
    if (services?.kind !== "map") return root;
    const file: ServiceFile = { services, resets, resolved: new Map() };
    const extended = [];
    for (const entry of services.entries) {
      extended.push({ key: entry.key, value: await this.#extend(nameOf(entry), file) });
    }
    return withFields(root, { services: mapAt(extended, services) });
  }

  /** Returns a service, merged into the service that it extends. */
  async #extend(name: string, file: ServiceFile): Promise<YamlNode> {
    const service = field(file.services, name)!;
    const reference = field(service, "extends");
    if (!reference || service.kind !== "map") return service;
    const cached = file.resolved.get(name);
    if (cached) return cached;
    file.resolved.set(name, undefined);
    this.#diagnostics.countDropped(reference);
    let result: YamlNode = withFields(service, { extends: undefined });
    const base = await this.#findBase(name, stringAs("service")(reference), file);
    if (base?.kind === "map") {
      this.#countCopy(base, reference);
      const path = ["services", name];
      const merged = merge(applyResets(base, file.resets, path), result, path, this.#diagnostics);
      result = mapAt(entries(merged), service);
    }
    file.resolved.set(name, result);
    return result;
  }

  async #findBase(name: string, at: YamlNode, own: ServiceFile): Promise<YamlNode | undefined> {
    const [target, named] = [textAt(at, "service"), field(at, "file")];
    const file = named && !isNull(named) ? await this.#baseFile(named) : own;
    if (!file) return undefined;
    const isCycle = file.resolved.has(target) && !file.resolved.get(target);
    if (!isCycle && field(file.services, target)) {
      // Awaiting here unwinds the stack, so a long chain of services cannot overflow it.
      return await Promise.resolve().then(() => this.#extend(target, file));
    }
    const fault = isCycle ? "forms a cycle" : "does not exist";
    return this.#diagnostics.reject("ignored-value", {
      at,
      what: `The service "${name}" extends "${target}", which ${fault}`,
      fix: 'Name another service in "extends"',
    });
  }

  /** Reads the file that `extends` names. Its paths are relative to its own folder, and its includes are not read. */
  async #baseFile(at: YamlNode): Promise<ServiceFile | undefined> {
    const path = await this.#locate(at, "extended file");
    if (path === undefined) return undefined;
    const cached = this.#baseFiles.get(path);
    if (cached) return cached;
    const documents = await this.files.documents(path);
    let model: YamlMap | undefined;
    for (const document of documents) {
      model = this.#expand(
        this.#mergeDocument(model, this.#interpolate(document), document.resets),
      );
    }
    const folder = this.#relative(folderOf(path));
    const resolved = model && resolvePaths(model, { ...this.scope, folder });
    const resets = documents.at(-1)?.resets ?? [];
    const file: ServiceFile = { services: resolved?.get("services"), resets, resolved: new Map() };
    this.#baseFiles.set(path, file);
    return file;
  }
}

/** Returns the items of a field that is a string or a list. */
function listed(node: YamlNode, key: string): readonly YamlNode[] {
  const value = field(node, key);
  return value ? items(toList(value)) : [];
}
