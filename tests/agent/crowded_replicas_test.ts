/** Replicas that share one host are reported if another host could run one of them. */
import { deepEqual, equal, match } from "node:assert/strict";
import { shop, shopTemplate } from "../support/simulation/start_first.ts";
import { WebCluster } from "../support/simulation/web_cluster.ts";

/** Deploys two replicas while "bravo" is cordoned, and then uncordons it. */
async function withCrowdedShop(options, test) {
  const web = await WebCluster.started(2);
  const warnings = async () => {
    await web.cluster.clock.advance(20_000);
    const { causes = [], phase } = await web.run(web.handlers.services.get(shop));
    equal(phase, "ready");
    const [listed] = await web.run(web.handlers.services.list());
    deepEqual(listed.causes ?? [], causes);
    return causes.map(({ title }) => title);
  };
  await web.run(web.handlers.hosts.change("bravo", { cordoned: true }));
  await web.deploy("shop", shopTemplate({ replicas: 2, ...options }));
  deepEqual(await warnings(), []);
  await web.run(web.handlers.hosts.change("bravo", { cordoned: false }));
  await test(web, warnings);
  await web.cluster.close();
}

Deno.test("why names the move that spreads the replicas, and the move ends the warning", () =>
  withCrowdedShop({}, async (web, warnings) => {
    deepEqual(await warnings(), ['All 2 replicas of "web" run on host "alpha"']);
    const { fix, lines, phase } = await web.run(web.handlers.why("shop", "default"));
    equal(phase, "ready");
    match(lines.join("\n"), /All 2 replicas of "web" run on host "alpha"/);
    match(fix, /khutulun service move shop web-1 --to bravo$/);
    await web.run(web.handlers.services.move(shop, { instance: "web-1", to: "bravo" }));
    deepEqual(await warnings(), []);
  }));

Deno.test("a host that is down cannot run a replica", () =>
  withCrowdedShop({}, async (web, warnings) => {
    equal((await warnings()).length, 1);
    await web.cluster.powerOff("bravo");
    deepEqual(await warnings(), []);
  }));

Deno.test("replicas that a policy pins to their host are not reported", () => {
  const policies = ["pin: { type: Placement, targets: [ web ], properties: { hosts: [ alpha ] } }"];
  return withCrowdedShop({ policies }, async (_, warnings) => deepEqual(await warnings(), []));
});

Deno.test("replicas with their own data are reported, because a move takes the data along", () => {
  const options = { nodes: ["files: { type: Directory }"], requirement: "{ directory: files }" };
  return withCrowdedShop(options, async (_, warnings) => equal((await warnings()).length, 1));
});
