import type { Clock } from "../../../../ports/mod.ts";
import type { EventTail, StateEvent, Store } from "../../../../store/mod.ts";
import { Mutex } from "../../../../base/mod.ts";

/** The number of recent events that are summarised. */
const eventsMax = 2_000;
/** The size limit for the initial read of all hosts' event logs. */
const bytesMax = 8 * 1024 * 1024;
/** The cache is reloaded if it has not been used for this long. */
const idleExpiryMs = 10 * 60_000;

/** Caches the newest events of all hosts, so that a polling client causes only incremental reads. */
export class RecentEvents {
  #tail: EventTail | undefined;
  #events: readonly StateEvent[] = [];
  #lastReadMs = 0;
  readonly #mutex = new Mutex();

  constructor(
    private readonly store: Pick<Store, "events">,
    private readonly clock: Pick<Clock, "monotonicMs">,
  ) {}

  /** Returns the events, oldest first. Reads are serialised, because each continues at the previous read's position. */
  read(): Promise<readonly StateEvent[]> {
    return this.#mutex.run(() => this.#read());
  }

  async #read(): Promise<readonly StateEvent[]> {
    const nowMs = this.clock.monotonicMs();
    if (nowMs - this.#lastReadMs > idleExpiryMs) this.#tail = undefined;
    this.#lastReadMs = nowMs;
    if (this.#tail === undefined) {
      const tail = this.store.events.tail({ withOwn: true });
      await tail.next();
      this.#events = await this.store.events.read({ limit: eventsMax, bytesMax });
      this.#tail = tail;
    }
    const latest = await this.#tail.next();
    if (latest.length === 0) return this.#events;
    const known = new Set(this.#events.map(({ id }) => id));
    const added = latest.filter(({ id }) => !known.has(id));
    return this.#events = [...this.#events, ...added].slice(-eventsMax);
  }
}
