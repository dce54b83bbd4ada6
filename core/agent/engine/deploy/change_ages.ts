import { formatServiceRef, LruCache, type ServiceRef } from "../../../base/mod.ts";
import type { Clock } from "../../../ports/mod.ts";
import type { InputChange } from "../../../store/mod.ts";

const servicesMax = 1_000;

/**
 * Computes the age of input changes without trusting the writer's clock.
 *
 * The age counts from the time when this agent first saw the change. The change's timestamp can add at most the time
 * since the previous check, so a wrong clock only affects the first check after the agent starts.
 */
export class ChangeAges {
  readonly #clock: Pick<Clock, "nowMs" | "monotonicMs">;
  readonly #lastChecks = new LruCache<LastCheck>({ entriesMax: servicesMax });

  constructor(clock: Pick<Clock, "nowMs" | "monotonicMs">) {
    this.#clock = clock;
  }

  /** Returns the changes of a service's inputs, each with its age. */
  of(
    ref: ServiceRef,
    inputs: Readonly<Record<string, readonly InputChange[]>>,
  ): ReadonlyMap<string, readonly (InputChange & { readonly ageMs: number })[]> {
    const key = formatServiceRef(ref);
    const nowMs = this.#clock.monotonicMs();
    const before = this.#lastChecks.get(key);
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
    this.#lastChecks.set(key, { atMs: nowMs, since });
    return aged;
  }

  #ageByDate({ at }: InputChange, ageMsMax: number): number {
    const ageMs = this.#clock.nowMs() - Date.parse(at);
    return Math.min(Math.max(ageMs || 0, 0), ageMsMax);
  }
}

/** The time of the last check of a service, and the start time of each change, by the monotonic clock. */
interface LastCheck {
  readonly atMs: number;
  readonly since: ReadonlyMap<string, number>;
}
