/** Regression tests for bugs that the cluster simulation found, each reduced to one scenario. */
import assert from "node:assert/strict";
import type { HostChange } from "../../core/agent/mod.ts";
import { type ClusterHost, SimulatedCluster } from "../../core/sim/cluster/mod.ts";
import { ProcessChecker } from "../support/cluster/cluster_checkers.ts";
import {
  clusterParts,
  embedded,
  fullDeployRequest,
  refOf,
} from "../support/cluster/cluster_service.ts";
import { partition } from "../../core/sim/gossip/mod.ts";
import { disagreements } from "../support/cluster/membership_checkers.ts";

async function clusterOf(hosts: number): Promise<SimulatedCluster> {
  const options = { seed: 1, hosts, parts: clusterParts, embedded };
  const cluster = await SimulatedCluster.formed(options);
  await cluster.start();
  await cluster.clock.advance(5_000);
  return cluster;
}

function handlers(cluster: SimulatedCluster, host: number) {
  return cluster.hosts[host].agentProcess!.agent!.handlers;
}

function claimsIn(cluster: SimulatedCluster): string[] {
  return Object.keys(cluster.shared.texts("/hosts")).filter((path) =>
    /\/claims\/tcp\/\d+$/.test(path)
  );
}

Deno.test("a claim leaked by a deploy is released on a host that never ran the service", async () => {
  const cluster = await clusterOf(2);
  await cluster.clock.run(
    handlers(cluster, 0).services.deploy(fullDeployRequest("alpha", { version: "v1", count: 1 })),
  );
  await cluster.clock.advance(10_000);
  const [held] = claimsIn(cluster);
  const [, host, port] = held.match(/^\/hosts\/(\w+)\/claims\/tcp\/(\d+)$/)!;
  const other = host === "h1" ? "h2" : "h1";
  const left = cluster.shared.text(held)!.replaceAll("http-0", "http-7");
  cluster.shared.makeDirectory(`/hosts/${other}/claims/tcp`, 0o755, true);
  cluster.shared.writeNew(
    `/hosts/${other}/claims/tcp/${port}`,
    new TextEncoder().encode(left),
    0o644,
  );
  await cluster.clock.advance(240_000);
  assert.deepEqual(claimsIn(cluster), [held]);
});

Deno.test("a service that is deleted between writing its first desired state and its first graph ends up with both documents", async () => {
  const cluster = await clusterOf(2);
  const directory = "/namespaces/default/service/alpha";
  const lift = cluster.hosts[0].injectFault({ subject: /\/state/, fault: { delayMs: 400 } });
  const deployed = handlers(cluster, 0).services.deploy(
    fullDeployRequest("alpha", { version: "v1", count: 2 }),
  );
  for (let look = 0; look < 600 && !cluster.shared.find(`${directory}/service.1`); look++) {
    await cluster.clock.advance(100);
  }
  await cluster.clock.advance(4_000); // the deploy has reread the state and is acquiring its claims
  assert.equal(cluster.shared.find(`${directory}/clout.1`), undefined);
  await cluster.clock.run(handlers(cluster, 1).services.delete(refOf("alpha"), {}));
  const { generation } = await cluster.clock.run(deployed);
  lift();
  assert.ok(cluster.shared.find(`${directory}/clout.${generation}`));
  assert.ok(cluster.shared.find(`${directory}/service.1`), "the wish is there too");
  await cluster.clock.advance(60_000);
  const running = cluster.hosts.flatMap(({ machine }) => machine.running());
  assert.deepEqual(running.map(({ env }) => env.VERSION), ["v1", "v1"]);
});

Deno.test("a host with a stale directory listing does not release the claims of a graph that it cannot see yet", async () => {
  const cluster = await clusterOf(2);
  const deploy = (host: number, inputs: { readonly version: string; readonly count: number }) =>
    cluster.clock.run(handlers(cluster, host).services.deploy(fullDeployRequest("alpha", inputs)));
  await deploy(0, { version: "v1", count: 1 });
  await cluster.clock.advance(10_000);
  const lift = cluster.hosts[1].injectFault({
    operations: ["list"],
    subject: /\/service\/alpha$/,
    fault: { staleListMs: 60_000 },
  });
  await cluster.clock.advance(1_000);
  await deploy(0, { version: "v1", count: 2 });
  // Repeat the deploy: the host acquires the same claims, conflicts with a newer graph, and sees that graph on the
  // retry.
  await deploy(1, { version: "v1", count: 2 });
  lift();
  await cluster.clock.advance(30_000);
  assert.equal(claimsIn(cluster).length, 2);
  const running = cluster.hosts.flatMap(({ machine }) => machine.running());
  assert.equal(running.length, 2);
});

Deno.test("a host that aborts a deploy does not release the claims of another host that deploys the same service", async () => {
  const cluster = await clusterOf(2);
  const graph = /\/service\/alpha\/\.?clout\.1/;
  const deploy = (host: number) =>
    handlers(cluster, host).services.deploy(
      fullDeployRequest("alpha", { version: "v1", count: 1 }),
    );
  const rules = [
    { host: 0, operations: ["writeNew"], subject: graph, fault: { delayMs: 3_000 } },
    { host: 0, operations: ["link"], subject: graph, fault: { fail: "EIO" } },
    { host: 1, operations: ["writeNew"], subject: graph, fault: { delayMs: 6_000 } },
  ] as const;
  const lifts = rules.map(({ host, ...rule }) => cluster.hosts[host].injectFault(rule));
  const givenUp = deploy(0).catch(({ problem }) => problem.code);
  await cluster.clock.advance(1_000);
  assert.equal(claimsIn(cluster).length, 1, "the first one has taken its claim");
  const deployed = deploy(1);
  assert.equal(await cluster.clock.run(givenUp), "STATE_IO");
  assert.equal(cluster.shared.find("/namespaces/default/service/alpha/clout.1"), undefined);
  assert.equal((await cluster.clock.run(deployed)).generation, 1);
  for (const lift of lifts) lift();
  await cluster.clock.advance(240_000);
  const running = cluster.hosts.flatMap(({ machine }) => machine.running());
  assert.deepEqual(
    claimsIn(cluster).map((path) => path.split("/").at(-1)),
    running.map(({ env }) => env.PORT),
  );
});

Deno.test("a host that sees a new graph but only an old desired state does not reapply the old desired state", async () => {
  const cluster = await clusterOf(3);
  const deploy = (host: number, inputs: { readonly version: string; readonly count: number }) =>
    cluster.clock.run(handlers(cluster, host).services.deploy(fullDeployRequest("alpha", inputs)));
  await deploy(0, { version: "v1", count: 3 });
  await cluster.clock.advance(10_000);
  const directory = "/namespaces/default/service/alpha";
  // The host's listing of the service's desired states is stale, but gossip announces each new graph by name.
  cluster.hosts[1].injectFault({
    operations: ["list"],
    subject: /\/service\/alpha$/,
    fault: { staleListMs: 600_000 },
  });
  await cluster.clock.advance(60_000);
  await deploy(0, { version: "v2", count: 3 });
  await cluster.clock.advance(10_000);
  await cluster.clock.run(handlers(cluster, 1).services.restart(refOf("alpha"), ["web-0"]));
  const names = cluster.shared.list(directory).filter((name) => /^clout\.\d+$/.test(name));
  const last = Math.max(...names.map((name) => Number(name.slice("clout.".length))));
  assert.match(cluster.shared.text(`${directory}/clout.${last}`)!, /serviceGeneration: 2/);
});

Deno.test("a dead host's instances restart on other hosts without waiting for a reply from the dead host", async () => {
  const cluster = await clusterOf(4);
  await cluster.clock.run(
    handlers(cluster, 0).services.deploy(fullDeployRequest("alpha", { version: "v1", count: 4 })),
  );
  await cluster.clock.advance(20_000);
  const running = () => cluster.hosts.flatMap(({ machine }) => machine.running()).length;
  assert.equal(running(), 4);
  const [first, , , victim] = cluster.hosts;
  victim.powerOff();
  const isDead = () => first.agentProcess!.agent!.membership.liveness(victim.name) === "dead";
  for (let look = 0; look < 600 && !isDead(); look++) await cluster.clock.advance(100);
  assert.ok(isDead());
  await cluster.clock.advance(2_500);
  assert.equal(running(), 4);
});

Deno.test("a host joins a large cluster by contacting only a few members", async () => {
  const cluster = await clusterOf(40);
  assert.ok(cluster.network.traffic.streams < 40 * 8, `${cluster.network.traffic.streams} streams`);
  await cluster.clock.advance(20_000);
  assert.deepEqual(disagreements(cluster), []);
});

Deno.test("a host with a stale directory listing does not report a reopened host as already drained", async () => {
  const cluster = await clusterOf(3);
  const change = (host: number, wish: HostChange) =>
    cluster.clock.run(handlers(cluster, host).hosts.change("h3", wish));
  await change(0, { drained: true });
  await cluster.clock.advance(10_000);
  await change(1, { cordoned: true }); // a no-op, which makes this host read the drained state
  const lift = cluster.hosts[1].injectFault({
    operations: ["list"],
    subject: /\/hosts\/h3$/,
    fault: { staleListMs: 60_000 },
  });
  await cluster.clock.advance(1_000);
  await change(0, { cordoned: false, drained: false });
  await change(1, { drained: true });
  lift();
  const names = cluster.shared.list("/hosts/h3").filter((name) => /^wanted\.\d+$/.test(name));
  const last = Math.max(...names.map((name) => Number(name.slice("wanted.".length))));
  assert.match(cluster.shared.text(`/hosts/h3/wanted.${last}`)!, /drained: true/);
});

Deno.test("a deletion that was interrupted before its graph does not prevent a failover", async () => {
  const cluster = await clusterOf(3);
  await cluster.clock.run(
    handlers(cluster, 0).services.deploy(fullDeployRequest("alpha", { version: "v1", count: 3 })),
  );
  await cluster.clock.advance(10_000);
  const [, , asked] = cluster.hosts;
  const stop = { operations: ["link"], subject: /clout\.2$/, fault: { stop: "before" } } as const;
  asked.agentProcess!.faults.add(stop);
  void handlers(cluster, 2).services.delete(refOf("alpha"), {});
  await cluster.clock.advance(2_000);
  const directory = "/namespaces/default/service/alpha";
  assert.ok(cluster.shared.find(`${directory}/service.2`), "the wish was written");
  assert.equal(cluster.shared.find(`${directory}/clout.2`), undefined);
  asked.powerOff();
  await cluster.clock.advance(120_000);
  const running = cluster.hosts.flatMap(({ machine }) => machine.running());
  assert.deepEqual(running.map(({ env }) => env.VERSION), ["v1", "v1", "v1"]);
});

Deno.test("a host with a stale directory listing does not report a deploy as a no-op after another host changed the service", async () => {
  const cluster = await clusterOf(2);
  const deploy = (host: number, version: string) =>
    cluster.clock.run(
      handlers(cluster, host).services.deploy(fullDeployRequest("alpha", { version, count: 1 })),
    );
  await deploy(1, "v1");
  await cluster.clock.advance(10_000);
  const lift = cluster.hosts[1].injectFault({
    operations: ["list"],
    subject: /\/service\/alpha$/,
    fault: { staleListMs: 60_000 },
  });
  // Block gossip too, so that the host is not notified of the other host's change.
  cluster.network.cut({ what: "all", stops: () => true });
  await deploy(0, "v2");
  const { generation, changed } = await deploy(1, "v1");
  lift();
  assert.deepEqual([generation, changed], [3, true]);
});

Deno.test("an exclusive instance is not taken over while a host that was frozen for minutes is starting it", async () => {
  // Hosts poll a suspect host's heartbeat every few seconds. Try resuming the frozen host at different points of that
  // interval.
  for (let thawMs = 0; thawMs < 12_000; thawMs += 750) {
    const cluster = await clusterOf(3);
    const watch = new ProcessChecker(cluster);
    const [still, ...others] = cluster.hosts;
    for (const { name } of others) {
      await cluster.clock.run(handlers(cluster, 0).hosts.change(name, { cordoned: true }));
    }
    // Block the host's gossip too, so that only its heartbeat shows that it is alive.
    cluster.network.cut({ what: "all", stops: (...hosts) => hosts.includes(still.name) });
    still.clock.freeze();
    const deployed = handlers(cluster, 0).services.deploy(
      fullDeployRequest("only-one", { version: "v1", count: 1 }),
    );
    await cluster.clock.advance(150_000 + thawMs);
    still.clock.thaw();
    await cluster.clock.run(deployed);
    for (const { name } of others) {
      await cluster.clock.run(handlers(cluster, 1).hosts.change(name, { cordoned: false }));
    }
    await cluster.clock.advance(120_000);
    assert.deepEqual(watch.findings, [], `thawed ${thawMs} ms later`);
    const running = cluster.hosts.flatMap(({ machine }) => machine.running());
    assert.equal(running.filter(({ env }) => env.SERVICE === "only-one").length, 1);
    for (const host of cluster.hosts) host.stop();
  }
});

Deno.test("a heartbeat check returns a current result even if other checks run concurrently", async () => {
  const cluster = await clusterOf(2);
  const [one, other] = cluster.hosts;
  other.powerOff();
  await cluster.clock.advance(120_000);
  const { membership } = one.agentProcess!.agent!;
  assert.ok(membership.stillMs(other.name) > 60_000);
  const path = `/hosts/${other.name}/heartbeat`;
  cluster.shared.remove(path);
  cluster.shared.writeNew(path, new TextEncoder().encode("it goes on\n"), 0o644);
  one.injectFault({ subject: /\/heartbeat$/, fault: { delayMs: 400 } });
  const first = membership.look(other.name);
  await cluster.clock.advance(100);
  void membership.look(other.name);
  await cluster.clock.run(first);
  assert.equal(membership.stillMs(other.name), 0);
});

Deno.test("a deletion completes if the last hosts acknowledge it simultaneously and receive no gossip from each other", async () => {
  const cluster = await clusterOf(3);
  await cluster.clock.run(
    handlers(cluster, 0).services.deploy(fullDeployRequest("alpha", { version: "v1", count: 3 })),
  );
  await cluster.clock.advance(20_000);
  const [first, ...others] = cluster.hosts;
  assert.deepEqual(cluster.hosts.map(({ machine }) => machine.running().length), [1, 1, 1]);
  for (const host of others) host.powerOff();
  await cluster.clock.run(handlers(cluster, 0).services.delete(refOf("alpha"), {}));
  await cluster.clock.advance(20_000);
  for (const { name } of cluster.hosts) cluster.network.cut(partition([name]));
  first.powerOff();
  // Delay the status writes, so that each host reads the other host's status before writing its own.
  for (const host of others) {
    host.injectFault({
      operations: ["rename"],
      subject: /\/observed\//,
      fault: { delayMs: 1_000 },
    });
    host.powerOn();
  }
  await cluster.clock.advance(60_000);
  assert.ok(!cluster.shared.find("/namespaces/default/service/alpha"), "nobody has removed it");
});

Deno.test("a deleted and recreated service is started by a host that was notified only of the first incarnation", async () => {
  const cluster = await clusterOf(2);
  const deploy = (at: number) =>
    cluster.clock.run(
      handlers(cluster, at).services.deploy(
        fullDeployRequest("alpha", { version: "v1", count: 1 }),
      ),
    );
  const isRunningOn = ({ machine }: ClusterHost) => machine.running().length > 0;
  assert.equal((await deploy(0)).generation, 1);
  await cluster.clock.advance(5_000);
  const at = cluster.hosts.findIndex(isRunningOn);
  const [here, other] = [cluster.hosts[at], cluster.hosts[1 - at]];
  const lift = cluster.network.cut(partition([other.name]));
  await cluster.clock.run(handlers(cluster, at).services.delete(refOf("alpha"), {}));
  await cluster.clock.run(handlers(cluster, at).hosts.change(here.name, { cordoned: true }));
  await cluster.clock.advance(3_000);
  assert.ok(!cluster.shared.find("/namespaces/default/service/alpha"));
  lift();
  await cluster.clock.advance(2_000);
  assert.equal((await deploy(at)).generation, 1);
  await cluster.clock.advance(5_000);
  assert.deepEqual(cluster.hosts.filter(isRunningOn).map(({ name }) => name), [other.name]);
});

Deno.test("a host takes the claim of a running instance again if the claim was released", async () => {
  const cluster = await clusterOf(2);
  await cluster.clock.run(
    handlers(cluster, 0).services.deploy(fullDeployRequest("alpha", { version: "v1", count: 2 })),
  );
  await cluster.clock.advance(130_000);
  const held = claimsIn(cluster).sort();
  assert.equal(held.length, 2);
  for (const path of held) cluster.shared.remove(path);
  await cluster.clock.advance(70_000);
  assert.deepEqual(claimsIn(cluster).sort(), held);
});

Deno.test("20 concurrent deploys that need automatic ports all succeed, on one host and on several", async () => {
  for (const senders of [1, 3]) {
    const cluster = await clusterOf(3);
    const answers = await cluster.clock.run(Promise.all(
      Array.from({ length: 20 }, (_, at) =>
        handlers(cluster, at % senders).services.deploy(
          fullDeployRequest(`web${at}`, { version: "v1", count: 3 }),
        )),
    ));
    assert.ok(answers.every(({ changed }) => changed));
    await cluster.clock.advance(10_000);
    assert.equal(claimsIn(cluster).length, 60);
    assert.deepEqual(cluster.findings(), []);
  }
});
