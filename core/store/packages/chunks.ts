import { assert, fail, folderLimits, ProblemError } from "../../base/mod.ts";
import type { StoreContext } from "../files/context.ts";
import {
  ignoreAbsence,
  listNames,
  makeDurableDirectory,
  removeIfThere,
} from "../files/directories.ts";
import { guarded } from "../files/file_problems.ts";
import { decodeName, encodeName, Layout } from "../files/layout.ts";
import { listAndSweep, temporaryPath } from "../files/temporary_files.ts";
import { sha256 } from "../files/sha256.ts";

/** The suffix of a chunk that is about to be deleted. Such a chunk can still be read, but counts as missing for uploads. */
const doomedSuffix = ".unused";

/**
 * The content-addressed chunks of Folder artifacts (see `core/base/folders.ts`). Each namespace has its own chunks, so that knowing
 * a digest gives no access to the files of another namespace.
 */
export class Chunks {
  readonly #context: StoreContext;
  readonly #root: string;

  constructor(context: StoreContext) {
    this.#context = context;
    this.#root = new Layout(context.root).chunks;
  }

  namespaces(): Promise<string[]> {
    return this.#guarded(async () => (await listNames(this.#context, this.#root)).map(decodeName));
  }

  /** Returns the digests that must be uploaded. */
  missing(namespace: string, digests: Iterable<string>): Promise<string[]> {
    return this.#guarded(async () => {
      const names = new Set(await listNames(this.#context, this.#directory(namespace)));
      return [...digests].filter((digest) => !names.has(nameOf(digest)));
    });
  }

  put(namespace: string, chunks: readonly Uint8Array[]): Promise<void> {
    return guarded(this.#context, "store the files of a folder", async () => {
      const { files } = this.#context;
      const directory = this.#directory(namespace);
      await makeDurableDirectory(this.#context, directory);
      for (const bytes of chunks) {
        const path = this.#path(namespace, sha256(bytes));
        const temporary = temporaryPath(this.#context, path);
        try {
          await files.writeNew(temporary, bytes);
          await files.rename(temporary, path);
        } catch (error) {
          await removeIfThere(this.#context, temporary).catch(() => {}); // Report the original error.
          throw error;
        }
      }
      await files.syncDirectory(directory);
    });
  }

  /** Reads and verifies a chunk. A damaged chunk is deleted, so that the next deploy uploads it again. */
  read(namespace: string, digest: string): Promise<Uint8Array> {
    return this.#guarded(async () => {
      const path = this.#path(namespace, digest);
      // The third attempt finds a chunk that was restored between the first two.
      for (const each of [path, path + doomedSuffix, path]) {
        const bytes = await this.#context.files.readBytes(each).catch(ignoreAbsence);
        if (bytes === undefined) continue;
        if (sha256(bytes) === digest) return bytes;
        await removeIfThere(this.#context, each);
        fail("STATE_PACKAGE_DAMAGED", {
          what: "Cannot read a folder: a part of it does not match its digest",
          where: { subject: each },
          why: "The file was changed, or the disk is failing",
          fix: "Deploy the service again from its source, which uploads the part again",
        });
      }
      return failMissing(digest);
    });
  }

  /** Returns the digests of a folder's data chunks in order, and of the chunks that list them. */
  async listOf(namespace: string, folder: string): Promise<{ data: string[]; lists: string[] }> {
    const lists = await this.#readList(namespace, folder);
    const data: string[] = [];
    for (const list of lists) {
      data.push(...await this.#readList(namespace, list));
      if (data.length > folderLimits.chunksMax) failInvalid(folder);
    }
    return { data, lists: [folder, ...lists] };
  }

  /** Returns the chunks that a folder refers to. Lost or invalid lists are skipped, so that one damaged folder blocks no pruning. */
  async reachableFrom(namespace: string, folder: string): Promise<string[]> {
    const read = (digest: string): Promise<string[]> =>
      this.#readList(namespace, digest).catch((error) => {
        const code = error instanceof ProblemError && error.problem.code;
        if (code !== "STATE_PACKAGE_MISSING" && code !== "STATE_PACKAGE_DAMAGED") throw error;
        return [];
      });
    const found = [folder];
    for (const list of await read(folder)) found.push(list, ...await read(list));
    return found;
  }

  /** Fails unless a folder is complete. Call it after storing the package that refers to the folder; see `remove`. */
  async require(namespace: string, folder: string): Promise<void> {
    const { data, lists } = await this.listOf(namespace, folder);
    const [absent] = await this.missing(namespace, [...lists, ...data]);
    if (absent !== undefined) failMissing(absent);
  }

  /** Returns the digests of all chunks, and removes the remains of interrupted uploads. */
  list(namespace: string): Promise<string[]> {
    return this.#guarded(async () =>
      (await listAndSweep(this.#context, this.#directory(namespace)))
        .filter((name) => /^[0-9a-f]{64}(\.unused)?$/.test(name))
        .map((name) => `sha256:${name.slice(0, 64)}`)
    );
  }

  /**
   * Deletes unused chunks, safely against a concurrent deploy:
   *
   * 1. The chunks are renamed. From now on, `require` fails for a deploy that counts on one of them.
   * 2. `findUsed` reads the packages again, and finds every deploy that passed `require` earlier.
   * 3. Used chunks get their names back, and the other chunks are deleted. This also completes an interrupted call.
   */
  async remove(
    namespace: string,
    digests: readonly string[],
    findUsed: () => Promise<ReadonlySet<string>>,
  ): Promise<void> {
    const { files } = this.#context;
    const directory = this.#directory(namespace);
    const doomed = await this.#guarded(async () => {
      for (const path of digests.map((digest) => this.#path(namespace, digest))) {
        await files.rename(path, path + doomedSuffix).catch(ignoreAbsence);
      }
      return (await listNames(this.#context, directory)).filter((it) => it.endsWith(doomedSuffix));
    });
    if (doomed.length === 0) return;
    const used = await findUsed();
    await this.#guarded(async () => {
      for (const name of doomed) {
        const [path, digest] = [`${directory}/${name}`, `sha256:${name.slice(0, 64)}`];
        if (!used.has(digest)) await removeIfThere(this.#context, path);
        else await files.rename(path, this.#path(namespace, digest)).catch(ignoreAbsence);
      }
    });
  }

  async #readList(namespace: string, digest: string): Promise<string[]> {
    const text = new TextDecoder().decode(await this.read(namespace, digest));
    const digests = text.split("\n").slice(0, -1);
    return digests.every((each) => /^sha256:[0-9a-f]{64}$/.test(each))
      ? digests
      : failInvalid(digest);
  }

  #guarded<T>(action: () => Promise<T>): Promise<T> {
    return guarded(this.#context, "access the files of a folder", action);
  }

  #directory(namespace: string): string {
    return `${this.#root}/${encodeName(namespace)}`;
  }

  #path(namespace: string, digest: string): string {
    return `${this.#directory(namespace)}/${nameOf(digest)}`;
  }
}

function nameOf(digest: string): string {
  assert(/^sha256:[0-9a-f]{64}$/.test(digest), "the caller has validated the digest");
  return digest.slice("sha256:".length);
}

function failMissing(digest: string): never {
  fail("STATE_PACKAGE_MISSING", {
    what: `Cannot find the part "${digest}" of a folder`,
    why: "The part was not uploaded, or the upload has expired",
    fix: "Deploy the service again from its source, which uploads the part again",
  });
}

function failInvalid(digest: string): never {
  fail("STATE_PACKAGE_DAMAGED", {
    what: `Cannot read the folder "${digest}"`,
    why: "Its list of parts is invalid or too long",
    fix: "Deploy the service again from its source",
  });
}
