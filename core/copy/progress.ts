import type { Clock } from "../ports/mod.ts";
import type { Chunks } from "./trees.ts";

/** The progress of one copy round. */
export interface CopyProgress {
  /** The number of entries that differ. `entriesDone` counts those that are up to date. */
  readonly entries: number;
  readonly entriesDone: number;
  readonly bytes: number;
  /** Bytes that were transferred or found to be unchanged. */
  readonly bytesDone: number;
  /** The network rate, averaged over the last few seconds. */
  readonly bytesPerSecond: number;
}

export interface ProgressOptions {
  /** Bandwidth limit for the transfer. */
  readonly bytesPerSecondMax?: number;
  /** Called a few times a second at most. */
  readonly onProgress?: (progress: CopyProgress) => void;
}

const reportIntervalMs = 500;
const windowMs = 5_000;
/** Shorter throttling delays are accumulated, because a timer costs more than processing a chunk. */
const waitMsMin = 20;

/** Tracks and reports the progress of a round, and enforces the bandwidth limit. */
export class ProgressTracker {
  receivedBytes = 0;
  readonly #clock: Clock;
  readonly #options: ProgressOptions;
  readonly #total = { entries: 0, bytes: 0 };
  readonly #done = { entries: 0, bytes: 0 };
  /** Bytes processed for entries that are not finished yet. */
  #partialBytes = 0;
  #reportedAtMs = -Infinity;
  /** The starts of the current and the next window over which the rate is averaged. */
  #window: readonly [RateSample, RateSample];
  /** The time at which the bytes received so far would have arrived at the maximum rate. */
  #dueMs = 0;

  constructor(clock: Clock, options: ProgressOptions) {
    this.#clock = clock;
    this.#options = options;
    const mark = { atMs: clock.monotonicMs(), bytes: 0 };
    this.#window = [mark, mark];
  }

  expect(entries: number, bytes: number): void {
    this.#total.entries += entries;
    this.#total.bytes += bytes;
  }

  finish(entries: number, bytes: number): void {
    this.#done.entries += entries;
    this.#done.bytes += bytes;
    this.#partialBytes = 0;
    this.#report();
  }

  /** Records partial progress on a large file or batch. */
  advance(bytes: number): void {
    this.#partialBytes += bytes;
    this.#report();
  }

  /** Passes received chunks through, counting them and throttling them to the bandwidth limit. */
  async *receive(chunks: Chunks, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      signal.throwIfAborted();
      this.receivedBytes += chunk.length;
      this.advance(chunk.length);
      await this.#throttle(chunk.length, signal);
      yield chunk;
    }
  }

  async #throttle(bytes: number, signal: AbortSignal): Promise<void> {
    const { bytesPerSecondMax } = this.#options;
    if (bytesPerSecondMax === undefined) return;
    const nowMs = this.#clock.monotonicMs();
    this.#dueMs = Math.max(nowMs, this.#dueMs) + bytes * 1_000 / bytesPerSecondMax;
    const waitMs = this.#dueMs - nowMs;
    if (waitMs >= waitMsMin) await this.#clock.sleep(waitMs, signal);
  }

  #report(): void {
    const nowMs = this.#clock.monotonicMs();
    const { onProgress } = this.#options;
    if (onProgress === undefined || nowMs - this.#reportedAtMs < reportIntervalMs) return;
    this.#reportedAtMs = nowMs;
    const [since, next] = this.#window;
    if (nowMs - next.atMs >= windowMs) {
      this.#window = [next, { atMs: nowMs, bytes: this.receivedBytes }];
    }
    const seconds = Math.max(1, nowMs - since.atMs) / 1_000;
    onProgress({
      entries: this.#total.entries,
      entriesDone: this.#done.entries,
      bytes: this.#total.bytes,
      bytesDone: Math.min(this.#done.bytes + this.#partialBytes, this.#total.bytes),
      bytesPerSecond: Math.round((this.receivedBytes - since.bytes) / seconds),
    });
  }
}

interface RateSample {
  readonly atMs: number;
  readonly bytes: number;
}
