/** The interfaces of the two kinds of document: versioned documents, and single-writer documents. */
import type { StateDocument } from "../schemas/documents.ts";

/**
 * A versioned document with compare-and-swap writes. Each generation is a file `<name>.<generation>`, which link(2)
 * lets only one writer create.
 *
 * `write` takes the base generation. On a conflict, it writes no file and throws `STATE_CONFLICT`, and the caller must
 * read again and retry.
 */
export interface Generations<Spec> {
  /**
   * Reads the highest generation in the directory listing. On a network file system, the listing may be up to a minute
   * stale.
   */
  listed(): Promise<StateDocument<Spec> | undefined>;
  /** Reads the newest generation, by also probing for generations above the listed generation. */
  newest(): Promise<StateDocument<Spec> | undefined>;
  /** Reads one generation. Returns `undefined` if the generation was pruned. */
  at(generation: number): Promise<StateDocument<Spec> | undefined>;
  /** Lists the existing generations in ascending order. */
  history(): Promise<number[]>;
  /**
   * Writes generation `base + 1`, and returns it once it is durable. The epoch is inherited unless `options.epoch`
   * raises it. A lower epoch fails with `STATE_EPOCH`.
   */
  write(
    spec: Spec,
    base: number,
    options?: WriteOptions,
  ): Promise<StateDocument<Spec>>;
}

export interface WriteOptions {
  readonly epoch?: number;
  /**
   * Requires the document's directory to exist. If its service was removed in the meantime, the write is a conflict.
   */
  readonly isPart?: boolean;
  /**
   * The base generation as the caller read it. If the document has since been deleted and recreated up to the same
   * number, the write is a conflict.
   */
  readonly read?: StateDocument<unknown>;
}

/** A document with a single writer, which replaces the whole document on each write. */
export interface SingleWriterDocument<Spec> {
  read(): Promise<Spec | undefined>;
  /** Returns the result of the last read without checking the file, if the store still has that result. */
  lastRead?(): Spec | undefined;
  write(spec: Spec): Promise<void>;
  /** A missing document is not an error. */
  remove(): Promise<void>;
}
