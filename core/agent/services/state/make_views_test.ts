import { equal } from "node:assert/strict";
import { stateOf } from "./make_views.ts";

Deno.test("an instance on a host that is down has failed, and is not shown as starting", () => {
  const instance = { id: "db-0", host: "bravo", want: "running", epoch: 1 };
  const state = { instances: [instance], observed: new Map(), away: new Set() };
  equal(stateOf(state, instance), "waits");
  equal(stateOf({ ...state, away: new Set(["bravo"]) }, instance), "failed");
});
