import assert from "node:assert/strict";
import { models } from "../../../../tests/support/plugins/model_plugins.ts";
import { SimulatedHost } from "../../../../tests/support/simulation/simulated_host.ts";
import { deployHello } from "../../../../tests/support/simulation/simulated_service.ts";
import { VirtualClock } from "../../../sim/mod.ts";
import type { PluginResponses } from "./plugin_responses.ts";
import { type InvalidationCause, PluginResults } from "./plugin_results.ts";

const shop = { namespace: "default", service: "shop" };
const cafe = { namespace: "default", service: "cafe" };
const answers: PluginResponses = { responses: new Map(), steps: [], problems: new Map() };

Deno.test("find() returns cached responses only for the same query and service", () => {
  const cache = new PluginResults(new VirtualClock());
  cache.store(shop, ["place", { a: 1, b: 2 }], answers, { isOnce: false });
  assert.equal(cache.find(shop, ["place", { b: 2, a: 1 }]), answers);
  assert.equal(cache.find(shop, ["place", { b: 2, a: 1 }]), answers);
  assert.equal(cache.find(shop, ["place", { b: 2, a: 2 }]), undefined);
  assert.equal(cache.find(cafe, ["place", { b: 2, a: 1 }]), undefined);
});

Deno.test("find() returns a single-use entry only once", () => {
  const cache = new PluginResults(new VirtualClock());
  cache.store(shop, "reconcile", answers, { isOnce: true });
  assert.equal(cache.find(shop, "reconcile"), answers);
  assert.equal(cache.find(shop, "reconcile"), undefined);
});

Deno.test("find() ignores expired entries", async () => {
  const clock = new VirtualClock();
  const cache = new PluginResults(clock);
  cache.store(shop, "place", answers, { isOnce: false });
  await clock.advance(2_001);
  assert.equal(cache.find(shop, "place"), undefined);
});

Deno.test("store() evicts the oldest service if the cache is full", () => {
  const cache = new PluginResults(new VirtualClock());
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
  const cache = new PluginResults(clock);
  for (let minute = 0; minute < 100; minute++) {
    cache.store(shop, ["place", { uptime: minute }], answers, { isOnce: false });
    await clock.advance(60_000);
  }
  assert.equal(cache.size, 1);
});

Deno.test("a draft's command results go once to the same service, and only to a first observation", () => {
  const results = new PluginResults(new VirtualClock());
  const commands = results.draftCommands(shop);
  assert.notEqual(results.observationCommands(cafe, 1, true), commands);
  assert.notEqual(results.observationCommands(shop, 1, false), commands);
  assert.notEqual(results.observationCommands(shop, 0, true), commands);
  assert.equal(results.observationCommands(shop, 1, true), commands);
  assert.equal(results.passCommands(shop), commands);
  assert.notEqual(results.observationCommands(shop, 1, true), commands);
});

/** Each function caches one kind of result for `shop`, and returns a check of whether the result is still reused. */
const kinds = {
  responses(results: PluginResults) {
    results.store(shop, "place", answers, { isOnce: false });
    return () => results.find(shop, "place") === answers;
  },
  draftCommands(results: PluginResults) {
    const commands = results.draftCommands(shop);
    return () => results.observationCommands(shop, 1, true) === commands;
  },
  async unitStates(results: PluginResults) {
    const argv = ["systemctl", "show", "--", ...Array(20).fill("unit")];
    const query = (commands, stdout) =>
      commands.resultOf({ argv }, {}, () => ({ exit: 0, stdout }));
    await query(results.observationCommands(shop, 20), "old");
    return async () => (await query(results.draftCommands(shop), "new")).stdout === "old";
  },
  passCommands(results: PluginResults) {
    const commands = results.passCommands(shop);
    return () => results.passCommands(shop) === commands;
  },
  port: (results: PluginResults) => settle(results, "tcp", "Port"),
  network: (results: PluginResults) => settle(results, "podman", "Network"),
};

async function settle(results: PluginResults, plugin: string, type: string) {
  const types = [`org.khutulun:1.0::${type}`];
  const item = { id: type, name: type, kind: "instance", want: "running", types, properties: {} };
  const isReused = async () => {
    let asked;
    const built = { item, plugin: { manifest: { name: plugin } } };
    await results.settled(shop).answer("reconcile", [built], (rest) => {
      asked = rest;
      return { ...answers, responses: new Map([[type, { phase: "ready" }]]) };
    });
    return asked.length === 0;
  };
  await isReused();
  return isReused;
}

async function discardedBy(cause: InvalidationCause, scope): Promise<string> {
  const discarded = [];
  for (const [kind, fill] of Object.entries(kinds)) {
    const results = new PluginResults(new VirtualClock(), { isSubscribed: true });
    const isReused = await fill(results);
    results.invalidate(cause, scope);
    if (!await isReused()) discarded.push(kind);
  }
  return discarded.join(" ");
}

Deno.test("invalidate() discards exactly the results that a cause makes stale", async () => {
  const draft = "responses draftCommands unitStates", settled = "port network";
  const table: [string, InvalidationCause[]][] = [
    [`${draft} passCommands ${settled}`, ["service-removed"]],
    [`${draft} passCommands`, ["plan"]],
    [`${draft} ${settled}`, ["command-ended", "peer-addresses", "run-output"]],
    [draft, ["unit"]],
    ["passCommands", ["pass-ended"]],
    [settled, ["step", "service-unit", "generation", "failure", "health", "resync"]],
    [settled, ["host-address", "certificate", "confinement", "firewall", "identity", "image"]],
    [settled, ["move", "plugins", "secret", "time-zone"]],
    ["network", [{ item: "web" }]],
    ["", ["rolling-update", "sites"]],
  ];
  for (const [expected, causes] of table) {
    for (const cause of causes) {
      const found = await Promise.all([shop, "all", cafe].map((each) => discardedBy(cause, each)));
      assert.deepEqual(found, [expected, expected, ""], JSON.stringify(cause));
    }
  }
});
