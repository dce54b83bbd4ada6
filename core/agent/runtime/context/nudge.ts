/** Lets a loop sleep until its time, or until another part has news for it. News that come while it works are not lost. */
export class Nudge {
  #woken = new AbortController();

  now(): void {
    this.#woken.abort();
  }

  /** Resolves at the next news, or when the signal is given. */
  only(signal: AbortSignal): Promise<void> {
    const forEver = (woken: AbortSignal) =>
      new Promise<void>((resolve) => woken.addEventListener("abort", () => resolve()));
    return this.unless(forEver, signal);
  }

  /** Resolves when `wait` is over, which is ended early by news and by the signal. */
  async unless(wait: (signal: AbortSignal) => Promise<void>, signal: AbortSignal): Promise<void> {
    const woken = this.#woken;
    const end = () => woken.abort();
    signal.addEventListener("abort", end, { once: true });
    if (!woken.signal.aborted && !signal.aborted) await wait(woken.signal).catch(() => {});
    signal.removeEventListener("abort", end);
    this.#woken = new AbortController();
  }
}
