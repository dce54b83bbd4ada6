/**
 * Lets concurrent callers share one run of the same work, such as the sync of a directory. A caller never joins a run that has
 * begun, so the result is as fresh as that of a separate run. Runs with the same key do not overlap.
 */
export class SharedRuns<Key, Result = void> {
  readonly #latest = new Map<Key, { hasBegun: boolean; readonly result: Promise<Result> }>();

  /** All calls with the same key must pass equivalent work. */
  run(key: Key, work: () => Promise<Result>): Promise<Result> {
    const previous = this.#latest.get(key);
    if (previous?.hasBegun === false) return previous.result;
    const begin = async (): Promise<Result> => {
      next.hasBegun = true;
      try {
        return await work();
      } finally {
        if (this.#latest.get(key) === next) this.#latest.delete(key);
      }
    };
    const next = { hasBegun: false, result: Promise.resolve(previous?.result).then(begin, begin) };
    this.#latest.set(key, next);
    return next.result;
  }
}
