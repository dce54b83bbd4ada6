import { LruCache } from "../../base/mod.ts";
import type { StoreContext } from "../files/context.ts";
import { listNames } from "../files/directories.ts";
import { DocumentCache } from "../documents/document_cache.ts";
import type { SpecCodec } from "../documents/serialization.ts";
import { guarded } from "../files/file_problems.ts";
import type { Generations } from "../documents/types.ts";
import {
  documentsIn,
  LinkedGenerations,
  removeDocument,
  type SeenGenerations,
} from "../documents/generations.ts";
import { decodeName, Layout } from "../files/layout.ts";

/** The number of documents whose newest generation is cached. */
const seenMax = 50_000;

/** Opens and lists the documents on shared storage, with the caches that all parts of the store share. */
export class SharedDocuments {
  readonly layout: Layout;
  readonly seen: SeenGenerations = new LruCache({ entriesMax: seenMax });
  readonly cache: DocumentCache = new DocumentCache();

  constructor(readonly context: StoreContext) {
    this.layout = new Layout(context.root);
  }

  generations<Spec>(
    directory: string,
    name: string,
    codec: SpecCodec<Spec>,
    isKept?: (spec: Spec) => boolean,
  ): Generations<Spec> {
    return new LinkedGenerations(this.context, directory, name, codec, {
      seen: this.seen,
      cache: this.cache,
      isKept,
    });
  }

  /** Lists the versioned documents in a directory. */
  async list(directory: string): Promise<string[]> {
    return documentsIn(await this.fileNames(directory));
  }

  remove(what: string, directory: string, own: string): Promise<void> {
    return guarded(this.context, `remove ${what}`, async () => {
      this.seen.delete(`${directory}/${own}`);
      await removeDocument(this.context, directory, own);
    });
  }

  async names(directory: string): Promise<string[]> {
    return (await this.fileNames(directory)).map(decodeName);
  }

  fileNames(
    directory: string,
    options: { readonly withHidden?: boolean } = {},
  ): Promise<string[]> {
    return guarded(
      this.context,
      `list "${directory}"`,
      () => listNames(this.context, directory, options),
    );
  }
}
