/** A cluster on the model of NFS, with a server whose settings are the defaults. */
import { deepEqual, equal, ok } from "node:assert/strict";
import { SimulatedCluster } from "../../core/sim/cluster/mod.ts";
import type { NfsVersion } from "../../core/sim/mod.ts";
import { clusterParts, embedded, fullDeployRequest } from "../support/cluster/cluster_service.ts";

async function started(nfs?: NfsVersion) {
  const options = { seed: 1, hosts: 3, parts: clusterParts, embedded, nfs };
  const cluster = await SimulatedCluster.formed(options);
  const { clock, hosts } = cluster;
  await cluster.start();
  await clock.advance(5_000);
  const handlers = (index: number) => hosts[index].agentProcess!.agent!.handlers;
  const versions = (service: string) =>
    hosts.flatMap(({ machine }) => machine.running())
      .filter(({ env }) => env.SERVICE === service).map(({ env }) => env.VERSION);
  const timeUntil = async (isDone: () => boolean) => {
    const startMs = clock.monotonicMs();
    while (!isDone() && clock.monotonicMs() - startMs < 200_000) await clock.advance(250);
    return clock.monotonicMs() - startMs;
  };
  const deploy = async (service: string, version: string, count: number) => {
    await clock.run(handlers(0).services.deploy(fullDeployRequest(service, { version, count })));
    return await timeUntil(() => versions(service).filter((v) => v === version).length === count);
  };
  const events = async (index = 0) => await clock.run(handlers(index).events({ limit: 1_000 }));
  const isolated = () =>
    hosts.filter(({ agentProcess: life }) =>
      life?.logger.text().includes("Shared storage is unreachable")
    )
      .map(({ name }) => name);
  return { cluster, clock, hosts, handlers, versions, timeUntil, deploy, events, isolated };
}

/** Cuts the power of a host that has read the files of the other hosts, and returns the time until its replica runs elsewhere. */
async function failOver(nfs: NfsVersion | undefined, { byHand = false } = {}) {
  const run = await started(nfs);
  const { cluster, clock, hosts, handlers, versions } = run;
  await run.deploy("alpha", "v1", 3);
  await clock.advance(10_000);
  await run.events(2);
  await clock.run(handlers(2).services.list());
  const paths = Object.keys(cluster.shared.texts()).filter((path) => !path.endsWith("/heartbeat"));
  if (byHand) { for (const path of paths) hosts[2].nfs!.readByHand(`/state${path}`); }
  hosts[2].powerOff();
  return { ...run, tookMs: await run.timeUntil(() => versions("alpha").length === 3) };
}

Deno.test("the delegations of a dead host isolate no other host, and do not delay the failover", async () => {
  const { tookMs: controlMs } = await failOver(undefined);
  const cases = [["3", false], ["4.0", false], ["4.2", false], ["4.2", true]] as const;
  for (const [version, byHand] of cases) {
    const { clock, events, isolated, tookMs, handlers } = await failOver(version, { byHand });
    ok(tookMs <= controlMs + 5_000, `NFS ${version}: ${tookMs} ms instead of ${controlMs} ms`);
    await clock.advance(180_000);
    deepEqual(isolated(), [], `NFS ${version}`);
    const types = (await events()).map(({ type }) => type);
    const once = types.filter((type) => type === "host-dead" || type === "failed-over").sort();
    deepEqual(once, ["failed-over", "host-dead"], "events are late, but not lost or repeated");
    equal((await clock.run(handlers(1).services.list()))[0].phase, "ready");
  }
});

Deno.test("a host that dies just after reading the heartbeats isolates the others only on NFS 4.0, and only for its lease", async () => {
  for (const [version, expected] of [["3", []], ["4.2", []], ["4.0", ["h1", "h2"]]] as const) {
    const { clock, deploy, handlers, hosts, isolated, versions } = await started(version);
    await deploy("only-one", "v1", 1);
    await deploy("alpha", "v1", 3);
    await clock.advance(10_000);
    await clock.run(handlers(2).hosts.list());
    hosts[2].powerOff();
    const running = () => [versions("only-one").length, versions("alpha").length];
    await clock.advance(80_000);
    deepEqual(isolated(), expected, `NFS ${version}`);
    equal(versions("only-one").length, version === "4.0" ? 0 : 1, `NFS ${version}`);
    await clock.advance(80_000);
    deepEqual(running(), [1, 3], `NFS ${version}`);
  }
});

Deno.test("a new service starts on other hosts at once, although they have cached its name as missing", async () => {
  const [local, nfs] = [await started(), await started("4.2")];
  const [controlMs, tookMs] = [await local.deploy("a", "v1", 3), await nfs.deploy("a", "v1", 3)];
  ok(tookMs <= controlMs + 500, `${tookMs} ms instead of ${controlMs} ms`);
});

Deno.test("the events of another host are listed at once, although the size of its log is cached", async () => {
  const { clock, deploy, events } = await started("4.2");
  await deploy("alpha", "v1", 1);
  await events(1);
  await deploy("alpha", "v2", 1);
  await clock.advance(1_000);
  equal((await events(1)).filter(({ type }) => type === "deployed").length, 2);
});

Deno.test("an idle host on NFS changes one file every two seconds", async () => {
  const { clock, deploy, hosts } = await started("4.2");
  await deploy("alpha", "v1", 3);
  await clock.advance(120_000);
  const { effects } = hosts[1].agentProcess!.faults;
  effects.length = 0;
  await clock.advance(120_000);
  const writes = effects.filter((each) => each.includes(" /state/"));
  deepEqual([...new Set(writes)], ["overwrite /state/hosts/h2/heartbeat"]);
  ok(writes.length <= 60, `${writes.length} writes in two minutes`);
});

Deno.test("an outage of the share is recorded with its length and the instances that were stopped", async () => {
  const { cluster, clock, deploy, events, versions } = await started("4.2");
  await deploy("only-one", "v1", 1);
  await deploy("alpha", "v1", 3);
  cluster.nfs!.restart(90_000);
  await clock.advance(60_000);
  deepEqual([versions("only-one").length, versions("alpha").length], [0, 3]);
  await clock.advance(60_000);
  equal(versions("only-one").length, 1);
  const outages = (await events()).filter(({ type }) => type === "state-outage");
  deepEqual(outages.map(({ host }) => host).sort(), ["h1", "h2", "h3"]);
  for (const { data } of outages) ok(Math.abs(Number(data!.durationMs) - 90_000) < 5_000);
  deepEqual(outages.flatMap(({ data }) => data!.stopped), ["only-one/web-0"]);
});

Deno.test("a deploy is planned again if a host dies and blocks its claim files", async () => {
  const { hosts, deploy, versions } = await started("4.0");
  hosts[0].injectFault({
    operations: ["link"],
    subject: /\/hosts\/h3\/claims\//,
    fault: { timesOutMs: 10_000, isDone: "never" },
  });
  hosts[2].powerOff();
  await deploy("alpha", "v1", 3);
  deepEqual(versions("alpha"), ["v1", "v1", "v1"]);
});
