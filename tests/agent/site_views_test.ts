/** The view of a front follows the sites of all namespaces. */
import { deepEqual, equal, ok } from "node:assert/strict";
import {
  deploySites,
  parseRef,
  routedHosts,
  routesOn,
  siteFrontTemplate,
  siteTemplate,
} from "../support/simulation/site_cluster.ts";
import { WebCluster } from "../support/simulation/web_cluster.ts";

const onBravo = { hosts: ["bravo"] };

function damage({ cluster: { shared } }: WebCluster, path: string): void {
  shared.remove(path);
  shared.writeNew(path, new TextEncoder().encode("damaged"), 0o644);
}

Deno.test("a front follows sites that were deployed before and after it, in any namespace", async () => {
  const web = await WebCluster.started(3);
  const { services } = web.handlers;
  await deploySites(web, "shop", siteTemplate(["example.org"], onBravo));
  await deploySites(web, "edge/front", siteFrontTemplate("alpha", "charlie"));
  deepEqual(routedHosts(web), { "example.org": ["bravo"] });
  const pids = () => [...web.servers().values()].map(({ pid }) => pid);
  const before = pids();
  await deploySites(web, "shop", siteTemplate(["example.org", "example.org/api"], onBravo), 2_000);
  deepEqual(pids(), before, "a new site restarts no replica");
  await deploySites(web, "team/wiki", siteTemplate(["a.example.org"], { replicas: 3 }));
  deepEqual(Object.entries(routedHosts(web, "charlie")), [
    ["a.example.org", ["alpha", "bravo", "charlie"]],
    ["example.org/api", ["bravo"]],
    ["example.org", ["bravo"]],
  ]);

  const view = await web.run(
    web.cluster.agent("alpha").mesh.self({ ...parseRef("edge/front"), instance: "proxy-0" }),
  );
  const { to: [replica], ...site } = view.sites![1];
  deepEqual(site, {
    name: "example.org",
    path: "/api",
    ...parseRef("shop"),
    backend: "default.shop.http",
  });
  deepEqual([`${replica.address}:${replica.port}`], routesOn(web)!["example.org"]);
  const other = web.cluster.agent("bravo").mesh.self({ ...parseRef("shop"), instance: "web-0" });
  equal("sites" in await web.run(other), false);

  await web.run(services.stop(parseRef("shop"), {}));
  await web.run(services.delete(parseRef("team/wiki"), {}));
  await web.cluster.clock.advance(2_000);
  deepEqual(routesOn(web, "charlie"), { "example.org/api": [], "example.org": [] });
  await web.cluster.close();
});

Deno.test("a front lists the ready replicas, and keeps a site's last replica if its check fails or its agent is down", async () => {
  const web = await WebCluster.started(3);
  const { clock } = web.cluster;
  await deploySites(web, "front", siteFrontTemplate("alpha"));
  await deploySites(web, "shop", siteTemplate(["a.org"], { replicas: 3 }));
  await deploySites(web, "wiki", siteTemplate(["b.org"], onBravo));
  web.unhealthyHosts.add("bravo");
  await clock.advance(4_000);
  deepEqual(routedHosts(web), { "a.org": ["alpha", "charlie"], "b.org": ["bravo"] });
  web.unhealthyHosts.clear();
  await clock.advance(3_000);
  deepEqual(routedHosts(web), { "a.org": ["alpha", "charlie"], "b.org": ["bravo"] });
  await clock.advance(6_000);
  equal(routedHosts(web)["a.org"].length, 3);

  await web.cluster.killAgent("bravo");
  while (web.cluster.agent("alpha").membership.liveness("bravo") !== "dead") {
    await clock.advance(500);
  }
  await clock.advance(3_000);
  deepEqual(routedHosts(web)["b.org"], ["bravo"]);
  equal(routedHosts(web)["a.org"].includes("bravo"), false);
  await web.cluster.close();
});

Deno.test("a front follows a status whose notification was lost", async () => {
  const web = await WebCluster.started(2);
  await deploySites(web, "front", siteFrontTemplate("alpha"));
  await deploySites(web, "shop", siteTemplate(["a.org"], { replicas: 2 }), 120_000);
  web.cluster.agent("bravo").membership.hint = () => {};
  web.unhealthyHosts.add("bravo");
  await web.cluster.clock.advance(40_000);
  deepEqual(routedHosts(web), { "a.org": ["alpha"] });
  await web.cluster.close();
});

Deno.test("a damaged service keeps its site, and delays no other site", async () => {
  const web = await WebCluster.started(2);
  await deploySites(web, "front", siteFrontTemplate("alpha"));
  await deploySites(web, "shop", siteTemplate(["a.org"], onBravo));
  damage(web, "/namespaces/default/service/shop/clout.1");
  await web.cluster.clock.advance(35_000);
  await deploySites(web, "wiki", siteTemplate(["b.org"], onBravo));
  deepEqual(routedHosts(web), { "a.org": ["bravo"], "b.org": ["bravo"] });
  const refused = await deploySites(web, "blog", siteTemplate(["a.org"]), 0);
  equal(refused.problems[0].code, "AGENT_SITE_HELD");

  await web.cluster.stopAgent("alpha", { isRestart: true });
  await web.cluster.startAgent("alpha");
  await web.cluster.clock.advance(5_000);
  deepEqual(routedHosts(web), { "a.org": [], "b.org": ["bravo"] });
  await web.cluster.close();
});

Deno.test("a front keeps its file while shared storage is unreachable, and while the claims are damaged", async () => {
  const web = await WebCluster.started(2);
  const { clock, shared } = web.cluster;
  await deploySites(web, "front", siteFrontTemplate("alpha"));
  await deploySites(web, "shop", siteTemplate(["a.org"], onBravo));
  const lost = web.watchRequests(() => routesOn(web)?.["a.org"] ?? []);
  web.cluster.of("alpha").isStoreAway = true;
  await clock.advance(8_000);
  web.cluster.of("alpha").isStoreAway = false;
  await clock.advance(30_000);
  for (const name of shared.list("/upkeep/sites").filter((each) => /\.\d+$/.test(each))) {
    damage(web, `/upkeep/sites/${name}`);
  }
  await clock.advance(35_000);
  await web.cluster.stopAgent("alpha", { isRestart: true });
  await web.cluster.startAgent("alpha");
  await clock.advance(10_000);
  deepEqual(lost, []);
  await web.cluster.close();
});

Deno.test("a change of one service makes a front read no other service", async () => {
  const web = await WebCluster.started(2);
  await deploySites(web, "front", siteFrontTemplate("alpha"));
  for (const name of ["shop", "wiki"]) {
    await deploySites(web, name, siteTemplate([`${name}.org`], onBravo));
  }
  await web.cluster.clock.advance(150_000);
  const { shared } = web.cluster;
  const listed: string[] = [];
  const list = shared.list.bind(shared);
  shared.list = (path) => (listed.push(path), list(path));
  web.unhealthyHosts.add("bravo");
  await web.cluster.stopAgent("bravo", { isRestart: true });
  listed.length = 0;
  const ref = parseRef("shop");
  await web.run(web.handlers.services.stop(ref, {}));
  await web.cluster.clock.advance(1_000);
  deepEqual(routesOn(web)!["shop.org"], []);
  ok(listed.some((path) => path.endsWith("/shop/observed")));
  deepEqual(listed.filter((path) => path.endsWith("/wiki/observed")), []);
  await web.cluster.close();
});

Deno.test("open_to: [connections] admits the hosts of the fronts", async () => {
  const web = await WebCluster.started(3);
  const callers = async () => {
    const { instances } = await web.run(web.handlers.services.get(parseRef("shop")));
    return instances.find(({ node }) => node === "http")!.attributes.callers;
  };
  const options = { ...onBravo, port: "open_to: [ connections ]" };
  await deploySites(web, "shop", siteTemplate(["a.org"], options));
  deepEqual(await callers(), []);
  await deploySites(web, "edge/front", siteFrontTemplate("alpha", "charlie"));
  deepEqual([await callers(), routedHosts(web)], [["alpha", "charlie"], { "a.org": ["bravo"] }]);
  await deploySites(web, "edge/front", siteFrontTemplate("alpha"));
  deepEqual(await callers(), ["alpha"]);
  await deploySites(web, "shop", siteTemplate([], options), 20_000);
  deepEqual(await callers(), []);
  await web.cluster.close();
});

Deno.test("a new front starts once a replica's firewall admits it, or after a minute", async () => {
  for (const returns of [true, false]) {
    const web = await WebCluster.started(2);
    await deploySites(
      web,
      "shop",
      siteTemplate(["a.org"], { ...onBravo, port: "open_to: [ connections ]" }),
    );
    await web.cluster.stopAgent("bravo", { isRestart: true });
    await deploySites(web, "edge/front", siteFrontTemplate("alpha"));
    equal(routesOn(web), undefined);
    if (returns) await web.cluster.startAgent("bravo");
    await web.cluster.clock.advance(returns ? 5_000 : 70_000);
    deepEqual(routedHosts(web), { "a.org": returns ? ["bravo"] : [] });
    await web.cluster.close();
  }
});

Deno.test("a front that returns at once does not trust its earlier admission", async () => {
  const web = await WebCluster.started(3);
  await deploySites(
    web,
    "shop",
    siteTemplate(["a.org"], { ...onBravo, port: "open_to: [ connections ]" }),
  );
  await deploySites(web, "edge/front", siteFrontTemplate("alpha", "charlie"));
  // The status of bravo keeps listing alpha, as if bravo were slow to report that it has closed its firewall.
  await web.cluster.stopAgent("bravo", { isRestart: true });
  await deploySites(web, "edge/front", siteFrontTemplate("charlie"));
  await deploySites(web, "edge/front", siteFrontTemplate("alpha", "charlie"));
  equal(routesOn(web), undefined);
  await web.cluster.startAgent("bravo");
  await web.cluster.clock.advance(35_000);
  deepEqual(routedHosts(web), { "a.org": ["bravo"] });
  await web.cluster.close();
});
