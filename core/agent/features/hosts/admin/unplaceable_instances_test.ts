import assert from "node:assert/strict";
import { TestCluster } from "../../../../../tests/support/simulation/test_cluster.ts";
import {
  follow,
  helloRef,
  helloRequest,
} from "../../../../../tests/support/simulation/simulated_service.ts";
import { type JsonObject, type Problem, ProblemError } from "../../../../base/mod.ts";
import type { DeployAnswer } from "../../../engine/deploy/requests.ts";

function policy(type: string, properties: JsonObject): JsonObject {
  return {
    name: type.toLowerCase(),
    types: [`org.khutulun:1.0::${type}`],
    properties,
    targets: ["web"],
  };
}

/** Requests web servers on labelled hosts, at most one per host. The client may run anywhere. */
function request(count: number, parts: Parameters<typeof helloRequest>[0] = {}) {
  return helloRequest({
    policies: [
      policy("Redundancy", { min: count }),
      policy("Scattering", { mode: "strict" }),
      policy("Placement", { labels: { web: ["*"] } }),
    ],
    ...parts,
  });
}

/** Starts two hosts with a web server each, and a cordoned third host. `busy` also runs the client. */
async function shop(parts: Parameters<typeof helloRequest>[0] = {}) {
  const cluster = await TestCluster.started(3);
  const { handlers } = cluster.agent("charlie");
  for (const name of ["alpha", "bravo"]) {
    await cluster.clock.run(handlers.hosts.change(name, { labels: { web: "yes" } }));
  }
  await cluster.clock.run(handlers.hosts.change("charlie", { cordoned: true }));
  const { changed, end } = await done(cluster, () => handlers.services.deploy(request(2, parts)));
  assert.deepEqual([changed, end?.kind], [true, "settled"]);
  assert.deepEqual(cluster.running("web").sort(), ["alpha", "bravo"]);
  const places = await placesOf(cluster);
  const busy = places["client-0"];
  const stuck = places["web-0"] === busy ? "web-0" : "web-1";
  return { cluster, handlers, busy, other: busy === "alpha" ? "bravo" : "alpha", stuck };
}

/** Changes the service and waits until the change has finished. */
async function done(cluster: TestCluster, change: () => Promise<DeployAnswer>) {
  return await cluster.clock.run((async () => {
    const answer = await change();
    return { ...answer, end: await follow(cluster.agent("charlie").handlers, answer.generation) };
  })());
}

async function until(cluster: TestCluster, isSo: () => boolean | Promise<boolean>) {
  for (let step = 0; !await isSo(); step++) {
    assert(step < 600, "it becomes so within ten minutes");
    await cluster.clock.advance(1_000);
  }
}

function codes({ problems }: Pick<DeployAnswer, "problems">): string[] {
  return problems.filter(({ code }) => code !== "AGENT_HOST_UNKNOWN")
    .map(({ code, severity, where }) => `${code} ${severity} ${where?.subject} ${where?.host}`);
}

async function problemOf(cluster: TestCluster, refused: Promise<unknown>): Promise<Problem> {
  const error = await cluster.clock.run(refused.then(() => undefined, (error) => error));
  assert.ok(error instanceof ProblemError);
  return error.problem;
}

async function placesOf(cluster: TestCluster): Promise<Record<string, string>> {
  const instances = await cluster.clock.run(
    cluster.agent("charlie").handlers.services.instances({}),
  );
  return Object.fromEntries(
    instances.filter(({ want }) => want !== "absent").map(({ id, host }) => [id, host]),
  );
}

/** Powers a host off, and waits for the failover attempt. */
async function lose(cluster: TestCluster, name: string): Promise<void> {
  await cluster.powerOff(name);
  const { handlers } = cluster.agent("charlie");
  await until(cluster, async () => {
    const hosts = await cluster.clock.run(handlers.hosts.list());
    return hosts.find(({ id }) => id === name)?.liveness === "dead";
  });
  await cluster.clock.advance(30_000);
}

Deno.test("a drain moves the placeable instances, explains the rest, and moves them once a host fits", async () => {
  const { cluster, handlers, busy, other, stuck } = await shop();
  const processes = cluster.of(busy).host.machine.running().filter(({ argv }) => argv[0] === "web");
  const { services } = await cluster.clock.run(handlers.hosts.change(busy, { drained: true }));
  assert.deepEqual(services.map(({ changed }) => changed), [true]);
  assert.deepEqual(codes(services[0]), [`PLAN_STAYS error ${stuck} ${busy}`]);
  assert.match(services[0].problems[0].why!, /"charlie": it is cordoned/);
  assert.match(services[0].problems[0].why!, new RegExp(`"${busy}": it is being drained`));
  await until(cluster, () => cluster.running("client").join() === other);
  assert.deepEqual((await placesOf(cluster))[stuck], busy);
  assert.ok(processes.every((each) => cluster.of(busy).host.machine.isRunning(each)));
  const told = await cluster.clock.run(handlers.why(`hello/${stuck}`, "default"));
  assert.ok(
    told.lines.some((line) => /^Cannot move .* away from host/.test(line)),
    told.lines.join(),
  );
  assert.match(
    (await problemOf(cluster, handlers.hosts.remove(busy))).why!,
    /some cannot be placed on another host/,
  );

  await cluster.clock.run(
    handlers.hosts.change("charlie", { cordoned: false, labels: { web: "yes" } }),
  );
  await until(cluster, async () => {
    const { placed } = await cluster.clock.run(handlers.hosts.get(busy));
    return placed.length === 0;
  });
  assert.deepEqual(cluster.running("web").sort(), [other, "charlie"].sort());
  await cluster.close();
});

Deno.test("an uncordon starts the replicas that a drain has stopped for lack of room", async () => {
  const { cluster, handlers, other } = await shop({
    policies: [
      policy("Redundancy", { min: 1, max: 2 }),
      policy("Scattering", { mode: "strict" }),
    ],
  });
  await cluster.clock.run(handlers.hosts.change(other, { drained: true }));
  await until(cluster, () => cluster.running("web").length === 1);
  const { plans } = await cluster.clock.run(
    handlers.hosts.change(other, { cordoned: false, dryRun: true }),
  );
  assert.equal(plans!.length, 1);
  await cluster.clock.run(handlers.hosts.change(other, { cordoned: false }));
  await until(cluster, () => cluster.running("web").length === 2);
  await cluster.close();
});

Deno.test("an instance stranded on a dead host does not block restart, update, scaling or rollback", async () => {
  const { cluster, handlers, busy, other, stuck } = await shop();
  await lose(cluster, busy);
  assert.deepEqual(cluster.running("client"), [other], "what can move has moved");
  const [old] = cluster.of(other).host.machine.running().filter(({ argv }) => argv[0] === "web");

  const restarted = await done(cluster, () => handlers.services.restart(helloRef, []));
  assert.deepEqual(codes(restarted), [`PLAN_STAYS warning ${stuck} ${busy}`]);
  assert.deepEqual([restarted.changed, restarted.end?.kind], [true, "settled"]);
  assert.match(restarted.end!.message, new RegExp(`wait for a host .*${stuck}`));
  assert.ok(!cluster.of(other).host.machine.isRunning(old));

  const { template } = request(2, { greeting: "hi" });
  const updated = await done(
    cluster,
    () => handlers.services.deploy({ ref: helloRef, template, update: {} }),
  );
  assert.deepEqual([updated.changed, updated.end?.kind], [true, "settled"]);
  const greeting = () =>
    cluster.of(other).host.machine.running().find(({ argv }) => argv[0] === "web")?.env.GREETING;
  assert.equal(greeting(), "hi");

  const back = await done(cluster, () => handlers.services.rollback(helloRef, {}));
  assert.deepEqual([back.changed, back.end?.kind], [true, "settled"]);
  assert.equal(greeting(), "hello");

  const scaled = await done(
    cluster,
    () => handlers.services.deploy({ ref: helloRef, scale: { client: 2 } }),
  );
  assert.deepEqual([scaled.changed, scaled.end?.kind], [true, "settled"]);
  assert.equal(cluster.running("client").length, 2);
  // A newly requested replica must still fit.
  const refused = await cluster.clock.run(handlers.services.deploy(request(3)));
  assert.equal(refused.changed, false);
  assert.deepEqual(
    refused.problems.filter(({ severity }) => severity === "error").map(({ code }) => code),
    ["PLAN_REFUSED"],
  );
  await cluster.boot(busy);
  await until(
    cluster,
    async () => (await cluster.clock.run(handlers.services.list()))[0].phase === "ready",
  );
  assert.deepEqual(cluster.running("web").sort(), ["alpha", "bravo"]);
  const again = await cluster.clock.run(handlers.services.deploy({ ref: helloRef }));
  assert.deepEqual([again.changed, again.problems], [false, []], "that it is back is no change");
  await cluster.close();
});

Deno.test("host lost moves the placeable instances and keeps the claims of the rest, and the host can still be removed", async () => {
  const { cluster, handlers, busy, other, stuck } = await shop();
  await lose(cluster, busy);
  const lost = await cluster.clock.run(handlers.hosts.lose(busy));
  assert.deepEqual(codes(lost.services[0]), [`PLAN_STAYS error ${stuck} ${busy}`]);
  const { claims } = await cluster.clock.run(handlers.hosts.get(busy));
  assert.deepEqual(claims.length, 1, "a port, should it ever come back");

  const refused = await problemOf(cluster, handlers.hosts.remove(busy));
  assert.equal(refused.code, "AGENT_HOST_USED");
  assert.doesNotMatch(refused.fix!, /drain|lost/, "these were tried");
  assert.match(refused.fix!, /Add a host that can run them, .* khutulun service delete hello$/);

  await cluster.clock.run(
    handlers.hosts.change("charlie", { cordoned: false, labels: { web: "yes" } }),
  );
  await until(cluster, () => cluster.running("web").length === 2);
  assert.deepEqual(cluster.running("web").sort(), [other, "charlie"].sort());
  await cluster.clock.run(handlers.hosts.remove(busy));
  assert.equal((await cluster.clock.run(handlers.hosts.list())).length, 2);
  await cluster.close();
});

Deno.test("a lost host can be removed after its unplaceable service is deleted", async () => {
  const { cluster, handlers, busy } = await shop();
  await lose(cluster, busy);
  await cluster.clock.run(handlers.hosts.lose(busy));
  const deleted = await done(cluster, () => handlers.services.delete(helloRef, {}));
  assert.equal(deleted.end?.kind, "settled");
  await cluster.clock.run(handlers.hosts.remove(busy));
  await cluster.close();
});

Deno.test("host remove suggests a fix for each state of a host that still has instances", async () => {
  const { cluster, handlers, busy } = await shop();
  const fixOf = async () => (await problemOf(cluster, handlers.hosts.remove(busy))).fix!;
  assert.match(await fixOf(), /host drain .* host lost/);
  await cluster.clock.run(handlers.hosts.change(busy, { drained: true }));
  assert.match(await fixOf(), /service delete hello$/);
  await cluster.powerOff(busy);
  await cluster.clock.advance(60_000);
  assert.match(await fixOf(), new RegExp(`service delete hello --forget ${busy}$`));
  await done(cluster, () => handlers.services.delete(helloRef, { forget: [busy] }));
  await cluster.clock.run(handlers.hosts.remove(busy));
  await cluster.close();
});

Deno.test("an exclusive instance that cannot be placed elsewhere stays on its host and never runs twice", async () => {
  const { cluster, handlers, busy, other } = await shop({ properties: { exclusive: true } });
  const wait = async (seconds: number) => {
    for (let second = 0; second < seconds; second++) {
      await cluster.clock.advance(1_000);
      assert(cluster.running("web").length <= 2, cluster.running("web").join());
    }
  };
  // The agent is dead, and its instances keep running until the guard stops them.
  await cluster.killAgent(busy);
  await wait(200);
  await cluster.clock.run(
    handlers.hosts.change("charlie", { cordoned: false, labels: { web: "yes" } }),
  );
  await wait(200);
  assert.deepEqual(
    cluster.running("web").filter((each) => each !== busy).sort(),
    [
      other,
      "charlie",
    ].sort(),
  );
  await cluster.boot(busy);
  await wait(60);
  assert.deepEqual(cluster.running("web").sort(), [other, "charlie"].sort());
  await cluster.close();
});
