import type { StateEvent } from "../../../../store/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";

/** How soon what other hosts write is seen where none of them says anything. */
const lookEveryMs = 2_000;
/** How many may have come since a reader was here last. */
const missedMax = 1_000;
/** Events of other hosts are seen a little later than they happen, and clocks differ: so old ones may not have been told before the last. */
const lateMsMax = lookEveryMs + 1_000;

/**
 * Yields the events of all hosts as they happen, this host's at once and others' when they are seen in the state, until the
 * signal is given. While the state does not answer there are this host's alone; the others' come afterwards.
 *
 * @param after The last event that was seen before, by its id: those since then come first.
 */
export function watchEvents(
  context: EngineContext,
  isWanted: (event: StateEvent) => boolean,
  signal: AbortSignal,
  after?: string,
): AsyncIterable<StateEvent> {
  const ended = new AbortController();
  const stop = AbortSignal.any([signal, ended.signal]);
  const news = context.bus.stream<StateEvent | "look">((each) => {
    if (each.kind === "event") return isWanted(each.event) ? each.event : undefined;
    // Who has something to tell of a service has often written events of it as well.
    return ["observed", "graph", "run", "reconcile"].includes(each.kind) ? "look" : undefined;
  }, stop);
  const tail = context.store.events.tail();
  const look = () => tail.next().catch(() => []);
  const begun = look();
  return merge();

  async function* merge(): AsyncIterable<StateEvent> {
    try {
      await begun;
      const missed = after === undefined ? [] : await eventsSince(context, after);
      yield* missed.filter(isWanted);
      const known = new Set(missed.map(({ id }) => id));
      let next = news.next();
      let beat = pause(context, stop);
      for (;;) {
        const first = await Promise.race([next, beat]);
        if (stop.aborted || first?.done) return;
        if (first === undefined) beat = pause(context, stop);
        else next = news.next();
        const found = first && first.value !== "look"
          ? [first.value]
          : (await look()).filter(isWanted);
        yield* found.filter(({ id }) => !known.has(id));
      }
    } finally {
      ended.abort();
    }
  }
}

/**
 * Returns the events after one, in the order of all hosts; the newest where that was too long ago. None is left out: those that other
 * hosts have written shortly before may have been told already.
 */
async function eventsSince({ store }: EngineContext, id: string): Promise<StateEvent[]> {
  const events = await store.events.read({ limit: missedMax }).catch(() => []);
  const at = events.findIndex((each) => each.id === id);
  if (at < 0) return events;
  const { at: lastAt, host } = events[at];
  const lateAt = new Date(Date.parse(lastAt) - lateMsMax).toISOString();
  return events.filter((each, index) => index > at || each.host !== host && each.at > lateAt);
}

function pause({ clock }: EngineContext, signal: AbortSignal): Promise<undefined> {
  return clock.sleep(lookEveryMs, signal).then(() => undefined, () => undefined);
}
