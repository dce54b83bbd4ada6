import assert from "node:assert/strict";
import { client } from "../../../../tests/support/fixtures/self_modifying_hello.ts";
import { TestCluster } from "../../../../tests/support/simulation/test_cluster.ts";
import { helloRef } from "../../../../tests/support/simulation/simulated_service.ts";
import { deployParent, site } from "../../../../tests/support/fixtures/tenants.ts";

const eve = { namespace: "default", service: "tenant-eve" };

/** Three hosts: the first runs the parent, the second runs the child, and the third receives user requests. */
async function withFamily() {
  const cluster = await TestCluster.started(3);
  const { clock } = cluster;
  const { handlers } = cluster.agent("charlie");
  const only = async (...hosts: string[]) => {
    for (const host of ["alpha", "bravo", "charlie"]) {
      await clock.run(handlers.hosts.change(host, { cordoned: !hosts.includes(host) }));
    }
  };
  await only("alpha");
  await clock.run(deployParent(cluster.agent("charlie")));
  await clock.advance(20_000);
  await only("bravo");
  await clock.run(cluster.agent("alpha").mesh.deployService(client, "tenant-eve", site("eve")));
  await clock.advance(20_000);
  assert.deepEqual(cluster.running("web"), ["alpha", "bravo"]);
  await only("alpha", "bravo", "charlie");
  const services = async () =>
    (await clock.run(cluster.agent("charlie").handlers.services.list())).map(({ ref }) =>
      ref.service
    );
  return { cluster, clock, services };
}

Deno.test("a child is deleted with its parent even if the deleting host crashes midway", async () => {
  const { cluster, clock, services } = await withFamily();
  const charlie = cluster.of("charlie");
  // Make the writes that delete the child fail.
  const rule = { operations: ["link"], subject: /tenant-eve\/(service|clout)\.2/ } as const;
  charlie.life!.faults.add({ ...rule, fault: { fail: "EIO" } });
  await clock.run(cluster.agent("charlie").handlers.services.delete(helloRef, {}));
  await cluster.powerOff("charlie");
  await clock.advance(60_000);
  assert.deepEqual(cluster.running("web"), []);
  await cluster.boot("charlie");
  await clock.advance(30_000);
  assert.deepEqual(await services(), []);
  await cluster.close();
});

Deno.test("a child whose host is down is deleted with its parent, and is not adopted by a new parent of the same name", async () => {
  const { cluster, clock, services } = await withFamily();
  const { handlers } = cluster.agent("charlie");
  await cluster.powerOff("bravo");
  await clock.advance(5_000);
  await clock.run(handlers.services.delete(helloRef, {}));
  await clock.advance(20_000);
  await clock.run(deployParent(cluster.agent("charlie")));
  await clock.advance(60_000);
  await cluster.boot("bravo");
  await clock.advance(120_000);
  assert.deepEqual(await services(), ["hello"]);
  assert.equal(cluster.running("web").length, 1);
  await cluster.close();
});

Deno.test("a child is deleted if its parent was deleted by an agent without support for child services", async () => {
  const { cluster, clock, services } = await withFamily();
  for (const path of Object.keys(cluster.shared.texts())) {
    if (path.includes("/service/hello/")) cluster.shared.remove(path);
  }
  await clock.advance(30_000);
  assert.ok(
    (await services()).includes("tenant-eve"),
    "what is restored from a backup may take a while",
  );
  await clock.advance(900_000);
  assert.deepEqual(await services(), []);
  await clock.run(
    cluster.agent("charlie").handlers.services.get(eve).then(() => assert.fail(), () => {}),
  );
  await cluster.close();
});
