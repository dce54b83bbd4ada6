import assert from "node:assert/strict";
import { rehearseAndChange } from "../../../../../tests/support/cluster/rehearsed_change.ts";
import { TestCluster } from "../../../../../tests/support/simulation/test_cluster.ts";
import {
  deployAndFollow,
  helloRef,
} from "../../../../../tests/support/simulation/simulated_service.ts";

Deno.test("rehearse() predicts the actual placement after a host loss or a drain", async () => {
  let certain = 0;
  for (const [change, seed] of [["lose", "41"], ["drain", "81"]] as const) {
    const end = await rehearseAndChange({ change, seed });
    assert.deepEqual(end.wrong, [], `${change} ${seed}`);
    certain += end.certain;
  }
  assert(certain > 0, "something has moved");
});

/** Starts two hosts, with all instances of the hello service on `alpha`. */
async function pair(options: Parameters<typeof deployAndFollow>[1]): Promise<TestCluster> {
  const cluster = await TestCluster.started(1);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), options));
  await cluster.add();
  await cluster.clock.advance(15_000);
  return cluster;
}

Deno.test("rehearse() predicts the approximate downtime of a lost instance", async () => {
  const cluster = await pair({ isAlone: true });
  const { hosts } = cluster.agent("bravo").handlers;
  const { instances } = await cluster.clock.run(hosts.rehearse({ lose: ["alpha"] }));
  const [{ awayMs = 0, ...web }] = instances;
  assert.deepEqual([web.instance, web.from, web.to, web.fate], [
    "web-0",
    "alpha",
    ["bravo"],
    "moves",
  ]);
  assert.match(web.why, /until the host failure is detected, .* to start, as last time$/);
  await cluster.powerOff("alpha");
  const beganMs = cluster.clock.monotonicMs();
  while (!cluster.running("web").includes("bravo")) {
    await cluster.clock.advance(100);
    assert(cluster.clock.monotonicMs() - beganMs < 60_000, "it is replaced");
  }
  const tookMs = cluster.clock.monotonicMs() - beganMs;
  assert(Math.abs(tookMs - awayMs) < 5_000, `${awayMs} ms were said, it took ${tookMs}`);
  await cluster.close();
});

Deno.test("rehearse() returns a warning if it exceeds its time limit", async () => {
  const cluster = await pair({ isAlone: true });
  const { hosts } = cluster.agent("alpha").handlers;
  const lost = await cluster.clock.run(hosts.rehearse({ lose: ["alpha"], withinMs: 0 }));
  assert.deepEqual([lost.instances, lost.problems.map(({ code }) => code)], [
    [],
    ["AGENT_REHEARSAL_LONG"],
  ]);
  await cluster.close();
});

Deno.test("rehearse() with ask reports the problems of the destination hosts", async () => {
  const cluster = await pair({ isAlone: true });
  const { hosts } = cluster.agent("alpha").handlers;
  const rehearse = async (ask: boolean) => {
    const { problems } = await cluster.clock.run(hosts.rehearse({ lose: ["alpha"], ask }));
    return problems.map(({ code, where }) => [code, where?.host]);
  };
  assert.deepEqual(await rehearse(true), []);
  cluster.cut(cluster.of("bravo").address);
  assert.deepEqual(await rehearse(true), [["AGENT_HOST_UNKNOWN", "bravo"]]);
  assert.deepEqual(await rehearse(false), []);
  const { problems } = await cluster.clock.run(hosts.rehearse({ drain: ["alpha"], memory: true }));
  assert.match(problems.map(({ what }) => what).join("\n"), /how much memory|the memory/);
  await cluster.close();
});

Deno.test("rehearse() reports that data stays on its host, and changes nothing", async () => {
  const cluster = await pair({ isAlone: true, content: "data" });
  const { hosts, services } = cluster.agent("alpha").handlers;
  const generation = async () => (await cluster.clock.run(services.get(helloRef))).generation;
  const before = await generation();
  const [lost, drained] = [
    await cluster.clock.run(hosts.rehearse({ lose: ["alpha"] })),
    await cluster.clock.run(hosts.rehearse({ drain: ["alpha"] })),
  ].map(({ instances }) => instances[0]);
  assert.deepEqual([lost.fate, lost.to, lost.awayMs, lost.isHeldByData], [
    "waits",
    [],
    undefined,
    true,
  ]);
  assert.deepEqual([drained.fate, drained.to, drained.awayMs], ["waits", [], 0]);
  assert.match(drained.why, /keeps running there: .* only copy of site-0/);
  assert.equal(await generation(), before);
  await cluster.close();
});

Deno.test("rehearse() with data moves the data of a service that also has an each_host node", async () => {
  const policies = [{
    name: "everywhere",
    types: ["org.khutulun:1.0::Placement"],
    targets: ["client"],
    properties: { each_host: true },
  }];
  const cluster = await pair({ content: "data", policies });
  const { hosts } = cluster.agent("alpha").handlers;
  const rehearsal = hosts.rehearse({ drain: ["alpha"], withData: true });
  const { instances } = await cluster.clock.run(rehearsal);
  assert.deepEqual(instances.map(({ instance, fate, to }) => [instance, fate, to]), [
    ["client-0", "spare", []],
    ["web-0", "moves", ["bravo"]],
  ]);
  await cluster.close();
});
