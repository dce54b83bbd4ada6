import assert from "node:assert/strict";
import { deployAndFollow } from "../../../../../tests/support/simulation/simulated_service.ts";
import { TestCluster } from "../../../../../tests/support/simulation/test_cluster.ts";
import { restartStillMsMin } from "../../../runtime/members/liveness.ts";

/** Starts three hosts and one instance. `seen` returns the liveness of the instance's host as a peer sees it. */
async function served(): Promise<
  { cluster: TestCluster; home: string; seen: () => Promise<string> }
> {
  const cluster = await TestCluster.started(3);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), {}));
  const [home] = cluster.running("web");
  const other = cluster.hosts.find(({ name }) => name !== home)!.name;
  const seen = async () => {
    const hosts = await cluster.clock.run(cluster.agent(other).handlers.hosts.list());
    const { liveness, restarting = false } = hosts.find(({ id }) => id === home)!;
    return restarting ? `${liveness}, restarting` : liveness;
  };
  return { cluster, home, seen };
}

/** Returns the time until the instance runs on another host, or `undefined` after `maxMs`. */
async function movedMs({ clock, running }: Moving, home: string, maxMs: number) {
  const beganMs = clock.monotonicMs();
  while (clock.monotonicMs() - beganMs < maxMs) {
    await clock.advance(1_000);
    if (running().some((host) => host !== home)) return clock.monotonicMs() - beganMs;
  }
  return undefined;
}

interface Moving {
  readonly clock: TestCluster["clock"];
  readonly running: () => string[];
}

function moving(cluster: TestCluster): Moving {
  return { clock: cluster.clock, running: () => cluster.running("web") };
}

Deno.test("a 30-second agent restart keeps the instances running and records no host event", async () => {
  const { cluster, home, seen } = await served();
  const before = cluster.of(home).host.machine.running().map(({ pid }) => pid);
  await cluster.stopAgent(home, { isRestart: true });
  assert.equal(await movedMs(moving(cluster), home, 30_000), undefined);
  assert.equal(await seen(), "suspect, restarting");
  await cluster.startAgent(home);
  await cluster.clock.advance(60_000);
  assert.equal(await seen(), "alive");
  assert.deepEqual(cluster.of(home).host.machine.running().map(({ pid }) => pid), before);
  const events = await cluster.clock.run(cluster.agent("alpha").handlers.events({ limit: 1_000 }));
  assert.deepEqual(
    events.map(({ type }) => type).filter((type) => /^host-(dead|back)/.test(type)),
    [],
  );
  await cluster.close();
});

Deno.test("instances fail over after the grace period if a restarting agent does not return", async () => {
  const { cluster, home, seen } = await served();
  await cluster.stopAgent(home, { isRestart: true });
  cluster.of(home).host.machine.powerLoss();
  const tookMs = await movedMs(moving(cluster), home, 2 * restartStillMsMin);
  assert(tookMs! > restartStillMsMin && tookMs! < restartStillMsMin + 30_000, `${tookMs} ms`);
  assert.equal(await seen(), "dead");
  await cluster.close();
});

Deno.test("the instances of a rebooting host fail over at once", async () => {
  const { cluster, home, seen } = await served();
  await cluster.stopAgent(home);
  cluster.of(home).host.machine.powerLoss();
  const tookMs = await movedMs(moving(cluster), home, 60_000);
  assert(tookMs! < 30_000, `${tookMs} ms`);
  assert.equal(await seen(), "dead");
  await cluster.close();
});

Deno.test("failover is not delayed if a host reboots right after an upgrade", async () => {
  const { cluster, home } = await served();
  // The upgrade command wrote the heartbeat last, after the new agent's first heartbeat.
  const path = Object.keys(cluster.shared.texts()).find((each) =>
    each.endsWith(`/${home}/heartbeat`)
  )!;
  cluster.shared.remove(path);
  const text = `boot.upgrade 15 restarting ${new Date(cluster.clock.nowMs()).toISOString()}\n`;
  cluster.shared.writeNew(path, new TextEncoder().encode(text), 0o644);
  await cluster.stopAgent(home);
  cluster.of(home).host.machine.powerLoss();
  const tookMs = await movedMs(moving(cluster), home, 60_000);
  assert(tookMs! < 30_000, `${tookMs} ms`);
  await cluster.close();
});

Deno.test("failover is not delayed if a host loses power after an agent restart", async () => {
  const { cluster, home } = await served();
  await cluster.stopAgent(home, { isRestart: true });
  await cluster.clock.advance(20_000);
  await cluster.startAgent(home);
  await cluster.clock.advance(20_000);
  await cluster.powerOff(home);
  const tookMs = await movedMs(moving(cluster), home, 60_000);
  assert(tookMs! < 30_000, `${tookMs} ms`);
  await cluster.close();
});
