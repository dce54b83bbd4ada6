/** A front that cannot follow changes loses its lease, and is named as the cause. */
import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { models } from "../support/plugins/model_plugins.ts";
import {
  deploySites,
  siteFrontTemplate,
  siteTemplate,
} from "../support/simulation/site_cluster.ts";
import { WebCluster } from "../support/simulation/web_cluster.ts";

const front = siteFrontTemplate("alpha", "bravo")
  .replace("serves_sites: true", "$&, environment: { SITE_LEASE_FILE: /lease }")
  .replace("backends.j2", '$&, properties: { check: [ "true", "%s" ] }');
const shop = (version: number): string =>
  siteTemplate(["example.org"], { hosts: ["alpha"], version });

/** Like the real plugin, reports the pid of a running program. */
const process: typeof models.process = async (request, host) => {
  const { items } = await models.process(request, host);
  return {
    items: items.map((each) =>
      each.phase === "ready" ? { ...each, attributes: { ...each.attributes, pid: 1 } } : each
    ),
  };
};

/** Consumes the leases like a front, and returns the hosts that renew theirs within two heartbeats. */
async function renewing({ cluster }: WebCluster): Promise<string[]> {
  const holders = (): string[] =>
    ["alpha", "bravo"].filter((host) => "/lease" in cluster.of(host).host.files());
  for (const host of holders()) cluster.of(host).host.machine.disk.remove("/lease");
  await cluster.clock.advance(4_500);
  return holders();
}

Deno.test("a front that cannot load a release gets no lease, and is reported as the cause", async () => {
  const web = await WebCluster.started(2, undefined, { process });
  await deploySites(web, "front", front);
  await web.deploy("shop", shop(1));
  deepEqual(await renewing(web), ["alpha", "bravo"]);

  const { processes } = web.cluster.of("bravo").life!;
  const run = processes.run.bind(processes);
  processes.run = async (command, signal) => {
    const result = await run(command, signal);
    return command.argv[0] === "true" ? { ...result, exit: 1, stderr: "disk error" } : result;
  };
  await deploySites(web, "shop", shop(2), 35_000);
  const { causes } = (await web.run(web.handlers.services.list())).find(({ ref }) =>
    ref.service === "shop"
  )!;
  equal(causes?.[0].why, 'The front on host "bravo" has not loaded the site');
  const { fix, lines } = await web.run(web.handlers.why("shop", "default"));
  match(lines.join("\n"), /host "bravo" has not loaded[^]*disk error/);
  doesNotMatch(fix!, /listens/);
  deepEqual(await renewing(web), ["alpha"]);

  processes.run = run;
  await web.cluster.clock.advance(6 * 60_000);
  deepEqual(await renewing(web), ["alpha", "bravo"]);
  deepEqual((await web.run(web.handlers.board())).causes, []);
  await web.cluster.close();
});

Deno.test("a replica outlasts the lease of a front whose agent has stopped, and the overview names the front", async () => {
  const web = await WebCluster.started(2, undefined, { process });
  await deploySites(web, "front", front);
  const replicas = (count: number): string =>
    siteTemplate(["example.org"], { hosts: ["alpha"], replicas: count }).replace(
      /.*Scattering.*/,
      "",
    );
  await web.deploy("shop", replicas(2));
  await web.cluster.stopAgent("bravo");
  await web.cluster.clock.advance(3_000);
  await deploySites(web, "shop", replicas(1), 0);
  while (web.cluster.agent("alpha").membership.liveness("bravo") !== "dead") {
    await web.cluster.clock.advance(250);
  }
  await web.cluster.clock.advance(2_500);
  equal(web.servers().size, 2);
  await web.cluster.clock.advance(10_000);
  equal(web.servers().size, 1);
  match(JSON.stringify(await web.run(web.handlers.board())), /its front still serves/);
  await web.cluster.close();
});
