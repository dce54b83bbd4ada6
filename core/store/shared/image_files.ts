import { formatServiceRef, parentOf, type ServiceRef } from "../../base/mod.ts";
import { changeDocument } from "../documents/change_document.ts";
import { LinkedGenerations } from "../documents/generations.ts";
import { plainCodec } from "../documents/serialization.ts";
import { type StoreContext, uniqueName } from "../files/context.ts";
import { listNames, removeIfThere, removeTree } from "../files/directories.ts";
import { guarded, isFileError } from "../files/file_problems.ts";
import { decodeName, encodeName, type Layout } from "../files/layout.ts";
import type { ImageIndexSpec } from "../schemas/images.ts";
import { replaceFile } from "../files/temporary_files.ts";

const directoryPrefix = "image-";
const logPrefix = "log-";
const emptyIndex: ImageIndexSpec = { images: [], leases: [] };

/**
 * The stored images of one service: an index, and one directory for each image. A directory has a unique name and a
 * single writer, and never changes once the index lists it. Images share their layers as hard links, so removing a
 * directory affects no other image.
 */
export class ImageFiles {
  readonly #context: StoreContext;
  readonly #service: string;
  readonly #root: string;
  readonly #index: LinkedGenerations<ImageIndexSpec>;

  constructor(context: StoreContext, layout: Layout, ref: ServiceRef) {
    this.#context = context;
    this.#service = formatServiceRef(ref);
    this.#root = `${layout.service(ref)}/images`;
    this.#index = new LinkedGenerations(context, this.#root, "index", plainCodec("images"));
  }

  /** The directory that contains the directories of all images. */
  get root(): string {
    return this.#root;
  }

  async read(): Promise<ImageIndexSpec> {
    return (await this.#index.newest())?.spec ?? emptyIndex;
  }

  /** Updates the index by compare-and-swap, and returns the result. `decide` returns `undefined` for no change. */
  async change(
    decide: (
      index: ImageIndexSpec,
    ) => ImageIndexSpec | undefined | Promise<ImageIndexSpec | undefined>,
  ): Promise<ImageIndexSpec> {
    const document = await changeDocument<ImageIndexSpec>({
      newest: () => this.#index.newest(),
      write: async (spec, base, options) => {
        if (base === 0) await this.#guarded(() => this.#makeDirectory(this.#root));
        return await this.#index.write(spec, base, { ...options, isPart: true });
      },
    }, (index) => decide(index ?? emptyIndex));
    return document?.spec ?? emptyIndex;
  }

  /** Replaces the log of a node's last build. */
  writeLog(node: string, text: string): Promise<void> {
    return this.#guarded(async () => {
      await this.#makeDirectory(this.#root);
      await replaceFile(this.#context, this.path(logPrefix + node), text);
    });
  }

  /** Returns the paths of the build logs, by node. */
  async logs(): Promise<Map<string, string>> {
    const names = (await this.#guarded(() => listNames(this.#context, this.#root))).filter((name) =>
      name.startsWith(logPrefix)
    );
    return new Map(
      names.map((name) => [decodeName(name).slice(logPrefix.length), `${this.#root}/${name}`]),
    );
  }

  /** Returns an unused name for an image directory. */
  newName(): string {
    return directoryPrefix + uniqueName(this.#context);
  }

  path(directory: string): string {
    return `${this.#root}/${encodeName(directory)}`;
  }

  /** Lists the image directories, including those that are incomplete. */
  async directories(): Promise<string[]> {
    const names = await this.#guarded(() => listNames(this.#context, this.#root));
    return names.filter((name) => name.startsWith(directoryPrefix));
  }

  async has(directory: string): Promise<boolean> {
    return await this.#guarded(() => this.#context.files.stat(this.path(directory))) !== undefined;
  }

  create(directory: string): Promise<void> {
    return this.#guarded(() => this.#makeDirectory(this.path(directory)));
  }

  remove(directory: string): Promise<void> {
    return this.#guarded(() => removeTree(this.#context, this.path(directory)));
  }

  /**
   * Makes each of the content-addressed `layers` a hard link to the file of the same relative path in one of `others`, if
   * there is such a file. An existing copy in `directory` is replaced.
   */
  shareLayers(
    directory: string,
    layers: readonly string[],
    others: readonly string[],
  ): Promise<void> {
    const { files } = this.#context;
    return this.#guarded(async () => {
      for (const layer of new Set(layers)) {
        const path = `${this.path(directory)}/${layer}`;
        const temporary = `${this.path(directory)}/.link`;
        for (const other of others) {
          try {
            await files.link(`${this.path(other)}/${layer}`, temporary);
          } catch (error) {
            if (isFileError(error, "ENOENT")) continue;
            throw error;
          }
          await this.#makeParents(this.path(directory), path);
          await files.rename(temporary, path);
          // rename(2) keeps both names if they are links to the same file.
          await removeIfThere(this.#context, temporary);
          break;
        }
      }
    });
  }

  /** Makes a directory's files durable. Returns false if one of the `required` files is missing. */
  seal(directory: string, required: readonly string[]): Promise<boolean> {
    return this.#guarded(async () => {
      for (const file of required) {
        if (!await this.#context.files.stat(`${this.path(directory)}/${file}`)) return false;
      }
      await this.#sync(this.path(directory));
      return true;
    });
  }

  async #sync(directory: string): Promise<void> {
    const { files } = this.#context;
    for (const name of await files.list(directory)) {
      const path = `${directory}/${name}`;
      const info = await files.stat(path);
      if (info?.kind === "directory") await this.#sync(path);
      else if (info?.links === 1) await files.append(path, "", { sync: true });
    }
    await files.syncDirectory(directory);
  }

  async #makeParents(top: string, path: string): Promise<void> {
    const parent = parentOf(path);
    if (parent === top || await this.#context.files.stat(parent)) return;
    await this.#makeParents(top, parent);
    await this.#makeDirectory(parent);
  }

  /** Does not create parent directories, so that a removed service is not recreated. */
  async #makeDirectory(path: string): Promise<void> {
    try {
      await this.#context.files.makeDirectory(path);
    } catch (error) {
      if (!isFileError(error, "EEXIST")) throw error;
    }
    await this.#context.files.syncDirectory(parentOf(path));
  }

  #guarded<T>(work: () => Promise<T>): Promise<T> {
    return guarded(this.#context, `use the stored images of "${this.#service}"`, work);
  }
}
