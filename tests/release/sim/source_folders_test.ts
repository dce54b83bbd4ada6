/** Tests the builds of a source folder that fail or are interrupted, and the retention of its releases. */
import assert from "node:assert/strict";
import type { Nodes } from "../../laws/cases/model.ts";
import { excessFolders } from "../../laws/checks/builds.ts";
import { node } from "../../laws/directed/notation.ts";
import { namesIn } from "../../laws/sim/disk.ts";
import { sharedStorage } from "../../laws/world.ts";
import { FolderCluster } from "../../support/simulation/folder_cluster.ts";

/** The history of a service has its 20 newest generations, 10 older deploys, and all generations of the last hour. */
const [historyMax, historyMs] = [30, 3_600_000];

/** One replica runs on each of `hosts`. The first host of the cluster runs the commands. */
function application(version: number, hosts = ["h2", "h3"], revision = 0): Nodes {
  const policies = { Redundancy: { max: hosts.length }, Placement: { hosts } };
  return {
    n0: node("Process", { links: { n1: "Uses" }, policies }),
    n1: node("SourceFolder", { properties: { install: "one", build: "one" }, version, revision }),
  };
}

/** Requests a second version, and returns the host on which its `build` has just started. */
async function startUpdate(cluster: FolderCluster, hosts?: string[]): Promise<string> {
  await cluster.deploy(application(0, hosts));
  await cluster.deploy(application(1, hosts), "--no-wait");
  await cluster.until("the build starts", async () => (await cluster.hostsOf("build")).length > 1);
  return (await cluster.hostsOf("build"))[1];
}

async function expectFolders(cluster: FolderCluster, storedMax: number): Promise<void> {
  const { world, service } = cluster;
  assert.deepEqual(excessFolders(await world.builtFolders(), service.current, storedMax), []);
}

Deno.test("a newer deploy cancels a build, whose folder is removed", async () => {
  await FolderCluster.with({}, async (cluster) => {
    await startUpdate(cluster);
    await cluster.deploy(application(2));
    await cluster.expectReady();
    // The first version has two commands.
    const counts = [await cluster.hostsOf("build"), await cluster.hostsOf("built")];
    assert.deepEqual(counts.map(({ length }) => length), [3, 3]);
    await expectFolders(cluster, 2);
  });
});

Deno.test("a deletion cancels a build, and leaves nothing", async () => {
  await FolderCluster.with({}, async (cluster) => {
    const { world } = cluster;
    await startUpdate(cluster);
    await cluster.run("service delete shop");
    await world.sleep(10_000);
    assert.deepEqual([await world.resources(), await world.builtFolders()], [[], []]);
    assert.deepEqual(namesIn(world.cluster.shared, "/namespaces/default/service"), []);
  });
});

Deno.test("a build survives a crash of the agent, and is not repeated", async () => {
  await FolderCluster.with({}, async (cluster) => {
    const builder = await startUpdate(cluster);
    await cluster.world.cluster.killAgent(builder);
    await cluster.world.cluster.startAgent(builder);
    await cluster.expectReady();
    assert.deepEqual(await cluster.hostsOf("build"), [builder, builder]);
    await expectFolders(cluster, 2);
  });
});

Deno.test("after a power cut during a build, the host starts the old version, and the update completes", async () => {
  await FolderCluster.with({}, async (cluster) => {
    const builder = await startUpdate(cluster, ["h2"]);
    await cluster.world.reboot(builder, "power-cut");
    await cluster.until("the program runs", async () => (await cluster.running()).length > 0);
    const [restarted] = await cluster.world.witnesses();
    assert.equal(restarted.files.source, "n1 source 0\n");
    await cluster.expectReady();
    assert.deepEqual(await cluster.hostsOf("install"), [builder]);
    await expectFolders(cluster, 2);
  });
});

Deno.test("after a failed load, the host builds the folder itself, with the stored dependencies", async () => {
  await FolderCluster.with({}, async (cluster) => {
    for (const host of ["h2", "h3"]) cluster.world.builderOf(host).failsLoads = true;
    await cluster.deploy(application(0), "--no-wait");
    await cluster.expectReady();
    assert.deepEqual((await cluster.hostsOf("build")).sort(), ["h2", "h3"]);
    assert.equal((await cluster.hostsOf("install")).length, 1);
    await expectFolders(cluster, 1);
  });
});

Deno.test("many releases leave one release on a host, and the history's releases in shared storage", async () => {
  await FolderCluster.with({}, async (cluster) => {
    const [count, releasesPerLock] = [historyMax + 3, 6];
    for (let version = 0; version < count; version++) {
      // An agent measures the hour from the first write that finds more than 20 generations.
      if (version === count - 1) await cluster.world.sleep(historyMs);
      await cluster.deploy(application(version, ["h2"], Math.floor(version / releasesPerLock)));
    }
    await cluster.expectReady();
    await expectFolders(cluster, historyMax);
    const stored = (await cluster.releases()).filter((host) => host === sharedStorage);
    assert.equal(stored.length, historyMax);
    assert.equal((await cluster.hostsOf("build")).length, count);
    assert.equal((await cluster.hostsOf("install")).length, Math.ceil(count / releasesPerLock));
  });
});
