interface CheckRecord {
  readonly generation: number;
  /** The number of consecutive failures. */
  readonly failures: number;
  readonly atMs: number;
}

/**
 * Recent health check results of a service. Held in memory only, because an unhealthy instance fails its check again.
 */
export class CheckHistory {
  readonly #records = new Map<string, CheckRecord>();

  /** Returns the rest of an instance's check interval, or `undefined` if no result is recorded. */
  dueInMs(item: string, intervalMs: number, nowMs: number): number | undefined {
    const record = this.#records.get(item);
    return record && Math.max(0, Math.ceil(record.atMs + intervalMs - nowMs));
  }

  /** Whether an instance passed its last check, in this generation and within the check interval. */
  hasRecentSuccess(item: string, generation: number, intervalMs: number, nowMs: number): boolean {
    const record = this.#records.get(item);
    return record?.generation === generation && record.failures === 0 &&
      nowMs - record.atMs < intervalMs;
  }

  /** Records a check result. Returns the number of consecutive failures. */
  record(item: string, generation: number, ok: boolean, nowMs: number): number {
    const failures = ok ? 0 : this.failures(item, generation) + 1;
    this.#records.set(item, { generation, failures, atMs: nowMs });
    return failures;
  }

  failures(item: string, generation: number): number {
    const record = this.#records.get(item);
    return record?.generation === generation ? record.failures : 0;
  }

  /** Resets the failure count of an instance that has just been started. */
  forget(item: string): void {
    this.#records.delete(item);
  }

  keepOnly(items: ReadonlySet<string>): void {
    for (const item of this.#records.keys()) if (!items.has(item)) this.#records.delete(item);
  }
}
