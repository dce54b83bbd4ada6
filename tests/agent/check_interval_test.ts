/** Health checks keep their interval, however often the service is reconciled. */
import { equal, notDeepEqual, ok } from "node:assert/strict";
import { pidsOf, shop, shopTemplate } from "../support/simulation/start_first.ts";
import { WebCluster } from "../support/simulation/web_cluster.ts";

async function startCheckedShop() {
  const web = await WebCluster.started(2);
  const policies = [
    "near: { type: Placement, targets: [ web ], properties: { hosts: [ alpha ] } }",
  ];
  const template = shopTemplate({ policies }).replace(
    "interval: 1 s",
    "interval: 10 s, restart_after: 3",
  );
  await web.deploy("shop", template);
  await web.cluster.clock.advance(5_000);
  return web;
}

async function reconcileEverySecond({ cluster }: WebCluster, seconds: number) {
  for (let second = 0; second < seconds; second++) {
    cluster.agent("bravo").membership.hint({ ref: shop, generation: 1 });
    await cluster.clock.advance(1_000);
  }
}

Deno.test("frequent passes add no checks of a healthy instance", async () => {
  const web = await startCheckedShop();
  let checks = 0;
  web.isHealthy = () => ++checks > 0;
  await reconcileEverySecond(web, 30);
  equal(checks, 3);
  await web.cluster.close();
});

Deno.test("frequent passes neither hasten nor prevent the restart of an unhealthy instance", async () => {
  const web = await startCheckedShop();
  const before = pidsOf(web, "web-0");
  web.unhealthyHosts.add("alpha");
  await reconcileEverySecond(web, 19);
  ok(pidsOf(web, "web-0").includes(before[0]));
  await reconcileEverySecond(web, 15);
  notDeepEqual(pidsOf(web, "web-0"), before);
  await web.cluster.close();
});
