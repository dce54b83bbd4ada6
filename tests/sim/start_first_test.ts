/** Start-first updates on a simulated cluster: a surge replica serves the new version before any old replica stops. */
import { deepEqual, doesNotMatch, equal, match, ok } from "node:assert/strict";
import { testSize } from "../support/test_size.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";
import {
  endOf,
  pidsOf,
  replicas,
  requestVersion,
  served,
  shop,
  type ShopOptions,
  shopTemplate,
  startShop,
  track,
  versions,
} from "../support/simulation/start_first.ts";
import { clientTemplate, type WebCluster } from "../support/simulation/web_cluster.ts";
import { makeAgentOlder } from "../support/simulation/older_agent.ts";

/** Whether a healthy server runs at every moment. The result is `["true"]` if so. `reload_test.ts` tests the draining. */
function trackAvailability(web: WebCluster): readonly string[] {
  return track(web, () => [...web.servers().keys()].some((each) => web.isHealthy(each)));
}

function startsOf({ cluster }: WebCluster): number {
  return cluster.hosts.flatMap(({ host }) => host.machine.started).filter(({ argv }) =>
    argv[0] === "web"
  ).length;
}

async function phaseOf(web: WebCluster): Promise<string> {
  return (await web.run(web.handlers.why("shop", "default"))).phase;
}

Deno.test("the new version starts once, beside the only replica, and then takes over its id", async () => {
  const web = await startShop(2);
  const [running, available] = [track(web, () => versions(web)), trackAvailability(web)];
  const answer = await requestVersion(web, "new");
  const changes = answer.plan!.service.changes.filter(({ id }) => id.startsWith("web"));
  deepEqual(changes.map(({ change, away }) => [change, away]), [
    ["update", undefined],
    ["create", undefined],
  ]);
  equal(changes[0].reasons.at(-1), "it is replaced after web-1 serves the new version");
  equal(changes[1].host, changes[0].host);
  await web.cluster.clock.advance(2_800);
  deepEqual(served(web), ["old"], "no request reaches web-1 before its minimum uptime");
  const { scalable } = await web.run(web.handlers.services.options(shop));
  equal(scalable.find(({ node }) => node === "web")?.count, 1);
  equal((await endOf(web, answer)).kind, "settled");
  await web.cluster.clock.advance(1_000);
  deepEqual([await replicas(web), served(web)], [["web-0 new"], ["new"]]);
  deepEqual(running, ["web-0 old", "web-0 old,web-0b new", "web-0b new"]);
  equal(startsOf(web), 2);
  deepEqual(available, ["true"]);
  equal((await web.run(web.handlers.services.history(shop))).length, 2);
  equal((await requestVersion(web, "new")).changed, false);

  equal((await endOf(web, await requestVersion(web, "newer"))).kind, "settled");
  deepEqual([versions(web), startsOf(web), available], [["web-0 newer"], 3, ["true"]]);
  await web.cluster.close();
});

Deno.test("each of several replicas starts once in an update, and scaling and deletion find the replica that was kept", async () => {
  const web = await startShop(4, {
    replicas: 3,
    policies: ["apart: { type: Scattering, targets: [ web ], properties: { mode: strict } }"],
  });
  const { services } = web.handlers;
  const settle = async (change: Promise<{ generation: number }>) =>
    equal((await endOf(web, await web.run(change))).kind, "settled");
  await settle(services.deploy({ ref: shop, inputs: { password: "new" } }));
  deepEqual([await replicas(web), startsOf(web)], [["web-0 new", "web-1 new", "web-2 new"], 6]);
  await settle(services.restart(shop, ["web-1"]));
  await settle(services.deploy({ ref: shop, scale: { web: 4 } }));
  deepEqual([await replicas(web), startsOf(web)], [[0, 1, 2, 3].map((at) => `web-${at} new`), 8]);
  await settle(services.delete(shop, {}));
  await web.cluster.clock.advance(5_000);
  const claims = Object.keys(web.cluster.shared.texts("/hosts")).filter((path) =>
    path.includes("/claims/tcp/")
  );
  deepEqual([versions(web), claims], [[], []]);
  await web.cluster.close();
});

Deno.test("a version that is unhealthy or does not stay up gets no request, and the old replica is not touched", async () => {
  const web = await startShop(2);
  const [pids, requests] = [track(web, () => pidsOf(web, "web-0")), track(web, () => served(web))];
  const { problem } = await endOf(web, await requestVersion(web, "bad"));
  equal(problem?.code, "AGENT_ROLLED_BACK");
  match(problem.why!, /The new version of "web-0" is not ready.*health check/s);
  doesNotMatch(JSON.stringify(problem), /web-1/);
  await web.cluster.clock.advance(5_000);
  deepEqual([versions(web), await phaseOf(web)], [["web-0 old"], "ready"]);

  web.startMs = 0;
  for (const { host: { machine } } of web.cluster.hosts) {
    machine.onStart((process) => {
      if (process.env.PASSWORD === "new") {
        web.cluster.clock.schedule(2_000, () => machine.exit(process, 1));
      }
    });
  }
  equal((await endOf(web, await requestVersion(web, "new"))).problem?.code, "AGENT_ROLLED_BACK");
  await web.cluster.clock.advance(5_000);
  deepEqual([versions(web), pids.length, requests], [["web-0 old"], 1, ["old"]]);
  await web.cluster.close();
});

Deno.test("several replicas are updated, restarted and rolled back without losing capacity, and clients do not restart", async () => {
  const client = (name: string, relationship: string) =>
    `${name}: { type: Process, requirements: [ { connection: { node: web, relationship: ${relationship} } } ], ` +
    "properties: { command: [ client ], environment: { WEB: { $join: [ { $get_attribute: [ SELF, RELATIONSHIP, connection, endpoints ] }, ' ' ] } } } }";
  const web = await startShop(2, {
    replicas: 2,
    nodes: [client("all", "Connections"), client("one", "Connection")],
    policies: ["many: { type: Redundancy, targets: [ one ], properties: { min: 3, max: 3 } }"],
  });
  await web.deploy("report", clientTemplate("shop"));
  const clients = track(
    web,
    () => ["all-0", "one-2", "report.proxy-0"].flatMap((each) => pidsOf(web, each)),
  );
  equal(clients[0].split(",").length, 3);
  const healthy = track(
    web,
    () => [...web.servers().keys()].filter((each) => web.isHealthy(each)).length,
  );
  const { services } = web.handlers;
  for (
    const [change, version] of [
      [() => requestVersion(web, "new"), "new"],
      [() => web.run(services.restart(shop, ["web-1"])), "new"],
      [() => web.run(services.rollback(shop, {})), "old"],
    ] as const
  ) {
    equal((await endOf(web, await change())).kind, "settled");
    deepEqual(versions(web), [0, 1].map((index) => `web-${index} ${version}`));
  }
  deepEqual([new Set(healthy), clients.length], [new Set(["2", "3"]), 1]);
  await web.cluster.close();
});

Deno.test("a restart whose surge replica fails leaves the old replica running", async () => {
  const web = await startShop(1);
  const pids = pidsOf(web, "web-0");
  web.startMs = Infinity;
  const end = await endOf(web, await web.run(web.handlers.services.restart(shop, ["web-0"])));
  equal(end.problem?.code, "AGENT_ROLLED_BACK");
  await web.cluster.clock.advance(5_000);
  deepEqual([versions(web), pidsOf(web, "web-0")], [["web-0 old"], pids]);
  await web.cluster.close();
});

Deno.test("a deploy or a rollback at any phase of an update keeps a healthy replica", async () => {
  const web = await startShop(2);
  const available = trackAvailability(web);
  for (
    const afterMs of testSize({
      sample: [4_000],
      full: [1_000, 2_500, 4_000, 6_000, 8_000, 11_000],
    })
  ) {
    for (const last of ["newer", "old"]) {
      await requestVersion(web, "new");
      await web.cluster.clock.advance(afterMs);
      equal((await endOf(web, await requestVersion(web, last))).kind, "settled");
      deepEqual(
        [await replicas(web), available],
        [[`web-0 ${last}`], ["true"]],
        `${last} at ${afterMs}`,
      );
    }
  }
  await web.cluster.close();
});

Deno.test("an update finishes if the agent is killed at any phase", async () => {
  const web = await startShop(1);
  const { cluster } = web;
  // The surge replica starts, waits for its minimum uptime, and becomes web-0. The old replica is drained and removed.
  const phases = testSize({
    sample: [200, 2_500, 4_000, 5_600, 6_600],
    full: Array.from({ length: 40 }, (_, at) => at * 250),
  });
  const healthy = trackAvailability(web);
  for (
    const [at, afterMs] of phases.entries()
  ) {
    const version = at % 2 === 0 ? "new" : "newer";
    const answer = await requestVersion(web, version);
    await cluster.clock.advance(afterMs);
    await cluster.killAgent("alpha");
    await cluster.startAgent("alpha");
    equal((await endOf(web, answer)).kind, "settled");
    deepEqual([await replicas(web), healthy, startsOf(web)], [
      [`web-0 ${version}`],
      ["true"],
      at + 2,
    ], `killed at ${afterMs}`);
  }
  await cluster.close();
});

Deno.test("with a fixed port, the surge replica runs on another host, and the loss of that host does not stop the update", async () => {
  const away =
    "away: { type: Placement, targets: [ web ], properties: { hosts: [ bravo, charlie, delta ] } }";
  const web = await startShop(4, { port: "port: 8080", policies: [away] });
  const available = trackAvailability(web);
  const answer = await requestVersion(web, "new");
  const [old, surge] = answer.plan!.service.instances.filter(({ id }) => id.startsWith("web"));
  ok(old.host !== surge.host);
  await web.cluster.clock.advance(1_000);
  await web.cluster.powerOff(surge.host);
  equal((await endOf(web, answer)).kind, "settled");
  deepEqual([versions(web), web.hostsOfServers(), available], [["web-0 new"], [old.host], [
    "true",
  ]]);
  await web.cluster.close();
});

Deno.test("the plan says why an update is stop-first, and which updates are start-first by default", async () => {
  const web = await startShop(1);
  const outcome = async (options: ShopOptions) => {
    const files = { "service.yaml": shopTemplate(options), "backends.j2": "" };
    const request = {
      ref: shop,
      template: { upload: uploadOf(files) },
      inputs: { password: "new" },
    };
    const { problems, service } = await web.run(web.handlers.services.plan(request));
    deepEqual(problems.filter(({ severity }) => severity === "error"), []);
    const warning = problems.find(({ code }) => code === "PLAN_STOP_FIRST");
    if (warning) return `${warning.why}. ${warning.fix}`;
    return service.instances.some(({ surge }) => surge) ? "start-first" : "stop-first";
  };
  const data = { nodes: ["data: { type: Directory }"], requirement: "{ directory: data }" };
  const scratch = {
    ...data,
    nodes: ["data: { type: Directory, properties: { content: scratch } }"],
  };
  const site = { update: "", port: "sites: [ shop.example.org ]" };
  const policy = (type: string, properties: string) => ({
    policies: [`more: { type: ${type}, targets: [ web ], properties: { ${properties} } }`],
  });
  for (
    const [options, expected] of [
      [{ update: "" }, /^stop-first/],
      [site, /^start-first/],
      [{ ...site, ...scratch }, /^start-first/],
      [{ ...site, ...data }, /^stop-first/],
      [{ ...site, update: "order: stop-first" }, /^stop-first/],
      [data, /directory with data.*single_copy.*content: scratch/],
      [{ property: "exclusive: true" }, /is exclusive/],
      [policy("Placement", "each_host: true"), /on each host/],
      [{ port: "port: 8080" }, /"web-0" loses port \d+\/tcp of "http-0"/],
      [policy("Scattering", "mode: strict"), /keeps it apart from "web-0"[^]*add a host/],
    ] as const
  ) match(await outcome(options), expected, JSON.stringify(options));

  const fixed = await startShop(1, { port: "port: 8080" });
  const { problems } = await requestVersion(fixed, "new");
  const noPort = problems.find(({ code }) => code === "PLAN_STOP_FIRST");
  match(noPort?.why ?? "", /port 8080 is held by instance "http-0"/);
  await fixed.cluster.close();

  makeAgentOlder(web.cluster, "alpha", "surges");
  match(await outcome({}), /agent of host "alpha" has version/);
  await web.cluster.close();
});
