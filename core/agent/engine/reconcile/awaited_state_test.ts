import { deepEqual, equal } from "node:assert/strict";
import { AwaitedState } from "./awaited_state.ts";

Deno.test("a wait reads only the statuses of the awaited instances' hosts, and ignores other notifications", async () => {
  const instances = ["a", "b", "c"].map((host, index) => ({ id: `db-${index}`, host }));
  const graph = { generation: 1, spec: { instances, serviceGeneration: 0 } };
  const reads = [];
  let nowMs = 0;
  const store = {
    asked: () => ({ listed: () => undefined }),
    graph: () => ({ listed: () => graph }),
    observers: () => ["a", "b", "c"],
    observed: (_, host) => ({ read: () => void reads.push(host) }),
  };
  const [clock, membership] = [{ monotonicMs: () => nowMs }, { liveness: () => "alive" }];
  const awaited = new AwaitedState({ clock, host: "a", membership, store }, { instances });
  const readFor = async (id) => (await awaited.refresh([id]), reads.splice(0));
  deepEqual(await readFor("db-1"), []);
  equal(awaited.recordChange("c"), false);
  deepEqual(await readFor("db-1"), []);
  equal(awaited.recordChange("b"), true);
  deepEqual(await readFor("db-1"), ["a", "b"]);
  nowMs += 1_000;
  deepEqual(await readFor("db-1"), ["a", "b"]);
  deepEqual(await readFor("a relationship"), ["a", "b", "c"]);
});
