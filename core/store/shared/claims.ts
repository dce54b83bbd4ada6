import { compareStrings, isSameService, type JsonObject, LruCache } from "../../base/mod.ts";
import { writeYaml } from "../../yaml/mod.ts";
import { type StoreContext, uniqueName } from "../files/context.ts";
import {
  listNames,
  makeDurableDirectory,
  readIfThere,
  removeIfThere,
} from "../files/directories.ts";
import { damaged, parseObject } from "../documents/serialization.ts";
import { linkExclusively } from "../files/exclusive_link.ts";
import { guarded, isFileError } from "../files/file_problems.ts";
import { underLock } from "../files/lock.ts";
import { stampsOf } from "../files/change_stamps.ts";
import { listAndSweep, replaceFile, temporaryPath } from "../files/temporary_files.ts";
import type { ClaimHolder, ClaimOwner } from "../schemas/claims.ts";
import { encodeKey, encodeName } from "../files/layout.ts";
import type { ClaimOptions, ClaimResult, Claims } from "../store.ts";

interface ClaimFile {
  readonly kind: string;
  readonly key: string;
  readonly holder: ClaimHolder;
}

/**
 * Cached claim listings, for the directory of each kind and for all kinds of a host. An entry is valid while the change stamps of its
 * directories are the same.
 */
export type ClaimLists = LruCache<
  { readonly stamp: string; readonly claims: readonly ClaimFile[] }
>;

/** The maximum number of attempts to take a claim that is released concurrently. */
const attemptsMax = 8;

/** The claims on one host. Each claim is a file `<directory>/<kind>/<key>` that names its holder. */
export class LinkedClaims implements Claims {
  readonly #context: StoreContext;
  readonly #directory: string;
  readonly #lists: ClaimLists;

  constructor(
    context: StoreContext,
    directory: string,
    lists: ClaimLists = new LruCache({ entriesMax: 16 }),
  ) {
    this.#context = context;
    this.#directory = directory;
    this.#lists = lists;
  }

  take(
    kind: string,
    key: string,
    { namespace, service, instance, epoch, at }: Omit<ClaimHolder, "attempt">,
    options: ClaimOptions = {},
  ): Promise<ClaimResult> {
    const attempt = uniqueName(this.#context);
    const claim = { kind, key, holder: { namespace, service, instance, epoch, at, attempt } };
    return guarded(this.#context, `claim ${kind}/${key}`, async () => {
      const held = options.isPlaced ? await this.#heldBy(claim) : undefined;
      if (held) return { taken: true, isNew: false, holder: held };
      await makeDurableDirectory(this.#context, `${this.#directory}/${encodeName(kind)}`);
      return await this.#underLock(() => this.#take(claim, options));
    });
  }

  free(
    kind: string,
    key: string,
    holder: ClaimOwner & { readonly attempt?: string },
  ): Promise<boolean> {
    return guarded(this.#context, `free ${kind}/${key}`, async () => {
      const path = this.#path(kind, key);
      const text = await readIfThere(this.#context, path);
      if (text === undefined || !covers(holder, parseClaim(text, path).holder)) return false;
      return await this.#underLock(() => this.#free(path, holder));
    });
  }

  list(): Promise<readonly ClaimFile[]> {
    return guarded(this.#context, `list "${this.#directory}"`, async () => {
      const kinds = (await listNames(this.#context, this.#directory)).map((kind) =>
        `${this.#directory}/${kind}`
      );
      const stamps = await stampsOf(this.#context, kinds.map((directory) => [directory]));
      const stamp = stamps.includes(undefined) ? undefined : stamps.join();
      return await this.#cached(this.#directory, stamp, async () => {
        const claims = await Promise.all(
          kinds.map((each, index) => this.#cached(each, stamps[index], () => this.#readKind(each))),
        );
        return claims.flat()
          .sort((a, b) => compareStrings(a.kind, b.kind) || compareKeys(a.key, b.key));
      });
    });
  }

  async #cached(
    directory: string,
    stamp: string | undefined,
    read: () => Promise<readonly ClaimFile[]>,
  ): Promise<readonly ClaimFile[]> {
    const known = this.#lists.get(directory);
    if (known !== undefined && known.stamp === stamp) return known.claims;
    const claims = await read();
    if (stamp === undefined) this.#lists.delete(directory);
    else this.#lists.set(directory, { stamp, claims });
    return claims;
  }

  async #readKind(directory: string): Promise<readonly ClaimFile[]> {
    const claims: ClaimFile[] = [];
    for (const name of await listAndSweep(this.#context, directory)) {
      const path = `${directory}/${name}`;
      const text = await readIfThere(this.#context, path);
      if (text !== undefined) claims.push(parseClaim(text, path));
    }
    return claims;
  }

  /** Every plan takes all its claims again. A read spares the unchanged ones a lock and a durable write. */
  async #heldBy({ kind, key, holder }: ClaimFile): Promise<ClaimHolder | undefined> {
    const path = this.#path(kind, key);
    const text = await readIfThere(this.#context, path);
    const by = text === undefined ? undefined : parseClaim(text, path).holder;
    return by && isSameInstance(by, holder) && by.epoch >= holder.epoch ? by : undefined;
  }

  async #take(claim: ClaimFile, options: ClaimOptions): Promise<ClaimResult> {
    const { allowsHandover, isHostDown, isPlaced } = options;
    const path = this.#path(claim.kind, claim.key);
    const { holder } = claim;
    let by = holder;
    for (let attempt = 1; attempt <= attemptsMax; attempt++) {
      if (await this.#make(path, claim)) return { taken: true, isNew: true, holder };
      const text = await readIfThere(this.#context, path);
      if (text === undefined) continue; // The claim was released concurrently.
      by = parseClaim(text, path).holder;
      if (!isSameInstance(by, holder)) {
        if (!allowsHandover || !isSameService(by, holder)) return { taken: false, by };
        if (isHostDown) return { taken: true, isNew: false, holder: by };
        await replaceFile(this.#context, path, textOf(claim));
        return { taken: true, isNew: false, isHandedOver: true, holder };
      }
      if (isHostDown || by.epoch > holder.epoch || (by.epoch === holder.epoch && isPlaced)) {
        return { taken: true, isNew: false, holder: by };
      }
      if (by.epoch === holder.epoch) {
        await replaceFile(this.#context, path, textOf(claim));
        return { taken: true, isNew: false, holder };
      }
      // The same instance holds the claim from an earlier epoch. Release the claim and take it again, so that a late
      // acknowledgement of the earlier epoch cannot release the new claim.
      await this.#free(path, { ...holder, attempt: undefined });
    }
    return { taken: false, by };
  }

  async #make(path: string, claim: ClaimFile): Promise<boolean> {
    const { files } = this.#context;
    const temporary = temporaryPath(this.#context, path);
    await files.writeNew(temporary, textOf(claim));
    try {
      const isMade = await linkExclusively(files, temporary, path);
      if (isMade) await files.syncDirectory(`${this.#directory}/${encodeName(claim.kind)}`);
      return isMade;
    } finally {
      await removeIfThere(this.#context, temporary).catch(() => {});
    }
  }

  /**
   * Releases a claim by an atomic rename, then checks the holder again. If another instance took the claim between the
   * first check and the rename, the claim is restored.
   */
  async #free(
    path: string,
    holder: ClaimOwner & { readonly attempt?: string },
  ): Promise<boolean> {
    const { files } = this.#context;
    const aside = temporaryPath(this.#context, path);
    try {
      await files.rename(path, aside);
    } catch (error) {
      if (isFileError(error, "ENOENT")) return false;
      throw error;
    }
    const isOurs = covers(holder, parseClaim(await files.readText(aside), aside).holder);
    if (!isOurs) await files.link(aside, path);
    await files.remove(aside);
    return isOurs;
  }

  #underLock<T>(work: () => Promise<T>): Promise<T> {
    return underLock(this.#context, `${this.#directory}/.lock`, work);
  }

  #path(kind: string, key: string): string {
    return `${this.#directory}/${encodeName(kind)}/${encodeKey(key)}`;
  }
}

/**
 * Whether `who` may release a claim: it is the same instance in the same or a later epoch, and the attempt matches if
 * given.
 */
function covers(who: ClaimOwner & { readonly attempt?: string }, holder: ClaimHolder): boolean {
  return isSameInstance(who, holder) && who.epoch >= holder.epoch &&
    (who.attempt === undefined || who.attempt === holder.attempt);
}

function isSameInstance(a: Omit<ClaimOwner, "epoch">, b: Omit<ClaimOwner, "epoch">): boolean {
  return isSameService(a, b) && a.instance === b.instance;
}

function textOf({ kind, key, holder }: ClaimFile): string {
  return writeYaml({ kind, key, holder: { ...holder } });
}

function parseClaim(text: string, path: string): ClaimFile {
  const { kind, key, holder } = parseObject(text, path);
  const parts = (holder ?? {}) as JsonObject;
  const isWhole = typeof kind === "string" && typeof key === "string" &&
    ["namespace", "service", "instance", "at"].every((name) => typeof parts[name] === "string") &&
    typeof parts.epoch === "number";
  if (!isWhole) damaged(path, "The claim or its holder is missing");
  // Claims written by older versions have no attempt id.
  return { kind, key, holder: { attempt: "", ...parts } as unknown as ClaimHolder };
}

/** Compares ports numerically, and other keys as strings. */
function compareKeys(a: string, b: string): number {
  const isNumeric = /^\d{1,9}$/.test(a) && /^\d{1,9}$/.test(b);
  return isNumeric ? Number(a) - Number(b) : compareStrings(a, b);
}
