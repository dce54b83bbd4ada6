import assert from "node:assert/strict";
import {
  deployAndFollow,
  helloRef,
  helloRequest,
} from "../support/simulation/simulated_service.ts";
import { TestCluster } from "../support/simulation/test_cluster.ts";

const three = [{
  name: "copies",
  types: ["org.khutulun:1.0::Redundancy"],
  properties: { min: 3, max: 3 },
  targets: ["web"],
}];

/** Returns the host and state of each instance, as reported by one host. */
async function instancesSeenBy(cluster: TestCluster, by: string): Promise<string[]> {
  const views = await cluster.clock.run(cluster.agent(by).handlers.services.instances({}));
  return views.filter(({ id }) => /^(web|client)/.test(id))
    .map(({ id, host, want, phase }) => `${id} ${host} ${want} ${phase}`);
}

Deno.test("a service deployed through one host runs on all hosts, and every host reports the same status", async () => {
  const cluster = await TestCluster.started(3);
  const { end } = await cluster.clock.run(
    deployAndFollow(cluster.agent("bravo"), { policies: three }),
  );
  assert.equal(end?.kind, "settled", JSON.stringify(end));
  assert.deepEqual(cluster.running("web").sort(), ["alpha", "bravo", "charlie"]);
  assert.equal(cluster.running("client").length, 1);
  const all = await instancesSeenBy(cluster, "alpha");
  assert.equal(all.length, 4);
  assert.ok(all.every((each) => each.endsWith("running ready")), all.join());
  assert.deepEqual(await instancesSeenBy(cluster, "charlie"), all);
  await cluster.close();
});

Deno.test("a gossip notification makes other hosts apply a new generation immediately", async () => {
  const cluster = await TestCluster.started(3);
  const answer = await cluster.clock.run(
    cluster.agent("alpha").handlers.services.deploy(
      helloRequest({ policies: three, isAlone: true }),
    ),
  );
  assert.deepEqual(answer.problems, []);
  await cluster.clock.advance(3_000);
  assert.deepEqual(cluster.running("web").sort(), ["alpha", "bravo", "charlie"]);
  await cluster.close();
});

Deno.test("plan() returns the same steps on every host, and reports hosts that are unreachable", async () => {
  const cluster = await TestCluster.started(3);
  const plan = (name: string) =>
    cluster.clock.run(
      cluster.agent(name).handlers.services.plan(helloRequest({ policies: three })),
    );
  const plans = [await plan("alpha"), await plan("bravo"), await plan("charlie")];
  assert.deepEqual(plans[0].problems, []);
  assert.equal(plans[0].hosts.length, 3);
  for (const each of plans) assert.deepEqual(each.hosts, plans[0].hosts);
  assert.deepEqual(new Set(plans.map(({ saved }) => saved.digest)).size, 1);
  cluster.cut("10.0.0.3");
  const cut = await plan("alpha");
  assert.deepEqual(cut.problems.map(({ code, where }) => `${code} ${where?.host}`), [
    "AGENT_HOST_UNKNOWN charlie", // its programs
    "AGENT_HOST_UNKNOWN charlie", // its steps
  ]);
  await cluster.close();
});

Deno.test("delete() on any host removes the service from all hosts", async () => {
  const cluster = await TestCluster.started(3);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), { policies: three }));
  await cluster.clock.run(cluster.agent("charlie").handlers.services.delete(helloRef, {}));
  await cluster.clock.advance(10_000);
  assert.deepEqual(cluster.running("web"), []);
  for (const name of ["alpha", "bravo", "charlie"]) {
    assert.deepEqual(await cluster.clock.run(cluster.agent(name).handlers.services.list()), []);
    const { claims } = (await cluster.clock.run(cluster.agent("alpha").handlers.hosts.list()))
      .find(({ id }) => id === name)!;
    assert.deepEqual(claims, [], name);
  }
  await cluster.close();
});

Deno.test("if a host dies, its instances fail over and why() explains it; the host stops its old instances when it returns", async () => {
  const cluster = await TestCluster.started(3);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), {}));
  const [dead] = cluster.running("web");
  const [first, second] = ["alpha", "bravo", "charlie"].filter((each) => each !== dead);
  await cluster.powerOff(dead);
  const diedMs = cluster.clock.monotonicMs();
  for (let second = 0; second < 60 && cluster.running("web").length === 0; second++) {
    await cluster.clock.advance(1_000);
  }
  const [now] = cluster.running("web");
  assert.ok([first, second].includes(now), `it runs on ${now}`);
  assert.ok(cluster.clock.monotonicMs() - diedMs < 30_000, "within half a minute");
  await cluster.clock.advance(20_000);
  assert.equal(cluster.running("web").length, 1);
  assert.equal(cluster.running("client").length, 1);
  const { placed } = await cluster.clock.run(cluster.agent(first).handlers.hosts.get(dead));
  const web = placed.find(({ id }) => id === "web-0")!;
  assert.deepEqual([web.host, web.state], [dead, "moved"]);
  const after = await instancesSeenBy(cluster, first);
  assert.ok(after.includes(`web-0 ${now} running ready`), after.join());
  const story = await cluster.clock.run(
    cluster.agent(first).handlers.why("hello/web-0", "default"),
  );
  const messages = story.events.map(({ message }) => message).join("\n");
  assert.match(
    messages,
    new RegExp(`web-0 moves from host "${dead}" to "${now}": host "${dead}" is down`),
  );
  const [service] = await cluster.clock.run(cluster.agent(second).handlers.services.list());
  assert.equal(service.phase, "ready");
  const why = (name: string) =>
    cluster.clock.run(cluster.agent(name).handlers.why("hello", "default"));
  const left = await why(second);
  assert.match(left.lines[0], /is ready, but does not use all of its data/);
  assert.ok(
    left.lines.includes(
      `web-0 was on host "${dead}", which is down; the host will stop that old instance when it returns`,
    ),
    left.lines.join("\n"),
  );
  assert.ok(
    left.lines.includes(
      `Data of site-0 is on host "${dead}", which is down; the data will be set aside when the host returns`,
    ),
    left.lines.join("\n"),
  );
  assert.match(
    left.fix ?? "",
    new RegExp(`start host "${dead}", then: khutulun data restore hello site-0`),
  );
  const tookOver = left.events.find(({ type }) => type === "failed-over")!;
  assert.match(
    tookOver.message,
    new RegExp(
      `Host "(${first}|${second})" started a failover of "hello", because host "${dead}" is down`,
    ),
  );

  await cluster.boot(dead);
  await cluster.clock.advance(60_000);
  const returned = await why(first);
  assert.equal(returned.lines.length, 1);
  assert.ok(
    returned.events.some(({ message }) => message === `Removed web-0 from host "${dead}"`),
  );
  assert.deepEqual(cluster.running("web"), [now]);
  assert.deepEqual(await instancesSeenBy(cluster, dead), await instancesSeenBy(cluster, first));
  const claims = (await cluster.clock.run(cluster.agent(first).handlers.hosts.list()))
    .map(({ id, claims }) => `${id} ${claims.length}`);
  assert.ok(claims.includes(`${dead} 0`), claims.join());
  await cluster.close();
});

Deno.test("an agent that was down for a long time stops the instances that failed over meanwhile", async () => {
  const cluster = await TestCluster.started(3);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), { isAlone: true }));
  const [before] = cluster.running("web");
  await cluster.stopAgent(before);
  await cluster.clock.advance(60_000);
  assert.equal(
    cluster.running("web").length,
    2,
    "the old instance keeps running while its agent is down",
  );
  await cluster.boot(before);
  await cluster.clock.advance(20_000);
  assert.equal(cluster.running("web").length, 1);
  assert.notEqual(cluster.running("web")[0], before);
  await cluster.close();
});

Deno.test("a returning host stops the instances that failed over before it starts any instance", async () => {
  const cluster = await TestCluster.started(
    3,
    {},
    (argv) => argv[0] === "web" ? { endsAfterTermMs: 8_000 } : {},
  );
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), {}));
  const [home] = cluster.running("web");
  const pinned = {
    name: "home",
    types: ["org.khutulun:1.0::Placement"],
    properties: { hosts: [home] },
    targets: ["client"],
  };
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), { policies: [pinned] }));
  await cluster.clock.advance(20_000);
  assert.deepEqual(cluster.running("client"), [home]);
  const { machine } = cluster.of(home).host;
  const running = (program: string) =>
    machine.running().filter(({ argv }) => argv[0] === program).length;
  await cluster.killAgent(home);
  await cluster.clock.advance(60_000);
  assert.equal(
    cluster.running("web").length,
    2,
    "the old instance keeps running while its agent is down",
  );
  for (const each of machine.running()) if (each.argv[0] === "client") machine.exit(each, 1);
  await cluster.boot(home);
  for (let tick = 0; tick < 600; tick++) {
    await cluster.clock.advance(100);
    assert.ok(running("web") === 0 || running("client") === 0, `after ${tick * 100} ms`);
  }
  assert.deepEqual([running("web"), running("client")], [0, 1]);
  await cluster.close();
});

Deno.test("a network partition causes no failover while shared storage is reachable", async () => {
  const cluster = await TestCluster.started(3);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), { policies: three }));
  const before = await instancesSeenBy(cluster, "alpha");
  for (const { address } of cluster.hosts) cluster.cut(address);
  await cluster.clock.advance(600_000);
  assert.deepEqual(await instancesSeenBy(cluster, "alpha"), before);
  assert.deepEqual(await instancesSeenBy(cluster, "charlie"), before);
  for (const { address } of cluster.hosts) cluster.mend(address);
  await cluster.clock.advance(60_000);
  assert.deepEqual(await instancesSeenBy(cluster, "bravo"), before);
  await cluster.close();
});

Deno.test("an outage of shared storage on all hosts stops and moves no instances, and the agents recover afterwards", async () => {
  const cluster = await TestCluster.started(3);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), { policies: three }));
  const before = await instancesSeenBy(cluster, "alpha");
  const started = cluster.hosts.map(({ host }) => host.machine.started.length);
  for (const each of cluster.hosts) each.isStoreAway = true;
  await cluster.clock.advance(120_000);
  for (const each of cluster.hosts) each.isStoreAway = false;
  await cluster.clock.advance(60_000);
  assert.deepEqual(await instancesSeenBy(cluster, "alpha"), before);
  assert.deepEqual(cluster.hosts.map(({ host }) => host.machine.started.length), started);
  await cluster.close();
});

Deno.test("the last surviving host runs all replicas and accepts deploys", async () => {
  const cluster = await TestCluster.started(3);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), { policies: three }));
  await cluster.powerOff("alpha");
  await cluster.powerOff("bravo");
  await cluster.clock.advance(90_000);
  assert.deepEqual(cluster.running("web"), ["charlie", "charlie", "charlie"]);
  const { end } = await cluster.clock.run(
    deployAndFollow(cluster.agent("charlie"), { policies: three, greeting: "again" }),
  );
  assert.equal(end?.kind, "settled");
  await cluster.close();
});
