import assert from "node:assert/strict";
import { TestCluster } from "../../../../../tests/support/simulation/test_cluster.ts";
import { helloRef } from "../../../../../tests/support/simulation/simulated_service.ts";

Deno.test("an agent's event summaries follow hosts that join, go down and return", async () => {
  const cluster = await TestCluster.started(3);
  const titles = async (filter: { host?: string; after?: string } = {}) => {
    const { stories } = cluster.agent("alpha").handlers;
    return (await cluster.clock.run(stories(filter))).map(({ title }) => title);
  };
  const joined = ["charlie joined the cluster", "bravo joined the cluster"];
  assert.deepEqual(await titles(), joined);
  const after = new Date(cluster.clock.nowMs()).toISOString();
  await cluster.powerOff("charlie");
  await cluster.clock.advance(60_000);
  assert.deepEqual(await titles(), ["charlie is down", ...joined]);
  await cluster.boot("charlie");
  await cluster.clock.advance(30_000);
  const [away, ...others] = await titles();
  assert.match(away, /^charlie was down for 1 min$/);
  assert.deepEqual(others, joined);
  assert.deepEqual(await titles({ after }), [away]);
  assert.deepEqual(await titles({ host: "bravo" }), joined.slice(1));
  const unknown = cluster.agent("alpha").handlers.stories({ ref: helloRef });
  await assert.rejects(cluster.clock.run(unknown), /There is no service "hello"/);
  await cluster.close();
});
