import assert from "node:assert/strict";
import { models } from "../../../../tests/support/plugins/model_plugins.ts";
import { SimulatedHost } from "../../../../tests/support/simulation/simulated_host.ts";
import { deployHello } from "../../../../tests/support/simulation/simulated_service.ts";
import { VirtualClock } from "../../../sim/mod.ts";
import { PluginResponseCache, type PluginResponses } from "./response_cache.ts";

const shop = { namespace: "default", service: "shop" };
const cafe = { namespace: "default", service: "cafe" };
const answers: PluginResponses = { responses: new Map(), steps: [], problems: new Map() };

Deno.test("find() returns cached responses only for the same query and service", () => {
  const cache = new PluginResponseCache(new VirtualClock());
  cache.store(shop, ["place", { a: 1, b: 2 }], answers, { isOnce: false });
  assert.equal(cache.find(shop, ["place", { b: 2, a: 1 }]), answers);
  assert.equal(cache.find(shop, ["place", { b: 2, a: 1 }]), answers);
  assert.equal(cache.find(shop, ["place", { b: 2, a: 2 }]), undefined);
  assert.equal(cache.find(cafe, ["place", { b: 2, a: 1 }]), undefined);
});

Deno.test("find() returns a single-use entry only once", () => {
  const cache = new PluginResponseCache(new VirtualClock());
  cache.store(shop, "reconcile", answers, { isOnce: true });
  assert.equal(cache.find(shop, "reconcile"), answers);
  assert.equal(cache.find(shop, "reconcile"), undefined);
});

Deno.test("find() ignores expired and invalidated entries", async () => {
  const clock = new VirtualClock();
  const cache = new PluginResponseCache(clock);
  cache.store(shop, "place", answers, { isOnce: false });
  await clock.advance(2_001);
  assert.equal(cache.find(shop, "place"), undefined);
  for (const forgotten of [shop, undefined]) {
    cache.store(shop, "place", answers, { isOnce: false });
    cache.store(cafe, "place", answers, { isOnce: false });
    cache.forget(forgotten);
    assert.equal(cache.find(shop, "place"), undefined);
    assert.equal(cache.find(cafe, "place") === answers, forgotten !== undefined);
  }
});

Deno.test("store() evicts the oldest service if the cache is full", () => {
  const cache = new PluginResponseCache(new VirtualClock());
  const of = (index: number) => ({ namespace: "default", service: `s${index}` });
  for (let index = 0; index < 20; index++) {
    cache.store(of(index), "place", answers, { isOnce: false });
  }
  assert.equal(cache.find(of(0), "place"), undefined);
  assert.equal(cache.find(of(19), "place"), answers);
});

Deno.test("the reconcile pass after a deploy reuses the draft's plugin responses", async () => {
  const asked: string[] = [];
  const host = await SimulatedHost.seeded({}, {
    directory: (request, functions) => {
      asked.push(request.verb);
      return models.directory(request, functions);
    },
  });
  const life = await host.start();
  const { end } = await deployHello(host, life);
  assert.equal(end?.kind, "settled");
  const before = asked.slice(0, asked.indexOf("observe"));
  assert.equal(before.filter((verb) => verb === "reconcile").length, 1, asked.join());
  await life.stop();
});

Deno.test("store() drops expired entries that were never looked up", async () => {
  const clock = new VirtualClock();
  const cache = new PluginResponseCache(clock);
  for (let minute = 0; minute < 100; minute++) {
    cache.store(shop, ["place", { uptime: minute }], answers, { isOnce: false });
    await clock.advance(60_000);
  }
  assert.equal(cache.size, 1);
});

Deno.test("a draft's command results go once to the same service, unless the host has changed", () => {
  const cache = new PluginResponseCache(new VirtualClock());
  const commands = cache.draftCommands(shop);
  cache.forget(cafe);
  assert.equal(cache.takeCommands(cafe), undefined);
  assert.equal(cache.takeCommands(shop), commands);
  assert.equal(cache.takeCommands(shop), undefined);
  for (const changed of [shop, undefined]) {
    cache.draftCommands(shop);
    cache.forget(changed);
    assert.equal(cache.takeCommands(shop), undefined);
  }
});
