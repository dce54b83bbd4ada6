/** The cluster overview lists each site with whether it is served. */
import { deepEqual } from "node:assert/strict";
import { PathFaults } from "../../core/agent/services/path/path_faults.ts";
import { openStore } from "../../core/store/mod.ts";
import {
  deploySites,
  parseRef,
  siteFrontTemplate,
  siteTemplate,
} from "../support/simulation/site_cluster.ts";
import { WebCluster } from "../support/simulation/web_cluster.ts";

const served = ["https://shop.org ready", "https://team.org ready"];

/** The front and "team/blog" run on "alpha", and "shop" runs on "bravo". */
async function withSites(test) {
  const web = await WebCluster.started(3);
  await deploySites(web, "front", siteFrontTemplate("alpha"));
  await deploySites(web, "shop", siteTemplate(["shop.org"], { hosts: ["bravo"] }));
  await deploySites(web, "team/blog", siteTemplate(["team.org"], { hosts: ["alpha"] }));
  const sites = async (namespaces) => {
    const { sites = [] } = await web.run(web.handlers.board(namespaces));
    return sites.flatMap(({ cause, state, urls }) =>
      urls.map((url) => `${url} ${state}${cause ? `: ${cause}` : ""}`)
    ).sort();
  };
  deepEqual(await sites(), served);
  await test(web, sites);
  await web.cluster.close();
}

Deno.test("a caller sees only the sites of its namespaces", () =>
  withSites(async (_, sites) => {
    deepEqual([await sites(["team"]), await sites(["other"])], [[served[1]], []]);
  }));

Deno.test("no site is served without a front", () =>
  withSites(async (web, sites) => {
    await web.run(web.handlers.services.delete(parseRef("front"), { confirm: true }));
    await web.cluster.clock.advance(15_000);
    deepEqual(await sites(["team"]), ["https://team.org failed: no front runs in this cluster"]);
  }));

Deno.test("a site without a ready replica is not served", () =>
  withSites(async (web, sites) => {
    await web.run(web.handlers.services.stop(parseRef("team/blog"), []));
    await web.cluster.powerOff("bravo");
    await web.cluster.clock.advance(60_000);
    deepEqual(await sites(), [
      "https://shop.org failed: no replica is ready",
      "https://team.org stopped: the service is stopped",
    ]);
  }));

Deno.test("a site stays served while its only replica moves", () =>
  withSites(async (web, sites) => {
    web.startMs = 5_000;
    await deploySites(web, "shop", siteTemplate(["shop.org"], { hosts: ["charlie"] }), 2_000);
    deepEqual([web.hostsOfServers().length, await sites()], [3, served]);
  }));

Deno.test("a path fault affects the sites of its services, and all sites if it cuts off a front", () =>
  withSites(async (web, sites) => {
    const { clock, random, stateFiles: files, stateLocks: locks } =
      web.cluster.of("alpha").host.ports().ports;
    const writer = { host: "alpha", boot: "test" };
    const store = await web.run(openStore({ clock, random, files, locks, root: "/state", writer }));
    const faults = new PathFaults({ clock, host: "alpha", store });
    const report = (service) =>
      web.run(faults.report("test", [
        { id: "drop", title: "Packets are dropped", why: "A rule", services: [parseRef(service)] },
      ]));
    const [shop, team] = served.map((each) =>
      each.replace("ready", "degraded: packets are dropped")
    );
    await report("team/blog");
    deepEqual(await sites(), [served[0], team]);
    await report("front");
    deepEqual([await sites(), await sites(["team"])], [[shop, team], [team]]);
  }));

Deno.test("a site whose program does not listen is not served, unlike the service's other sites", () =>
  withSites(async (web, sites) => {
    const [nodes, policies] = siteTemplate(["shop.org", "www.shop.org"], { hosts: ["bravo"] })
      .replace(/.*HealthCheck.*/, "").split("  policies:");
    const other = nodes.split("node_templates:\n")[1].replaceAll("http", "admin-http")
      .replace("web:", "admin:").replace(/sites: \[.*\]/, "sites: [admin.org]")
      .replace("old", "new");
    web.passwords = ["old", "new"];
    await deploySites(web, "shop", `${nodes}${other}  policies:${policies}`);
    web.passwords = ["new"];
    await web.cluster.clock.advance(150_000);
    deepEqual(await sites(["default"]), [
      "https://admin.org ready",
      "https://shop.org failed: the site www.shop.org does not work",
      "https://www.shop.org failed: the site www.shop.org does not work",
    ]);
  }));
