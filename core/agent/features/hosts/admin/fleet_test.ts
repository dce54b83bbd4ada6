import assert from "node:assert/strict";
import { TestCluster } from "../../../../../tests/support/simulation/test_cluster.ts";
import {
  follow,
  helloRef,
  helloRequest,
} from "../../../../../tests/support/simulation/simulated_service.ts";
import type { JsonObject } from "../../../../base/mod.ts";
import type { VirtualClock } from "../../../../sim/mod.ts";

const typed = (name: string) => `org.khutulun:1.0::${name}`;

function policy(name: string, properties: JsonObject = {}): JsonObject {
  return { name: name.toLowerCase(), types: [typed(name)], properties, targets: ["web"] };
}

/** Starts three hosts with one web server each. A server listens one second after its start. */
async function shop(): Promise<TestCluster> {
  const time: { clock?: VirtualClock } = {};
  const cluster = await TestCluster.started(3, {}, (argv, env) => {
    if (argv[0] !== "web" || env.GREETING === "bad") return {};
    const bornMs = time.clock!.nowMs();
    return {
      get listens() {
        return time.clock!.nowMs() - bornMs >= 1_000 ? [`tcp/${env.PORT}`] : [];
      },
    };
  });
  time.clock = cluster.clock;
  const policies = [
    policy("Redundancy", { min: 2, max: 3 }),
    policy("HealthCheck", { port: "http" }),
    policy("Update"),
  ];
  const { handlers } = cluster.agent("alpha");
  const request = helloRequest({ policies, isAlone: true });
  const end = await cluster.clock.run((async () => {
    const { generation } = await handlers.services.deploy(request);
    return await follow(handlers, generation);
  })());
  assert.equal(end?.kind, "settled", JSON.stringify(end));
  assert.deepEqual(cluster.running("web").sort(), ["alpha", "bravo", "charlie"]);
  return cluster;
}

/** Counts the listening web servers. */
function answering({ hosts }: TestCluster): number {
  return hosts.reduce((sum, { host }) => sum + host.machine.listeners().length, 0);
}

function greetings({ hosts }: TestCluster): string[] {
  return hosts.flatMap(({ host }) => host.machine.running().map(({ env }) => env.GREETING));
}

/** Advances time until a condition holds, and returns the lowest number of listening web servers. */
async function fewestUntil(
  cluster: TestCluster,
  isSo: () => boolean | Promise<boolean>,
): Promise<number> {
  let least = Infinity;
  for (let step = 0; !await isSo(); step++) {
    assert(step < 6_000, "it becomes so within ten minutes");
    await cluster.clock.advance(100);
    least = Math.min(least, answering(cluster));
  }
  return least;
}

Deno.test("a rolling update requested on any host keeps the minimum number of replicas", async () => {
  const cluster = await shop();
  const { template } = helloRequest({
    greeting: "hi",
    isAlone: true,
    policies: [policy("Redundancy", { min: 2, max: 3 }), policy("HealthCheck", { port: "http" })],
  });
  const { handlers } = cluster.agent("charlie");
  await cluster.clock.run(handlers.services.deploy({ ref: helloRef, template, update: {} }));
  const least = await fewestUntil(
    cluster,
    () => greetings(cluster).every((each) => each === "hi") && answering(cluster) === 3,
  );
  assert.equal(least, 2);
  await cluster.close();
});

Deno.test("an update that fails on one host is rolled back on all hosts", async () => {
  const cluster = await shop();
  const { template } = helloRequest({
    greeting: "bad",
    isAlone: true,
    policies: [policy("Redundancy", { min: 2, max: 3 }), policy("HealthCheck", { port: "http" })],
  });
  const { handlers } = cluster.agent("bravo");
  await cluster.clock.run(handlers.services.deploy({ ref: helloRef, template, update: {} }));
  let wasBad = false;
  const least = await fewestUntil(cluster, async () => {
    wasBad ||= greetings(cluster).includes("bad");
    const [{ phase }] = await cluster.clock.run(handlers.services.list());
    return wasBad && phase === "ready" && greetings(cluster).every((each) => each === "hello");
  });
  assert.equal(least, 2);
  assert.match((await cluster.clock.run(handlers.why("hello", "default"))).lines[0], /rolled back/);
  await cluster.close();
});

Deno.test("a drain keeps each replica serving until its replacement is ready", async () => {
  const cluster = await shop();
  const { handlers } = cluster.agent("alpha");
  const before = cluster.of("alpha").host.machine.running();
  const { services } = await cluster.clock.run(handlers.hosts.change("bravo", { drained: true }));
  assert.deepEqual(services.map(({ changed, problems }) => [changed, problems]), [[true, []]]);
  const least = await fewestUntil(
    cluster,
    async () => (await cluster.clock.run(handlers.hosts.get("bravo"))).placed.length === 0,
  );
  assert.equal(least, 3);
  assert.deepEqual(cluster.of("bravo").host.machine.running(), []);
  assert.equal(cluster.running("web").length, 3);
  assert(before.every((each) => cluster.of("alpha").host.machine.isRunning(each)));
  await cluster.close();
});

Deno.test("a host marked as lost has its instances moved at once and can be removed", async () => {
  const cluster = await shop();
  await cluster.powerOff("bravo");
  const { handlers } = cluster.agent("alpha");
  const answer = await cluster.clock.run(handlers.hosts.lose("bravo"));
  assert.equal(answer.services[0].changed, true);
  await fewestUntil(cluster, () => answering(cluster) === 3);
  assert.equal((await cluster.clock.run(handlers.hosts.get("bravo"))).placed.length, 0);
  await cluster.clock.run(handlers.hosts.remove("bravo"));
  const hosts = await cluster.clock.run(cluster.agent("charlie").handlers.hosts.list());
  assert.deepEqual(hosts.map(({ id }) => id), ["alpha", "charlie"]);
  await cluster.close();
});
