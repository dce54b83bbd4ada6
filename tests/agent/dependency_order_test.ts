import assert from "node:assert/strict";
import type { JsonObject } from "../../core/base/mod.ts";
import { deployAndFollow, helloRef } from "../support/simulation/simulated_service.ts";
import { TestCluster } from "../support/simulation/test_cluster.ts";

const policies: JsonObject[] = [
  {
    name: "apart",
    types: ["org.khutulun:1.0::Separation"],
    properties: { mode: "strict" },
    targets: ["web", "client"],
  },
  {
    name: "answers",
    types: ["org.khutulun:1.0::HealthCheck"],
    properties: { port: "http" },
    targets: ["web"],
  },
];

/** Starts two hosts. The web server takes five seconds to listen, and the client takes five seconds to stop. */
async function twoHosts(): Promise<TestCluster> {
  const cluster: TestCluster = await TestCluster.started(2, {}, (argv, env) => {
    if (argv[0] === "client") return { endsAfterTermMs: 5_000 };
    if (argv[0] !== "web") return {};
    const bornMs = cluster.clock.nowMs();
    return {
      get listens() {
        return cluster.clock.nowMs() - bornMs >= 5_000 ? [`tcp/${env.PORT}`] : [];
      },
    };
  });
  return cluster;
}

/** Advances time by `seconds`, and returns the running programs after each change. */
async function watch(cluster: TestCluster, seconds: number): Promise<string[]> {
  const seen: string[] = [];
  for (let tick = 0; tick < seconds * 10; tick++) {
    const now = ["web", "client"].filter((name) => cluster.running(name).length > 0).join("+");
    if (seen.at(-1) !== now) seen.push(now);
    await cluster.clock.advance(100);
  }
  return seen;
}

Deno.test("an instance starts after its dependency on another host and stops before that dependency", async () => {
  const cluster = await twoHosts();
  const deployed = deployAndFollow(cluster.agent("alpha"), { policies });
  assert.deepEqual(await watch(cluster, 60), ["", "web", "web+client"]);
  assert.equal((await cluster.clock.run(deployed)).end?.kind, "settled");
  assert.notEqual(cluster.running("web")[0], cluster.running("client")[0]);
  const deleted = cluster.agent("bravo").handlers.services.delete(helloRef, {});
  assert.deepEqual(await watch(cluster, 60), ["web+client", "web", ""]);
  await cluster.clock.run(deleted);
  assert.deepEqual(await cluster.clock.run(cluster.agent("alpha").handlers.services.list()), []);
  await cluster.close();
});

Deno.test("stopping an instance does not wait for dependents on a dead host", async () => {
  const cluster = await twoHosts();
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), { policies }));
  const [clientHost] = cluster.running("client");
  const [webHost] = cluster.running("web");
  await cluster.powerOff(clientHost);
  await cluster.clock.advance(60_000);
  await cluster.clock.run(cluster.agent(webHost).handlers.services.delete(helloRef, {}));
  await cluster.clock.advance(30_000);
  assert.deepEqual(cluster.running("web"), []);
  await cluster.boot(clientHost);
  await cluster.clock.advance(60_000);
  assert.deepEqual(await cluster.clock.run(cluster.agent(webHost).handlers.services.list()), []);
  await cluster.close();
});
