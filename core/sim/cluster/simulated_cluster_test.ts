import assert from "node:assert/strict";
import { clusterParts, embedded } from "../../../tests/support/cluster/cluster_service.ts";
import { runClusterSimulation } from "../../../tests/support/cluster/cluster_simulation.ts";
import { SimulatedCluster } from "./simulated_cluster.ts";
import { testSize } from "../../../tests/support/test_size.ts";

Deno.test("a simulated cluster converges to the desired state after faults of every kind", async () => {
  for (const seed of testSize({ sample: ["1"], full: ["1", "2", "3"] })) {
    await runClusterSimulation({ seed, hosts: 5, minutes: 4 });
  }
});

Deno.test("a cluster simulation is deterministic for a given seed", async () => {
  const story = { seed: "7", hosts: 5, minutes: testSize({ sample: 1, full: 3 }) };
  assert.deepEqual(await runClusterSimulation(story), await runClusterSimulation(story));
});

Deno.test("cancelCrashes() cancels a pending crash of the agent, but not a crash that is scheduled later", async () => {
  const cluster = await SimulatedCluster.formed({
    seed: 1,
    hosts: 1,
    parts: clusterParts,
    embedded,
  });
  await cluster.start();
  await cluster.clock.advance(5_000);
  const [host] = cluster.hosts;
  const { agentProcess: life } = host;
  const cordon = (cordoned: boolean) => life!.agent!.handlers.hosts.change("h1", { cordoned });
  host.crashAt(0, "before");
  host.cancelCrashes();
  await cluster.clock.run(cordon(true));
  assert.equal(host.agentProcess, life);
  host.crashAt(0, "before");
  void cordon(false);
  await cluster.clock.advance(1_000);
  assert.notEqual(
    host.agentProcess,
    life,
    "a crash scheduled after the cancellation still happens",
  );
});
