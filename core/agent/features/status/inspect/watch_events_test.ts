import assert from "node:assert/strict";
import type { StateEvent } from "../../../../store/mod.ts";
import { Bus } from "../../../runtime/context/bus.ts";
import { watchEvents } from "./watch_events.ts";

/** Returns an event of a host at `afterMs` after the epoch. */
const event = (host: string, number: number, afterMs: number) =>
  ({ id: `${host}-${number}`, host, at: new Date(afterMs).toISOString() }) as StateEvent;

/** Returns the ids of the events that are replayed to a client that resumes after the event `after`. */
async function missed(events: readonly StateEvent[], after: string): Promise<string[]> {
  const context = {
    bus: new Bus(),
    clock: { sleep: () => Promise.resolve() },
    store: {
      events: {
        tail: () => ({ next: () => Promise.resolve([]) }),
        read: () => Promise.resolve(events),
      },
    },
  } as unknown as Parameters<typeof watchEvents>[0];
  const end = new AbortController();
  const found: string[] = [];
  const last = event("alpha", 100, 1e9);
  const stream = watchEvents(context, () => true, end.signal, after);
  context.bus.publish({ kind: "event", event: last });
  for await (const { id } of stream) {
    if (id === last.id) break;
    found.push(id);
  }
  return found;
}

Deno.test("watchEvents() replays all missed events, including late events and events from hosts with slow clocks", async () => {
  const events = [
    event("bravo", 1, 0),
    event("alpha", 1, 9_000),
    event("bravo", 2, 9_500),
    event("alpha", 2, 10_000),
    event("bravo", 3, 10_500),
  ];
  assert.deepEqual(await missed(events, "alpha-2"), ["bravo-2", "bravo-3"]);
  assert.deepEqual(await missed(events, "bravo-3"), ["alpha-1", "alpha-2"]);
  assert.deepEqual(await missed(events.slice(3), "alpha-1"), ["alpha-2", "bravo-3"]);
});
