import * as fc from "fast-check";
import assert from "node:assert/strict";
import { MemoryState } from "../../../../tests/support/simulation/memory_store.ts";
import { jsonToClout } from "../../../clout/mod.ts";
import type { Files } from "../../../ports/mod.ts";
import { MemoryDisk, MemoryFiles } from "../../../sim/mod.ts";
import { openStore, type Store } from "../../../store/mod.ts";
import { readServiceStates } from "./service_state.ts";
import { type CachedSummary, SummaryCache } from "./summary_cache.ts";
import { ServiceSummaries, summaryOf } from "./summaries.ts";

const clout = jsonToClout({ format: 1, policies: [], outputs: {}, vertexes: [] });
const refOf = (service: string) => ({ namespace: "default", service });
const everybody = { liveness: () => "alive" as const };
const nothingKept = { read: () => Promise.resolve(new Map()), write: () => Promise.resolve() };

async function ask(store: Store, service: string, at: string, host = "a"): Promise<void> {
  const ref = refOf(service);
  const before = await store.asked(ref).listed();
  const asked = await store.asked(ref).write({
    template: { namespace: "default", kind: "template", name: "t", digest: "d", entry: "e" },
    inputs: {},
    plugins: {},
    asked: { at, by: "me" },
  }, before?.generation ?? 0);
  const graph = await store.graph(ref).listed();
  const instances = [{ id: "web-0", vertex: "web", host, epoch: 1, want: "running" }];
  const spec = { serviceGeneration: asked.generation, clout, instances };
  await store.graph(ref).write(spec, graph?.generation ?? 0, { isPart: true });
}

async function observe(store: Store, service: string, phase: string): Promise<void> {
  const ref = refOf(service);
  const graph = await store.graph(ref).listed();
  if (graph === undefined) return;
  const item = { id: "web-0", epoch: 1, revision: 1, phase, attributes: {}, since: "now" };
  const spec = { acted: graph.generation, items: [item], removed: [] };
  await store.observed(ref, "a").write(spec);
}

const looks: ReadonlySet<string | symbol> = new Set(["readText", "list", "stat", "statMany"]);

/** Counts the reads from shared storage. */
function counting(files: Files): { files: Files; readonly reads: number } {
  let reads = 0;
  const proxy = new Proxy(files, {
    get(target, key) {
      const value = Reflect.get(target, key);
      if (typeof value !== "function") return value;
      return (...args: unknown[]) => {
        if (looks.has(key)) reads++;
        return value.apply(target, args);
      };
    },
  });
  return {
    files: proxy,
    get reads() {
      return reads;
    },
  };
}

Deno.test("all() rereads only the services that have changed", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const { options } = state.life();
    const counted = counting(options.files);
    const store = await openStore({ ...options, files: counted.files });
    const list = new ServiceSummaries(store, everybody, nothingKept);
    for (let index = 0; index < 20; index++) await ask(store, `s${index}`, "noon");
    await state.clock.sleep(20_000);
    assert.equal((await list.all()).length, 20);
    const before = counted.reads;
    assert.equal((await list.all()).length, 20);
    const listing = counted.reads - before;
    assert.ok(listing <= 8, `${listing} looks for names and stamps`);
    await observe(store, "s7", "ready");
    assert.equal(
      (await list.all()).find(({ view }) => view.ref.service === "s7")?.own.phase,
      "ready",
    );
    assert.ok(counted.reads - before <= 30, "one service was read again");
  })());
});

Deno.test("all() needs no more reads for many unchanged services than for few, even after a restart", async () => {
  const state = await MemoryState.seeded();
  const disk = new MemoryFiles(new MemoryDisk(() => 0));
  const kept = () => new SummaryCache(disk, { own: "", version: "1", cluster: "c" });
  await state.clock.run((async () => {
    const { options } = state.life();
    const counted = counting(options.files);
    const store = await openStore({ ...options, files: counted.files });
    const readsOf = async (list: ServiceSummaries, count: number) => {
      const before = counted.reads;
      assert.equal((await list.all()).length, count);
      return counted.reads - before;
    };
    const list = new ServiceSummaries(store, everybody, kept());
    for (let index = 0; index < 5; index++) await ask(store, `s${index}`, "noon");
    await state.clock.sleep(20_000);
    await list.all();
    const few = await readsOf(list, 5);
    for (let index = 5; index < 110; index++) await ask(store, `s${index}`, "noon");
    await state.clock.sleep(20_000);
    const views = await list.all();
    assert.equal(await readsOf(list, 110), few);
    const restarted = new ServiceSummaries(store, everybody, kept());
    assert.equal(await readsOf(restarted, 110), few);
    assert.deepEqual(await restarted.all(), views);
  })());
});

Deno.test("all() immediately reflects that a host is down", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const store = await openStore(state.life().options);
    let isDead = false;
    const list = new ServiceSummaries(
      store,
      { liveness: () => isDead ? "dead" : "alive" },
      nothingKept,
    );
    await ask(store, "shop", "noon");
    await observe(store, "shop", "ready");
    await state.clock.sleep(20_000);
    assert.equal((await list.all())[0].own.phase, "ready");
    isDead = true;
    assert.equal((await list.all())[0].own.phase, "degraded");
    isDead = false;
    assert.equal((await list.all())[0].own.phase, "ready");
  })());
});

Deno.test("all() matches a full read after any sequence of writes", async () => {
  const service = fc.constantFrom("a", "b", "c");
  const act = fc.oneof(
    fc.record({ kind: fc.constant("ask" as const), service }),
    fc.record({
      kind: fc.constant("observe" as const),
      service,
      phase: fc.constantFrom("ready", "failed"),
    }),
    fc.record({ kind: fc.constant("remove" as const), service }),
    fc.record({ kind: fc.constant("sleep" as const), ms: fc.constantFrom(0, 1, 9_000, 11_000) }),
  );
  await fc.assert(
    fc.property(fc.array(act, { maxLength: 30 }), async (acts) => {
      const state = await MemoryState.seeded();
      await state.clock.run((async () => {
        const store = await openStore(state.life().options);
        const other = await openStore(state.life().options);
        const list = new ServiceSummaries(store, everybody, nothingKept);
        for (const [index, each] of acts.entries()) {
          if (each.kind === "ask") await ask(other, each.service, `${index}`);
          else if (each.kind === "observe") await observe(other, each.service, each.phase);
          else if (each.kind === "remove") {
            const ref = refOf(each.service);
            await other.removeService(ref, await other.graph(ref).listed());
          } else await state.clock.sleep(each.ms);
          const fresh = await readServiceStates(store, await store.services(), everybody);
          assert.deepEqual(await list.all(), fresh.map(summaryOf));
        }
      })());
    }),
    { numRuns: 40 },
  );
});

Deno.test("elsewhere() returns only services that were read after their last change, even with stale listings", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const rules = [{ operations: ["list"], fault: { staleListMs: 60_000 } }];
    const store = await openStore(state.life({ rules }).options);
    const other = await openStore(state.life().options);
    const list = new ServiceSummaries(store, everybody, nothingKept);
    await ask(other, "shop", "noon", "b");
    await state.clock.sleep(75_000);
    assert.deepEqual(await list.unrelatedTo("a"), new Map(), "nothing is known yet");
    await list.all();
    assert.deepEqual(await list.unrelatedTo("a"), new Map([["shop", 1]]));
    assert.deepEqual(await list.unrelatedTo("b"), new Map());
    await ask(other, "shop", "one", "a");
    assert.deepEqual(await list.unrelatedTo("a"), new Map());
    await state.clock.sleep(11_000);
    await list.all();
    assert.deepEqual(await list.unrelatedTo("a"), new Map(), "the listing may be stale");
    await state.clock.sleep(75_000);
    assert.deepEqual(await list.unrelatedTo("a"), new Map(), "it may have been stale");
    await list.all();
    assert.deepEqual(await list.unrelatedTo("b"), new Map([["shop", 2]]));
  })());
});

Deno.test("elsewhere() tolerates the concurrent eviction of a summary", async () => {
  const known = new Map([["shop", { stamp: "1", concerned: ["a"] }]]) as unknown as Map<
    string,
    CachedSummary
  >;
  const store = {
    services: () => Promise.resolve([refOf("shop")]),
    stamps: () => {
      known.clear();
      return Promise.resolve(["1"]);
    },
  } as unknown as Store;
  const kept = { read: () => Promise.resolve(known), write: () => Promise.resolve() };
  assert.deepEqual(await new ServiceSummaries(store, everybody, kept).unrelatedTo("b"), new Map());
});
