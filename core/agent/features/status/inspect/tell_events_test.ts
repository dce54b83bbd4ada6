import assert from "node:assert/strict";
import type { StateEvent } from "../../../../store/mod.ts";
import { tellEvents } from "./tell_events.ts";

/** `3 failed no database`: at 3, in request 1 unless told. */
function event(text: string, data: StateEvent["data"] = { request: 1 }): StateEvent {
  const [at, type, ...words] = text.split(" ");
  return { id: at, at, host: "alpha", item: "web-0", type, message: words.join(" "), data };
}

function told(events: readonly StateEvent[], request = 1, eventsMax = 10): string[] {
  return tellEvents(events, request, eventsMax).map(({ at, type, message, times, firstAt }) =>
    [at, type, message, ...(times ? [`${times} since ${firstAt}`] : [])].join(" ")
  );
}

Deno.test("tellEvents() tells each event once, with how often it was there and since when", () => {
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

Deno.test("tellEvents() leaves out how instances were in an earlier request, or in an earlier service of the name", () => {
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
