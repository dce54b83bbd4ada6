import { formatServiceRef, mapConcurrently, type ServiceRef } from "../../base/mod.ts";
import type { StoreContext } from "../files/context.ts";
import { listNames, removeTree } from "../files/directories.ts";
import type { DocumentCache } from "../documents/document_cache.ts";
import { plainCodec } from "../documents/serialization.ts";
import { guarded, isFileError } from "../files/file_problems.ts";
import type { Generations, SingleWriterDocument } from "../documents/types.ts";
import {
  documentsIn,
  LinkedGenerations,
  removeDocument,
  type SeenGenerations,
} from "../documents/generations.ts";
import { encodeName, type Layout } from "../files/layout.ts";
import { ReplacedDocument } from "../documents/replaced_document.ts";
import type { PersistedRunStateSpec, ResultsSpec, RunSpec } from "../schemas/runs.ts";
import type { RunStore } from "../store.ts";

/** The maximum number of hosts whose results are read or created concurrently. */
const concurrencyMax = 16;

/** Stores the runs of each service in the service's directory. */
export class RunFiles implements RunStore {
  readonly #context: StoreContext;
  readonly #layout: Layout;
  readonly #seen: SeenGenerations;
  readonly #cache: DocumentCache;

  constructor(
    context: StoreContext,
    layout: Layout,
    { seen, cache }: { readonly seen: SeenGenerations; readonly cache: DocumentCache },
  ) {
    this.#context = context;
    this.#layout = layout;
    this.#seen = seen;
    this.#cache = cache;
  }

  list(ref: ServiceRef): Promise<string[]> {
    return guarded(
      this.#context,
      `list the runs of "${formatServiceRef(ref)}"`,
      async () => documentsIn(await listNames(this.#context, this.#directory(ref))),
    );
  }

  of(ref: ServiceRef, id: string): Generations<RunSpec> {
    const directory = this.#directory(ref);
    const options = { seen: this.#seen, cache: this.#cache };
    const runs = new LinkedGenerations<RunSpec>(
      this.#context,
      directory,
      encodeName(id),
      plainCodec("run"),
      options,
    );
    return {
      listed: () => runs.listed(),
      newest: () => runs.newest(),
      at: (generation) => runs.at(generation),
      history: () => runs.history(),
      write: async (spec, base, given) => {
        if (base === 0) await this.#makeDirectory(directory);
        return await runs.write(spec, base, { ...given, isPart: true });
      },
    };
  }

  results(ref: ServiceRef, id: string, host: string): SingleWriterDocument<ResultsSpec> {
    const path = `${this.#directory(ref)}/${encodeName(id)}/${encodeName(host)}.yaml`;
    return this.#own(path, "results");
  }

  async prepare(ref: ServiceRef, id: string, hosts: readonly string[]): Promise<void> {
    await guarded(
      this.#context,
      `create run "${id}"`,
      () => this.#makeDirectory(this.#directory(ref)),
    );
    try {
      await mapConcurrently(
        hosts,
        concurrencyMax,
        async (host) => {
          const results = this.results(ref, id, host);
          // Keep existing results, because a trigger may start the same run again after an agent restart.
          if (await results.read() === undefined) await results.write({ tasks: {} });
        },
      );
    } catch (error) {
      // If the service is gone, writing the run itself fails and reports the error.
      if (!isFileError(error, "ENOENT")) throw error;
    }
  }

  async resultsOf(
    ref: ServiceRef,
    id: string,
    hosts: readonly string[],
  ): Promise<ReadonlyMap<string, ResultsSpec>> {
    const found = await mapConcurrently(
      [...new Set(hosts)],
      concurrencyMax,
      async (host) => [host, await this.results(ref, id, host).read()] as const,
    );
    return new Map(found.flatMap(([host, spec]) => spec ? [[host, spec] as const] : []));
  }

  remove(ref: ServiceRef, id: string): Promise<void> {
    const [directory, own] = [this.#directory(ref), encodeName(id)];
    return guarded(this.#context, `remove run "${id}"`, async () => {
      this.#seen.delete(`${directory}/${own}`);
      await removeDocument(this.#context, directory, own);
      await removeTree(this.#context, `${directory}/${own}`);
    });
  }

  left(ref: ServiceRef, host: string): SingleWriterDocument<PersistedRunStateSpec> {
    return this.#own(`${this.#layout.service(ref)}/left/${encodeName(host)}.yaml`, "left");
  }

  #own<Spec>(path: string, kind: string): SingleWriterDocument<Spec> {
    const options = { parents: "make-last", cache: this.#cache } as const;
    return new ReplacedDocument<Spec>(this.#context, path, plainCodec(kind), options);
  }

  #directory(ref: ServiceRef): string {
    return `${this.#layout.service(ref)}/runs`;
  }

  /** Does not create parent directories, so that a removed service is not recreated. */
  async #makeDirectory(directory: string): Promise<void> {
    const { files } = this.#context;
    try {
      await files.makeDirectory(directory);
      await files.syncDirectory(directory.slice(0, directory.lastIndexOf("/")));
    } catch (error) {
      // If the service is gone, the following write reports a conflict.
      if (!isFileError(error, "EEXIST") && !isFileError(error, "ENOENT")) throw error;
    }
  }
}
