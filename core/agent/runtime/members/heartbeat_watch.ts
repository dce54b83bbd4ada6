/** What is known of one heartbeat: all times are our own monotonic clock's, never the writer's. */
interface Watched {
  readonly content: string | undefined;
  /** When the first read that saw this content had ended. */
  readonly sinceMs: number;
  /** When the newest read that saw it began. */
  readonly seenMs: number;
}

/**
 * Tracks how long heartbeats have been unchanged. Only content is compared, because timestamps come from other
 * machines' clocks. A failed read resets the measurement.
 */
export class HeartbeatWatch {
  readonly #watched = new Map<string, Watched>();

  /** Takes note of a read that took from `beganMs` to `endedMs`. A host that has never written one has none. */
  saw(host: string, content: string | undefined, beganMs: number, endedMs: number): void {
    const before = this.#watched.get(host);
    const isSame = before !== undefined && before.content === content;
    this.#watched.set(host, {
      content,
      sinceMs: isSame ? before.sinceMs : endedMs,
      seenMs: isSame ? beganMs : endedMs,
    });
  }

  /** Takes note that nothing could be read, or that the host is watched no more. */
  lost(host: string): void {
    this.#watched.delete(host);
  }

  /** Returns how long a heartbeat has been unchanged, or `undefined` if the host is not watched. */
  stillMs(host: string): number | undefined {
    const watched = this.#watched.get(host);
    return watched && Math.max(0, watched.seenMs - watched.sinceMs);
  }

  /** Returns what a heartbeat that is watched said last. */
  last(host: string): string | undefined {
    return this.#watched.get(host)?.content;
  }
}
