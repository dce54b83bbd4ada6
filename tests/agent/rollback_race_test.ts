/** Tests changes that are written at the same time as the automatic rollback of a failed deploy. */
import { deepEqual, doesNotMatch, match, ok } from "node:assert/strict";
import { SimulatedCluster } from "../../core/sim/cluster/mod.ts";
import { MemoryDisk, MemoryFiles, MemoryLocks, SeededRandom } from "../../core/sim/mod.ts";
import { openStore } from "../../core/store/mod.ts";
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
    ...{ clock, cluster, deploy, services, storage },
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

/** Checks that the corrective deploy, the next deploy and a manual rollback take effect. Returns how many requests the rollback has written. */
async function raceWithRollback(graphWriteMs: number) {
  const rollbackMs = await timeUntilRollback();
  using update = await startFailingUpdate();
  const { clock, deploy, requestCount, services, storage, versions } = update;
  await clock.advance(rollbackMs - 1_500);
  storage.graphWriteMs = graphWriteMs;
  for (const version of ["fixed", "next"]) {
    await deploy(version);
    storage.graphWriteMs = 0;
    await clock.advance(90_000);
    deepEqual(versions(), [version, version, version]);
    const history = await clock.run(services.history(ref));
    doesNotMatch(history.flatMap(({ summary }) => summary).join("\n"), /failed|rolled back/);
  }
  const written = await requestCount() - 4;
  await clock.run(services.rollback(ref, {}));
  await clock.advance(90_000);
  deepEqual(versions(), ["fixed", "fixed", "fixed"]);
  return written;
}

Deno.test("an automatic rollback waits for a deploy that is being written", async () => {
  deepEqual(await raceWithRollback(3_000), 0);
});

Deno.test("an automatic rollback that has lost the race for the graph has no effect", async () => {
  ok(await raceWithRollback(13_000) > 0);
});

Deno.test("a failed update is still rolled back after its rollback has lost to a graph of the same request", async () => {
  const rollbackMs = await timeUntilRollback();
  using update = await startFailingUpdate();
  const { clock, cluster, requestCount, services, storage, versions } = update;
  await clock.advance(rollbackMs - 1_500);
  storage.graphWriteMs = 10_000;
  await clock.advance(3_000);
  ok(await requestCount() > 2, "the rollback has written its request");
  storage.graphWriteMs = 0;
  const disk = new MemoryDisk(() => clock.nowMs());
  const files = new MemoryFiles(disk, undefined, [{ at: "/state", disk: cluster.shared }]);
  const ports = { clock, files, locks: new MemoryLocks(files), random: new SeededRandom("rival") };
  const writer = { host: "h1", boot: "rival" };
  const graphs = (await clock.run(openStore({ ...ports, root: "/state", writer, lockWaitMs: 0 })))
    .graph(ref);
  const read = (await clock.run(graphs.newest()))!;
  deepEqual(read.spec.serviceGeneration, 2);
  await clock.run(graphs.write(read.spec, read.generation, { isPart: true, read }));
  await clock.advance(120_000);
  deepEqual(versions(), ["first", "first", "first"]);
  const [, broken, superseded] = await clock.run(services.history(ref));
  match(broken.summary![0], /^failed at/);
  match(superseded.summary![0], /^no effect/);
});
