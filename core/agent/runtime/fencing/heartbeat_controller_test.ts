import { notEqual } from "node:assert/strict";
import { TestCluster } from "../../../../tests/support/simulation/test_cluster.ts";

Deno.test("the heartbeat continues while periodic maintenance hangs", async () => {
  const cluster = await TestCluster.started(2);
  const { clock, shared } = cluster;
  const { faults } = cluster.of("alpha").life!;
  const resume = faults.add({ subject: /\/listeners\.yaml$/, fault: { hang: true } });
  await clock.advance(65_000);
  const heartbeat = () => shared.texts()["/hosts/alpha/heartbeat"];
  const before = heartbeat();
  await clock.advance(5_000);
  notEqual(heartbeat(), before);
  resume();
  await cluster.close();
});
