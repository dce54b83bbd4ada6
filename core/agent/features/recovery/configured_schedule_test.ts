import { equal, ok } from "node:assert/strict";
import { TestCluster } from "../../../../tests/support/simulation/test_cluster.ts";
import { openStore } from "../../../store/mod.ts";

Deno.test("after a failed backup, the next time is that of the retry", async () => {
  const cluster = await TestCluster.started(1);
  const { clock } = cluster;
  const { ports } = cluster.of("alpha").host.ports();
  const writer = { host: "test", boot: "test" };
  const store = await clock.run(openStore({ ...ports, root: "/state", writer }));
  const since = new Date(clock.nowMs() - 7_200_000).toISOString();
  const alpha = { to: "/missing", schedule: "hourly", keep: 1, since };
  await clock.run(store.maintenance.stateBackups().write({ hosts: { alpha } }, 0));
  await cluster.stopAgent("alpha", { isRestart: true });
  await cluster.startAgent("alpha");
  await clock.advance(30_000);
  const [{ next, why }] = await clock.run(cluster.agent("alpha").handlers.stateBackups.list());
  await cluster.close();
  ok(why);
  equal(Math.ceil((Date.parse(next!) - clock.nowMs()) / 60_000), 5);
});
