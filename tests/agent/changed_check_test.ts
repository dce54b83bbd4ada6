/** A deploy that changes a health check does not take the running replicas out of service. */
import { deepEqual, equal, match } from "node:assert/strict";
import {
  endOf,
  pidsOf,
  requestTemplate,
  served,
  shopTemplate,
  startShop,
  track,
  versions,
} from "../support/simulation/start_first.ts";

Deno.test("a wrong health check is rolled back and causes no outage, with or without a new version", async () => {
  const web = await startShop(1);
  const [pids, requests] = [track(web, () => pidsOf(web, "web-0")), track(web, () => served(web))];
  for (const version of ["new", "old"]) {
    const answer = await requestTemplate(web, shopTemplate({ path: "/only/typo" }), version);
    const { problem } = await endOf(web, answer);
    equal(problem?.code, "AGENT_ROLLED_BACK");
    match(problem.why!, /health check.*404/s);
    await web.cluster.clock.advance(5_000);
    deepEqual([versions(web), pids.length, requests], [["web-0 old"], 1, ["old"]]);
  }
  const answer = await requestTemplate(web, shopTemplate({ path: "/only/old" }), "old");
  deepEqual([(await endOf(web, answer)).kind, pids.length], ["settled", 1]);
  await web.cluster.close();
});

Deno.test("a held replica keeps its own health check, and stays in service after an agent restart", async () => {
  const web = await startShop(1);
  const { cluster } = web;
  const template = shopTemplate({ path: "/only/new" });
  const answer = await requestTemplate(web, template, "new", { hold: true });
  equal((await endOf(web, answer)).phase, "held");
  await cluster.clock.advance(5_000);
  for (const passwords of [["new"], ["new", "old"]]) {
    web.passwords = passwords;
    await cluster.clock.advance(10_000);
    deepEqual(served(web), passwords);
  }
  const requests = track(web, () => served(web));
  await cluster.killAgent("alpha");
  await cluster.startAgent("alpha");
  await cluster.clock.advance(10_000);
  deepEqual(requests, ["new,old"]);
  await cluster.close();
});
