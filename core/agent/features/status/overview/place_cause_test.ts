import assert from "node:assert/strict";
import { TestCluster } from "../../../../../tests/support/simulation/test_cluster.ts";
import { deployAndFollow } from "../../../../../tests/support/simulation/simulated_service.ts";

/** Only this host has the label that the policy asks for. */
const there = {
  name: "there",
  types: ["org.khutulun:1.0::Placement"],
  properties: { hosts: ["bravo"] },
  targets: ["web"],
};

Deno.test("placement failures for a drained host are computed without querying other hosts", async () => {
  const cluster = await TestCluster.started(2);
  const { handlers } = cluster.agent("alpha");
  await cluster.clock.run(
    deployAndFollow(cluster.agent("alpha"), { policies: [there] }),
  );
  await cluster.clock.run(handlers.hosts.change("bravo", { drained: true }));
  const { peer } = cluster.agent("bravo");
  let asked = 0;
  const { hostPlan } = peer;
  peer.hostPlan = (request) => (asked++, hostPlan.call(peer, request));
  const { causes } = await cluster.clock.run(handlers.board());
  assert.deepEqual(causes.map(({ kind }) => kind), ["place"]);
  assert.equal(asked, 0);
  await cluster.close();
});
