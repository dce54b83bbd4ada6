import type { StateEvent } from "../../../../store/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { MembersContext } from "../../../runtime/members/members_context.ts";
import { readNamedServices } from "../../../services/state/read_services.ts";
import type { EventFilter } from "./views.ts";
import { hideEventValues, isVisibleEvent } from "./visible_events.ts";

/** The interval for polling other hosts' events if no gossip notification arrives. */
const pollIntervalMs = 2_000;
/** The maximum number of missed events that are replayed when a client resumes. */
const missedMax = 1_000;
/**
 * Remote events arrive late and clocks differ, so a client may have missed events this much older than its last event.
 */
const lateMsMax = pollIntervalMs + 1_000;

/**
 * Streams the events of all hosts until the signal aborts: local events immediately, and remote events by polling
 * shared storage. During a storage outage, remote events are delayed until storage returns.
 *
 * @param after The id of the last event that the client received. Later events are replayed first.
 */
export function watchEvents(
  context: EngineContext,
  isWanted: (event: StateEvent) => boolean,
  signal: AbortSignal,
  after?: string,
): AsyncIterable<StateEvent> {
  const ended = new AbortController();
  const stop = AbortSignal.any([signal, ended.signal]);
  const notifications = context.bus.stream<StateEvent | "poll">((each) => {
    if (each.kind === "event") return isWanted(each.event) ? each.event : undefined;
    // A host that announces a service change has often written events too.
    return ["observed", "graph", "run", "reconcile"].includes(each.kind) ? "poll" : undefined;
  }, stop);
  const tail = context.store.events.tail();
  const poll = () => tail.next().catch(() => []);
  const firstPoll = poll();
  return merge();

  async function* merge(): AsyncIterable<StateEvent> {
    try {
      await firstPoll;
      const missed = after === undefined ? [] : await eventsSince(context, after);
      yield* missed.filter(isWanted);
      const known = new Set(missed.map(({ id }) => id));
      let next = notifications.next();
      let nextPause = pause(context, stop);
      for (;;) {
        const first = await Promise.race([next, nextPause]);
        if (stop.aborted || first?.done) return;
        if (first === undefined) nextPause = pause(context, stop);
        else next = notifications.next();
        const found = first && first.value !== "poll"
          ? [first.value]
          : (await poll()).filter(isWanted);
        yield* found.filter(({ id }) => !known.has(id));
      }
    } finally {
      ended.abort();
    }
  }
}

/**
 * Returns the events after `id`, or the newest events if `id` is too old. Delivery is at least once: remote events from
 * shortly before `id` are included, although the client may already have them.
 */
async function eventsSince({ store }: EngineContext, id: string): Promise<StateEvent[]> {
  const events = await store.events.read({ limit: missedMax });
  const at = events.findIndex((each) => each.id === id);
  if (at < 0) return events;
  const { at: lastAt, host } = events[at];
  const lateAt = new Date(Date.parse(lastAt) - lateMsMax).toISOString();
  return events.filter((each, index) => index > at || each.host !== host && each.at > lateAt);
}

function pause({ clock }: EngineContext, signal: AbortSignal): Promise<undefined> {
  return clock.sleep(pollIntervalMs, signal).then(() => undefined, () => undefined);
}

const eventsDefault = 100;

export async function readEvents(
  context: MembersContext,
  filter: EventFilter,
): Promise<StateEvent[]> {
  const { ref, item, after, limit = eventsDefault } = filter;
  const found = await context.store.events.read({
    ref,
    item,
    after,
    limit,
    accepts: (each) => isWanted(each, filter),
  });
  // A deleted service still has events, so a name without events is probably mistyped.
  if (ref && found.length === 0 && after === undefined) await readNamedServices(context, ref);
  return filter.hidesValues ? found.map(hideEventValues) : found;
}

/** Streams the events that match a filter. */
export function watchFilteredEvents(
  context: EngineContext,
  filter: EventFilter,
  signal: AbortSignal,
): AsyncIterable<StateEvent> {
  // Subscribe now, not at the first read.
  const events = watchEvents(context, (event) => isWanted(event, filter), signal, filter.after);
  return filter.hidesValues ? withoutValues(events) : events;
}

async function* withoutValues(events: AsyncIterable<StateEvent>): AsyncIterable<StateEvent> {
  for await (const event of events) yield hideEventValues(event);
}

export function isWanted(
  event: StateEvent,
  { ref, namespace, namespaces, item }: EventFilter,
): boolean {
  if (!isVisibleEvent(event, namespaces)) return false;
  if (ref && (event.namespace !== ref.namespace || event.service !== ref.service)) return false;
  if (namespace !== undefined && event.namespace !== namespace) return false;
  return item === undefined || event.item === item;
}
