import type { Clock } from "../../../../ports/mod.ts";
import type { EventTail, StateEvent, Store } from "../../../../store/mod.ts";
import { Mutex } from "../../../runtime/controllers/mutex.ts";

/** Of how many of the newest events stories are made. */
const eventsMax = 2_000;
/** So much is read of the logs of all hosts at first. */
const bytesMax = 8 * 1024 * 1024;
/** They are forgotten where nobody has asked for so long. */
const keptMs = 10 * 60_000;

/** The newest events of all hosts, for those who ask again and again: only what is new is read. */
export class RecentEvents {
  readonly #store: Pick<Store, "events">;
  readonly #clock: Pick<Clock, "monotonicMs">;
  #tail: EventTail | undefined;
  #events: readonly StateEvent[] = [];
  #askedMs = 0;
  readonly #mutex = new Mutex();

  constructor(store: Pick<Store, "events">, clock: Pick<Clock, "monotonicMs">) {
    this.#store = store;
    this.#clock = clock;
  }

  /** Returns them, oldest first. In turns: each reads on where the one before has ended. */
  read(): Promise<readonly StateEvent[]> {
    return this.#mutex.run(() => this.#read());
  }

  async #read(): Promise<readonly StateEvent[]> {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#askedMs > keptMs) this.#tail = undefined;
    this.#askedMs = nowMs;
    if (this.#tail === undefined) {
      const tail = this.#store.events.tail({ withOwn: true });
      await tail.next();
      this.#events = await this.#store.events.read({ limit: eventsMax, bytesMax });
      this.#tail = tail;
    }
    const news = await this.#tail.next();
    if (news.length === 0) return this.#events;
    const known = new Set(this.#events.map(({ id }) => id));
    const added = news.filter(({ id }) => !known.has(id));
    return this.#events = [...this.#events, ...added].slice(-eventsMax);
  }
}
