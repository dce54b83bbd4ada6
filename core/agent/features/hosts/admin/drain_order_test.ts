import assert from "node:assert/strict";
import type { HelloOptions } from "../../../../../tests/support/fixtures/hello_graph.ts";
import { TestCluster } from "../../../../../tests/support/simulation/test_cluster.ts";
import { deployAndFollow } from "../../../../../tests/support/simulation/simulated_service.ts";
import type { Program } from "../../../../sim/mod.ts";

/** Drains a host whose service fits on another host, and returns the time until the host is empty. */
async function drainMs(options: HelloOptions, program?: Program): Promise<number> {
  const cluster = await TestCluster.started(1, {}, program);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), options));
  await cluster.add({}, program);
  await cluster.clock.advance(15_000);
  const { handlers } = cluster.agent("alpha");
  await cluster.clock.run(handlers.hosts.change("alpha", { drained: true }));
  const beganMs = cluster.clock.monotonicMs();
  const leftMs = () => cluster.clock.monotonicMs() - beganMs;
  while (
    (await cluster.clock.run(handlers.hosts.get("alpha"))).placed.length > 0 && leftMs() < 300_000
  ) {
    await cluster.clock.advance(100);
  }
  assert.deepEqual(cluster.running("web"), program ? [] : ["bravo"]);
  assert.deepEqual(cluster.running("client"), options.isAlone ? [] : ["bravo"]);
  await cluster.close();
  return leftMs();
}

Deno.test("a drain finishes within seconds if a running instance depends on another moving instance", async () => {
  assert.ok(await drainMs({}) < 10_000);
});

Deno.test("a drain finishes within seconds if an instance depends on an exclusive instance", async () => {
  assert.ok(await drainMs({ properties: { exclusive: true } }) < 10_000);
});

Deno.test("a drain finishes within seconds if an instance fails on both the old and the new host", async () => {
  const failing = { exitsAfterMs: 50, exitCode: 1, output: "no database\n" };
  assert.ok(await drainMs({ isAlone: true }, () => failing) < 10_000);
});
