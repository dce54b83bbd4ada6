/** Tests the cluster's image store with failing hosts, damaged images and mixed architectures. */
import assert from "node:assert/strict";
import { ContainerCluster } from "../../support/simulation/container_cluster.ts";

const pair = ["x86_64", "x86_64"];
const image = "h1:5000/web:one";
const builds = /^podman build/;
const distinct = (hosts: ContainerCluster) => [...new Set(Object.values(hosts.running()))];

Deno.test("another host builds if the builder dies during its export", async () => {
  await ContainerCluster.with(pair, async (hosts) => {
    await hosts.request({ replicas: 2, source: "one" });
    await hosts.until("the export begins", () => hosts.directories().length > 0);
    const [dead] = hosts.hostsThatRan(builds);
    const [incomplete] = hosts.directories();
    await hosts.cluster.powerOff(dead);
    await hosts.until("the other host builds", () => hosts.count(builds) === 2);
    await hosts.until(
      "the incomplete image is removed",
      () => !hosts.directories().includes(incomplete),
    );
    await hosts.untilStored(1);
    assert.doesNotMatch(distinct(hosts).join(), new RegExp(dead));
  });
});

Deno.test("the host that built last builds again, although its replica is updated last", async () => {
  await ContainerCluster.with(pair, async (hosts) => {
    await hosts.deploy({ replicas: 2, source: "one" });
    // The first replica moves to a new host, and the builder gets the second replica.
    const [builder] = hosts.hostsThatRan(builds);
    await hosts.add("x86_64");
    await hosts.pass(3_000);
    for (const name of [builder, builder === "alpha" ? "bravo" : "alpha"]) {
      await hosts.call((api) => api.hosts.change(name, { drained: true }));
      await hosts.until(`${name} is drained`, () => !(name in hosts.running()));
      await hosts.call((api) => api.hosts.change(name, { drained: false, cordoned: false }));
    }
    await hosts.deploy({ replicas: 2, source: "two" });
    assert.deepEqual([hosts.hostsThatRan(builds), distinct(hosts).length], [[builder], 1]);
  });
});

Deno.test("each architecture gets one build", async () => {
  await ContainerCluster.with(["x86_64", "aarch64", "x86_64"], async (hosts) => {
    await hosts.deploy({ replicas: 3, source: "one" });
    const { alpha, bravo, charlie } = hosts.running();
    assert.deepEqual([alpha === charlie, alpha === bravo, hosts.count(builds)], [true, false, 2]);
  });
});

Deno.test("a damaged stored image is pulled instead, a blocked pull is named, and a removed store is filled again", async () => {
  await ContainerCluster.with(pair, async (hosts) => {
    await hosts.deploy({ properties: { image } });
    await hosts.untilStored(1);
    const [[from], [directory]] = [Object.keys(hosts.running()), hosts.directories()];
    const to = from === "alpha" ? "bravo" : "alpha";
    hosts.cluster.shared.remove(`${directory}/manifest`);
    hosts.podman(to).imageFetchMs = 40_000;
    await hosts.call(({ reboots }) => reboots.begin({ hosts: [from] }));
    await hosts.until("the pull begins", () => hosts.hostsThatRan(/^podman pull/).includes(to));
    await hosts.pass(25_000);
    assert.match(await hosts.why(), /pull the image of web-0/);
    assert.match(
      JSON.stringify(await hosts.call(({ reboots }) => reboots.get())),
      /pull the image of web-0/,
    );
    hosts.cluster.shared.removeAll(directory.slice(0, directory.lastIndexOf("/")));
    await hosts.until("the instance moves", () => to in hosts.running());
    await hosts.untilStored(1);
  });
});
