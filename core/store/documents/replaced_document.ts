import {
  type JsonObject,
  type Message,
  parentOf,
  ProblemError,
  withParts,
} from "../../base/mod.ts";
import { writeYaml } from "../../yaml/mod.ts";
import type { StoreContext } from "../files/context.ts";
import { makeDurableDirectory, readIfThere } from "../files/directories.ts";
import type { DocumentCache } from "./document_cache.ts";
import {
  checkFormat,
  damaged,
  decodeSpec,
  isDamaged,
  parseObject,
  type SpecCodec,
} from "./serialization.ts";
import { guarded, isFileError } from "../files/file_problems.ts";
import { withChecksum } from "./checksum.ts";
import { replaceFile } from "../files/temporary_files.ts";
import type { SingleWriterDocument } from "./types.ts";
import { stateFormat } from "../schemas/documents.ts";

/** How missing parent directories of a document are handled. */
export type ParentRule =
  /** Create all missing parents. */
  | "make"
  /** Create only the immediate parent, so that a write cannot recreate a removed service. */
  | "make-last";

export interface ReplacedDocumentOptions {
  readonly parents?: ParentRule;
  /** The file mode. Defaults to `0o644`. */
  readonly mode?: number;
  /** Omit the envelope, for files that users may write by hand: `cluster.yaml`, `agent.yaml`. */
  readonly isBare?: boolean;
  /** Replaces the default fix that is shown if the file is damaged. */
  readonly damagedFix?: Message;
  /** Shared by all documents of a store. Callers must not modify the returned documents. */
  readonly cache?: DocumentCache;
}

/** A single-file document that its only writer replaces atomically. */
export class ReplacedDocument<Spec> implements SingleWriterDocument<Spec> {
  readonly #context: StoreContext;
  readonly #path: string;
  readonly #codec: SpecCodec<Spec>;
  readonly #options: ReplacedDocumentOptions;

  constructor(
    context: StoreContext,
    path: string,
    codec: SpecCodec<Spec>,
    options: ReplacedDocumentOptions = {},
  ) {
    this.#context = context;
    this.#path = path;
    this.#codec = codec;
    this.#options = options;
  }

  read(): Promise<Spec | undefined> {
    return guarded(this.#context, `read "${this.#path}"`, async () => {
      const { cache } = this.#options;
      // Stat before reading: if the file is replaced in between, the cache entry is merely invalid rather than stale.
      const info = cache && await this.#context.files.stat(this.#path);
      if (cache && !info) return undefined;
      const known = info && cache?.get(this.#path, info);
      if (known) return known as Spec;
      const text = await readIfThere(this.#context, this.#path);
      if (text === undefined) return undefined;
      const spec = this.#parse(text);
      if (info) cache?.put(this.#path, info, spec);
      return spec;
    });
  }

  lastRead(): Spec | undefined {
    return this.#options.cache?.peek(this.#path) as Spec | undefined;
  }

  write(spec: Spec): Promise<void> {
    return guarded(this.#context, `write "${this.#path}"`, async () => {
      const text = this.#format(spec);
      const { syncedDirectories, root } = this.#context;
      const parent = parentOf(this.#path);
      // The creator of the directory may have crashed before syncing it.
      const isUnsynced = parent.startsWith(`${root}/`) && !syncedDirectories.has(parent);
      if (isUnsynced && this.#options.parents !== "make-last") await this.#makeParents();
      try {
        await replaceFile(this.#context, this.#path, text, this.#options.mode);
      } catch (error) {
        if (!isFileError(error, "ENOENT")) throw error;
        await this.#makeParents();
        await replaceFile(this.#context, this.#path, text, this.#options.mode);
      }
    });
  }

  remove(): Promise<void> {
    return guarded(this.#context, `remove "${this.#path}"`, async () => {
      const { files } = this.#context;
      const ignoreMissing = (error: unknown): void => {
        if (!isFileError(error, "ENOENT")) throw error;
      };
      await files.remove(this.#path).catch(ignoreMissing);
      // Otherwise a power loss can restore the document, even if an earlier process has removed it.
      await files.syncDirectory(parentOf(this.#path)).catch(ignoreMissing);
    });
  }

  async #makeParents(): Promise<void> {
    const parent = parentOf(this.#path);
    if (this.#options.parents !== "make-last") {
      return await makeDurableDirectory(this.#context, parent);
    }
    await this.#context.files.makeDirectory(parent).catch((error) => {
      if (!isFileError(error, "EEXIST")) throw error;
    });
  }

  #format(spec: Spec): string {
    const json = this.#codec.encode(spec);
    if (this.#options.isBare) return writeYaml(json);
    const { writer } = this.#context;
    return withChecksum(
      writeYaml({ format: stateFormat, kind: this.#codec.kind, writer, spec: json }),
    );
  }

  #parse(text: string): Spec {
    try {
      return this.#decode(text);
    } catch (error) {
      const { damagedFix: fix } = this.#options;
      throw isDamaged(error) && fix
        ? new ProblemError(withParts({ ...error.problem, fix }))
        : error;
    }
  }

  #decode(text: string): Spec {
    const json = parseObject(text, this.#path);
    if (this.#options.isBare) return decodeSpec(this.#codec, json, this.#path);
    checkFormat(json.format, this.#path);
    if (json.kind !== this.#codec.kind || typeof json.spec !== "object" || json.spec === null) {
      damaged(this.#path, `The file is not a document of kind "${this.#codec.kind}"`);
    }
    return this.#codec.decode(json.spec as JsonObject);
  }
}
