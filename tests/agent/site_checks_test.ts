/** A deploy ends only when the fronts serve its sites. */
import { deepEqual, equal, match } from "node:assert/strict";
import {
  deploySites,
  routedHosts,
  siteFrontTemplate,
  siteTemplate,
} from "../support/simulation/site_cluster.ts";
import { WebCluster } from "../support/simulation/web_cluster.ts";

const template = siteTemplate(["example.org"], { hosts: ["alpha"] });
const withoutCheck = template.replace(/.*HealthCheck.*/, "");

async function withFronts(test: (web: WebCluster) => Promise<void>) {
  const web = await WebCluster.started(2);
  await deploySites(web, "front", siteFrontTemplate("alpha", "bravo"));
  await test(web);
  await web.cluster.close();
}

Deno.test("a deploy waits until every front routes the site, and the program listens", () =>
  withFronts(async (web) => {
    web.startMs = 20_000;
    equal((await web.deploy("shop", withoutCheck)).at(-1)!.kind, "settled");
    for (const host of ["alpha", "bravo"]) {
      deepEqual(routedHosts(web, host), { "example.org": ["alpha"] });
    }
    deepEqual([...web.servers().keys()].map((each) => web.isHealthy(each)), [true]);
  }));

Deno.test("the deploy, why and the overview name a program that does not listen, at first or later", () =>
  withFronts(async (web) => {
    const ref = { namespace: "default", service: "shop" };
    const phases = async () => [
      (await web.handlers.why("shop", "default")).phase,
      (await web.handlers.services.get(ref)).phase,
      (await web.handlers.services.list()).at(-1)!.phase,
      (await web.handlers.board()).services.find(({ name }) => name === "shop")!.phase ?? "ready",
    ];
    const status = async () => [
      ...new Set(await web.run(phases())),
      ...(await web.run(web.handlers.board())).causes.map(({ title }) => title),
    ];
    web.passwords = [];
    const { problem } = (await web.deploy("shop", withoutCheck)).at(-1)!;
    equal(problem?.code, "AGENT_SITE_UNREACHABLE");
    match(problem.why!, /cannot connect to web-0 at port \d+ of host "alpha"/);
    deepEqual(await status(), ["degraded", "The site example.org does not work"]);
    web.passwords = ["old"];
    await web.cluster.clock.advance(15_000);
    deepEqual(await status(), ["ready"]);
    // The list of replicas stays the same.
    web.passwords = [];
    await web.cluster.clock.advance(80_000);
    deepEqual(await status(), ["degraded", "The site example.org does not work"]);
  }));

Deno.test("a front whose host does not answer causes a warning, if another front serves the site", () =>
  withFronts(async (web) => {
    web.cluster.agent("bravo").peer.upkeep = () => new Promise(() => {});
    const [warning, end] = (await web.deploy("shop", template)).slice(-2);
    match(warning.problem!.what, /^Cannot check whether the front on host "bravo"/);
    equal(end.kind, "settled");
  }));
