/** Tests of a second machine with a host's identity. Uses the real plugins and a simulated systemd. */
import assert from "node:assert/strict";
import * as agents from "../../core/agent/mod.ts";
import type { ProblemError } from "../../core/base/mod.ts";
import { gateUnit, gateUnitName } from "../../core/install/gate_unit.ts";
import { openStore } from "../../core/store/mod.ts";
import { bootAs, copyHost } from "../support/simulation/copied_host.ts";
import { IncludedPluginsHost } from "../support/simulation/included_plugins_host.ts";
import { unitDirectory } from "../support/simulation/service_lifecycle.ts";
import type { SimulatedHost } from "../support/simulation/simulated_host.ts";
import { deployAndFollow } from "../support/simulation/simulated_service.ts";
import type { TestCluster } from "../support/simulation/test_cluster.ts";

const elsewhere = { name: "copy", address: "10.0.0.9" };

/** Runs a test on two hosts. `alpha` has a server with data, a client without data, and the boot gate. */
function test(name: string, work: (cluster: TestCluster) => Promise<void>): void {
  Deno.test(name, () =>
    IncludedPluginsHost.withCluster(async (cluster) => {
      const { disk } = (await cluster.add()).host.machine;
      const wants = `${unitDirectory}/multi-user.target.wants`;
      const gate = new TextEncoder().encode(gateUnit(`${wants}/khutulun.service`));
      disk.makeDirectory(wants, 0o755, true);
      disk.writeNew(`${wants}/khutulun.service`, new Uint8Array(), 0o644);
      disk.writeNew(`${unitDirectory}/${gateUnitName}`, gate, 0o644);
      await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), { content: "data" }));
      await cluster.add();
      await cluster.clock.advance(15_000);
      assert.deepEqual(programs(cluster.of("alpha").host), ["client", "web"]);
      disk.syncAll();
      await work(cluster);
    }));
}

function programs({ machine }: SimulatedHost): string[] {
  return machine.running().map(({ argv }) => argv[0]).filter((name) => name !== "/bin/sh").sort();
}

/** Starts an agent, and asserts that it refuses to run and has no effect on shared storage. */
async function assertRefused(host: SimulatedHost): Promise<void> {
  const { ports, faults } = host.ports();
  const started = agents.createAgent(ports, host.options, host.language);
  await assert.rejects(
    host.clock.run(started.then((agent) => agent.close())),
    (error: ProblemError) => error.problem.code === "AGENT_DUPLICATE_HOST",
  );
  assert.deepEqual(faults.effects.filter((each) => each.includes("/state")), []);
  assert.deepEqual(programs(host), []);
}

/** Returns the time that an agent needs to start. */
async function timeStart(cluster: TestCluster, name: string): Promise<number> {
  const beganMs = cluster.clock.monotonicMs();
  await cluster.startAgent(name);
  return cluster.clock.monotonicMs() - beganMs;
}

async function remarks(cluster: TestCluster): Promise<string> {
  return (await cluster.clock.run(cluster.agent("bravo").handlers.cluster())).remarks.join("\n");
}

async function duplicateEvents(cluster: TestCluster): Promise<unknown[]> {
  const events = await cluster.clock.run(cluster.agent("bravo").handlers.events({}));
  return events.filter(({ type }) => type === "host-duplicate").map(({ data }) => data);
}

/** Opens shared storage as another agent process of `alpha`. */
function openAs({ clock, hosts }: TestCluster, boot: string) {
  const { random, stateFiles: files, stateLocks: locks } = hosts[1].host.ports().ports;
  const writer = { host: "alpha", boot };
  return clock.run(openStore({ clock, random, files, locks, root: "/state", writer }));
}

for (const [kind, place] of Object.entries({ other: elsewhere, same: { name: "alpha" } })) {
  test(`a copy with the ${kind} name and address starts nothing, and is reported`, async (cluster) => {
    const { clock } = cluster;
    const copy = copyHost(cluster, "alpha", place);
    bootAs(copy, "copy-1");
    await assertRefused(copy);
    const stop = new AbortController();
    const identity = await clock.run(agents.openIdentity(copy.ports().ports, copy.options));
    const waiting = agents.waitInQuarantine(identity!, stop.signal);
    await clock.advance(120_000);
    assert.ok(!copy.machine.started.some(({ argv }) => argv[0] === "web"));
    assert.deepEqual(programs(copy), []);
    assert.deepEqual(programs(cluster.of("alpha").host), ["client", "web"]);
    assert.match(await remarks(cluster), /Machine "\w+" at .* has the identity of host "alpha"/);
    const findings = await clock.run(cluster.agent("alpha").handlers.doctor());
    assert.equal(findings.find(({ check }) => check === "identity")?.status, "warning");
    assert.equal((await duplicateEvents(cluster)).length, 1);
    stop.abort();
    await clock.run(waiting);
    await clock.advance(90_000);
    assert.equal(await remarks(cluster), "");
  });
}

test("a copy takes over from a dead original only after its marker is deleted", async (cluster) => {
  const copy = copyHost(cluster, "alpha", elsewhere);
  bootAs(copy, "copy-1");
  await assertRefused(copy);
  await cluster.powerOff("alpha");
  bootAs(copy, "copy-2");
  await cluster.clock.advance(120_000);
  assert.deepEqual(copy.machine.started.filter(({ argv }) => argv[0] !== "/bin/sh"), []);
  await assertRefused(copy);

  copy.machine.disk.remove("/own/duplicate.yaml");
  const life = await copy.start();
  await cluster.clock.advance(30_000);
  assert.ok(programs(copy).includes("web"));
  assert.deepEqual(Object.keys(copy.files()).filter((path) => path.includes("duplicate")), []);
  bootAs(cluster.of("alpha").host, "boot-2");
  await assertRefused(cluster.of("alpha").host);
  await life.stop();
});

test("an outdated copy with another name does not start while the original is down", async (cluster) => {
  const copy = copyHost(cluster, "alpha", elsewhere);
  await cluster.stopAgent("alpha");
  bootAs(cluster.of("alpha").host, "boot-2");
  await cluster.startAgent("alpha");
  await cluster.powerOff("alpha");
  bootAs(copy, "copy-1");
  await assertRefused(copy);
});

test("the original takes its identity back from a copy that started while its agent was stopped", async (cluster) => {
  await cluster.stopAgent("alpha");
  const copy = copyHost(cluster, "alpha", elsewhere);
  bootAs(copy, "copy-1");
  const life = await copy.start();
  await cluster.clock.advance(10_000);
  const before = cluster.of("alpha").host.machine.running();
  await cluster.startAgent("alpha");
  await cluster.clock.advance(60_000);
  assert.deepEqual(programs(copy), []);
  assert.deepEqual(cluster.of("alpha").host.machine.running(), before);
  assert.match(cluster.shared.text("/hosts/alpha/host.yaml")!, /\n {2}address: "10\.0\.0\.1"/);
  await cluster.clock.run(life.agent.close());
  await assertRefused(copy);
});

test("a restart, a reboot, and a boot after a recorded outage wait for no heartbeat", async (cluster) => {
  const { host } = cluster.of("alpha");
  await cluster.killAgent("alpha");
  assert.ok(await timeStart(cluster, "alpha") < 1_000);
  await cluster.clock.advance(5_000);
  await cluster.stopAgent("alpha");
  bootAs(host, "boot-2");
  assert.ok(await timeStart(cluster, "alpha") < 1_000);
  await cluster.clock.advance(15_000);
  await cluster.powerOff("alpha");
  await cluster.clock.advance(60_000);
  bootAs(host, "boot-3");
  assert.ok(await timeStart(cluster, "alpha") < 1_000);
});

test("late heartbeats of the previous boot are not mistaken for another machine", async (cluster) => {
  const store = await openAs(cluster, "boot-1.late");
  await cluster.powerOff("alpha");
  bootAs(cluster.of("alpha").host, "boot-2");
  for (const ms of [1_000, 3_000]) cluster.clock.schedule(ms, () => void store.beat("alpha", ms));
  await cluster.startAgent("alpha");
  await cluster.clock.advance(5_000);
  assert.ok(programs(cluster.of("alpha").host).includes("web"));
});

test("a disk that moves to a machine with another name and address continues as its host", async (cluster) => {
  await cluster.powerOff("alpha");
  const moved = copyHost(cluster, "alpha", elsewhere);
  moved.options = { ...moved.options, machine: "new" };
  bootAs(moved, "moved-1");
  const life = await moved.start();
  await cluster.clock.advance(30_000);
  assert.ok(programs(moved).includes("web"));
  assert.deepEqual(await duplicateEvents(cluster), []);
  await life.stop();
});

test("the original repairs and reports the document of a copy with an older agent", async (cluster) => {
  const { clock } = cluster;
  const store = await openAs(cluster, "old-1.0");
  const document = store.host("alpha");
  const own = (await clock.run(document.read()))!;
  const { address } = elsewhere;
  await clock.run(document.write({ ...own, address, api: `${address}:7947`, boot: "old-1" }));
  await clock.advance(35_000);
  const { duplicates: _, ...repaired } = (await clock.run(document.read()))!;
  assert.deepEqual(repaired, own);
  assert.deepEqual(await duplicateEvents(cluster), [{ host: "alpha", address }]);
  assert.match(await remarks(cluster), /10\.0\.0\.9 .* may run its instances a second time/);

  // The copy's heartbeats do not make the rebooted original look like a copy.
  await cluster.powerOff("alpha");
  for (let beat = 1; beat <= 10; beat++) {
    clock.schedule(beat * 2_000 - 1_000, () => void store.beat("alpha", beat));
  }
  bootAs(cluster.of("alpha").host, "boot-2");
  await cluster.startAgent("alpha");
  await clock.advance(20_000);
  assert.ok(programs(cluster.of("alpha").host).includes("web"));
});
