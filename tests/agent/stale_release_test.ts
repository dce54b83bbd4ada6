/** Tests the order of a release on a host that cannot see the newest graph yet. */
import { deepEqual } from "node:assert/strict";
import { SimulatedCluster } from "../../core/sim/cluster/mod.ts";
import { clusterParts, embedded } from "../support/cluster/cluster_service.ts";
import { overridden } from "../support/cluster/overridden.ts";
import { ReleaseChecker } from "../support/cluster/release_checker.ts";
import { type Release, shopRequest } from "../support/cluster/release_services.ts";

Deno.test("the success of a later migration does not start a version whose migration has failed", async () => {
  let staleHost: string | undefined;
  const wrapPorts: typeof clusterParts.wrapPorts = ({ stateFiles, ...ports }, host) => {
    const isHidden = (path: string) => host === staleHost && /(clout|service)\.[2-9]$/.test(path);
    const list = async (path: string) =>
      (await stateFiles.list(path)).filter((name) => !isHidden(name));
    const stat = (path: string) =>
      isHidden(path) ? Promise.resolve(undefined) : stateFiles.stat(path);
    return { ...ports, stateFiles: overridden(stateFiles, { list, stat }) };
  };
  const cluster = await SimulatedCluster.formed({
    seed: 1,
    hosts: 4,
    parts: { ...clusterParts, wrapPorts },
    embedded,
  });
  const { clock, hosts } = cluster;
  const checker = new ReleaseChecker(cluster, () => {});
  await cluster.start();
  await clock.advance(5_000);
  const deploy = (version: string, fault?: Release["fault"]) => {
    const { agentProcess, options } = hosts.find(({ name }) => name !== staleHost)!;
    const release = { version, fault, replicas: 1, path: `${options.paths.data}/files` };
    return clock.run(
      agentProcess!.agent!.handlers.services.deploy(
        shopRequest({ namespace: "prod", service: "shop" }, release),
      ),
    );
  };
  const { plan } = await deploy("broken", "migration");
  await clock.advance(15_000);
  staleHost = plan!.service.instances.find(({ id }) => id === "live-0")!.host;
  await deploy("fixed");
  await clock.advance(30_000);
  staleHost = undefined;
  await clock.advance(60_000);
  deepEqual(checker.findings, []);
  deepEqual(
    hosts.flatMap(({ machine }) => machine.running().map(({ env }) => env.VERSION)),
    Array(3).fill("fixed"),
  );
  for (const host of hosts) host.stop();
});
