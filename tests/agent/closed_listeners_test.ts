/** Placement confirms another host's recorded listener before the listener blocks a port. */
import { deepEqual, match } from "node:assert/strict";
import { deploySites, siteTemplate } from "../support/simulation/site_cluster.ts";
import { WebCluster } from "../support/simulation/web_cluster.ts";

Deno.test("a recorded listener blocks a port only while it listens, or while its host cannot confirm that it has closed", async () => {
  const web = await WebCluster.started(2);
  const { machine } = web.cluster.of("bravo").host;
  const listeners = machine.listeners.bind(machine);
  const nginx = { socket: "tcp/8080", process: { argv: ["nginx"], pid: 812 } };
  machine.listeners = () => [...listeners(), nginx];
  await web.cluster.clock.advance(61_000);
  const template = siteTemplate([], { hosts: ["bravo"], port: "port: 8080" });
  const refusal = async () => (await deploySites(web, "shop", template, 0)).problems[0]?.why ?? "";
  match(await refusal(), /port 8080 is held by nginx/);

  machine.listeners = listeners;
  const { peer } = web.cluster.agent("bravo");
  const { upkeep } = peer;
  peer.upkeep = () => new Promise(() => {});
  match(await refusal(), /port 8080 is held by nginx/);

  peer.upkeep = upkeep;
  deepEqual(await refusal(), "");
  await web.cluster.close();
});
