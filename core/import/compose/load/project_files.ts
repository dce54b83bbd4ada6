import { fail, joinPath, normalPath } from "../../../base/mod.ts";
import { SourceText, type YamlNode } from "../../../yaml/mod.ts";
import { type CommentedFile, type ImportFiles, limits, readText } from "../../draft/mod.ts";
import type { Diagnostics } from "./diagnostics.ts";
import { type ComposeDocument, readDocuments } from "./document.ts";

/** Reads and caches the files of a project by absolute path. Positions name a file as the user would type it. */
export class ProjectFiles {
  readonly texts: CommentedFile[] = [];
  readonly envFiles = new Set<string>();
  readonly #documents = new Map<string, readonly ComposeDocument[]>();
  readonly #sources = new Map<string, SourceText>();
  /** Maps the absolute paths of the files and folders that the user named to the user's spelling. */
  readonly #names = new Map<string, string>();

  constructor(readonly files: ImportFiles, readonly diagnostics: Diagnostics) {}

  /** Returns the absolute form of a path that the user gave, and records the user's spelling. */
  register(path: string): string {
    const absolute = normalPath(this.files.absolute(normalPath(path) || "."));
    if (!this.#names.has(absolute)) this.#names.set(absolute, normalPath(path));
    return absolute;
  }

  nameOf(path: string): string {
    for (const [absolute, name] of this.#names) {
      if (path === absolute) return name || ".";
      if (path.startsWith(`${absolute}/`)) return joinPath(name, path.slice(absolute.length + 1));
    }
    return path;
  }

  async isFile(path: string): Promise<boolean> {
    return await this.files.kind(this.nameOf(path)) === "file";
  }

  /** Returns whether a file exists. Rejects a missing file at the node that names it. */
  async require(path: string, at: YamlNode, noun: string, fix: string): Promise<boolean> {
    const kind = await this.files.kind(this.nameOf(path));
    if (kind === "file") return true;
    const what = `The ${noun} "${this.nameOf(path)}" ${kind ? "is a folder" : "does not exist"}`;
    this.diagnostics.reject("missing-file", { at, what, fix });
    return false;
  }

  async source(path: string): Promise<SourceText> {
    const name = this.nameOf(path);
    const source = this.#sources.get(path) ??
      new SourceText(name, await readText(this.files, name, { allowEmpty: true }));
    this.#sources.set(path, source);
    return source;
  }

  async documents(path: string): Promise<readonly ComposeDocument[]> {
    const cached = this.#documents.get(path);
    if (cached) return cached;
    if (this.#documents.size >= limits.filesMax) {
      fail("IMPORT_LIMIT", {
        what: `Cannot import "${this.nameOf(path)}"`,
        why: `${limits.filesMax} files were read already`,
        fix: "Import the included files one by one",
      });
    }
    const { file, text } = await this.source(path);
    const documents = readDocuments(text, file, this.diagnostics);
    this.texts.push({ file, text });
    this.#documents.set(path, documents);
    return documents;
  }
}

/** Resolves a path against an absolute folder. */
export function resolveIn(folder: string, path: string): string {
  return normalPath(joinPath(folder, path));
}

/** Returns the folder of an absolute path. */
export function folderOf(path: string): string {
  return normalPath(`${path}/..`);
}
