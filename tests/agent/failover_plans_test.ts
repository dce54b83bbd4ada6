import { deepEqual, equal } from "node:assert/strict";
import { appTemplate, refOf, WebCluster } from "../support/simulation/web_cluster.ts";
import { siteFrontTemplate, siteTemplate } from "../support/simulation/site_cluster.ts";

Deno.test("a failover requests a plan only from the host that receives the instance", async () => {
  const web = await WebCluster.started(4);
  const { cluster } = web;
  await web.deploy("shop", appTemplate(4));
  const asked: string[] = [];
  for (const { name } of cluster.hosts) {
    const { peer } = cluster.agent(name);
    const hostPlan = peer.hostPlan.bind(peer);
    peer.hostPlan = (request) => {
      asked.push(name);
      return hostPlan(request);
    };
  }
  await cluster.killAgent("delta");
  await cluster.clock.advance(60_000);
  const hosts = web.hostsOfServers().filter((host) => host !== "delta");
  equal(hosts.length, 4);
  const destination = hosts.find((host, index) => hosts.indexOf(host) !== index);
  deepEqual(asked.filter((host) => host !== destination), []);
  await cluster.close();
});

Deno.test("services that get no replacement fail over after the replacements have started", async () => {
  const web = await WebCluster.started(2);
  const { cluster } = web;
  await web.deploy("front", siteFrontTemplate("alpha", "bravo"));
  await web.deploy("pinned", siteTemplate([], { hosts: ["bravo"] }));
  await web.deploy("shop", appTemplate(2));
  const generations = () =>
    web.run(
      Promise.all(["front", "pinned", "shop"].map(async (it) =>
        (await web.handlers.services.get(refOf(it))).generation
      )),
    );
  await cluster.killAgent("bravo");
  await cluster.clock.advance(20_000);
  deepEqual(await generations(), [1, 1, 2]);
  await cluster.clock.advance(20_000);
  deepEqual(await generations(), [2, 2, 2]);
  await cluster.close();
});
