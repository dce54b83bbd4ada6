import { type EditedFile, type ProfileSource, ToscaFileCache } from "../tosca/mod.ts";
import { profilesIn } from "./check_thread.ts";
import type { OpenDocument } from "./document.ts";
import { pathOf, uriOf } from "./uris.ts";
import type { LspEnvironment, ProfileFiles } from "./environment.ts";

/** The open documents, as an overlay on the file system: unsaved content takes precedence over the file on disk. */
export class OpenFiles {
  readonly #documents = new Map<string, OpenDocument>();
  readonly #cache = new ToscaFileCache();
  readonly #env: LspEnvironment;
  #profileFiles: ProfileFiles = new Map();
  #profiles: readonly ProfileSource[] = [];

  constructor(env: LspEnvironment) {
    this.#env = env;
  }

  get documents(): Iterable<OpenDocument> {
    return this.#documents.values();
  }

  get(uri: string): OpenDocument | undefined {
    return this.#documents.get(pathFor(uri));
  }

  open(document: OpenDocument): void {
    this.#documents.set(pathFor(document.uri), document);
  }

  close(uri: string): void {
    this.#documents.delete(pathFor(uri));
  }

  /** Returns the URI that the editor uses for a path. */
  uriFor(path: string): string | undefined {
    return this.#documents.get(path)?.uri ?? (path.startsWith("/") ? uriOf(path) : undefined);
  }

  /** Reads a file, including any unsaved changes in the editor. */
  async read(path: string): Promise<Uint8Array | undefined> {
    const document = this.#documents.get(path);
    return document ? new TextEncoder().encode(document.text) : await this.#env.read(path);
  }

  /** Converts a document to the input type of `tosca/editor`. */
  edited(document: OpenDocument): EditedFile {
    return {
      text: document.text,
      blocks: document.blocks,
      path: pathFor(document.uri),
      files: {
        read: (path) => this.read(path),
        failure: (path) => this.#env.failure(path),
      },
      profiles: this.#profiles,
      cache: this.#cache,
    };
  }

  get profileFiles(): ProfileFiles {
    return this.#profileFiles;
  }

  set profileFiles(files: ProfileFiles) {
    this.#profileFiles = files;
    this.#profiles = profilesIn(files);
  }

  /** Returns a URI that the editor can open for a file name. Profile files are first written to disk. */
  async locate(file: string): Promise<string | undefined> {
    const uri = this.uriFor(file);
    if (uri !== undefined) return uri;
    for (const [name, files] of this.#profileFiles) {
      const path = file.slice(name.length + 1);
      if (!file.startsWith(`${name}/`) || !files.has(path)) continue;
      const folder = await this.#env.placeProfile(name, files);
      return folder && uriOf(`${folder}/${path}`);
    }
  }
}

/** Returns the path of a URI. An unsaved document has no path, so its URI serves as the path. */
export function pathFor(uri: string): string {
  return pathOf(uri) ?? uri;
}
