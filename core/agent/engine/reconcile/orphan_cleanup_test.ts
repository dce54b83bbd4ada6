import assert from "node:assert/strict";
import { TestCluster } from "../../../../tests/support/simulation/test_cluster.ts";
import {
  deployAndFollow,
  helloRef,
} from "../../../../tests/support/simulation/simulated_service.ts";
import { resourceName } from "../../../plan/mod.ts";

const three = [{
  name: "copies",
  types: ["org.khutulun:1.0::Redundancy"],
  properties: { min: 2, max: 3 },
  targets: ["web"],
}];

const onCharlie = [{
  name: "where",
  types: ["org.khutulun:1.0::Placement"],
  properties: { hosts: ["charlie"] },
  targets: ["web"],
}];

/** Returns the claims that a host holds for all services. */
async function owned(cluster: TestCluster, name: string): Promise<string[]> {
  const { claims } = (await cluster.clock.run(cluster.agent("alpha").handlers.hosts.list()))
    .find(({ id }) => id === name)!;
  const report = await cluster.clock.run(cluster.agent(name).handlers.doctor());
  const ledger = report.filter(({ check }) => check === "ledger").map(({ status }) => status);
  return [...claims.map(String), ...ledger.filter((status) => status !== "ok")];
}

Deno.test("a host that was forgotten during a deletion removes the leftover instances when its agent returns", async () => {
  const cluster = await TestCluster.started(3);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), { policies: three }));
  assert.equal(cluster.running("web").length, 3);
  const { handlers } = cluster.agent("alpha");
  const there = await cluster.clock.run(handlers.services.instances({}));
  const { id } = there.find((each) => each.host === "charlie" && each.id.startsWith("web"))!;
  const { files } = cluster.of("charlie").host.ports().ports;
  const secrets = `/run/khutulun/secrets/${resourceName(helloRef, id)}`;
  await files.makeDirectory(secrets, { parents: true });
  await files.writeNew(`${secrets}/password`, "tiger");
  await cluster.killAgent("charlie");
  await cluster.clock.run(handlers.services.delete(helloRef, { forget: ["charlie"] }));
  await cluster.clock.advance(30_000);
  assert.deepEqual(await cluster.clock.run(handlers.services.list()), []);
  assert.deepEqual(cluster.running("web"), ["charlie"]);

  await cluster.boot("charlie");
  await cluster.clock.advance(40_000);
  assert.deepEqual(cluster.running("web"), ["charlie"], "a listing may be stale for a minute");
  await cluster.clock.advance(120_000);
  assert.deepEqual(cluster.running("web"), []);
  assert.deepEqual(cluster.running("client"), []);
  assert.deepEqual(await owned(cluster, "charlie"), []);
  assert.equal(await files.stat(secrets), undefined, "its secrets go with it");
  const events = await cluster.clock.run(handlers.events({}));
  assert.ok(
    events.some(({ type, message }) => type === "cleaned" && /charlie.*web-/.test(message)),
  );
  await cluster.close();
});

Deno.test("a host that was declared lost removes only the instances that have been moved to other hosts", async () => {
  const cluster = await TestCluster.started(3);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), {}));
  const [lost] = cluster.running("web");
  const other = ["alpha", "bravo", "charlie"].find((each) => each !== lost)!;
  await cluster.killAgent(lost);
  await cluster.clock.advance(30_000);
  await cluster.clock.run(cluster.agent(other).handlers.hosts.lose(lost));
  await cluster.clock.advance(30_000);
  assert.equal(cluster.running("web").length, 2, "the one that was given up still runs");
  await cluster.boot(lost);
  await cluster.clock.advance(60_000);
  const [now] = cluster.running("web");
  assert.notEqual(now, lost);
  assert.equal(cluster.running("web").length, 1);
  assert.equal(cluster.running("client").length, 1);
  await cluster.close();
});

Deno.test("a deletion does not wait for a lost host, whether the host is declared lost before or after the deletion", async () => {
  for (const order of ["delete, lose", "lose, delete"]) {
    const cluster = await TestCluster.started(3);
    await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), { policies: onCharlie }));
    assert.deepEqual(cluster.running("web"), ["charlie"]);
    await cluster.powerOff("charlie");
    await cluster.clock.advance(30_000);
    const { handlers } = cluster.agent("alpha");
    const steps = {
      delete: () => cluster.clock.run(handlers.services.delete(helloRef, {})),
      lose: () => cluster.clock.run(handlers.hosts.lose("charlie")),
    };
    const [first, second] = order.split(", ") as (keyof typeof steps)[];
    await steps[first]();
    await cluster.clock.advance(20_000);
    assert.equal((await cluster.clock.run(handlers.services.list())).length, 1, order);
    await steps[second]();
    await cluster.clock.advance(20_000);
    assert.deepEqual(await cluster.clock.run(handlers.services.list()), [], order);
    assert.deepEqual(cluster.running("web"), [], order);
    await cluster.close();
  }
});

Deno.test("a host removes instances started by an interrupted pass if the service was deleted while the host was down", async () => {
  const cluster = await TestCluster.started(3);
  const deployed = deployAndFollow(cluster.agent("alpha"), { policies: onCharlie }).catch(() => {});
  for (let poll = 0; poll < 2_000 && cluster.running("web").length === 0; poll++) {
    await cluster.clock.advance(5);
  }
  await cluster.killAgent("charlie");
  const { handlers } = cluster.agent("alpha");
  await cluster.clock.run(handlers.services.delete(helloRef, { forget: ["charlie"] }));
  await cluster.clock.advance(30_000);
  assert.deepEqual(cluster.running("web"), ["charlie"]);
  await cluster.boot("charlie");
  await cluster.clock.advance(160_000);
  assert.deepEqual(cluster.running("web"), []);
  await cluster.close();
  await deployed;
});
