/** `cluster move-state` while services run, with a fault at each write of the move. */
import { deepEqual, equal, match, ok, rejects } from "node:assert/strict";
import { SimulatedCluster } from "../../core/sim/cluster/mod.ts";
import { partition } from "../../core/sim/gossip/mod.ts";
import { MemoryDisk } from "../../core/sim/mod.ts";
import { clusterParts, embedded, fullDeployRequest } from "../support/cluster/cluster_service.ts";
import { testSize } from "../support/test_size.ts";

async function running({ sharing = 3, nfs = undefined } = {}) {
  const cluster = await SimulatedCluster.formed({
    seed: 3,
    hosts: 3,
    parts: clusterParts,
    embedded,
    nfs,
  });
  const { clock, hosts, shared } = cluster;
  const target = new MemoryDisk(() => clock.nowMs());
  hosts.forEach((host, at) =>
    host.otherMounts.push({ at: "/new", disk: at < sharing ? target : new MemoryDisk() })
  );
  const handlers = (at) => hosts[at].agentProcess.agent.handlers;
  const deploy = (at, name) =>
    handlers(at).services.deploy(fullDeployRequest(name, { version: "v1", count: 1 }));
  const programs = () =>
    hosts.map(({ machine }) =>
      machine.running().filter(({ env }) => ["only", "other"].includes(env.SERVICE)).map((
        { pid },
      ) => pid)
    );
  await cluster.start();
  await clock.advance(3_000);
  for (const name of ["only", "other"]) await clock.run(deploy(0, name));
  await clock.advance(5_000);
  const before = programs();
  equal(before.flat().length, 2);
  const begin = (to = "/new", at = 0) => handlers(at).stateMove.begin(to);
  const acknowledged = [];
  const write = (at, name) =>
    deploy(at, name).then(
      ({ problems = [] }) =>
        problems.some(({ severity }) => severity === "error") || acknowledged.push(name),
      () => {},
    );

  /** Returns the directory that all hosts use, after checking that it alone is a state, with all acknowledged changes. */
  async function settled() {
    await clock.advance(25_000);
    const { state, waiting } = await clock.run(handlers(1).stateMove.get());
    deepEqual(waiting, []);
    const [current, other] = state === "/new" ? [target, shared] : [shared, target];
    equal(other.stat("/cluster.yaml"), undefined);
    const unused = other.texts();
    await clock.run(write(2, "last"));
    ok(acknowledged.includes("last"));
    for (const name of acknowledged) ok(current.stat(`/namespaces/default/service/${name}`), name);
    deepEqual(other.texts(), unused);
    equal(current.stat("/upkeep/restore"), undefined);
    deepEqual(programs(), before);
    deepEqual(cluster.findings(), []);
    return state;
  }
  return { acknowledged, begin, clock, cluster, handlers, hosts, settled, shared, target, write };
}

for (const nfs of [undefined, "4.2"]) {
  Deno.test(`a move from ${nfs ? "NFS" : "a disk"} keeps every acknowledged deploy, and restarts no program`, async () => {
    const { acknowledged, begin, clock, hosts, settled, write } = await running({ nfs });
    const lift = hosts[0].injectFault({ subject: /\.incoming/, fault: { delayMs: 20 } });
    await clock.run(begin());
    for (let round = 0; round < 100 && hosts[1].agentProcess?.agent; round++) {
      void write(1, `during-${round}`);
      await clock.advance(900);
    }
    lift();
    ok(acknowledged.length > 0);
    equal(await settled(), "/new");
  });
}

const operations = [
  "writeNew",
  "link",
  "rename",
  "remove",
  "makeDirectory",
  "removeDirectory",
  "syncDirectory",
];
/** All writes of the move, except those of the copy below its top directory. */
const subject = /^"?(\/new(\/[^/"]+){0,2}|\/state(\/\.move\/[^"]*|\/[^/"]+)?)("|$)/;

for (const fault of [{ stop: "after" }, { fail: "ENOSPC" }, { doneButFails: "EIO" }]) {
  Deno.test(`one copy accepts writes after ${JSON.stringify(fault)} at any step of the move`, async () => {
    const outcomes = new Set();
    for (let skip = 0; skip < 64; skip += testSize({ sample: 13, full: 1 })) {
      const { begin, clock, hosts, settled, target } = await running();
      const lift = hosts[0].agentProcess.faults.add({ operations, subject, skip, times: 1, fault });
      begin().catch(() => {});
      await clock.advance(3_000);
      lift();
      target.powerLoss();
      const state = await settled();
      outcomes.add(state);
      if (state === "/new") continue;
      await clock.run(begin());
      equal(await settled(), "/new");
      deepEqual(target.list("/").filter((name) => name.startsWith(".incoming")), []);
    }
    equal(outcomes.size, 2);
  });
}

/** Returns as soon as the restart of an agent has cancelled a move whose copy would take minutes. */
async function cancelledDuringCopy() {
  const world = await running();
  const { begin, clock, handlers, hosts } = world;
  const lift = hosts[0].injectFault({ subject: /\.incoming/, fault: { delayMs: 1_000 } });
  await clock.run(begin());
  hosts[2].crash();
  for (let round = 0; round < 100; round++) {
    await clock.advance(100);
    const { move, waiting } = await clock.run(handlers(0).stateMove.get());
    if (move.phase === "cancelled" && waiting.length === 0) return { ...world, lift };
  }
  throw new Error("the move was not cancelled");
}

Deno.test("a cancelled move stops copying, and removes its copy", async () => {
  const { clock, target } = await cancelledDuringCopy();
  await clock.advance(45_000);
  deepEqual(target.list("/"), []);
});

Deno.test("a cancelled move can be repeated at once", async () => {
  const { begin, clock, lift, settled, target } = await cancelledDuringCopy();
  await clock.run(begin());
  lift();
  equal(await settled(), "/new");
  deepEqual(target.list("/").filter((name) => name.startsWith(".incoming")), []);
});

function timeOutNextWrite(host) {
  host.agentProcess.faults.add({
    operations: ["writeNew"],
    subject: /^"?\/state\/namespaces/,
    times: 1,
    fault: { fail: "ETIMEDOUT" },
  });
}

for (const [at, role] of ["the coordinator", "another host"].entries()) {
  Deno.test(`a move waits for a write that has timed out on ${role}, while deploys continue`, async () => {
    const { acknowledged, begin, clock, handlers, hosts, settled, write } = await running();
    timeOutNextWrite(hosts[at]);
    await clock.run(write(at, "late"));
    await clock.advance(5_000);
    await clock.run(begin());
    await clock.advance(15_000);
    await clock.run(write(2, "meanwhile"));
    ok(acknowledged.includes("meanwhile"));
    equal((await clock.run(handlers(0).stateMove.get())).move.phase, "copying");
    await clock.advance(10_000);
    equal(await settled(), "/new");
  });

  Deno.test(`a write that times out on ${role} during the copy cancels the move, which names the host`, async () => {
    const { begin, clock, handlers, hosts, settled, write } = await running();
    const resume = hosts[0].agentProcess.faults.add({
      subject: /\.incoming.*namespaces/,
      fault: { hang: true },
    });
    await clock.run(begin());
    timeOutNextWrite(hosts[at]);
    await clock.run(write(at, "late"));
    resume();
    equal(await settled(), "/state");
    const { move } = await clock.run(handlers(0).stateMove.get());
    match(move.why, new RegExp(`^Host "${hosts[at].name}": A write to the state has timed out`));
  });
}

/** Stops the coordinator just before its commit, while all hosts hold back their writes. */
async function paused() {
  const world = await running();
  const resume = world.hosts[0].agentProcess.faults.add({
    subject: /\.incoming.*heartbeat/,
    fault: { hang: true },
  });
  await world.clock.run(world.begin());
  await world.clock.advance(3_000);
  void world.write(1, "held");
  await world.clock.advance(1_000);
  deepEqual(world.acknowledged, []);
  return { ...world, resume };
}

Deno.test("an agent that restarts during the pause cancels the move, and waiting writes continue", async () => {
  const { acknowledged, begin, clock, handlers, hosts, resume, settled, target } = await paused();
  await rejects(clock.run(begin("/new", 1)), ({ problem }) => /Another move/.test(problem.why));
  hosts[2].crash();
  await clock.advance(10_000);
  deepEqual(acknowledged, ["held"]);
  resume();
  equal(await settled(), "/state");
  match((await clock.run(handlers(0).stateMove.get())).move.why, /has restarted/);
  deepEqual(target.list("/"), []);
});

Deno.test("the pause ends if the coordinator dies or hangs", async () => {
  for (const isDead of [true, false]) {
    const { acknowledged, clock, hosts } = await paused();
    if (isDead) hosts[0].powerOff();
    await clock.advance(isDead ? 30_000 : 310_000);
    deepEqual(acknowledged, ["held"]);
  }
});

Deno.test("a host that is cut off during the pause follows the move", async () => {
  const { clock, cluster, hosts, resume, settled } = await paused();
  const heal = cluster.network.cut(partition([hosts[2].name]));
  resume();
  await clock.advance(20_000);
  equal(hosts[2].agentProcess.agent.state, "/new");
  heal();
  equal(await settled(), "/new");
});

Deno.test("a move is refused if the directory or a host is unsuitable", async () => {
  const { begin, clock, hosts, settled, shared, target } = await running({ sharing: 2 });
  const refused = (to, why) =>
    rejects(clock.run(begin(to)), ({ problem }) => (match(problem.why, why), true));
  await refused("/nwe", /no such directory/);
  await refused("/state/hosts", /inside the present state/);
  await refused("/own", /It holds "/);
  await refused("/new", new RegExp(`"${hosts[2].name}": The directory is not shared`));
  deepEqual(target.list("/"), []);
  equal(await settled(), "/state");
  hosts[1].powerOff();
  await clock.advance(30_000);
  await refused("/new", /It is down/);
  const path = `/hosts/${hosts[1].name}/host.yaml`;
  const older = shared.texts()[path].replace("state-move", "another");
  await clock.run(
    hosts[0].open().ports.files.replace(`/state${path}`, older, { temporary: "/state/.edit" }),
  );
  await refused("/new", /cannot follow a move/);
});
