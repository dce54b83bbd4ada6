/** The host that had the state on its disk returns after the other hosts have restored the state. */
import { deepEqual, equal, match, rejects } from "node:assert/strict";
import { problem, ProblemError } from "../../core/base/mod.ts";
import { SimulatedCluster } from "../../core/sim/cluster/mod.ts";
import { partition } from "../../core/sim/gossip/mod.ts";
import { clusterParts, embedded, fullDeployRequest } from "../support/cluster/cluster_service.ts";
import { backUpState, restoreState } from "../support/cluster/state_backup.ts";

/** The exclusive instance ran on `old`, which is off. It has failed over in the restored state. */
async function restoredWithoutServer() {
  const facts = { removed: "" };
  const revoked = new ProblemError(problem("TRUST_CERTIFICATE_REVOKED", { what: "Revoked" }));
  const wrapPorts = (ports, host) =>
    host !== facts.removed ? ports : {
      ...ports,
      peers: { of: (peer) => ({ ...ports.peers.of(peer), upkeep: () => Promise.reject(revoked) }) },
    };
  const parts = { ...clusterParts, wrapPorts };
  const cluster = await SimulatedCluster.formed({ seed: 2, hosts: 3, parts, embedded });
  const { clock, hosts } = cluster;
  const handlers = (host) => host.agentProcess.agent.handlers;
  const hostsOf = (service) =>
    hosts.filter(({ machine }) => machine.running().some(({ env }) => env.SERVICE === service))
      .map(({ name }) => name);
  await cluster.start();
  await clock.advance(5_000);
  for (const service of ["only", "other"]) {
    const request = fullDeployRequest(service, { version: "v1", count: 1 });
    await clock.run(handlers(hosts[0]).services.deploy(request));
    await clock.advance(10_000);
  }
  const old = hosts.find(({ name }) => name === hostsOf("only")[0]);
  const others = hosts.filter((each) => each !== old);
  old.powerOff();
  old.otherState = backUpState(cluster);
  const mounts = others.map((each) => each.unmountState());
  await clock.advance(10_000);
  await restoreState(cluster, old.otherState);
  for (const mount of mounts) mount();
  await clock.advance(180_000);
  const placed = { only: hostsOf("only"), other: hostsOf("other") };
  equal(placed.only.length, 1);
  const runsOnceFor = async (seconds) => {
    for (let step = 0; step < seconds * 10; step++) {
      await clock.advance(100);
      deepEqual(hostsOf("only"), placed.only);
    }
  };
  const isFenced = () => rejects(clock.run(handlers(old).cluster()), /is an outdated copy/);
  const cut = () => cluster.network.cut(partition([old.name]));
  return { clock, cut, facts, handlers, hostsOf, isFenced, old, others, placed, runsOnceFor };
}

Deno.test("a host that boots with an outdated state starts no exclusive instance, and remembers that", async () => {
  const { clock, cut, handlers, isFenced, old, others, runsOnceFor } =
    await restoredWithoutServer();
  old.powerOn();
  await runsOnceFor(30);
  await isFenced();
  const { hosts, remarks } = await clock.run(handlers(others[0]).cluster());
  equal(hosts.find(({ name }) => name === old.name).liveness, "dead");
  match(remarks.join(), /has an outdated copy of the state/);
  old.powerOff();
  cut();
  old.powerOn();
  await runsOnceFor(30);
  await isFenced();
});

Deno.test("after a partition, the outdated host stops its exclusive instance, and its failovers are discarded", async () => {
  const { clock, cut, handlers, hostsOf, isFenced, old, placed, runsOnceFor } =
    await restoredWithoutServer();
  const heal = cut();
  old.powerOn();
  await clock.advance(90_000);
  deepEqual([hostsOf("only").length, hostsOf("other").length], [2, 2]);
  heal();
  await clock.advance(20_000);
  await runsOnceFor(10);
  await isFenced();
  old.otherState = undefined;
  await runsOnceFor(120);
  deepEqual(hostsOf("other"), placed.other);
  equal((await clock.run(handlers(old).cluster())).phase, "ready");
});

Deno.test("a removed host, whose gossip and requests are refused, fences its outdated state", async () => {
  const { cut, facts, isFenced, old, runsOnceFor } = await restoredWithoutServer();
  facts.removed = old.name;
  cut();
  old.powerOn();
  await runsOnceFor(30);
  await isFenced();
});
