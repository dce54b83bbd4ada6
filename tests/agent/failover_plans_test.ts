import { deepEqual, equal } from "node:assert/strict";
import { appTemplate, WebCluster } from "../support/simulation/web_cluster.ts";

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
