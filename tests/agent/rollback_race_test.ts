/** Tests a corrective deploy that is being written when the automatic rollback of the previous deploy starts. */
import { deepEqual, ok } from "node:assert/strict";
import { SimulatedCluster } from "../../core/sim/cluster/mod.ts";
import { clusterParts, embedded } from "../support/cluster/cluster_service.ts";
import { overridden } from "../support/cluster/overridden.ts";
import { type Release, shopRequest } from "../support/cluster/release_services.ts";

const ref = { namespace: "prod", service: "shop" };

/** Deploys a good version and then an unhealthy one. */
async function startFailingUpdate() {
  const storage = { graphWriteMs: 0 };
  const wrapPorts: typeof clusterParts.wrapPorts = ({ stateFiles, ...ports }) => {
    const link = async (from: string, to: string) => {
      if (/clout\.\d+$/.test(to)) await ports.clock.sleep(storage.graphWriteMs);
      await stateFiles.link(from, to);
    };
    return { ...ports, stateFiles: overridden(stateFiles, { link }) };
  };
  const cluster = await SimulatedCluster.formed({
    ...{ seed: 1, hosts: 4, embedded },
    parts: { ...clusterParts, wrapPorts, isHealthy: ({ env }) => env.FAULT !== "unhealthy" },
  });
  const { clock, hosts } = cluster;
  await cluster.start();
  await clock.advance(5_000);
  const { services } = hosts[0].agentProcess!.agent!.handlers;
  const path = `${hosts[0].options.paths.data}/files`;
  const deploy = (version: string, fault?: Release["fault"]) =>
    clock.run(services.deploy(shopRequest(ref, { version, fault, replicas: 1, path })));
  await deploy("first");
  await clock.advance(30_000);
  await deploy("broken", "unhealthy");
  return {
    ...{ clock, deploy, storage },
    requestCount: async () => (await clock.run(services.history(ref))).length,
    versions: () => hosts.flatMap(({ machine }) => machine.running().map(({ env }) => env.VERSION)),
    [Symbol.dispose]: () => hosts.forEach((host) => host.stop()),
  };
}

async function timeUntilRollback() {
  using update = await startFailingUpdate();
  for (let waitedMs = 0;; waitedMs += 500) {
    if (await update.requestCount() > 2) return waitedMs;
    ok(waitedMs < 120_000, "the update is rolled back");
    await update.clock.advance(500);
  }
}

/** Checks that the corrective deploy and the next deploy take effect. Returns how many requests the rollback has written. */
async function raceWithRollback(graphWriteMs: number) {
  const rollbackMs = await timeUntilRollback();
  using update = await startFailingUpdate();
  const { clock, deploy, requestCount, storage, versions } = update;
  await clock.advance(rollbackMs - 1_500);
  storage.graphWriteMs = graphWriteMs;
  for (const version of ["fixed", "next"]) {
    await deploy(version);
    storage.graphWriteMs = 0;
    await clock.advance(90_000);
    deepEqual(versions(), [version, version, version]);
  }
  return await requestCount() - 4;
}

Deno.test("an automatic rollback waits for a deploy that is being written", async () => {
  deepEqual(await raceWithRollback(3_000), 0);
});

Deno.test("an automatic rollback that has lost the race for the graph has no effect", async () => {
  ok(await raceWithRollback(13_000) > 0);
});
