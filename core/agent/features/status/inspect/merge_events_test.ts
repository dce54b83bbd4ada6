import assert from "node:assert/strict";
import type { StateEvent } from "../../../../store/mod.ts";
import { mergeDuplicateEvents } from "./merge_events.ts";

/** Parses `TIME TYPE MESSAGE`, such as `3 failed no database`. The event belongs to request 1 by default. */
function event(text: string, data: StateEvent["data"] = { request: 1 }): StateEvent {
  const [at, type, ...words] = text.split(" ");
  return { id: at, at, host: "alpha", item: "web-0", type, message: words.join(" "), data };
}

function told(events: readonly StateEvent[], request = 1, eventsMax = 10): string[] {
  return mergeDuplicateEvents(events, request, eventsMax).map((
    { at, type, message, times, firstAt },
  ) => [at, type, message, ...(times ? [`${times} since ${firstAt}`] : [])].join(" "));
}

Deno.test("duplicate events are merged, with a count and the time of the first occurrence", () => {
  const events = [
    event("1 failed no database (3 times)"),
    event("2 restarted again"),
    event("3 failed no database (4 times)"),
    event("4 failed no such file"),
    event("5 failed no database (9 times)"),
  ];
  assert.deepEqual(told(events), [
    "2 restarted again",
    "4 failed no such file",
    "5 failed no database (9 times) 3 since 1",
  ]);
  assert.deepEqual(told(events, 1, 1), ["5 failed no database (9 times) 3 since 1"]);
});

Deno.test("events of an earlier request, or of a deleted service with the same name, are omitted", () => {
  const events = [
    event("1 deployed one", { generation: 1 }),
    event("2 failed no database"),
    event("3 deployed two", { generation: 2 }),
    event("4 ready it is", { request: 2 }),
  ];
  assert.deepEqual(told(events, 2), ["1 deployed one", "3 deployed two", "4 ready it is"]);
  const anew = [event("0 failed long ago"), event("1 deleted gone", {}), event("2 failed now")];
  assert.deepEqual(told(anew), ["1 deleted gone", "2 failed now"]);
});
