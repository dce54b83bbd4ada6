/** The shared half of the mirror: copies the documents of a service out of the state, and back into a restored state. */
import { fail, parentOf, type ServiceRef } from "../../base/mod.ts";
import type { StoreContext } from "../files/context.ts";
import {
  listNames,
  makeDurableDirectory,
  readIfThere,
  removeIfThere,
} from "../files/directories.ts";
import type { DocumentCache } from "../documents/document_cache.ts";
import { parseDocument, plainCodec } from "../documents/serialization.ts";
import { guarded, isFileError } from "../files/file_problems.ts";
import { withChecksum } from "../documents/checksum.ts";
import { replaceFile, temporaryPath } from "../files/temporary_files.ts";
import type { Generations } from "../documents/types.ts";
import type { StateDocument } from "../schemas/documents.ts";
import type { GraphSpec } from "../schemas/services.ts";
import { graphCodec } from "./graph_codec.ts";
import { sha256 } from "../files/sha256.ts";
import {
  LinkedGenerations,
  removeDocument,
  type SeenGenerations,
} from "../documents/generations.ts";
import { decodeName, encodeName, type Layout } from "../files/layout.ts";
import type { GenerationCopy, RestoreSpec, ServiceCopy, StateCopySpec } from "../schemas/mirror.ts";

/** The sequence changes often, and its history is of no use. */
const sequenceHistoryMs = 10 * 60_000;

/** How the state's document relates to a copy. `unrelated` means that the document was deleted and created again. */
export type CopyComparison = "same" | "behind" | "ahead" | "unrelated";

/** Returns the digest by which `MirrorEntry.lineage` names a graph. */
export function shortDigest(text: string): string {
  return sha256(text).slice(-12);
}

export class MirrorFiles {
  readonly #context: StoreContext;
  readonly #layout: Layout;
  readonly #known: { readonly seen: SeenGenerations; readonly cache: DocumentCache };

  constructor(
    context: StoreContext,
    layout: Layout,
    known: { readonly seen: SeenGenerations; readonly cache: DocumentCache },
  ) {
    this.#context = context;
    this.#layout = layout;
    this.#known = known;
  }

  /** The sequence number of a host's mirror. It has generations, because a write that timed out must not lower the number later. */
  sequence(host: string): Generations<{ readonly sequence: number }> {
    const directory = `${this.#layout.host(host)}/mirror`;
    const options = { ...this.#known, historyMs: sequenceHistoryMs };
    const codec = plainCodec<{ readonly sequence: number }>("mirror");
    return new LinkedGenerations(this.#context, directory, "sequence", codec, options);
  }

  restore(): Generations<RestoreSpec> {
    const [directory, codec] = [this.#layout.upkeep("restore"), plainCodec<RestoreSpec>("restore")];
    return new LinkedGenerations(this.#context, directory, "restore", codec, this.#known);
  }

  /** Not a part of `restore()`, because older agents rewrite that document without unknown fields. */
  stateCopy(): Generations<StateCopySpec> {
    const [directory, codec] = [this.#layout.upkeep("copy"), plainCodec<StateCopySpec>("copy")];
    return new LinkedGenerations(this.#context, directory, "copy", codec, this.#known);
  }

  /** Records that a host has copied its mirror into the restored state. */
  acknowledge(restore: string, host: string): Promise<void> {
    const directory = this.#acknowledgements(restore);
    return guarded(this.#context, "acknowledge the restore", async () => {
      await makeDurableDirectory(this.#context, directory);
      await replaceFile(this.#context, `${directory}/${encodeName(host)}`, "");
    });
  }

  /** Returns the hosts that have acknowledged a restore. */
  acknowledged(restore: string): Promise<string[]> {
    const directory = this.#acknowledgements(restore);
    return guarded(
      this.#context,
      `list "${directory}"`,
      async () => (await listNames(this.#context, directory)).map(decodeName),
    );
  }

  /** Returns `undefined` if the graph has been removed since it was read. */
  copyOut(
    ref: ServiceRef,
    graph: StateDocument<GraphSpec>,
    secrets: readonly string[],
  ): Promise<ServiceCopy | undefined> {
    return guarded(this.#context, `read service "${ref.service}"`, async () => {
      const directory = this.#layout.service(ref);
      const sealedPaths = [
        `${this.#layout.upkeep("confinement")}/${encodeName(ref.namespace)}`,
        `${this.#layout.trustedOf(ref.namespace)}/${encodeName(ref.service)}/nodes`,
        ...secrets.map((name) => `${this.#layout.secretsOf(ref.namespace)}/${encodeName(name)}`),
      ];
      const [graphCopy, request, status, ...sealed] = await Promise.all([
        this.#copy(`${directory}/clout`, graph.generation),
        this.#copy(`${directory}/service`, graph.spec.serviceGeneration),
        this.#copyStatus(directory),
        ...sealedPaths.map((base) => this.#copyNewest(base)),
      ]);
      if (graphCopy === undefined || request === undefined) return undefined;
      return { graph: graphCopy, request, sealed: sealed.filter((each) => !!each), status };
    });
  }

  compare({ path, generation, text }: GenerationCopy): Promise<CopyComparison> {
    const base = this.#absolute(path);
    return guarded(this.#context, `read "${base}"`, async () => {
      const generations = await this.#generations(base);
      const newest = generations.at(-1) ?? 0;
      if (generation > newest) return "behind";
      const found = await readIfThere(this.#context, `${base}.${generation}`);
      if (found === text) return generation === newest ? "same" : "ahead";
      // Other hosts' copies leave gaps. Only a document with a long history lacks its first generations.
      return found === undefined && generations[0] < generation ? "ahead" : "unrelated";
    });
  }

  parseGraph({ path, text }: GenerationCopy): GraphSpec {
    return parseDocument(graphCodec, text, path).spec;
  }

  /** Returns the short digest of a generation of a service's graph. */
  graphDigest(ref: ServiceRef, generation: number): Promise<string | undefined> {
    return guarded(this.#context, `read service "${ref.service}"`, async () => {
      const copy = await this.#copy(`${this.#layout.service(ref)}/clout`, generation);
      return copy && shortDigest(copy.text);
    });
  }

  /**
   * Adds a generation to its document, optionally under another number. Several hosts may add the same text concurrently. A different
   * text is a conflict.
   */
  copyIn(copy: GenerationCopy, generation = copy.generation): Promise<void> {
    const { path } = copy;
    const text = generation === copy.generation ? copy.text : withChecksum(
      copy.text.replace(/^digest: .*\n/m, "").replace(
        /^generation: \d+$/m,
        `generation: ${generation}`,
      ),
    );
    const target = `${this.#absolute(path)}.${generation}`;
    return guarded(this.#context, `write "${target}"`, async () => {
      const { files } = this.#context;
      const temporary = temporaryPath(this.#context, target);
      await makeDurableDirectory(this.#context, parentOf(target));
      try {
        await files.writeNew(temporary, text);
        await files.link(temporary, target);
      } catch (error) {
        if (!isFileError(error, "EEXIST")) throw error;
        if (await readIfThere(this.#context, target) !== text) {
          fail("STATE_CONFLICT", { what: `Cannot write "${target}": another host has written it` });
        }
      } finally {
        await removeIfThere(this.#context, temporary).catch(() => {});
      }
      await files.syncDirectory(parentOf(target));
      // The copy for people shows an older generation. The next write creates it again.
      await removeIfThere(this.#context, `${this.#absolute(path)}.yaml`);
    });
  }

  /** Adds a sealed document unless the state has a newer one. With `onlyIfMissing`, any existing generation is kept. */
  async copyInSealed(copy: GenerationCopy, onlyIfMissing: boolean): Promise<void> {
    const base = this.#absolute(copy.path);
    const comparison = await this.compare(copy);
    if (comparison === "same" || comparison === "ahead") return;
    await guarded(this.#context, `write "${base}"`, async () => {
      if (onlyIfMissing && (await this.#generations(base)).length > 0) return;
      const name = base.slice(base.lastIndexOf("/") + 1);
      if (comparison === "unrelated") await removeDocument(this.#context, parentOf(base), name);
      await this.copyIn(copy);
    });
  }

  copyInStatus(status: ServiceCopy["status"]): Promise<void> {
    return guarded(this.#context, "write the status of a service", async () => {
      for (const [path, text] of Object.entries(status)) {
        await makeDurableDirectory(this.#context, parentOf(this.#absolute(path)));
        await replaceFile(this.#context, this.#absolute(path), text);
      }
    });
  }

  #generations(base: string): Promise<number[]> {
    const name = base.slice(base.lastIndexOf("/") + 1);
    return new LinkedGenerations(this.#context, parentOf(base), name, plainCodec(name)).history();
  }

  async #copy(base: string, generation: number): Promise<GenerationCopy | undefined> {
    const text = await readIfThere(this.#context, `${base}.${generation}`);
    return text === undefined ? undefined : { path: this.#relative(base), generation, text };
  }

  async #copyNewest(base: string): Promise<GenerationCopy | undefined> {
    const newest = (await this.#generations(base)).at(-1);
    return newest === undefined ? undefined : await this.#copy(base, newest);
  }

  /** Returns this host's status files of the service in `directory`. */
  async #copyStatus(directory: string): Promise<ServiceCopy["status"]> {
    const status: Record<string, string> = {};
    const names = await listNames(this.#context, directory);
    for (const kind of ["observed", "reported", "jobs"].filter((each) => names.includes(each))) {
      const path = `${directory}/${kind}/${encodeName(this.#context.writer.host)}.yaml`;
      const text = await readIfThere(this.#context, path);
      if (text !== undefined) status[this.#relative(path)] = text;
    }
    return status;
  }

  #acknowledgements(restore: string): string {
    return `${this.#layout.upkeep("restore")}/hosts-${encodeName(restore)}`;
  }

  #relative(path: string): string {
    return path.slice(this.#layout.root.length + 1);
  }

  #absolute(path: string): string {
    return `${this.#layout.root}/${path}`;
  }
}
