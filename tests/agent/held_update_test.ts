/** Held updates on a simulated cluster: a canary runs next to the old replicas until a user continues or rolls back. */
import { deepEqual, equal, match } from "node:assert/strict";
import {
  endOf,
  pidsOf,
  replicas,
  requestTemplate,
  requestVersion,
  served,
  shop,
  type ShopOptions,
  shopTemplate,
  startShop,
} from "../support/simulation/start_first.ts";
import type { WebCluster } from "../support/simulation/web_cluster.ts";

async function heldShop(hosts: number, options?: ShopOptions): Promise<WebCluster> {
  const web = await startShop(hosts, options);
  const end = await endOf(web, await requestVersion(web, "new", { hold: true }));
  deepEqual([end.kind, end.phase], ["settled", "held"]);
  return web;
}

async function viewOf(web: WebCluster) {
  return (await web.run(web.handlers.services.list()))[0];
}

Deno.test("a held update serves both versions, outlasts time and agent restarts, and finishes when it is continued", async () => {
  const web = await heldShop(2);
  const { cluster } = web;
  for (const { name } of cluster.hosts) {
    await cluster.killAgent(name);
    await cluster.startAgent(name);
  }
  await cluster.clock.advance(30_000); // longer than the start timeout of the health check
  deepEqual([await replicas(web), served(web)], [["web-0 old", "web-1 new"], ["new", "old"]]);
  const { phase, held, why } = await viewOf(web);
  deepEqual([phase, held], ["held", { canaries: ["web-1"], waiting: ["web-0"] }]);
  equal(why, "The update is held: new version on web-1; old version on web-0");
  match((await web.run(web.handlers.why("shop", "default"))).fix!, /deploy shop --continue/);
  for (const hold of [true, false]) {
    equal((await requestVersion(web, "new", { hold })).changed, false);
  }

  const { services } = web.handlers;
  equal(
    (await endOf(web, await web.run(services.continueUpdate(shop)))).message,
    "Everything is ready",
  );
  deepEqual([await replicas(web), (await viewOf(web)).held], [["web-0 new"], undefined]);
  equal((await web.run(services.continueUpdate(shop))).changed, false);
  await cluster.close();
});

Deno.test("a rollback ends a hold without touching the old replica, even after further requests", async () => {
  const web = await heldShop(2);
  const pids = pidsOf(web, "web-0");
  const { services } = web.handlers;
  equal((await endOf(web, await requestVersion(web, "newer", { hold: true }))).phase, "held");
  deepEqual(await replicas(web), ["web-0 old", "web-1 newer"]);
  const scaled = await web.run(services.deploy({ ref: shop, scale: { web: 2 } }));
  equal((await endOf(web, scaled)).phase, "held");
  deepEqual(await replicas(web), ["web-0 old", "web-1 newer", "web-2 newer"]);
  equal(
    (await endOf(web, await web.run(services.rollback(shop, {})))).message,
    "Everything is ready",
  );
  deepEqual([await replicas(web), pidsOf(web, "web-0")], [["web-0 old"], pids]);
  await web.cluster.close();
});

Deno.test("a canary that fails during the hold is rolled back, but an unhealthy old replica changes nothing", async () => {
  const web = await heldShop(1);
  const pids = pidsOf(web, "web-0");
  web.passwords = ["new"];
  await web.cluster.clock.advance(25_000);
  deepEqual([await replicas(web), served(web)], [["web-0 old", "web-1 new"], ["new"]]);
  web.passwords = ["old"];
  await web.cluster.clock.advance(30_000);
  deepEqual([await replicas(web), pidsOf(web, "web-0")], [["web-0 old"], pids]);
  match((await web.run(web.handlers.why("shop", "default"))).lines[0], /was rolled back/);
  await web.cluster.close();
});

Deno.test("a stop-first update holds after its first replica, and an old replica that fails over gets the new version", async () => {
  const web = await heldShop(3, { replicas: 3, update: "order: stop-first, parallel: 3" });
  deepEqual(await replicas(web), ["web-0 new", "web-1 old", "web-2 old"]);
  const lost = [...web.servers().values()].find(({ env, host }) =>
    env.PASSWORD === "old" && host !== "alpha"
  )!;
  await web.cluster.powerOff(lost.host);
  await web.cluster.clock.advance(40_000);
  const { phase, held } = await viewOf(web);
  deepEqual([phase, held?.canaries.length, served(web)], ["held", 2, ["new", "new", "old"]]);
  equal((await endOf(web, await requestVersion(web, "newer"))).message, "Everything is ready");
  deepEqual(await replicas(web), ["web-0 newer", "web-1 newer", "web-2 newer"]);
  await web.cluster.close();
});

Deno.test("a hold is refused if no replica would keep the old version", async () => {
  const web = await startShop(1, { update: "order: stop-first" });
  const { changed, problems } = await requestVersion(web, "new", { hold: true });
  deepEqual([changed, problems.map(({ code }) => code)], [false, ["PLAN_HOLD"]]);
  await web.cluster.close();
});

Deno.test("a load balancer is never held, so the canary gets requests", async () => {
  const web = await startShop(1);
  const template = shopTemplate().replace("[ client ]", "[ client, --verbose ]");
  const refused = await requestTemplate(web, template, "old", { hold: true });
  deepEqual(refused.problems.map(({ code }) => code), ["PLAN_HOLD"]);
  match(refused.problems[0].why!, /only load balancers/);
  const answer = await requestTemplate(web, template, "new", { hold: true });
  equal((await endOf(web, answer)).phase, "held");
  await web.cluster.clock.advance(5_000);
  deepEqual([(await viewOf(web)).held?.waiting, served(web)], [["web-0"], ["new", "old"]]);
  await web.cluster.close();
});

Deno.test("an update that changes or renames a port cannot be held, and is stop-first", async () => {
  const web = await startShop(1);
  const renumbered = shopTemplate({ port: "from: 7000, to: 7010" });
  for (const template of [renumbered, shopTemplate().replaceAll("http", "www")]) {
    const { changed, problems } = await requestTemplate(web, template, "new", { hold: true });
    deepEqual([changed, problems.map(({ code }) => code)], [false, ["PLAN_HOLD"]]);
    match(problems[0].why!, /"web-0" loses port \d+\/tcp of "http-0"/);
  }
  const answer = await requestTemplate(web, renumbered, "new");
  deepEqual(answer.problems.map(({ code }) => code), ["PLAN_STOP_FIRST"]);
  deepEqual([(await endOf(web, answer)).kind, await replicas(web)], ["settled", ["web-0 new"]]);
  await web.cluster.close();
});

Deno.test("a rolling reboot waits for an update that was held before the reboot began", async () => {
  const web = await heldShop(2);
  const { cluster } = web;
  const { name } = cluster.hosts[0];
  const { reboots } = cluster.agent(name).handlers;
  await web.run(reboots.begin({ hosts: [name] }));
  await cluster.clock.advance(30_000);
  const [{ stage, note }] = (await web.run(reboots.get())).hosts;
  deepEqual([stage, note], ["waiting", "waits for service shop: its update is held"]);
  deepEqual(await replicas(web), ["web-0 old", "web-1 new"]);
  await cluster.close();
});
