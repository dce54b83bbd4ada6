import { pause } from "../../client/poll.ts";

/** The refresh interval if no event arrives. Hosts report their load every ten seconds. */
const refreshIntervalMs = 5_000;

/**
 * Schedules refreshes of `top`: soon after a cluster event, immediately after a user action, and otherwise
 * periodically.
 */
export class RefreshScheduler {
  #hasEvent = false;
  #isUrgent = false;
  #wake: () => void = () => {};

  /** Records that a cluster event arrived. */
  onEvent(): void {
    this.#hasEvent = true;
    this.#wake();
  }

  refreshNow(): void {
    this.#isUrgent = true;
    this.#wake();
  }

  /** Resolves when the next refresh is due. Events that arrive within `restMs` are coalesced into one refresh. */
  async next(restMs: number, signal: AbortSignal): Promise<void> {
    const beganMs = performance.now();
    while (!this.#isUrgent && !signal.aborted) {
      const waitMs = this.#hasEvent ? restMs : Math.max(restMs, refreshIntervalMs);
      const leftMs = beganMs + waitMs - performance.now();
      if (leftMs <= 0) break;
      const woken = new AbortController();
      this.#wake = () => woken.abort();
      await pause(leftMs, AbortSignal.any([signal, woken.signal]));
    }
    this.#wake = () => {};
    this.#hasEvent = false;
    this.#isUrgent = false;
  }
}
