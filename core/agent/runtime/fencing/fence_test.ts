import assert from "node:assert/strict";
import { silent } from "../../../../tests/support/fake_agent.ts";
import { TestCluster } from "../../../../tests/support/simulation/test_cluster.ts";
import { SimulatedHost } from "../../../../tests/support/simulation/simulated_host.ts";
import {
  deployAndFollow,
  deployHello,
} from "../../../../tests/support/simulation/simulated_service.ts";
import type { Step } from "../../../plan/mod.ts";
import type { Processes } from "../../../ports/mod.ts";
import {
  type Attempt,
  guardName,
  MemoryDisk,
  MemoryFiles,
  VirtualClock,
} from "../../../sim/mod.ts";
import type { AgentOptions } from "../context/agent_ports.ts";
import { Fence } from "./fence.ts";

const exclusive = { properties: { exclusive: true } };
const only = { isAlone: true, ...exclusive };

/**
 * Advances time until the web server runs on another host, and returns the elapsed time. Asserts that it never runs on
 * two hosts.
 */
async function whenTakenOver(cluster: TestCluster, from: string): Promise<number> {
  const beginMs = cluster.clock.monotonicMs();
  for (let second = 0; second < 300; second++) {
    await cluster.clock.advance(1_000);
    const on = cluster.running("web");
    assert.ok(on.length <= 1, `it runs on ${on.join(" and ")}`);
    if (on.length === 1 && on[0] !== from) return cluster.clock.monotonicMs() - beginMs;
  }
  assert.fail("nobody takes it over");
}

/** Starts counting calls to the process plugin. */
function countPlans(cluster: TestCluster): () => number {
  let count = 0;
  for (const { life } of cluster.hosts) {
    if (life === undefined) continue;
    const attempt = life.faults.attempt.bind(life.faults);
    life.faults.attempt = <T>(each: Attempt<T>) => {
      if (each.operation === "plugin" && each.subject === "process") count++;
      return attempt(each);
    };
  }
  return () => count;
}

Deno.test("a dead host's exclusive instance fails over only after the fencing deadline", async () => {
  const cluster = await TestCluster.started(3);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), only));
  const [first] = cluster.running("web");
  await cluster.powerOff(first);
  const plans = countPlans(cluster);
  const tookMs = await whenTakenOver(cluster, first);
  assert.ok(tookMs >= 80_000 && tookMs < 100_000, `after ${tookMs} ms`);
  assert.ok(plans() < 60, `${plans()} questions to its plugin while it waits`);
  await cluster.boot(first);
  await cluster.clock.advance(60_000);
  assert.equal(cluster.running("web").length, 1);
  assert.notEqual(cluster.running("web")[0], first);
  await cluster.close();
});

Deno.test("the guard of a killed agent stops exclusive instances before failover", async () => {
  const cluster = await TestCluster.started(3);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), only));
  const [first] = cluster.running("web");
  await cluster.clock.advance(120_000);
  await cluster.killAgent(first);
  assert.deepEqual(cluster.running("web"), [first]);
  await whenTakenOver(cluster, first);
  await cluster.boot(first);
  await cluster.clock.advance(60_000);
  assert.equal(cluster.running("web").length, 1);
  await cluster.close();
});

Deno.test("a host without shared storage and network stops exclusive instances before failover", async () => {
  const cluster = await TestCluster.started(3);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), only));
  const [first] = cluster.running("web");
  const away = cluster.of(first);
  away.isStoreAway = true;
  cluster.cut(away.address);
  await whenTakenOver(cluster, first);
  away.isStoreAway = false;
  cluster.mend(away.address);
  for (let second = 0; second < 60; second++) {
    await cluster.clock.advance(1_000);
    assert.ok(cluster.running("web").length <= 1);
  }
  await cluster.close();
});

Deno.test("a cluster-wide storage outage stops only exclusive instances, which restart afterwards", async () => {
  const cluster = await TestCluster.started(2);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), exclusive));
  const [first] = cluster.running("web");
  for (const each of cluster.hosts) each.isStoreAway = true;
  await cluster.clock.advance(25_000);
  assert.deepEqual(cluster.running("web"), [first]);
  await cluster.clock.advance(50_000);
  assert.deepEqual(cluster.running("web"), []);
  assert.equal(cluster.running("client").length, 1);
  for (const each of cluster.hosts) each.isStoreAway = false;
  await cluster.clock.advance(30_000);
  assert.deepEqual(cluster.running("web"), [first]);
  await cluster.close();
});

Deno.test("an exclusive instance restarts as soon as full shared storage accepts heartbeats again", async () => {
  const host = await SimulatedHost.seeded();
  const fault = { fail: "ENOSPC" } as const;
  const life = await host.start({
    rules: [{ operations: ["append"], subject: /heartbeat/, skip: 20, times: 70, fault }],
  });
  await deployHello(host, life, only);
  const heartbeat = () =>
    Object.entries(host.files()).find(([path]) => path.endsWith("/heartbeat"))?.[1];
  // Count the seconds in which heartbeats succeed but the instance is still stopped.
  let [last, stillS, wasStopped, waitedS] = [heartbeat(), 0, false, 0];
  for (let second = 0; second < 400; second++) {
    await host.clock.advance(1_000);
    const now = heartbeat();
    stillS = now === last ? stillS + 1 : 0;
    last = now;
    const isRunning = host.machine.running().length > 0;
    wasStopped ||= !isRunning;
    if (wasStopped && isRunning) break;
    if (wasStopped && stillS < 5) waitedS++;
  }
  assert.ok(wasStopped && waitedS <= 3, `it waits for ${waitedS} s`);
  await life.stop();
});

for (const leftover of ["nothing", "directories of its own"]) {
  Deno.test(`a host whose state is unmounted, with ${leftover} below, is isolated and writes nothing there`, async () => {
    const cluster = await TestCluster.started(2);
    await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), exclusive));
    const [first] = cluster.running("web");
    const entry = cluster.of(first);
    const { disk } = entry.host.machine;
    if (leftover !== "nothing") disk.makeDirectory(`/state/hosts/${first}`, 0o755, true);
    entry.isUnmounted = true;
    await cluster.clock.advance(5_000);
    const { isolated } = await cluster.clock.run(cluster.agent(first).handlers.status());
    assert.equal(isolated?.code, "AGENT_ISOLATED");
    assert.match(isolated?.why ?? "", /cluster\.yaml" is missing/);
    assert.deepEqual(cluster.running("web"), [first]);
    await cluster.clock.advance(55_000);
    assert.deepEqual(cluster.running("web"), []);
    assert.equal(cluster.running("client").length, 1);
    assert.deepEqual(disk.texts("/state"), {});
    entry.isUnmounted = false;
    await cluster.clock.advance(30_000);
    assert.deepEqual(cluster.running("web"), [first]);
    await cluster.close();
  });
}

Deno.test("a redeployed exclusive instance stays on its host, and can be deleted normally", async () => {
  const cluster = await TestCluster.started(2);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), only));
  const [first] = cluster.running("web");
  const { end } = await cluster.clock.run(
    deployAndFollow(cluster.agent("bravo"), { ...only, greeting: "again" }),
  );
  assert.equal(end?.kind, "settled");
  assert.deepEqual(cluster.running("web"), [first]);
  await cluster.clock.run(
    cluster.agent("bravo").handlers.services.delete({ namespace: "default", service: "hello" }, {}),
  );
  await cluster.clock.advance(10_000);
  assert.deepEqual(cluster.running("web"), []);
  await cluster.close();
});

Deno.test("after an agent restart, the fence waits a full deadline before it stops instances", async () => {
  const clock = new VirtualClock();
  const files = new MemoryFiles(new MemoryDisk());
  const commands: string[] = [];
  const processes = {
    run: ({ argv }: { readonly argv: readonly string[] }) => {
      commands.push(argv.join(" "));
      return Promise.resolve({ exit: 0, stdout: "", stderr: "", truncated: false });
    },
  } as unknown as Processes;
  await files.makeDirectory("/run/khutulun/fence", { parents: true });
  await files.writeNew("/run/khutulun/fence/list", "shop db-0 \n");
  const fence = new Fence(
    { clock, files, processes, logger: silent },
    { systemd: "system", paths: { runtime: "/run/khutulun" } as AgentOptions["paths"] },
  );
  const ended = new AbortController();
  const running = fence.run(ended.signal);
  await clock.advance(40_000);
  assert.ok(!fence.isOpen, "nothing may be started before the first heartbeat");
  assert.deepEqual(commands, []);
  await clock.advance(10_000);
  assert.deepEqual(commands, ["systemctl stop khutulun-fence.service"]);
  ended.abort();
  await running;
});

Deno.test("the fence loads the previous agent process's list, including paths with spaces", async () => {
  const clock = new VirtualClock();
  const files = new MemoryFiles(new MemoryDisk());
  const ended: number[] = [];
  const processes = {
    end: ({ pid }: { readonly pid: number }) => Promise.resolve(void ended.push(pid)),
  } as unknown as Processes;
  const path = "/my hosts/one/web-0.pid";
  await files.makeDirectory("/my hosts/one/fence", { parents: true });
  await files.writeNew(path, "812 4711 note\n");
  await files.writeNew("/my hosts/one/fence/list", `shop web-0 ${path}\n`);
  const fence = new Fence(
    { clock, files, processes, logger: silent },
    { systemd: "none", paths: { runtime: "/my hosts/one" } as AgentOptions["paths"] },
  );
  const over = new AbortController();
  const running = fence.run(over.signal);
  await clock.advance(50_000);
  assert.deepEqual(ended, [812]);
  over.abort();
  await running;
});

Deno.test("admit() accepts several instances concurrently", async () => {
  const clock = new VirtualClock();
  const files = new MemoryFiles(new MemoryDisk());
  const processes = {
    run: () => Promise.resolve({ exit: 0, stdout: "", stderr: "", truncated: false }),
  } as unknown as Processes;
  const fence = new Fence(
    { clock, files, processes, logger: silent },
    { systemd: "system", paths: { runtime: "/run/khutulun" } as AgentOptions["paths"] },
  );
  await fence.acknowledged(clock.monotonicMs());
  const ref = { namespace: "default", service: "shop" };
  const start = (item: string) => ({ item, why: `start ${item}`, do: {} }) as unknown as Step;
  const items = ["db-0", "db-1", "db-2"];
  await Promise.all(items.map((item) => fence.admit(ref, start(item), "it is exclusive")));
  const list = await files.readText("/run/khutulun/fence/list");
  assert.deepEqual(list.trim().split("\n").map((line) => line.split(" ")[1]).sort(), items);
});

function guardsOn(cluster: TestCluster, host: string) {
  return cluster.of(host).host.machine.running().filter(({ argv }) => argv.includes(guardName));
}

Deno.test("a killed guard is restarted, so that it covers a later agent crash", async () => {
  const cluster = await TestCluster.started(3);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), only));
  const [first] = cluster.running("web");
  const [guard] = guardsOn(cluster, first);
  cluster.of(first).host.machine.exit(guard);
  await cluster.clock.advance(35_000);
  assert.equal(guardsOn(cluster, first).length, 1);
  await cluster.killAgent(first);
  await whenTakenOver(cluster, first);
  await cluster.close();
});

Deno.test("an agent that stops right after its guard was killed starts a new guard", async () => {
  const cluster = await TestCluster.started(3);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), only));
  const [first] = cluster.running("web");
  await cluster.clock.advance(10_000);
  cluster.of(first).host.machine.exit(guardsOn(cluster, first)[0]);
  await cluster.stopAgent(first, { isRestart: true });
  assert.equal(guardsOn(cluster, first).length, 1);
  await whenTakenOver(cluster, first);
  await cluster.close();
});

Deno.test("a guard that has fired and is about to exit is replaced before the next instance starts", async () => {
  const cluster = await TestCluster.started(1);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), only));
  const [spent] = guardsOn(cluster, "alpha");
  await cluster.killAgent("alpha");
  for (let look = 0; look < 700 && cluster.running("web").length > 0; look++) {
    await cluster.clock.advance(100);
  }
  await cluster.startAgent("alpha");
  for (let look = 0; look < 80 && cluster.running("web").length === 0; look++) {
    await cluster.clock.advance(100);
  }
  assert.deepEqual(cluster.running("web"), ["alpha"]);
  await cluster.killAgent("alpha");
  assert.deepEqual(guardsOn(cluster, "alpha").map(({ pid }) => pid === spent.pid), [false]);
  await cluster.clock.advance(75_000);
  assert.deepEqual(cluster.running("web"), []);
  await cluster.close();
});
