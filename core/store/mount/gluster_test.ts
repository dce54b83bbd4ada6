import { deepEqual, equal } from "node:assert/strict";
import { MemoryState, problemCodeOf } from "../../../tests/support/simulation/memory_store.ts";
import { GlusterClient } from "../../sim/mod.ts";
import { createCluster, openStore } from "../mod.ts";

function onGluster(state: MemoryState) {
  const { options, faults } = state.life();
  return { options: { ...options, files: new GlusterClient(state.disk, faults) }, faults };
}

async function withStore(test) {
  const state = await MemoryState.seeded();
  const { options, faults } = onGluster(state);
  await state.clock.run(openStore(options).then((store) => test(store, { state, faults })));
}

const holder = (instance) => ({ namespace: "default", service: "a", instance, epoch: 1, at: "" });

Deno.test("on GlusterFS, the loser of a claim does not take its link count for success", () =>
  withStore(async (store) => {
    equal((await store.claims("a").take("tcp", "80", holder("web-0"))).taken, true);
    equal((await store.claims("a").take("tcp", "80", holder("web-1"))).taken, false);
  }));

Deno.test("on GlusterFS, only one of two concurrent seeds succeeds", async () => {
  const state = new MemoryState();
  const seed = (id) =>
    problemCodeOf(createCluster(onGluster(state).options, { name: id, mode: "user", id }));
  const codes = await state.clock.run(Promise.all([seed("a"), seed("b")]));
  deepEqual(codes.sort(), ["STATE_EXISTS", "none"]);
});

Deno.test("on GlusterFS, acknowledged links and renames survive a power cut of all hosts", () =>
  withStore(async (store, { state }) => {
    await store.claims("a").take("tcp", "80", holder("web-0"));
    state.disk.powerLoss();
    equal((await store.claims("a").list()).length, 1);
    await store.mirror.restore().write({ id: "r1" }, 0);
    state.disk.powerLoss();
    deepEqual(await store.mirror.restore().history(), [1]);
    await store.mirror.acknowledge("r1", "a");
    state.disk.powerLoss();
    deepEqual(await store.mirror.acknowledged("r1"), ["a"]);
  }));

Deno.test("on GlusterFS, a read is repeated while the file heals", () =>
  withStore(async (store, { faults }) => {
    await store.beat("a", 1);
    faults.add({ operations: ["readText"], times: 2, fault: { fail: "EIO" } });
    equal(await problemCodeOf(store.heartbeat("a")), "none");
    faults.add({ operations: ["readText"], fault: { fail: "EIO" } });
    equal(await problemCodeOf(store.heartbeat("a")), "STATE_IO");
  }));
