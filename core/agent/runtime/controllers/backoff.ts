import type { Random } from "../../../ports/mod.ts";

/** Exponential backoff: the delay doubles with each attempt, from `minMs` up to `maxMs`. */
export class Backoff {
  constructor(readonly minMs: number, readonly maxMs: number) {}

  /** Returns the delay after an attempt. The first attempt has the number 1. */
  delayMs(attempt: number): number {
    return Math.min(this.minMs * 2 ** (attempt - 1), this.maxMs);
  }

  /** Returns 75 % to 125 % of the delay, so that hosts that failed together do not retry together. */
  jitteredMs(attempt: number, random: Pick<Random, "next">): number {
    return this.delayMs(attempt) * (0.75 + random.next() / 2);
  }

  /** Returns the delay that follows `previousMs`, for callers that store the delay instead of the attempt. */
  nextMs(previousMs: number): number {
    return Math.min(Math.max(2 * previousMs, this.minMs), this.maxMs);
  }
}
