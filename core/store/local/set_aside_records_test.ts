import assert from "node:assert/strict";
import { MemoryState } from "../../../tests/support/simulation/memory_store.ts";
import type { StoreOptions } from "../files/context.ts";
import type { AsideSpec } from "../schemas/data.ts";
import { openLocalStore } from "./local_store.ts";

function aside(options: StoreOptions) {
  const { root: _root, ...rest } = options;
  return openLocalStore({ ...rest, directory: "/own", configDirectory: "/etc/khutulun" }).aside;
}

function record(copy: string): AsideSpec {
  const path = "/srv/db";
  return {
    copy,
    namespace: "default",
    service: "shop",
    item: "data-0",
    path,
    aside: `${path}.aside-${copy}`,
    at: "2026-01-01T00:00:00.000Z",
    hours: 0,
  };
}

Deno.test("write() and remove() survive a power loss, even if the previous agent crashed while creating the directory", async () => {
  const state = await MemoryState.seeded();
  state.disk.makeDirectory("/own", 0o700, true);
  state.disk.syncAll();
  state.disk.makeDirectory("/own/aside", 0o755, true);
  await state.clock.run((async () => {
    await aside(state.life().options).write(record("b"));
    state.disk.powerLoss();
    const again = aside(state.life().options);
    assert.deepEqual(await again.read("b"), record("b"));
    await again.remove("b");
    state.disk.powerLoss();
    assert.equal(await aside(state.life().options).read("b"), undefined);
  })());
});

Deno.test("the records that list() returns survive a power loss, even if the previous agent crashed while writing them", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    await aside(state.life().options).write(record("a"));
    const killed = state.life();
    killed.faults.add({ operations: ["rename", "link"], fault: { stop: "after" } });
    await Promise.race([aside(killed.options).write(record("b")), killed.faults.stopped()]);
    const names = async () => (await aside(state.life().options).list()).map(({ copy }) => copy);
    assert.deepEqual((await names()).sort(), ["a", "b"]);
    state.disk.powerLoss();
    assert.deepEqual((await names()).sort(), ["a", "b"]);
  })());
});
