/** Runs asynchronous work one at a time, in the order of the calls. Work with different keys runs concurrently. */
export class Mutex {
  readonly #tails = new Map<string, Promise<void>>();

  /** A failure of `work` rejects the result, and does not affect later work. */
  run<T>(work: () => Promise<T>, key = ""): Promise<T> {
    const result = (this.#tails.get(key) ?? Promise.resolve()).then(work);
    const release = (): void => {
      if (this.#tails.get(key) === tail) this.#tails.delete(key);
    };
    const tail = result.then(release, release);
    this.#tails.set(key, tail);
    return result;
  }

  /** Resolves when the work that was submitted so far has ended. */
  async idle(): Promise<void> {
    await Promise.all(this.#tails.values());
  }
}
