import assert from "node:assert/strict";
import { concernedHosts } from "./summaries.ts";

type State = Parameters<typeof concernedHosts>[0];

const web = { id: "web-0", host: "a", want: "running" };

/** A service with `web-0` on host `a`. */
function state(
  parts: { instances?: unknown[]; observed?: Record<string, unknown>; asked?: unknown } & {
    graph?: unknown;
  } = {},
): State {
  const { instances = [web], observed = {}, ...documents } = parts;
  const nothing = { acted: 1, items: [], removed: [] };
  return {
    asked: { spec: {} },
    graph: { spec: {} },
    ...documents,
    instances,
    observed: new Map(
      Object.entries(observed).map(([host, spec]) => [host, { ...nothing, ...spec as object }]),
    ),
  } as unknown as State;
}

Deno.test("concernedHosts() includes the hosts of instances, even of instances that are being removed", () => {
  assert.deepEqual(concernedHosts(state()), ["a"]);
  const old = { ...web, host: "b", want: "absent" };
  assert.deepEqual(concernedHosts(state({ instances: [web, old] })), ["a", "b"]);
});

Deno.test("concernedHosts() includes the target hosts of data moves", () => {
  const moving = { ...web, moves: { id: "7f3c", to: "c" } };
  assert.deepEqual(concernedHosts(state({ instances: [moving] })), ["a", "c"]);
});

Deno.test("concernedHosts() includes hosts that report items, removals or data", () => {
  const observed = {
    b: { items: [{ id: "web-0" }] },
    c: { removed: [{ id: "web-0", epoch: 1 }] },
    d: { holds: [{ path: "/srv" }] },
    e: {},
  };
  assert.deepEqual(concernedHosts(state({ observed })), ["a", "b", "c", "d"]);
});

Deno.test("concernedHosts() is undefined during a deletion, or if the graph is missing", () => {
  const gone = { ...web, want: "absent" };
  assert.equal(concernedHosts(state({ instances: [gone] })), undefined);
  assert.equal(concernedHosts(state({ instances: [] })), undefined);
  assert.equal(concernedHosts(state({ asked: { spec: { deleting: true } } })), undefined);
  assert.equal(concernedHosts(state({ asked: undefined })), undefined);
  assert.equal(concernedHosts(state({ graph: undefined })), undefined);
});
