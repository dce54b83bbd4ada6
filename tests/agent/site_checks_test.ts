/** A deploy ends only when the fronts serve its sites. */
import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { models } from "../support/plugins/model_plugins.ts";
import {
  deploySites,
  routedHosts,
  siteFrontTemplate,
  siteTemplate,
} from "../support/simulation/site_cluster.ts";
import { WebCluster } from "../support/simulation/web_cluster.ts";

const template = siteTemplate(["example.org"], { hosts: ["alpha"] });
const withoutCheck = template.replace(/.*HealthCheck.*/, "");
const front = siteFrontTemplate("alpha", "bravo")
  .replace("serves_sites: true", "$&, environment: { SITE_ERRORS_FILE: /site-errors }")
  .replace("backends.j2", '$&, properties: { check: [ "true", "%s" ] }');

/** Like the real plugin, reports the pid of a running program. */
async function process(request, host) {
  const { items } = await models.process(request, host);
  const withPid = (each) => ({ ...each, attributes: { ...each.attributes, pid: 1 } });
  return { items: items.map((each) => each.phase === "ready" ? withPid(each) : each) };
}

async function withFronts(test: (web: WebCluster) => Promise<void>) {
  const web = await WebCluster.started(2, undefined, { process });
  await deploySites(web, "front", front);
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

Deno.test("why does not ask a front that has not started yet", () =>
  withFronts(async (web) => {
    await deploySites(web, "front", front.replace("alpha,bravo", "alpha"));
    await web.deploy("shop", template);
    await web.cluster.stopAgent("bravo", { isRestart: true });
    await deploySites(web, "front", front, 0);
    doesNotMatch(await whyText(web, "shop"), /bravo/);
  }));

async function whyText(web: WebCluster, service: string, namespace = "default"): Promise<string> {
  return (await web.run(web.handlers.why(service, namespace))).lines.join("\n");
}

Deno.test("a certificate that a front rejects fails the site's deploy, warns in the front's, and harms no other site", () =>
  withFronts(async (web) => {
    const { disk } = web.cluster.of("bravo").host.machine;
    const errors = "example.org key too small\nroot:x:0 is no site\n";
    disk.writeNew("/site-errors", new TextEncoder().encode(errors), 0o644);
    const { problem } = (await web.deploy("shop", template)).at(-1)!;
    equal(problem?.why, 'The front on host "bravo" reports: key too small');
    match(await whyText(web, "shop"), /key too small/);
    match(await whyText(web, "front"), /example.org does not work.*key too small/);
    const progress = await web.deploy("front", front.replace("client", "client, again"));
    deepEqual(progress.flatMap((each) => each.problem?.why ?? []), [problem.why]);
    equal(progress.at(-1)!.kind, "settled");
    equal((await web.deploy("blog", siteTemplate(["blog.org"]))).at(-1)!.kind, "settled");
    const causes = async () => {
      await web.cluster.clock.advance(90_000);
      return JSON.stringify(await web.run(web.handlers.board()));
    };
    match(await causes(), /example.org does not work.*key too small/);
    disk.remove("/site-errors");
    doesNotMatch(await causes(), /key too small/);
    doesNotMatch(await whyText(web, "shop") + await whyText(web, "front"), /key too small/);
  }));

Deno.test("a configuration that one front rejects fails the site's deploy, with the proxy's messages about the namespace's own sites", () =>
  withFronts(async (web) => {
    const { processes } = web.cluster.of("bravo").life!;
    const run = processes.run.bind(processes);
    processes.run = async (command, signal) => {
      const result = await run(command, signal);
      const stderr = "[ALERT] bad example.org\n[ALERT] bad team.org\n";
      return command.argv[0] === "true" ? { ...result, exit: 1, stderr } : result;
    };
    const { problem } = (await web.deploy("shop", template)).at(-1)!;
    match(problem?.why ?? "", /host "bravo" has not loaded[^]*bad example.org\s+.*bad team.org$/);
    match(await whyText(web, "front"), /bad example.org/);
    await deploySites(web, "team/blog", siteTemplate(["team.org"]), 30_000);
    const why = await whyText(web, "blog", "team");
    match(why, /bad team.org/);
    doesNotMatch(why, /example.org/);
    await web.cluster.clock.advance(60_000);
    const { causes } = (await web.run(web.handlers.services.list())).find((it) =>
      it.ref.service === "shop"
    )!;
    equal(causes?.[0].why, 'The front on host "bravo" has not loaded the site');
    processes.run = run;
    await web.cluster.clock.advance(6 * 60_000);
    doesNotMatch(await whyText(web, "shop") + await whyText(web, "front"), /ALERT/);
    deepEqual((await web.run(web.handlers.board())).causes, []);
  }));

Deno.test("why reports that the sites are not served while the cluster has no running front", () =>
  withFronts(async (web) => {
    const { services } = web.handlers;
    const ref = { namespace: "default", service: "front" };
    const assertNotServed = async (fix: RegExp) => {
      const answer = await web.run(web.handlers.why("shop", "default"));
      equal(answer.phase, "degraded");
      match(answer.lines.join("\n"), /\nSites are not served: no front runs/);
      match(answer.fix!, fix);
    };
    await deploySites(web, "shop", template);
    await web.run(services.stop(ref, {}));
    await assertNotServed(/service start front$/);
    await web.run(services.delete(ref, { confirm: true }));
    await assertNotServed(/service deploy front library\/front$/);
    equal((await web.deploy("shop", withoutCheck)).at(-1)!.kind, "settled");
    await deploySites(web, "front", front);
    equal((await web.run(web.handlers.why("shop", "default"))).phase, "ready");
  }));
