/**
 * The files of the reference index, which maps a key, such as the name of a secret, to the services that refer to it.
 *
 * A reference is two empty files: an entry in the key's directory, for lookups, and a record in the service's directory, for cleanup.
 * The record is created first and removed last. Each name is unique to one write, so a late removal never hits a newer reference.
 */
import { fail, formatServiceRef, parentOf, type ServiceRef } from "../../base/mod.ts";
import { plainCodec } from "../documents/serialization.ts";
import type { Generations } from "../documents/types.ts";
import { type StoreContext, uniqueName } from "../files/context.ts";
import { listNames, makeDurableDirectory, removeIfThere } from "../files/directories.ts";
import { guarded, isFileError } from "../files/file_problems.ts";
import { decodeName, encodeKey, encodeName, type Layout } from "../files/layout.ts";
import { sha256 } from "../files/sha256.ts";
import type { ReferenceIndexSpec } from "../schemas/references.ts";
import type { SharedDocuments } from "./shared_documents.ts";

/** `encodeName` never produces this character. */
const separator = "~";
const recordsFolder = "references";
/** The maximum number of attempts to create an entry while other hosts remove the key's empty directory. */
const attemptsMax = 8;

/** A stored reference of a service. */
export interface Reference {
  /** The generation of the graph for which the reference was written. */
  readonly generation: number;
  /** The file name of the record. */
  readonly name: string;
  hasKey(key: string): boolean;
}

export class ReferenceFiles {
  constructor(private readonly documents: SharedDocuments) {}

  status(): Generations<ReferenceIndexSpec> {
    const { layout } = this.documents;
    return this.documents.generations(layout.upkeep("references"), "index", plainCodec("index"));
  }

  /** Lists the services that have an entry for a key. A service is listed once for each entry. */
  async referrers(key: string): Promise<ServiceRef[]> {
    const { layout } = this.documents;
    const names = await this.documents.fileNames(`${layout.references}/${encodeKey(key)}`);
    return names.filter(isEntry).map(refOf);
  }

  async of(ref: ServiceRef): Promise<Reference[]> {
    return (await this.documents.fileNames(this.#records(ref))).map((name) => {
      const [generation, , encoded] = name.split(separator);
      return { generation: Number(generation), name, hasKey: (key) => encodeKey(key) === encoded };
    });
  }

  /**
   * Adds references, and returns once their entries are durable. Throws `STATE_CONFLICT` if the service has been removed.
   *
   * @param writeId Identifies the write. Calls with the same id and generation create the same files.
   */
  add(
    ref: ServiceRef,
    keys: readonly string[],
    generation: number,
    writeId: string = uniqueName(this.documents.context),
  ): Promise<void> {
    const { context, layout } = this.documents;
    const prefix = [generation, sha256(writeId).slice(-12), ""].join(separator);
    const names = keys.map((key) => prefix + encodeKey(key));
    return guarded(context, `index service "${formatServiceRef(ref)}"`, async () => {
      if (names.length === 0) return;
      await this.#createRecords(ref, names);
      await makeDurableDirectory(context, layout.references);
      for (const name of names) await createEntry(context, entryPath(layout, ref, name));
      await context.files.syncDirectory(layout.references);
    });
  }

  remove(ref: ServiceRef, references: readonly Reference[]): Promise<void> {
    const { context, layout } = this.documents;
    return guarded(context, `index service "${formatServiceRef(ref)}"`, async () => {
      for (const { name } of references) {
        await removeEntry(context, entryPath(layout, ref, name));
        await removeIfThere(context, `${this.#records(ref)}/${name}`);
      }
    });
  }

  /** Removes the entries that have no record, because an older agent has removed their service. */
  removeOrphans(signal: AbortSignal): Promise<void> {
    const { context, layout } = this.documents;
    return guarded(context, `clean up "${layout.references}"`, async () => {
      for (const key of await listNames(context, layout.references)) {
        for (
          const entry of (await listNames(context, `${layout.references}/${key}`)).filter(isEntry)
        ) {
          signal.throwIfAborted();
          const record = [...entry.split(separator).slice(2), key].join(separator);
          if (await context.files.stat(`${this.#records(refOf(entry))}/${record}`)) continue;
          await removeEntry(context, `${layout.references}/${key}/${entry}`);
        }
      }
    });
  }

  async #createRecords(ref: ServiceRef, names: readonly string[]): Promise<void> {
    const { files } = this.documents.context;
    const directory = this.#records(ref);
    try {
      // Without `parents`, so that a removed service does not reappear.
      await files.makeDirectory(directory).catch((error) => {
        if (!isFileError(error, "EEXIST")) throw error;
      });
      for (const name of names) await files.append(`${directory}/${name}`, "");
      await files.syncDirectory(directory);
      await files.syncDirectory(parentOf(directory));
    } catch (error) {
      if (!isFileError(error, "ENOENT")) throw error;
      fail("STATE_CONFLICT", {
        what: `Cannot change service "${formatServiceRef(ref)}": it was deleted meanwhile`,
        fix: "Deploy it again",
      });
    }
  }

  #records(ref: ServiceRef): string {
    return `${this.documents.layout.service(ref)}/${recordsFolder}`;
  }
}

/** Removes the entries of a removed service. `directory` is the service's renamed directory. */
export async function removeEntriesOf(
  context: StoreContext,
  layout: Layout,
  ref: ServiceRef,
  directory: string,
): Promise<void> {
  for (const name of await listNames(context, `${directory}/${recordsFolder}`)) {
    await removeEntry(context, entryPath(layout, ref, name));
  }
}

function entryPath(layout: Layout, { namespace, service }: ServiceRef, record: string): string {
  const [generation, writeId, key] = record.split(separator);
  const name = [encodeName(namespace), encodeName(service), generation, writeId].join(separator);
  return `${layout.references}/${key}/${name}`;
}

function isEntry(name: string): boolean {
  return /^[^~]+(~[^~]+){3}$/.test(name);
}

function refOf(entry: string): ServiceRef {
  const [namespace, service] = entry.split(separator).map(decodeName);
  return { namespace, service };
}

async function createEntry({ files }: StoreContext, path: string): Promise<void> {
  for (let attempt = 1;; attempt++) {
    try {
      await files.makeDirectory(parentOf(path), { parents: true });
      await files.append(path, "");
      return await files.syncDirectory(parentOf(path));
    } catch (error) {
      if (!isFileError(error, "ENOENT", "ESTALE") || attempt === attemptsMax) throw error;
    }
  }
}

async function removeEntry(context: StoreContext, path: string): Promise<void> {
  await removeIfThere(context, path);
  await context.files.removeDirectory(parentOf(path)).catch((error) => {
    if (!isFileError(error, "ENOTEMPTY", "EEXIST", "ENOENT", "ESTALE")) throw error;
  });
}
