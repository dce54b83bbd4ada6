/** Tests that no host trusts the status that another host wrote before its reboot. */
import { deepEqual } from "node:assert/strict";
import { SimulatedCluster } from "../../core/sim/cluster/mod.ts";
import {
  clusterParts,
  embedded,
  fullDeployRequest,
  refOf,
} from "../support/cluster/cluster_service.ts";

Deno.test("the instances of a rebooted host are not ready until that host reports them again", async () => {
  const cluster = await SimulatedCluster.formed({
    seed: 1,
    hosts: 2,
    parts: clusterParts,
    embedded,
  });
  const { clock, hosts: [reader, rebooted] } = cluster;
  await cluster.start();
  await clock.advance(5_000);
  const phasesOn = async (host: typeof reader) => {
    const { services } = host.agentProcess!.agent!.handlers;
    const instances = await clock.run(services.instances(refOf("shop")));
    return [
      instances.find(({ id }) => id === "home-0")?.phase,
      (await clock.run(services.list()))[0].phase,
    ];
  };
  const request = fullDeployRequest("shop", { version: "1", count: 1 }, { boundTo: rebooted.name });
  await clock.run(reader.agentProcess!.agent!.handlers.services.deploy(request));
  await clock.advance(10_000);
  deepEqual(await phasesOn(reader), ["ready", "ready"]);

  rebooted.powerOff();
  const endFault = rebooted.injectFault({
    operations: ["writeNew"],
    subject: /observed/,
    fault: { fail: "EIO" },
  });
  rebooted.powerOn();
  // After a power loss, the agent first checks that no other machine writes its heartbeat.
  while (!rebooted.agentProcess?.agent) await clock.advance(100);
  await clock.advance(5_000);
  for (const host of cluster.hosts) {
    deepEqual(await phasesOn(host), ["starting", "working"], host.name);
  }
  endFault();
  await clock.advance(30_000);
  deepEqual(await phasesOn(reader), ["ready", "ready"]);
  for (const host of cluster.hosts) host.stop();
});
