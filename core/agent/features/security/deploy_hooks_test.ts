import { deepEqual } from "node:assert/strict";
import { MemoryState } from "../../../../tests/support/simulation/memory_store.ts";
import { openStore } from "../../../store/mod.ts";
import { secretDeployHooks } from "./deploy_hooks.ts";

const ref = { namespace: "default", service: "shop" };
const secret = { namespace: "default", name: "password" };

Deno.test("a slow purge keeps the secrets of a recreated service", async () => {
  for (const isRecreated of [false, true]) {
    const memory = await MemoryState.seeded();
    const { clock } = memory;
    const store = await clock.run(openStore(memory.life().options));
    await clock.run(store.secret(secret).write({ service: "shop" }, 0));
    const asked = () => ({ newest: () => Promise.resolve({ spec: { deleting: !isRecreated } }) });
    const hooks = secretDeployHooks({ clock, store: { ...store, asked } }, undefined);
    const state = { ref, instances: [], observed: new Map() };
    await clock.run(hooks.afterCommit({ outcome: "deleted", purge: [], state }));
    deepEqual(await clock.run(store.secrets()), isRecreated ? [secret] : []);
  }
});
