import { formatServiceRef, LruCache, type ServiceRef } from "../../../base/mod.ts";
import type { Clock } from "../../../ports/mod.ts";
import type { InputChange } from "../../../store/mod.ts";

/** Of how many services the ages are remembered. */
const servicesMax = 1_000;

/**
 * Tells how long ago inputs were changed.
 *
 * This agent counts from when it has seen a change first. Its date says how much older it was by then, which cannot be more than the
 * time since this agent looked before. So a wrong clock has a say only at the first look in an agent's life.
 */
export class ChangeAges {
  readonly #clock: Pick<Clock, "nowMs" | "monotonicMs">;
  readonly #looks = new LruCache<Look>({ entriesMax: servicesMax });

  constructor(clock: Pick<Clock, "nowMs" | "monotonicMs">) {
    this.#clock = clock;
  }

  /** Returns all changes of a service's inputs with their ages. */
  of(
    ref: ServiceRef,
    inputs: Readonly<Record<string, readonly InputChange[]>>,
  ): ReadonlyMap<string, readonly (InputChange & { readonly ageMs: number })[]> {
    const key = formatServiceRef(ref);
    const nowMs = this.#clock.monotonicMs();
    const before = this.#looks.get(key);
    const agoMs = before ? nowMs - before.atMs : Infinity;
    const since = new Map<string, number>();
    const aged = new Map(
      Object.entries(inputs).map(([name, changes]) => [
        name,
        changes.map((change) => {
          const id = [name, change.at, change.by].join(" ");
          const sinceMs = before?.since.get(id) ?? nowMs - this.#ageByDate(change, agoMs);
          since.set(id, sinceMs);
          return { ...change, ageMs: nowMs - sinceMs };
        }),
      ]),
    );
    this.#looks.set(key, { atMs: nowMs, since });
    return aged;
  }

  #ageByDate({ at }: InputChange, ageMsMax: number): number {
    const ageMs = this.#clock.nowMs() - Date.parse(at);
    return Math.min(Math.max(ageMs || 0, 0), ageMsMax);
  }
}

/** When a service was looked at last, and since when its changes are there: by the monotonic clock. */
interface Look {
  readonly atMs: number;
  readonly since: ReadonlyMap<string, number>;
}
