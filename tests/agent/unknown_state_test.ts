/** A check of the host that times out changes nothing, and the status names it. */
import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { ContainerCluster } from "../support/simulation/container_cluster.ts";
import { IncludedPluginsHost } from "../support/simulation/included_plugins_host.ts";
import { deployHello, helloRef } from "../support/simulation/simulated_service.ts";

const version = (tag: number) => ({ properties: { image: `example.org/web:${tag}` } });

Deno.test("an update waits while podman times out, is not rolled back, and then completes", async () => {
  await ContainerCluster.with(["x86_64"], async (hosts) => {
    await hosts.deploy(version(1));
    const [podman, before] = [hosts.podman("alpha"), hosts.running()];
    podman.timesOut = /image inspect/;
    const generation = await hosts.request(version(2));
    await hosts.pass(20_000);
    match(await hosts.why(), /web-0 is ready .*cannot check .*"podman image inspect" timed out/);

    match((await hosts.follow(generation))!.problem!.why!, /timed out/);
    const { causes } = await hosts.call((handlers) => handlers.board());
    deepEqual(causes.map(({ kind }) => kind), ["instances"]);
    deepEqual([hosts.running(), hosts.count(/pull/)], [before, 1]);

    podman.timesOut = undefined;
    await hosts.pass(10_000);
    await hosts.settle(generation);
    match(hosts.running().alpha, /web:2/);
  });
});

Deno.test("while systemd does not answer, an instance counts neither as failed nor as stopped", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const host = await seeded();
    const life = await host.start();
    await deployHello(host, life);
    const { handlers } = life.agent;
    const phase = async () => (await host.clock.run(handlers.why("hello/web-0", "default"))).phase;
    const run = life.processes.run.bind(life.processes);
    life.processes.run = (command, signal) =>
      command.argv.includes("show")
        ? Promise.resolve({ failure: "timeout", stdout: "", stderr: "", truncated: false })
        : run(command, signal);
    const running = host.machine.running();

    await host.clock.run(handlers.services.restart(helloRef, []));
    await host.clock.advance(20_000);
    equal(await phase(), "ready");
    await host.clock.run(handlers.services.stop(helloRef, {}));
    await host.clock.advance(20_000);
    equal(await phase(), "ready");
    deepEqual(host.machine.running(), running);

    life.processes.run = run;
    await host.clock.advance(20_000);
    deepEqual([await phase(), host.machine.running()], ["stopped", []]);
    await life.stop();
  });
});

Deno.test("a running container is not restarted with other variables while podman does not answer", async () => {
  await ContainerCluster.with(["x86_64"], async (hosts) => {
    await hosts.deploy(version(1));
    hosts.podman("alpha").timesOut = /container exists/;
    const generation = await hosts.request({
      properties: { ...version(1).properties, environment: { A: "b" } },
    });
    await hosts.pass(20_000);
    match(
      await hosts.why(),
      /web-0 is ready in its previous version.*"podman container exists" timed out/,
    );
    doesNotMatch(
      (await hosts.call((handlers) => handlers.why("hello/web-0", "default"))).fix!,
      /rolling update/,
    );
    hosts.podman("alpha").timesOut = undefined;
    await hosts.settle(generation);
  });
});
