import type { Clock } from "../../../ports/mod.ts";

/** The maximum number of names per counter. Further names are counted as `other`. */
const namesMax = 200;

/** Counters by name. */
export class Counts {
  readonly #counts = new Map<string, number>();

  constructor(readonly limit = namesMax) {}

  add(name: string, by = 1): void {
    const known = this.#counts.has(name) || this.#counts.size < this.limit ? name : "other";
    this.#counts.set(known, (this.#counts.get(known) ?? 0) + by);
  }

  of(name: string): number {
    return this.#counts.get(name) ?? 0;
  }

  names(): readonly string[] {
    return [...this.#counts.keys()].sort();
  }
}

/** A histogram of durations. */
export class Histogram {
  readonly #counts: number[];
  #sumMs = 0;

  constructor(readonly boundsMs: readonly number[]) {
    this.#counts = [...boundsMs, Infinity].map(() => 0);
  }

  add(durationMs: number): void {
    const at = this.boundsMs.findIndex((bound) => durationMs <= bound);
    this.#counts[at < 0 ? this.boundsMs.length : at]++;
    this.#sumMs += durationMs;
  }

  get sumMs(): number {
    return this.#sumMs;
  }

  /** Returns the cumulative count of each bucket. The last bucket has no upper bound. */
  totals(): readonly number[] {
    let total = 0;
    return this.#counts.map((count) => total += count);
  }
}

/** The counters behind the agent's metrics. Counting is cheap, so it is always on. */
export class Counters {
  /** Events that this host has recorded, by type. */
  readonly events = new Counts();
  /** Job runs that finished on this host, by outcome. */
  readonly jobRuns = new Counts();
  /** Calls, failures and total duration by plugin. */
  readonly pluginCalls = new Counts();
  readonly pluginFailures = new Counts();
  readonly pluginMs = new Counts();
  /** The latency of heartbeat writes, and the number of failed writes. */
  readonly stateWrites = new Histogram([1, 5, 10, 50, 100, 500, 1_000, 5_000, 10_000]);
  stateWritesFailed = 0;
  controllerRuns = 0;
  /** Failed runs by controller. Only the first controllers that fail get a series of their own, to bound the number of series. */
  readonly controllerFailures = new Counts(4);

  async timePlugin<T>(
    plugin: string,
    clock: Pick<Clock, "monotonicMs">,
    call: () => Promise<T>,
  ): Promise<T> {
    const beganMs = clock.monotonicMs();
    try {
      return await call();
    } catch (error) {
      this.pluginFailures.add(plugin);
      throw error;
    } finally {
      this.pluginCalls.add(plugin);
      this.pluginMs.add(plugin, clock.monotonicMs() - beganMs);
    }
  }
}
