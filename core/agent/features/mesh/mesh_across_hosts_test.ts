import assert from "node:assert/strict";
import { TestCluster } from "../../../../tests/support/simulation/test_cluster.ts";
import { helloRef } from "../../../../tests/support/simulation/simulated_service.ts";
import { client, greet, request } from "../../../../tests/support/fixtures/self_modifying_hello.ts";

const apart = {
  name: "apart",
  types: ["org.khutulun:1.0::Separation"],
  properties: { mode: "strict" },
  targets: ["web", "client"],
};

async function codeOf(cluster: TestCluster, work: Promise<unknown>): Promise<string> {
  return await cluster.clock.run(work.then(() => "none", (error) => error.problem?.code));
}

Deno.test("an instance sees instances on other hosts, and keeps using the mesh after a failover", async () => {
  const cluster = await TestCluster.started(3);
  const { clock } = cluster;
  const asked = request({}, { policies: [apart] });
  await clock.run(cluster.agent("alpha").handlers.services.deploy(asked));
  await clock.advance(20_000);
  const [[at], [server]] = [cluster.running("client"), cluster.running("web")];
  assert.notEqual(at, server);
  const web = { ...helloRef, instance: "web-0" };
  await clock.run(cluster.agent(server).mesh.report(web, { load: 0.7 }));
  await clock.advance(5_000);
  const view = () => clock.run(cluster.agent(at).mesh.self(client));
  assert.equal((await view()).to.web[0].attributes.load, 0.7);

  const known = await view();
  const fault = { fail: "ESTALE" } as const;
  const lift = cluster.of(at).life!.faults.add({ subject: /\/state/, fault });
  await clock.advance(2_000);
  assert.deepEqual(await view(), known, "an error of the state is no answer either");
  lift();
  await clock.advance(10_000);

  cluster.of(at).isStoreAway = true;
  await clock.advance(10_000);
  const [before, after] = [await view(), await view()];
  assert.deepEqual([before.inputs.greeting, after.asOf], ["hello", before.asOf]);
  const late = greet("hello", "good night");
  assert.equal(
    await codeOf(cluster, cluster.agent(at).mesh.propose(client, late)),
    "AGENT_ISOLATED",
  );
  cluster.of(at).isStoreAway = false;
  await clock.advance(30_000);

  await cluster.powerOff(at);
  await clock.advance(180_000);
  const [next] = cluster.running("client");
  assert.ok(next !== undefined && next !== at, "another host has taken it over");
  await clock.run(cluster.agent(next).mesh.propose(client, late));
  await cluster.boot(at);
  await clock.advance(60_000);
  const former = cluster.agent(at).mesh.propose(client, greet("good night", "hello"));
  assert.equal(await codeOf(cluster, former), "MESH_NOT_ALLOWED");
  const { inputs } = await clock.run(cluster.agent(at).handlers.services.get(helloRef));
  assert.equal(inputs.greeting, "good night");
  await cluster.close();
});
