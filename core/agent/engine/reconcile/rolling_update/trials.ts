import type { Runs } from "../restarts/runs.ts";

/**
 * The instances that a request has changed, and that have yet to show that they stay up: others change only after that, and
 * where one of them fails the change is taken back.
 *
 * What it knows is in what the host writes of them (`ObservedItem.trial`), for other hosts and for the agent's next life.
 */
export class Trials {
  /** Whether this life of the agent has not looked at the service yet. */
  isNew = true;
  readonly #runs: Runs;
  /** The request that each was changed for last. */
  readonly #requests = new Map<string, number>();

  constructor(runs: Runs) {
    this.#runs = runs;
  }

  begin(id: string, request: number): void {
    this.#requests.set(id, request);
  }

  /** Takes up a trial that the agent's life before has begun: how long its process runs by now is unknown. */
  resume(id: string, request: number, nowMs: number): void {
    if (this.#requests.get(id) === request) return;
    this.#requests.set(id, request);
    this.#runs.started(id, nowMs, true);
  }

  end(id: string): void {
    this.#requests.delete(id);
  }

  isOn(id: string, request: number): boolean {
    return this.#requests.get(id) === request;
  }

  /** How much longer an instance has to run until it has lasted for so long; 0 where it is not on trial. */
  leftMs(id: string, request: number, minUptimeMs: number, nowMs: number): number {
    if (!this.isOn(id, request)) return 0;
    return Math.max(0, minUptimeMs - this.#runs.lastedMs(id, nowMs));
  }

  /** Forgets all instances but these. */
  keepOnly(ids: ReadonlySet<string>): void {
    for (const id of this.#requests.keys()) if (!ids.has(id)) this.#requests.delete(id);
  }
}
