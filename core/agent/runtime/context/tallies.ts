import type { Clock } from "../../../ports/mod.ts";

/** How many names one kind of thing is counted by; those that come later are counted together, as `other`. */
const namesMax = 200;

/** How often things of some names have happened. */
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

/** How long something took, in classes: how many took no longer than each bound, and all of them. */
export class Durations {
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

  /** For each bound, and at last for none, how many were no longer. */
  totals(): readonly number[] {
    let total = 0;
    return this.#counts.map((count) => total += count);
  }
}

/**
 * What an agent has counted since it started: its metrics are made of that. To count costs next to nothing, and is done whether or not
 * they are collected.
 */
export class Tallies {
  /** Events that this host has recorded, by type. */
  readonly events = new Counts();
  /** Runs of jobs that have ended here, by how. */
  readonly jobRuns = new Counts();
  /** Calls of each plugin, how many of them failed, and how long they took in all. */
  readonly pluginCalls = new Counts();
  readonly pluginFailures = new Counts();
  readonly pluginMs = new Counts();
  /** How long the shared state took for a heartbeat, and how many it did not take. */
  readonly stateWrites = new Durations([1, 5, 10, 50, 100, 500, 1_000, 5_000, 10_000]);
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
