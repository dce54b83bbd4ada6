/** Only one service can have a site, and only one namespace can have a name. */
import { deepEqual, equal, match } from "node:assert/strict";
import type { DeployAnswer } from "../../core/agent/mod.ts";
import { ProblemError } from "../../core/base/mod.ts";
import { SeededRandom } from "../../core/sim/mod.ts";
import { openStore, type SiteHolderSpec } from "../../core/store/mod.ts";
import { backUpState, restoreState } from "../support/cluster/state_backup.ts";
import {
  deploySites,
  parseRef,
  routesOn,
  siteFrontTemplate,
  siteRequest,
  siteTemplate,
} from "../support/simulation/site_cluster.ts";
import { WebCluster } from "../support/simulation/web_cluster.ts";

function errorsOf({ problems }: Pick<DeployAnswer, "problems">): (string | undefined)[] {
  return problems.filter(({ severity }) => severity === "error").map(({ why }) => why);
}

async function started(hosts = 1) {
  const web = await WebCluster.started(hosts);
  const { ports } = web.cluster.of("alpha").host.ports();
  const writer = { host: "test", boot: "test" };
  const store = await web.run(openStore({ ...ports, root: "/state", writer }));
  const document = store.maintenance.sites();
  return {
    web,
    deploy: async (name: string, ...sites: string[]) =>
      errorsOf(await deploySites(web, name, siteTemplate(sites))),
    claims: async () =>
      (await web.run(document.newest()))?.spec.services.map(({ base: _, ...each }) => each) ?? [],
    writes: async () => (await web.run(document.newest()))?.generation,
    async writeClaims(services: readonly SiteHolderSpec[]) {
      const before = await web.run(document.newest());
      await web.run(document.write({ services }, before?.generation ?? 0));
    },
    [Symbol.asyncDispose]: () => web.cluster.close(),
  };
}

Deno.test("a second service is refused a site, and learns the holder's name only in its own namespace", async () => {
  await using it = await started();
  deepEqual(await it.deploy("shop", "example.org"), []);
  const plan = await it.web.run(
    it.web.handlers.services.plan(siteRequest("wiki", siteTemplate(["example.org/"]))),
  );
  const [conflict] = plan.problems;
  deepEqual([conflict.code, conflict.where?.position?.line], ["AGENT_SITE_HELD", 5]);
  deepEqual(await it.deploy("wiki", "wiki.example.org", "example.org"), [
    'The site belongs to service "shop"',
  ]);
  deepEqual(await it.deploy("wiki", "example.org/wiki"), []);
  const refused = await deploySites(it.web, "team/blog", siteTemplate(["example.org/blog"]));
  deepEqual(errorsOf(refused), [
    'The name "example.org" belongs to a service of another namespace',
  ]);
  equal(/shop|wiki|default/.test(JSON.stringify(refused.problems[0])), false);
  deepEqual(await it.claims(), [
    { ...parseRef("shop"), sites: ["example.org"] },
    { ...parseRef("wiki"), sites: ["example.org/wiki"] },
  ]);
});

Deno.test("a site is released by a change and by a deletion, and a rollback claims it again", async () => {
  await using it = await started();
  const { services } = it.web.handlers;
  await it.deploy("shop", "a.example.org");
  await it.deploy("shop", "b.example.org");
  deepEqual(await it.deploy("team/wiki", "a.example.org"), []);
  const rollBack = async () => errorsOf(await it.web.run(services.rollback(parseRef("shop"), {})));
  equal((await rollBack()).length, 1);
  await it.web.run(services.delete(parseRef("team/wiki"), {}));
  deepEqual(await rollBack(), []);
  deepEqual(await it.claims(), [{ ...parseRef("shop"), sites: ["a.example.org"] }]);
});

Deno.test("a deploy that only adds sites writes the claims once, and a restart does not write them", async () => {
  await using it = await started();
  await it.deploy("shop", "a.example.org");
  equal(await it.writes(), 1);
  await it.deploy("shop", "a.example.org", "b.example.org");
  await it.web.run(it.web.handlers.services.restart(parseRef("shop"), []));
  await it.web.cluster.clock.advance(60_000);
  equal(await it.writes(), 2);
});

Deno.test("exactly one of three concurrent deploys gets a name", async () => {
  await using it = await started(3);
  const requests = [["alpha", "a/x", ""], ["bravo", "b/y", "/y"], ["charlie", "c/z", ""]];
  const results = await it.web.run(Promise.all(requests.map(([host, name, path]) => {
    const request = siteRequest(name, siteTemplate([`example.org${path}`], { hosts: [host] }));
    return it.web.cluster.agent(host).handlers.services.deploy(request).then(
      ({ changed, problems }) => changed ? "deployed" : problems[0].code,
      (error) => error instanceof ProblemError ? error.problem.code : error,
    );
  })));
  deepEqual(results.toSorted(), ["AGENT_SITE_HELD", "AGENT_SITE_HELD", "deployed"]);
  const winner = parseRef(requests[results.indexOf("deployed")][1]);
  deepEqual((await it.claims()).map(({ service }) => service), [winner.service]);
});

Deno.test("a deploy that fails after it has claimed its sites releases them", async () => {
  await using it = await started();
  await it.deploy("shop", "a.example.org");
  // A directory has the name of the next graph.
  const path = "/namespaces/default/service/shop/clout.2";
  it.web.cluster.shared.makeDirectory(path, 0o755, true);
  const failed = await it.deploy("shop", "b.example.org").catch((error) => error);
  equal(failed instanceof ProblemError, true);
  deepEqual(await it.claims(), [{ ...parseRef("shop"), sites: ["a.example.org"] }]);
});

Deno.test("the claims of a killed deploy count only until the service has a newer graph or is gone", async () => {
  await using it = await started();
  await it.deploy("shop", "a.example.org");
  await it.writeClaims([
    { ...parseRef("shop"), sites: ["a.example.org", "b.example.org"], base: 1 },
    { ...parseRef("gone"), sites: ["c.example.org"], base: 0 },
  ]);
  equal((await it.deploy("wiki", "b.example.org")).length, 1);
  await it.web.run(it.web.handlers.services.restart(parseRef("shop"), []));
  deepEqual(await it.deploy("wiki", "b.example.org", "c.example.org"), []);
  equal((await it.deploy("blog", "a.example.org")).length, 1);
});

Deno.test("a service takes its claims again after they were lost, and does not get a site that another service has taken", async () => {
  await using it = await started();
  await deploySites(it.web, "front", siteFrontTemplate("alpha"));
  await it.deploy("shop", "a.example.org", "b.example.org");
  await it.writeClaims([]);
  await it.deploy("wiki", "b.example.org");
  await it.web.cluster.stopAgent("alpha");
  await it.web.cluster.startAgent("alpha");
  await it.web.cluster.clock.advance(5_000);
  const routes = routesOn(it.web)!;
  deepEqual(Object.keys(routes), ["a.example.org", "b.example.org"]);
  equal(new Set(Object.values(routes).flat()).size, 2);
  const again = await deploySites(it.web, "shop", siteTemplate(["a.example.org", "b.example.org"]));
  deepEqual(again.problems.map(({ code, severity }) => [code, severity]), [
    ["AGENT_SITE_HELD", "warning"],
  ]);
});

Deno.test("a deploy returns the URLs, and warns while no front runs", async () => {
  await using it = await started();
  const { services } = it.web.handlers;
  const template = siteTemplate(["shop.example.org", "example.org/api"]);
  const urls = ["https://example.org/api", "https://shop.example.org"];
  const first = await deploySites(it.web, "shop", template);
  deepEqual([first.urls, first.problems.map(({ code }) => code)], [urls, ["AGENT_NO_FRONT"]]);
  match(first.problems[0].fix!, /khutulun service deploy front library\/front$/);
  await deploySites(it.web, "front", siteFrontTemplate("alpha"));
  const second = await deploySites(it.web, "shop", template);
  deepEqual([second.changed, second.urls, second.problems], [false, urls, []]);
  deepEqual((await it.web.run(services.get(parseRef("shop")))).urls, urls);
  deepEqual((await it.web.run(services.list())).map((each) => each.urls), [undefined, urls]);
  await it.web.run(services.stop(parseRef("front"), {}));
  match((await deploySites(it.web, "shop", template)).problems[0].fix!, /service start front$/);
});

Deno.test("an invalid site is refused with the position of its port", async () => {
  await using it = await started();
  const template = siteTemplate(["a.example.org"]);
  const cases = [
    [siteTemplate(["https://a.example.org"]), /no scheme/],
    [siteTemplate(["a.example.org"], { port: "protocol: udp" }), /UDP/],
    [
      template.replace(
        "    web:",
        "    idle: { type: Port, properties: { sites: [ b.example.org ] } }\n    web:",
      ),
      /No workload/,
    ],
    [
      template.replace("{ port: http }", "{ port: http }, { port: more }")
        .replace(
          "    web:",
          "    more: { type: Port, properties: { sites: [ a.example.org ] } }\n    web:",
        ),
      /has the same site/,
    ],
    [
      template.replace('["a.example.org"]', "[ { $get_attribute: [ SELF, address ] } ]"),
      /not known/,
    ],
  ] as const;
  for (const [text, why] of cases) {
    const [found] = (await deploySites(it.web, "shop", text, 0)).problems;
    deepEqual([found.code, found.where!.position!.line >= 5], ["PLAN_SITE", true]);
    match(found.why!, why);
  }
  deepEqual(await it.claims(), []);
});

Deno.test("after a restore of the state, the claims follow the changes since the backup", async () => {
  await using it = await started();
  const { cluster } = it.web;
  await deploySites(it.web, "front", siteFrontTemplate("alpha"));
  await it.deploy("shop", "a.example.org");
  await cluster.clock.advance(40_000);
  const backup = backUpState(cluster);
  await it.deploy("shop", "b.example.org");
  await it.deploy("team/wiki", "a.example.org");
  await cluster.clock.advance(40_000);
  const routes = routesOn(it.web);
  const lost = it.web.watchRequests(() => routesOn(it.web)!["a.example.org"] ?? []);
  await cluster.stopAgent("alpha");
  await restoreState({ ...cluster, random: new SeededRandom(1) }, backup);
  await cluster.startAgent("alpha");
  await cluster.clock.advance(20_000);
  deepEqual([routesOn(it.web), lost], [routes, []]);
  equal((await it.deploy("blog", "a.example.org/blog")).length, 1);
});
