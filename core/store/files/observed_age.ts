import { LruCache } from "../../base/mod.ts";
import type { Clock, FileInfo } from "../../ports/mod.ts";

/** The maximum number of files and documents tracked. An evicted entry counts as new again. */
const knownMax = 10_000;

/**
 * Measures on the monotonic clock how long this process has seen files and documents unchanged. Cleanup uses this age
 * instead of mtimes, because a file server's clock may jump forward and make new files look old.
 */
export class ObservedAge {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #files = new LruCache<{ readonly state: string; readonly sinceMs: number }>({
    entriesMax: knownMax,
  });
  readonly #documents = new LruCache<KnownDocument>({ entriesMax: knownMax });

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  /** Returns how long a file has been seen unchanged, which is 0 on the first call. */
  fileMs(path: string, { inode, links, modifiedMs, sizeBytes }: FileInfo): number {
    const nowMs = this.#clock.monotonicMs();
    const state = [inode, links, modifiedMs, sizeBytes].join(" ");
    const known = this.#files.get(path);
    if (known?.state === state) return nowMs - known.sinceMs;
    this.#files.set(path, { state, sinceMs: nowMs });
    return 0;
  }

  /**
   * Returns the highest generation of a document that this process had already seen `ageMs` ago, or 0. `newest` is the
   * current generation.
   */
  oldGeneration(document: string, newest: number, ageMs: number): number {
    const nowMs = this.#clock.monotonicMs();
    const known = this.#documents.get(document);
    // A document that was deleted and created again starts with generation 1.
    const isSame = known !== undefined && known.newest <= newest;
    if (isSame && nowMs - known.sinceMs <= ageMs) return known.old;
    const old = isSame ? known.newest : 0;
    this.#documents.set(document, { old, newest, sinceMs: nowMs });
    return old;
  }
}

/** The newest generation of a document at `sinceMs`, and the highest generation that was already old then. */
interface KnownDocument {
  readonly old: number;
  readonly newest: number;
  readonly sinceMs: number;
}
