import { equal } from "node:assert/strict";
import { MemoryState } from "../../../tests/support/simulation/memory_store.ts";
import { openLocalStore } from "../mod.ts";

Deno.test("remove() survives a power loss, even if an earlier agent removed the file without a sync", async () => {
  const state = await MemoryState.seeded();
  const open = () =>
    openLocalStore({ ...state.life().options, directory: "/own", configDirectory: "/etc" }).disks;
  await state.clock.run(open().write({ disks: [] }));
  state.disk.syncAll();
  state.disk.remove("/own/disks.yaml");
  await state.clock.run(open().remove());
  state.disk.powerLoss();
  equal(await state.clock.run(open().read()), undefined);
});
