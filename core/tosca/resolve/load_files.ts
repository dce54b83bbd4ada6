import { stringOf, type YamlNode } from "../../yaml/mod.ts";
import type { FileDefinition, ImportDefinition } from "../read/file.ts";
import { capitalised, formatNames } from "../read/grammar.ts";
import { suggestNearest } from "../read/suggestions.ts";
import { placeOf, type Report } from "../read/report.ts";
import type { ToscaFile } from "./model.ts";
import { parseFile } from "./parsed_file.ts";
import { joinPath, type ProfileSource, type SourceFiles } from "./source_files.ts";
import type { ToscaFileCache } from "./tosca_file_cache.ts";

/** A request to load a file. */
interface FileRequest {
  readonly files: SourceFiles;
  readonly path: string;
  readonly id: string;
  /** The profile of the importing file. */
  readonly profile: string | undefined;
  readonly root: string | undefined;
}

/** The maximum number of files that one template may import, directly or indirectly. */
const filesMax = 20_000;

/** Loads a TOSCA file and its transitive imports, reading each file once. */
export class Loader {
  readonly #toscaFiles = new Map<string, ToscaFile | undefined>();
  /** The queue of imports that are not yet loaded. */
  readonly #pendingImports: {
    readonly toscaFile: ToscaFile;
    readonly definition: ImportDefinition;
  }[] = [];
  readonly #loaded: ToscaFile[] = [];
  readonly #cache: ToscaFileCache | undefined;
  readonly #sources: SourceFiles[] = [];
  readonly #filesOf = new Map<ToscaFile, SourceFiles>();

  constructor(
    readonly report: Report,
    readonly profiles: readonly ProfileSource[],
    warm?: ToscaFileCache,
  ) {
    this.#cache = warm;
  }

  /** All files loaded so far, in load order. */
  get toscaFiles(): readonly ToscaFile[] {
    return this.#loaded;
  }

  hasLoadedFrom(files: SourceFiles): boolean {
    return this.#filesOf.values().some((each) => each === files);
  }

  /** Loads the entry file and its imports. Reports an unreadable entry file and returns `undefined`. */
  async loadEntry(files: SourceFiles, path: string): Promise<ToscaFile | undefined> {
    const toscaFile = await this.#read(this.#at(files, path, undefined));
    if (toscaFile === "missing") {
      this.report.add({
        code: "TOSCA_FILE",
        severity: "error",
        what: `Cannot read the file "${files.label?.(path) ?? path}"`,
        where: { subject: files.label?.(path) ?? path },
        why: "There is no such file, or it cannot be read",
        fix: "Check the path",
      });
      return undefined;
    }
    for (let next = 0; next < this.#pendingImports.length; next++) {
      const { toscaFile, definition } = this.#pendingImports[next];
      await this.#import(toscaFile, definition);
    }
    this.#pendingImports.length = 0;
    return toscaFile;
  }

  /** Reads and parses a file. Returns "missing" if the file does not exist, or `undefined` if it is invalid. */
  async #read(from: FileRequest): Promise<ToscaFile | undefined | "missing"> {
    if (this.#toscaFiles.has(from.id)) return this.#toscaFiles.get(from.id);
    const bytes = await from.files.read(from.path);
    if (!bytes) return "missing";
    const file = from.files.label?.(from.path) ?? from.path;
    const { root, findings, definition } = this.#cache?.read(file, bytes) ?? parseFile(file, bytes);
    this.report.addFile(file, root);
    this.report.include(findings, (each) => each === file);
    const toscaFile = definition && this.#readFile(definition, file, from);
    this.#toscaFiles.set(from.id, toscaFile);
    return toscaFile;
  }

  #readFile(
    definition: FileDefinition,
    file: string,
    from: FileRequest,
  ): ToscaFile {
    const { path, files } = from;
    // Treat a section that failed to parse like a failed import, so that the names it may define are not reported as
    // unknown.
    const failed = definition.isPartial ? [undefined] : [];
    const toscaFile: ToscaFile = {
      id: String(++filesLoaded),
      path,
      file,
      root: from.root,
      isContained: files.isContained ?? false,
      artifactPrefix: files.artifactPrefix ?? "",
      profilePaths: files.profilePaths,
      definition,
      added: addedNames(definition),
      supersededProfile: supersededProfile(definition),
      profile: definition.profile?.value ?? from.profile,
      imports: [],
      failed,
    };
    this.#filesOf.set(toscaFile, files);
    this.#loaded.push(toscaFile);
    if (definition.profile && definition.service_template) {
      this.report.error("TOSCA_PROFILE_WITH_TEMPLATE", definition.service_template.at.site!, {
        what: `Cannot have a service template in the profile "${definition.profile.value}"`,
        why: `The file declares a profile at ${
          placeOf(definition.profile.node)
        }, and a profile may contain only types`,
        fix:
          'Move the service template to a file of its own that imports the profile, or remove "profile"',
      });
    }
    for (const each of definition.imports ?? []) {
      this.#pendingImports.push({ toscaFile, definition: each });
    }
    return toscaFile;
  }

  async #import(toscaFile: ToscaFile, definition: ImportDefinition): Promise<void> {
    const target = this.#toscaFiles.size <= filesMax
      ? this.#locate(toscaFile, definition)
      : undefined;
    const known = target && this.#toscaFiles.get(target.id); // Fast path: most imports are already loaded, so avoid an `await`.
    const imported = known ?? (target && await this.#find(toscaFile, definition, target));
    if (!imported) {
      toscaFile.failed.push(definition.namespace?.value);
      return;
    }
    if (imported.definition.service_template && imported !== toscaFile) {
      this.report.warn("TOSCA_IMPORT_TEMPLATE", (definition.url ?? definition.profile!).node, {
        what: `Cannot use the service template of "${imported.path}" by importing it`,
        why: "An import provides only types, functions and repositories",
        fix: "Move the shared definitions to a file without a service template",
      });
    }
    toscaFile.imports.push({
      toscaFile: imported,
      namespace: definition.namespace?.value,
      definition,
    });
  }

  async #find(
    toscaFile: ToscaFile,
    definition: ImportDefinition,
    target: FileRequest,
  ): Promise<ToscaFile | undefined> {
    let found = await this.#read(target);
    if (found === "missing" && target.path.startsWith("../") && isFileUrl(definition)) {
      // Excess ".." of a URL is dropped at the root (RFC 3986, section 5.2.4).
      found = await this.#read(
        this.#at(target.files, target.path.replace(/^(\.\.\/)+/, ""), target.profile),
      );
    }
    if (found !== "missing") return found;
    this.#reportMissing(toscaFile, definition, target.path);
    return undefined;
  }

  /** Resolves an import to a file (TOSCA 2.0, section 6.8.2). Reports an invalid import and returns `undefined`. */
  #locate(toscaFile: ToscaFile, definition: ImportDefinition) {
    const { url, profile, repository } = definition;
    if (url && profile || !url && !profile) {
      if (!url && !profile && hasUnread(definition)) return undefined;
      this.report.error("TOSCA_IMPORT_FORM", importSite(definition), {
        what: "Cannot determine the file to import",
        why: url ? 'It has both "url" and "profile"' : 'It has neither "url" nor "profile"',
        fix: 'Give exactly one of "url" and "profile"',
      });
      return undefined;
    }
    if (repository && (profile || hasScheme(url!.value))) {
      this.report.error("TOSCA_IMPORT_FORM", repository.node.site ?? repository.node, {
        what: `Cannot combine the repository "${repository.value}" with ${
          profile ? "a profile" : "a URL that has a scheme"
        }`,
        why: "A repository is the root of a relative path",
        fix: 'Remove "repository", or write a path inside it',
      });
      return undefined;
    }
    if (profile) return this.#locateProfile(profile.value, profile.node);
    const base = repository && this.#repositoryUrl(toscaFile, repository.value, repository.node);
    if (repository && base === undefined) return undefined;
    return this.#locateUrl(toscaFile, definition, url!.value, base);
  }

  #locateProfile(name: string, at: YamlNode) {
    const found = this.profiles.find((each) => each.name === name) ??
      (name === simpleProfileAlias && this.profiles.find((each) => each.name === simpleProfile));
    if (!found) {
      const names = this.profiles.map((each) => each.name).sort();
      this.report.error("TOSCA_PROFILE_UNKNOWN", at, {
        what: `Cannot find the profile "${name}"`,
        why: `The known profiles are ${formatNames(names.slice(0, 20))}${
          names.length > 20 ? ", …" : ""
        }`,
        fix: suggestNearest(name, names) ?? "Register the profile, or import its file by url",
      });
      return undefined;
    }
    return this.#at(found.files, found.entry, undefined);
  }

  #repositoryUrl(toscaFile: ToscaFile, name: string, at: YamlNode): string | undefined {
    const repositories = toscaFile.definition.repositories;
    const found = repositories?.get(name);
    if (!found) {
      const names = [...repositories?.keys() ?? []];
      this.report.error("TOSCA_REPOSITORY_UNKNOWN", at, {
        what: `Cannot find the repository "${name}"`,
        why: `The repositories of this file are ${formatNames(names)}`,
        fix: suggestNearest(name, names) ?? 'Define it under "repositories"',
      });
    }
    return found?.value.url?.value;
  }

  #locateUrl(
    toscaFile: ToscaFile,
    definition: ImportDefinition,
    url: string,
    base: string | undefined,
  ) {
    const files = this.#filesOf.get(toscaFile)!;
    const root = base === undefined
      ? toscaFile.root
      : this.#resolve(toscaFile.path, asFolder(base));
    // A leading slash means the root of the repository that the importing file is in.
    const isRooted = root !== undefined && (base !== undefined || url.startsWith("/"));
    const path = isRooted
      ? this.#resolve(asFolder(root), url.replace(/^\/+/, ""))
      : this.#resolve(toscaFile.path, url);
    const included = simpleProfileUrl.test(path) &&
      this.profiles.find(({ name }) => name === simpleProfile);
    if (included) return this.#at(included.files, included.entry, undefined);
    if (hasScheme(path)) return this.#at(files, path, toscaFile.profile, root);
    if (path.startsWith("../") && toscaFile.isContained) {
      this.report.error("TOSCA_IMPORT_ESCAPES", definition.url!.node, {
        what: `Cannot import "${url}": the path leaves the archive`,
        why: "A package may import only its own files and profiles",
        fix: "Put the file into the package, or import a profile by name",
      });
      return undefined;
    }
    return this.#at(files, path, toscaFile.profile, root);
  }

  /** Resolves a path or URL relative to the file `from`. */
  #resolve(from: string, url: string): string {
    const local = url.replace(/^file:(\/\/)?/, "");
    if (hasScheme(local)) return url;
    return hasScheme(from) ? new URL(local, from).href : joinPath(from, local);
  }

  /** Builds a file request whose id includes the source, because two sources may contain the same path. */
  #at(files: SourceFiles, path: string, profile: string | undefined, root?: string): FileRequest {
    const known = this.#sources.indexOf(files);
    const number = known >= 0 ? known : this.#sources.push(files) - 1;
    return { files, path, id: `${number}:${path}`, profile, root };
  }

  #reportMissing(toscaFile: ToscaFile, definition: ImportDefinition, path: string): void {
    const at = (definition.url ?? definition.profile!).node;
    this.report.error("TOSCA_IMPORT_NOT_FOUND", at, {
      what: `Cannot import "${definition.url?.value ?? definition.profile?.value}"`,
      why: hasScheme(path)
        ? capitalised(
          this.#filesOf.get(toscaFile)!.failure?.(path) ??
            "the package has no copy of it, and no network is used here",
        )
        : `There is no file "${this.#filesOf.get(toscaFile)!.label?.(path) ?? path}"`,
      fix: hasScheme(path)
        ? "Check the address, or put the file beside the template and import it by a relative path"
        : "Paths are relative to the importing file; a leading / means the root of the package",
    });
  }
}

let filesLoaded = 0;

/**
 * The community's Simple Profile files use an earlier grammar, so an import by URL is redirected to the built-in
 * profile of this name.
 */
const simpleProfile = "org.oasis-open.simple:2.0";
/** Another name of that profile, unless a profile is registered under this name. */
const simpleProfileAlias = "org.oasis-open.tosca.simple:2.0";
const simpleProfileUrl =
  /^https:\/\/[^/]+\/oasis-open\/tosca-community-contributions\/.+\/simple\/2\.0\/profile\.yaml$/;

function addedNames({ metadata }: FileDefinition): ReadonlySet<string> {
  const names = metadata?.kind === "map" ? metadata.entry("khutulun.added")?.value : undefined;
  return new Set(names?.kind === "list" ? names.items.flatMap((each) => stringOf(each) ?? []) : []);
}

function supersededProfile({ metadata }: FileDefinition): string | undefined {
  const name = metadata?.kind === "map" ? metadata.entry("khutulun.supersedes")?.value : undefined;
  return name && stringOf(name);
}

/** Whether part of an import definition failed to parse, which was already reported. */
function hasUnread({ at, isPartial }: ImportDefinition): boolean {
  return Boolean(isPartial) || at.kind !== "map" ||
    at.entries.some(({ key }) => !importKeynames.has(stringOf(key) ?? ""));
}

const importKeynames = new Set(["repository", "namespace", "description", "metadata"]);

function importSite(definition: ImportDefinition): YamlNode {
  return definition.at;
}

function isFileUrl({ url }: ImportDefinition): boolean {
  return url?.value.startsWith("file:") ?? false;
}

function asFolder(path: string): string {
  return path === "" ? "" : path.replace(/\/?$/, "/");
}

function hasScheme(url: string): boolean {
  return /^[a-zA-Z][a-zA-Z0-9+.-]*:\/\//.test(url) || /^(https?|ftp|git|oci|docker):/.test(url);
}
