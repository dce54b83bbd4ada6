import { deepEqual, equal, match } from "node:assert/strict";
import {
  helloGraph,
  type HelloOptions,
} from "../../../../../tests/support/fixtures/hello_graph.ts";
import { TestCluster } from "../../../../../tests/support/simulation/test_cluster.ts";
import { SimulatedHost, uploadOf } from "../../../../../tests/support/simulation/simulated_host.ts";
import {
  deployAndFollow,
  deployHello,
  follow,
  helloRef as ref,
} from "../../../../../tests/support/simulation/simulated_service.ts";
import type { Problem } from "../../../../base/mod.ts";
import type { DeployRequest } from "../../../engine/deploy/requests.ts";

const alone = { isAlone: true, content: "data" } as const;

/** Returns the request for the web server with some nodes renamed. */
function renamed(names: Record<string, string>, options: HelloOptions = {}): DeployRequest {
  const graph = Object.entries(names).reduce(
    (text, [from, to]) =>
      text.replaceAll(new RegExp(`("(?:id|name|target)"):"${from}"`, "g"), `$1:"${to}"`),
    helloGraph({ ...alone, ...options }),
  );
  const files = { "service.yaml": graph, "serve.sh": "#!/bin/sh\n" };
  return { ref, template: { upload: uploadOf(files) } };
}

const summary = (problems: readonly Problem[]): string[] =>
  problems.map(({ severity, code }) => `${severity} ${code}`);

async function withData(options: HelloOptions = {}) {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  await deployHello(host, life, { ...alone, ...options });
  const site = (): string => host.machine.running()[0].env.SITE;
  host.machine.disk.writeNew(`${site()}/page`, new TextEncoder().encode("rows"), 0o644);
  const { handlers } = life.agent;
  const deploy = async (request: DeployRequest & { readonly confirm?: boolean }) => {
    const answer = await host.clock.run(handlers.services.deploy(request));
    if (answer.changed) await host.clock.run(follow(handlers, answer.generation));
    return answer;
  };
  const page = (): string | undefined => host.files()[`${site()}/page`];
  return { host, life, services: handlers.services, deploy, page };
}

Deno.test("deploy() and rollback() need confirmation to give a program an empty directory", async () => {
  const { host, life, services, deploy, page } = await withData();
  const request = renamed({ site: "store" });
  const plan = await host.clock.run(services.plan(request));
  deepEqual(summary(plan.problems), ["warning PLAN_DATA_EMPTY"]);
  for (
    const each of [request, renamed({ site: "store", web: "server" }), renamed({ web: "server" })]
  ) {
    const { changed, problems: all } = await deploy(each);
    const problems = all.filter(({ code }) => code !== "PLAN_STOP_FIRST");
    deepEqual([changed, summary(problems), page()], [false, ["error PLAN_DATA_EMPTY"], "rows"]);
    match(problems[0].why!, /site-0 \(".*site-0"\), and \S+ would be a new, empty directory/);
  }

  deepEqual([(await deploy({ ...request, confirm: true })).changed, page()], [true, undefined]);
  const back = await host.clock.run(services.rollback(ref, {}));
  deepEqual([back.changed, summary(back.problems)], [false, ["error PLAN_DATA_EMPTY"]]);
  equal((await host.clock.run(services.rollback(ref, { confirm: true }))).changed, true);
  await life.stop();
});

Deno.test("a failover needs no confirmation after a confirmed deploy was interrupted", async () => {
  const cluster = await TestCluster.started(3);
  const { clock } = cluster;
  const types = ["org.khutulun:1.0::Placement"];
  const policies = [
    { name: "web", types, properties: { hosts: ["alpha"] }, targets: ["web"] },
    { name: "client", types, properties: { hosts: ["bravo", "charlie"] }, targets: ["client"] },
  ];
  const options = { content: "data", isAlone: false, policies } as const;
  await clock.run(deployAndFollow(cluster.agent("alpha"), options));
  const [lost] = cluster.running("client");
  const { faults, agent } = cluster.of(lost).life!;
  faults.add({ operations: ["link"], subject: /clout\.2$/, fault: { stop: "before" } });
  void agent.handlers.services.deploy({ ...renamed({ site: "store" }, options), confirm: true });
  await clock.advance(2_000);
  const has = (name: string) => !!cluster.shared.find(`/namespaces/default/service/hello/${name}`);
  deepEqual([has("service.2"), has("clout.2")], [true, false]);

  await cluster.powerOff(lost);
  await clock.advance(120_000);
  deepEqual(cluster.running("client"), [lost === "bravo" ? "charlie" : "bravo"]);
  await cluster.close();
});

Deno.test("deploy() needs no confirmation if the program keeps its data, or has none", async () => {
  const path = "/own/data/files";
  const cases: [HelloOptions, Record<string, string>, string | undefined][] = [
    [{ path }, { site: "store" }, "rows"],
    [{ path }, { web: "server" }, "rows"],
    [{ content: "scratch" }, { site: "store" }, undefined],
  ];
  for (const [options, names, expected] of cases) {
    const { life, deploy, page } = await withData(options);
    const { changed, problems } = await deploy(renamed(names, options));
    const downtime = names.web ? ["warning PLAN_STOP_FIRST"] : [];
    deepEqual([changed, summary(problems), page()], [true, downtime, expected]);
    await life.stop();
  }
});

Deno.test("deploy() moves a directory to a path whose parent does not exist yet", async () => {
  const { host, life, deploy, page } = await withData();
  const { plan } = await deploy(renamed({}, { path: "/own/data/new/parent/site" }));
  equal(plan?.hosts[0].steps[0].why, 'make the directory "/own/data/new/parent"');
  deepEqual([host.machine.running()[0].env.SITE, page()], ["/own/data/new/parent/site", "rows"]);
  await life.stop();
});
