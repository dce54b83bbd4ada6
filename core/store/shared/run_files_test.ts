import assert from "node:assert/strict";
import { MemoryState, problemCodeOf } from "../../../tests/support/simulation/memory_store.ts";
import type { Clout } from "../../clout/mod.ts";
import { openStore } from "./open_store.ts";
import type { RunSpec } from "../schemas/runs.ts";

const ref = { namespace: "default", service: "shop" };

const clout: Clout = {
  service: {
    metadata: new Map(),
    inputs: new Map(),
    outputs: new Map(),
    groups: [],
    policies: [],
  },
  vertexes: new Map(),
};

Deno.test("preparing a run a second time keeps its existing results", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const store = await openStore(state.life().options);
    const { runs } = store;
    await store.graph(ref).write({ serviceGeneration: 1, instances: [], clout }, 0);
    const asked = { at: "2026-01-01T00:00:00.000Z", by: "care.saved" };
    const run: RunSpec = { name: "care.saved", asked, inputs: {}, steps: [] };
    await runs.prepare(ref, "a", ["alpha", "beta"]);
    await runs.of(ref, "a").write(run, 0);
    const tasks = { "save/db-0": { state: "done", at: asked.at } } as const;
    await runs.results(ref, "a", "alpha").write({ tasks });

    await runs.prepare(ref, "a", ["alpha", "beta"]);
    assert.equal(await problemCodeOf(runs.of(ref, "a").write(run, 0)), "STATE_CONFLICT");
    assert.deepEqual(
      [...await runs.resultsOf(ref, "a", ["alpha", "beta"])],
      [["alpha", { tasks }], ["beta", { tasks: {} }]],
    );
  })());
});
