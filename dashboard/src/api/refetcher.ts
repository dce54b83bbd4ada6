/** Debounce delay: events arrive in bursts, and all events within this time cause a single request. */
const debounceMs = 500;
/**
 * Requests are slow in large clusters, so the pause between requests is this multiple of the last request's duration.
 */
const pauseFactor = 4;

/** Debounces refetches: runs one request at a time, and no request while the tab is hidden. */
export class Refetcher {
  readonly #fetch: () => Promise<void>;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isPending = false;
  #isFetching = false;
  #isVisible = true;
  #pauseMs = debounceMs;

  constructor(fetch: () => Promise<void>) {
    this.#fetch = fetch;
  }

  /** Schedules a refetch after the debounce delay. */
  schedule(): void {
    this.#isPending = true;
    if (!this.#isVisible || this.#isFetching) return;
    this.#timer ??= setTimeout(() => this.run(), this.#pauseMs);
  }

  /** Refetches immediately, or queues a refetch if a request is in flight. */
  async run(): Promise<void> {
    this.#cancelTimer();
    if (this.#isFetching) {
      this.#isPending = true;
      return;
    }
    this.#isFetching = true;
    this.#isPending = false;
    const startMs = performance.now();
    await this.#fetch();
    this.#pauseMs = Math.max(debounceMs, (performance.now() - startMs) * pauseFactor);
    this.#isFetching = false;
    if (this.#isPending) this.schedule();
  }

  /** Pauses refetching while the tab is hidden. A pending refetch runs when the tab becomes visible. */
  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
    if (!isVisible) this.#cancelTimer();
    else if (this.#isPending) this.run();
  }

  #cancelTimer(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }
}
