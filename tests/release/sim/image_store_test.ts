/** Tests the cluster's image store with the real podman plugin. */
import assert from "node:assert/strict";
import { folderCacheOf } from "../../../core/agent/services/items/artifact_names.ts";
import { ContainerCluster } from "../../support/simulation/container_cluster.ts";
import { helloRef as ref } from "../../support/simulation/simulated_service.ts";
import { testSize } from "../../support/test_size.ts";

const [pair, trio] = [["x86_64", "x86_64"], ["x86_64", "x86_64", "x86_64"]];
const image = "h1:5000/web:one";
const builds = /^podman build/;
const distinct = (hosts: ContainerCluster) => [...new Set(Object.values(hosts.running()))];

Deno.test("one host builds each version, a failed build is not repeated, and a rollback needs no build", async () => {
  await ContainerCluster.with(trio, async (hosts) => {
    const generation = await hosts.request({ replicas: 3, source: "one" });
    await hosts.pass(3_500);
    assert.match(
      await hosts.why("hello/web-2"),
      /aiting for host "\w+" to build the image of web-2/,
    );
    await hosts.settle(generation);
    const first = distinct(hosts);
    assert.deepEqual([Object.keys(hosts.running()).length, first.length], [3, 1]);

    await hosts.deploy({ replicas: 3, source: "two" });
    const second = distinct(hosts);
    assert.notDeepEqual(second, first);
    const [builder, ...others] = hosts.hostsThatRan(builds);
    assert.deepEqual([second.length, others, hosts.count(builds)], [1, [], 2]);
    const bases = hosts.podman(builder).exportedLayers.filter((layer) => layer.startsWith("base"));
    assert.equal(bases.length, 1, "the unchanged layer is written once");

    await hosts.deploy({ replicas: 3, source: "three" });
    const back = await hosts.call(({ services }) => services.rollback(ref, { to: 1 }));
    await hosts.settle(back.generation);
    assert.deepEqual([distinct(hosts), hosts.count(builds)], [first, 3]);

    for (const { name } of hosts.cluster.hosts) {
      hosts.podman(name).buildError = "Error: no such file\n";
    }
    const end = await hosts.follow(await hosts.request({ replicas: 3, source: "four" }));
    assert.match(JSON.stringify(end), /no such file/);
    await hosts.pass(20_000);
    assert.deepEqual([distinct(hosts), hosts.hostsThatRan(builds)], [first, [builder]]);

    await hosts.settle((await hosts.call(({ services }) => services.delete(ref, {}))).generation);
    assert.deepEqual(hosts.cluster.shared.list("/namespaces/default/service"), []);
  });
});

for (const pull of ["missing", "always", "never"].slice(0, testSize({ sample: 1, full: 3 }))) {
  Deno.test(`a failover gets the exact image without a registry, and moves no tag (pull: ${pull})`, async () => {
    await ContainerCluster.with(["x86_64"], async (hosts) => {
      const alpha = hosts.podman("alpha");
      alpha.isDockerFormat = pull === "never";
      alpha.registry.set(image, "first");
      if (pull === "never") alpha.images.add(image), alpha.contents.set(image, "first");
      await hosts.deploy({ properties: { image, pull } });
      await hosts.pass(6_000);
      assert.deepEqual(hosts.directories(), [], "a single host stores no copy");

      const { pid } = hosts.cluster.of("alpha").host.machine.running()[0];
      await hosts.add("x86_64");
      await hosts.untilStored(1);
      assert.equal(hosts.cluster.of("alpha").host.machine.running()[0].pid, pid);
      const { problems } = await hosts.call((api) => api.hosts.rehearse({ lose: ["alpha"] }));
      assert.deepEqual(problems, []);

      const bravo = hosts.podman("bravo");
      bravo.isOffline = true;
      bravo.images.add(image);
      bravo.contents.set(image, "of another service");
      await hosts.cluster.powerOff("alpha");
      await hosts.until("bravo takes over", () => "bravo" in hosts.running());
      await hosts.pass(6_000);
      assert.deepEqual(hosts.running(), { bravo: "first" });
      assert.equal(bravo.contents.get(image), "of another service");
      assert.deepEqual(hosts.hostsThatRan(/^podman pull/).includes("bravo"), false);

      // A restart uses the registry's image or the administrator's image, as on any host.
      bravo.isOffline = false;
      bravo.registry.set(image, "second");
      await hosts.settle(
        (await hosts.call(({ services }) => services.restart(ref, []))).generation,
      );
      assert.deepEqual(hosts.running(), {
        bravo: pull === "always" ? "second" : "of another service",
      });
      const [old] = hosts.directories();
      await hosts.until("the replaced image is removed", () => !hosts.directories().includes(old));
      await hosts.untilStored(1);
    });
  });
}

Deno.test("after a host has joined, rehearse finds an image that was built once for two nodes", async () => {
  await ContainerCluster.with(["x86_64"], async (hosts) => {
    await hosts.deploy({ source: "one", hasWorker: true });
    await hosts.add("x86_64");
    await hosts.untilStored(1);
    await hosts.pass(10_000);
    const { instances, problems } = await hosts.call((api) =>
      api.hosts.rehearse({ lose: ["alpha"] })
    );
    assert.deepEqual([instances.length, problems], [2, []]);
  });
});

Deno.test("if shared storage is too full, hosts pull and build as before, and why and rehearse report it", async () => {
  await ContainerCluster.with(pair, async (hosts) => {
    hosts.freeBytes = 1_000_000;
    await hosts.deploy({ replicas: 2, source: "one" });
    assert.equal(distinct(hosts).length, 2);

    await hosts.deploy({ properties: { image } });
    await hosts.pass(2_000);
    assert.match(await hosts.why(), /cannot publish the image of web: shared storage has .* free/);
    const lose = Object.keys(hosts.running());
    const { problems } = await hosts.call((api) => api.hosts.rehearse({ lose }));
    assert.deepEqual(problems.map(({ code }) => code), ["AGENT_IMAGE_UNPUBLISHED"]);

    hosts.freeBytes = 2 ** 40;
    await hosts.untilStored(1);
    assert.doesNotMatch(await hosts.why(), /cannot publish/);
  });
});

Deno.test("if the builder cannot inspect its image, it records a failure, and the other host stops waiting", async () => {
  await ContainerCluster.with(pair, async (hosts) => {
    for (const { name } of hosts.cluster.hosts) hosts.podman(name).failsExportInspection = true;
    await hosts.request({ replicas: 2, source: "one" });
    await hosts.pass(40_000);
    assert.equal(hosts.count(/^podman build/), 1);
    await hosts.until("both hosts run", () => Object.keys(hosts.running()).length === 2);
    assert.match(
      await hosts.why(),
      /cannot publish the image of web: .*"podman image inspect" failed/,
    );
  });
});

Deno.test("after a failed load, why reports the host's own build, and the next start loads the stored image", async () => {
  await ContainerCluster.with(pair, async (hosts) => {
    for (const { name } of hosts.cluster.hosts) hosts.podman(name).failsLoads = true;
    await hosts.request({ replicas: 2, source: "one" });
    await hosts.until("both hosts run", () => Object.keys(hosts.running()).length === 2);
    const loads = hosts.count(/^load /);
    await hosts.pass(10_000);
    assert.match(await hosts.why(), /runs its host's own build/);
    assert.deepEqual([distinct(hosts).length, hosts.count(/^load /)], [2, loads]);

    for (const { name } of hosts.cluster.hosts) hosts.podman(name).failsLoads = false;
    await hosts.settle((await hosts.call(({ services }) => services.stop(ref, {}))).generation);
    await hosts.settle((await hosts.call(({ services }) => services.start(ref, {}))).generation);
    assert.equal(distinct(hosts).length, 1);
    assert.doesNotMatch(await hosts.why(), /own build/);
  });
});

Deno.test("a rebuild pulls its base, survives the next deploy, and can be rolled back", async () => {
  await ContainerCluster.with(pair, async (hosts) => {
    await hosts.deploy({ replicas: 2, source: "one" });
    const first = distinct(hosts);
    await hosts.settle(
      (await hosts.call(({ services }) => services.deploy({ ref, rebuild: true }, {}))).generation,
    );
    const second = distinct(hosts);
    assert.notDeepEqual(second, first);
    await hosts.deploy({ replicas: 2, source: "one" });
    assert.deepEqual([distinct(hosts), hosts.count(builds), hosts.count(/--pull=always/)], [
      second,
      2,
      1,
    ]);
    await hosts.settle((await hosts.call(({ services }) => services.rollback(ref, {}))).generation);
    assert.deepEqual([distinct(hosts), hosts.count(builds)], [first, 2]);
  });
});

Deno.test("the context of a build that a power cut interrupted is removed, although no build follows", async () => {
  await ContainerCluster.with(["x86_64"], async (hosts) => {
    await hosts.deploy({ source: "one" });
    const { machine: { disk }, options } = hosts.cluster.of("alpha").host;
    const folders = folderCacheOf(options.paths.data);
    disk.makeDirectory(`${folders}/${"a".repeat(64)}/src`, 0o755, true);
    disk.syncAll();
    await hosts.cluster.powerOff("alpha");
    await hosts.cluster.boot("alpha");
    await hosts.pass(10_000);
    assert.deepEqual([disk.list(folders), hosts.count(builds)], [[], 1]);
  });
});
