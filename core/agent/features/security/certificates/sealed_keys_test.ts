import { deepEqual } from "node:assert/strict";
import { SealedKeys } from "./sealed_keys.ts";

Deno.test("the maintenance reads the keys only after a key or a host has changed, and every hour", async () => {
  const [generations, hosts] = [new Map([["a", 1]]), { alpha: "key" }];
  let [reads, nowMs, to] = [0, 0, hosts];
  const read = () => (reads++, Promise.resolve({ spec: { to } }));
  const maintenance = {
    keyGenerations: () => Promise.resolve(generations),
    key: () => ({ at: read, newest: () => Promise.resolve(undefined) }),
  };
  const keys = new SealedKeys(
    { clock: { monotonicMs: () => nowMs }, store: { maintenance } },
    () => ({ keys: () => Promise.resolve(hosts) }),
  );
  const readsOfTwoRuns = async () => {
    const counts = [];
    for (const _ of [1, 2]) {
      reads = 0;
      await keys.maintain(() => false);
      counts.push(reads);
    }
    return counts;
  };
  deepEqual(await readsOfTwoRuns(), [1, 0]);
  generations.set("a", 2);
  deepEqual(await readsOfTwoRuns(), [1, 0]);
  nowMs += 3_600_000;
  deepEqual(await readsOfTwoRuns(), [1, 0]);
  to = { ...hosts };
  hosts.bravo = "key";
  deepEqual(await readsOfTwoRuns(), [1, 1], "a key that a host lacks is read in every run");
});
