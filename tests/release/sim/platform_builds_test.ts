/** Tests the builds of a source folder in a cluster with two distribution releases. */
import assert from "node:assert/strict";
import type { Nodes, Properties } from "../../laws/cases/model.ts";
import { node } from "../../laws/directed/notation.ts";
import { FolderCluster } from "../../support/simulation/folder_cluster.ts";

const facts = {
  h1: { distributionVersion: "13" },
  h2: { distributionVersion: "13" },
  h3: { distributionVersion: "12" },
};

function application(version: number, policies: Record<string, Properties> = {}): Nodes {
  return {
    n0: node("Process", { links: { n1: "Uses" }, policies }),
    n1: node("SourceFolder", { properties: { install: "one", build: "one" }, version }),
  };
}

/** Returns the distribution release of each run of a command. */
async function platformsOf(cluster: FolderCluster, step: "install" | "build"): Promise<string[]> {
  const hosts = await cluster.hostsOf(step) as (keyof typeof facts)[];
  return hosts.map((host) => facts[host].distributionVersion).sort();
}

async function moveTo(cluster: FolderCluster, host: string): Promise<void> {
  if ((await cluster.running()).includes(host)) return;
  await cluster.run(`service move shop web0-0 --to ${host}`);
}

Deno.test("a deploy builds once for each platform, and a failover to the other platform builds nothing", async () => {
  await FolderCluster.with(facts, async (cluster) => {
    await cluster.deploy(application(0));
    assert.deepEqual(await platformsOf(cluster, "build"), ["12", "13"]);
    await cluster.deploy(application(1));
    await moveTo(cluster, "h2");
    await cluster.run("host cordon h1");
    await cluster.world.powerOff("h2", "power-cut");
    await cluster.expectReady();
    assert.deepEqual(await cluster.running(), ["h3"]);
    assert.deepEqual(await platformsOf(cluster, "build"), ["12", "12", "13", "13"]);
    assert.deepEqual(await platformsOf(cluster, "install"), ["12", "13"]);
  });
});

Deno.test("the service stays ready after the loss, return, drain and removal of the extra job's host", async () => {
  await FolderCluster.with(facts, async (cluster) => {
    const { world } = cluster;
    await cluster.deploy(application(0));
    await moveTo(cluster, "h2");
    await cluster.expectReady();
    const [{ pid }] = await world.witnesses();
    const lose = async (): Promise<void> => {
      await world.powerOff("h3", "power-cut");
      await world.sleep(120_000);
      await cluster.expectReady();
    };

    await lose();
    await world.boot("h3");
    await cluster.expectReady();
    await cluster.run("host drain h3");
    await cluster.expectReady();
    await cluster.run("host uncordon h3");
    await cluster.expectReady();
    await lose();
    await cluster.run("host lost h3 --confirm");
    await cluster.expectReady();
    await cluster.run("host remove h3");
    await cluster.expectReady();
    assert.deepEqual((await world.witnesses()).map((each) => each.pid), [pid]);
    assert.deepEqual(await platformsOf(cluster, "build"), ["12", "13"]);

    await cluster.deploy(application(1));
    await cluster.expectReady();
    assert.deepEqual(await platformsOf(cluster, "build"), ["12", "13", "13"]);
  });
});

for (const isRedeployed of [false, true]) {
  Deno.test(`a dead host with only the extra job can be removed${isRedeployed ? " after a deploy" : ""}`, async () => {
    await FolderCluster.with(facts, async (cluster) => {
      const { world } = cluster;
      await cluster.run("host cordon h1");
      await cluster.deploy(application(0));
      await moveTo(cluster, "h2");
      await cluster.run("host uncordon h1");
      await world.powerOff("h3", "power-cut");
      await world.sleep(30_000);
      if (isRedeployed) await cluster.deploy(application(1));
      await cluster.run("host remove h3");
      await cluster.expectReady();

      await world.powerOff("h2", "power-cut");
      assert.match((await world.khutulun(["host", "remove", "h2"])).stderr, /AGENT_HOST_USED/);
    });
  });
}

Deno.test("a Placement policy or a cordon makes a platform ineligible, until a deploy without it", async () => {
  await FolderCluster.with(facts, async (cluster) => {
    await cluster.deploy(application(0, { Placement: { hosts: ["h1", "h2"] } }));
    assert.deepEqual(await platformsOf(cluster, "build"), ["13"]);
    await cluster.run("host cordon h3");
    await cluster.deploy(application(1));
    assert.deepEqual(await platformsOf(cluster, "build"), ["13", "13"]);
    await cluster.run("host uncordon h3");
    await cluster.deploy(application(1));
    await cluster.expectReady();
    assert.deepEqual(await platformsOf(cluster, "build"), ["12", "13", "13"]);
  });
});

Deno.test("a Package without a name for a distribution makes its hosts ineligible", async () => {
  await FolderCluster.with({ ...facts, h2: { distribution: "fedora" } }, async (cluster) => {
    await cluster.deploy(application(0));
    await moveTo(cluster, "h1");
    await cluster.deploy({
      ...application(0),
      n1: node("SourceFolder", { properties: { build: "one" }, links: { n2: "Uses" } }),
      n2: node("Package"),
    });
    await cluster.expectReady();
    const builds = await cluster.hostsOf("build");
    assert.deepEqual([builds.slice(0, 3).sort(), builds.slice(3).sort()], [["h1", "h2", "h3"], [
      "h1",
      "h3",
    ]]);
  });
});
