/** Tests how an agent repairs its containers after an administrator has changed the host. */
import { deepEqual, equal, match } from "node:assert/strict";
import { ContainerCluster } from "../support/simulation/container_cluster.ts";

const version = (number: number, replicas = 1) => ({
  replicas,
  properties: { image: `registry.example.org/web:${number}`, restart: "always" },
});

Deno.test("a container gets its image again after podman has lost all images", async () => {
  await ContainerCluster.with(["x86_64"], async (hosts) => {
    await hosts.deploy(version(1));
    const [podman, [{ host: { machine }, life }]] = [hosts.podman("alpha"), hosts.cluster.hosts];
    await hosts.pass(60_000);
    podman.images.clear();
    // The container is in a crash loop before the agent first observes it, so every pass has a problem.
    machine.onStart((it) => podman.images.size === 0 && queueMicrotask(() => machine.exit(it)));
    const run = life!.processes.run.bind(life!.processes);
    life!.processes.run = () =>
      Promise.resolve({ failure: "timeout", stdout: "", stderr: "", truncated: false });
    machine.exit(machine.running()[0]);
    await hosts.pass(8_000);
    life!.processes.run = run;
    await hosts.until("the image returns", () => podman.images.size > 0, 30_000);
    await hosts.pass(60_000);
    match(await hosts.why(), /all instances are ready/);
  });
});

for (const isOutdated of [false, true]) {
  const replica = isOutdated ? "a replica that waits for its turn" : "a ready replica";
  Deno.test(`${replica} gets its firewall rules while another replica has failed`, async () => {
    await ContainerCluster.with(["x86_64", "x86_64"], async (hosts) => {
      await hosts.deploy(version(1, 2));
      await hosts.pass(60_000);
      const [broken, healthy] = hosts.cluster.hosts;
      const { machine } = broken.host;
      machine.onStart((process) => queueMicrotask(() => machine.exit(process)));
      machine.exit(machine.running()[0]);
      await hosts.pass(20_000);
      if (isOutdated) {
        hosts.podman(broken.name).imageFetchMs = 3_000_000;
        await hosts.request(version(2, 2));
        await hosts.pass(20_000);
      }
      const [podman, running] = [hosts.podman(healthy.name), healthy.host.machine.running()];
      podman.filterRules = ["-P FORWARD DROP"];
      await hosts.until("the rules are added", () => podman.filterRules!.length > 1, 30_000);
      await hosts.pass(5_000);
      deepEqual(healthy.host.machine.running(), running);
      const [unit] = Object.values(healthy.host.machine.disk.texts("/etc/containers/systemd"));
      equal(unit.includes("-A FORWARD"), !isOutdated);
      const events = Object.values(hosts.cluster.shared.texts()).join("\n");
      equal(events.match(/is being repaired: allow the traffic of web-/g)?.length, 1);
    });
  });
}
