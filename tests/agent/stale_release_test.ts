/** Tests the order of a release on a host that misses a generation of the graph. */
import { deepEqual } from "node:assert/strict";
import { SimulatedCluster } from "../../core/sim/cluster/mod.ts";
import { clusterParts, embedded } from "../support/cluster/cluster_service.ts";
import { overridden } from "../support/cluster/overridden.ts";
import { ReleaseChecker } from "../support/cluster/release_checker.ts";
import { type Release, shopRequest } from "../support/cluster/release_services.ts";

const ref = { namespace: "prod", service: "shop" };

async function startCluster() {
  const stale = new Set<string>();
  const wrapPorts: typeof clusterParts.wrapPorts = ({ stateFiles, ...ports }, host) => {
    const isHidden = (path: string) => stale.has(host) && /(clout|service)\.[2-9]$/.test(path);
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
  const services = () =>
    hosts.find(({ name }) => !stale.has(name))!.agentProcess!.agent!.handlers.services;
  const path = `${hosts[0].options.paths.data}/files`;
  return {
    ...{ clock, hosts, services, stale },
    deploy: (version: string, fault?: Release["fault"]) =>
      clock.run(services().deploy(shopRequest(ref, { version, fault, replicas: 1, path }))),
    /** Lets all hosts see the newest graph, and checks that they have reached a version in order. */
    async finish(version: string) {
      stale.clear();
      await clock.advance(60_000);
      deepEqual(checker.findings, []);
      deepEqual(
        hosts.flatMap(({ machine }) => machine.running().map(({ env }) => env.VERSION)),
        Array(3).fill(version),
      );
      for (const host of hosts) host.stop();
    },
  };
}

Deno.test("the success of a later migration does not start a version whose migration has failed", async () => {
  const { clock, deploy, finish, stale } = await startCluster();
  const { plan } = await deploy("broken", "migration");
  await clock.advance(15_000);
  for (const { host, id } of plan!.service.instances) {
    if (id === "live-0" || id === "worker-0") stale.add(host);
  }
  await deploy("fixed");
  await clock.advance(30_000);
  await finish("fixed");
});

Deno.test("a program that still runs when its deleted service is deployed again waits for the migration", async () => {
  const { clock, deploy, finish, services, stale } = await startCluster();
  await deploy("first");
  await clock.advance(20_000);
  stale.add("h2");
  await clock.run(services().delete(ref, {}));
  await deploy("second");
  await finish("second");
});

Deno.test("a host that a migration has left does not record the run on the new host as interrupted", async () => {
  const { clock, deploy, finish, hosts, stale } = await startCluster();
  const { plan } = await deploy("first");
  await clock.advance(20_000);
  const old = hosts.find(({ name }) =>
    name === plan!.service.instances.find(({ id }) => id === "migrate-0")!.host
  )!;
  stale.add(old.name);
  old.powerOff();
  await clock.advance(40_000);
  await deploy("second");
  await clock.advance(2_000);
  stale.clear();
  old.powerOn();
  await clock.advance(20_000);
  const runs = await clock.run(old.agentProcess!.agent!.handlers.jobs.history(ref, "migrate"));
  deepEqual(runs.map(({ result }) => result), ["succeeded", "succeeded"]);
  await finish("second");
});
