import { deepEqual, equal } from "node:assert/strict";
import { MemoryState } from "../../../tests/support/simulation/memory_store.ts";
import { jsonToClout } from "../../clout/mod.ts";
import { openStore } from "./open_store.ts";

const ref = { namespace: "default", service: "shop" };
const clout = jsonToClout({ format: 1, policies: [], outputs: {}, vertexes: [] });
const spec = { serviceGeneration: 1, instances: [], clout };

Deno.test("a slow removal keeps the directory and the certificate authorities of a recreated service", async () => {
  const state = await MemoryState.seeded();
  const { options, faults } = state.life();
  const { clock } = state;
  const slow = await clock.run(openStore(options));
  const other = await clock.run(openStore(state.life().options));
  const graph = await clock.run(other.graph(ref).write(spec, 0));
  // The slow host has read the removal marker, but continues only after the service was recreated.
  await clock.run(other.graph(ref).write({ ...spec, isRemoved: true }, graph.generation));
  const recreated = Promise.withResolvers<void>();
  const readText = options.files.readText.bind(options.files);
  let markerReads = 0;
  options.files.readText = async (path) => {
    const text = await readText(path);
    if (path.endsWith("/clout.2") && ++markerReads === 1) await recreated.promise;
    return text;
  };
  const removal = slow.removeService(ref, graph);
  await clock.advance(100);
  equal(markerReads, 1);
  await clock.run(other.removeService(ref, graph));
  for (const base of [0, 1]) await clock.run(other.graph(ref).write(spec, base));
  await clock.run(other.trusted(ref).write({ nodes: {} }, 0));
  faults.effects.length = 0;
  recreated.resolve();
  await clock.run(removal);
  deepEqual(faults.effects.filter((effect) => effect.startsWith("rename /state/namespaces/")), []);
  equal((await clock.run(other.graph(ref).newest()))?.generation, 2);
  deepEqual(await clock.run(other.trustedServices()), [ref]);
});

Deno.test("a removal that stalls before it renames the certificate authorities keeps those of a recreated service", async () => {
  const state = await MemoryState.seeded();
  const { options } = state.life();
  const { clock } = state;
  const slow = await clock.run(openStore(options));
  const other = await clock.run(openStore(state.life().options));
  const graph = await clock.run(other.graph(ref).write(spec, 0));
  const [stalled, recreated] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const rename = options.files.rename.bind(options.files);
  options.files.rename = async (from, to) => {
    if (from.endsWith("/trusted/default/shop")) {
      stalled.resolve();
      await recreated.promise;
    }
    return await rename(from, to);
  };
  const removal = slow.removeService(ref, graph);
  await clock.run(stalled.promise);
  await clock.run(other.graph(ref).write(spec, 0));
  await clock.run(other.trusted(ref).write({ nodes: {} }, 0));
  recreated.resolve();
  await clock.run(removal);
  deepEqual(await clock.run(other.trustedServices()), [ref]);
  equal((await clock.run(other.trusted(ref).newest()))?.generation, 1);
});
