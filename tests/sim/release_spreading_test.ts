/** A release moves replicas that share a host to other hosts, if it replaces them anyway. */
import { deepEqual, equal, match } from "node:assert/strict";
import {
  endOf,
  pidsOf,
  requestTemplate,
  requestVersion,
  served,
  shop,
  type ShopOptions,
  shopTemplate,
  track,
} from "../support/simulation/start_first.ts";
import { WebCluster } from "../support/simulation/web_cluster.ts";

const otherHosts = ["bravo", "charlie"];
const rolling = { replicas: 2, update: "" };

/** Deploys the shop while only "alpha" accepts instances, as after an outage. */
async function crowdedShop(options: ShopOptions): Promise<WebCluster> {
  const web = await WebCluster.started(3);
  web.passwords = ["old", "new", "newer"];
  for (const host of otherHosts) await web.run(web.handlers.hosts.change(host, { cordoned: true }));
  await web.deploy("shop", shopTemplate(options));
  for (const host of otherHosts) {
    await web.run(web.handlers.hosts.change(host, { cordoned: false }));
  }
  await web.cluster.clock.advance(5_000);
  web.startMs = 2_000;
  return web;
}

/** The number of web servers on each host that has any, in descending order. */
function counts(web: WebCluster): number[] {
  const byHost = Map.groupBy(web.servers().values(), ({ host }) => host);
  return [...byHost.values()].map(({ length }) => length).sort().reverse();
}

type DeployAnswer = Awaited<ReturnType<typeof requestVersion>>;

async function settle(web: WebCluster, request: Promise<DeployAnswer>): Promise<DeployAnswer> {
  const answer = await request;
  equal((await endOf(web, answer)).kind, "settled");
  await web.cluster.clock.advance(15_000);
  return answer;
}

/** Whether the proxy lists a healthy server at every moment. The result is `["true"]` if so. */
function trackAvailability(web: WebCluster): readonly string[] {
  return track(web, () => web.backends("shop", "web").some((each) => web.isHealthy(each)));
}

Deno.test("each rolling update moves its first batch, and other changes move nothing", async () => {
  const web = await crowdedShop({ ...rolling, replicas: 3 });
  await settle(web, requestVersion(web, "old"));
  equal((await requestVersion(web, "old")).changed, false);
  await settle(web, web.run(web.handlers.services.restart(shop, ["web"])));
  const otherProxy = shopTemplate({ ...rolling, replicas: 3 }).replace("client ]", "client, -v ]");
  await settle(web, requestTemplate(web, otherProxy, "old"));
  deepEqual(counts(web), [3]);

  const available = trackAvailability(web);
  const { plan } = await settle(web, requestVersion(web, "new"));
  const moved = plan!.service.changes.filter(({ change }) => change === "move");
  deepEqual(moved.map(({ id, away }) => [id, away]), [["http-0", undefined], ["web-0", undefined]]);
  for (const { reasons } of moved) match(reasons[0], /spread.*host "alpha"/);
  deepEqual([counts(web), served(web)], [[2, 1], ["new", "new", "new"]]);
  equal((await requestVersion(web, "new")).changed, false);

  await settle(web, requestVersion(web, "newer"));
  deepEqual([counts(web), available], [[1, 1, 1], ["true"]]);
  await web.cluster.close();
});

Deno.test("a start-first update starts the new replica on another host", async () => {
  const web = await crowdedShop({ replicas: 3 });
  const available = trackAvailability(web);
  const { plan } = await settle(web, requestVersion(web, "new"));
  const surge = plan!.service.changes.find(({ id }) => id === "web-3")!;
  match(surge.reasons.join(), /becomes web-0.*spread.*host "alpha"/);
  deepEqual(counts(web), [2, 1]);
  await settle(web, requestVersion(web, "newer"));
  deepEqual([counts(web), served(web), available], [[1, 1, 1], ["newer", "newer", "newer"], [
    "true",
  ]]);
  await web.cluster.close();
});

Deno.test("a failed release returns the moved replica to its old process", async () => {
  const web = await crowdedShop(rolling);
  const isOld = (pid: string): boolean => pid.startsWith("alpha");
  const pids = track(web, () => [...pidsOf(web, "web-0"), ...pidsOf(web, "web-1")].filter(isOld));
  const [available, versions] = [
    trackAvailability(web),
    track(web, () => [...new Set(served(web))]),
  ];
  const answer = await requestVersion(web, "bad");
  equal(answer.plan!.service.changes.find(({ id }) => id === "web-0")?.change, "move");
  equal((await endOf(web, answer)).problem?.code, "AGENT_ROLLED_BACK");
  await web.cluster.clock.advance(15_000);
  deepEqual([counts(web), pids.length, available, versions], [[2], 1, ["true"], ["old"]]);
  equal((await web.run(web.handlers.why("shop", "default"))).phase, "ready");
  await web.cluster.close();
});

Deno.test("a moved replica passes its minimum uptime before a replica with a lower index restarts", async () => {
  const web = await crowdedShop({ ...rolling, replicas: 3 });
  await settle(web, requestVersion(web, "new"));
  web.startMs = 0;
  for (const { host: { machine } } of web.cluster.hosts) {
    machine.onStart((process) => {
      if (process.env.PASSWORD !== "newer") return;
      web.cluster.clock.schedule(2_500, () => machine.exit(process, 1));
    });
  }
  const pids = track(web, () => pidsOf(web, "web-0"));
  const { problem } = await endOf(web, await requestVersion(web, "newer"));
  await web.cluster.clock.advance(15_000);
  deepEqual([problem?.code, pids.length], ["AGENT_ROLLED_BACK", 1]);
  await web.cluster.close();
});

Deno.test("replicas that a user has moved together stay together", async () => {
  const web = await crowdedShop({ replicas: 2 });
  for (const to of ["bravo", "alpha"]) {
    await web.run(web.handlers.services.move(shop, { instance: "web-1", to }));
    await web.cluster.clock.advance(20_000);
  }
  for (const version of ["new", "newer"]) {
    await settle(web, requestVersion(web, version));
    deepEqual(counts(web), [2]);
  }
  await web.cluster.close();
});

Deno.test("a moving replica keeps its own port in the list while its old host has another replica", async () => {
  const web = await crowdedShop(rolling);
  const before = web.backends("shop", "web");
  await web.run(web.handlers.services.move(shop, { instance: "web-0", to: "bravo" }));
  await web.cluster.clock.advance(1_000);
  deepEqual(web.backends("shop", "web"), before);
  await web.cluster.close();
});

const staying: Record<string, ShopOptions> = {
  "a Placement policy": {
    policies: ["pin: { type: Placement, targets: [ web ], properties: { hosts: [ alpha ] } }"],
  },
  "a preferred Colocation policy": {
    nodes: ["helper: { type: Process, properties: { command: [ client ] } }"],
    policies: [
      "pair: { type: Redundancy, targets: [ helper ], properties: { min: 2 } }",
      "near: { type: Colocation, targets: [ web, helper ], properties: { mode: preferred } }",
    ],
  },
  "data": { nodes: ["files: { type: Directory }"], requirement: "{ directory: files }" },
  "the property exclusive": { property: "exclusive: true" },
  "the order stop-first": { update: "order: stop-first" },
  "a client with their address": {
    nodes: [
      "user: { type: Process, properties: { command: [ client ] }, requirements: [ { connection: web } ] }",
    ],
  },
};

for (const [what, options] of Object.entries(staying)) {
  Deno.test(`a release does not move replicas with ${what}`, async () => {
    const web = await crowdedShop({ ...rolling, ...options });
    const { plan, problems } = await requestVersion(web, "new", { dryRun: true });
    deepEqual(problems.filter(({ severity }) => severity === "error"), []);
    const changes = plan!.service.changes.filter(({ id }) => id.startsWith("web"));
    deepEqual(changes.map(({ change, host }) => `${change} ${host}`), [
      "update alpha",
      "update alpha",
    ]);
    await web.cluster.close();
  });
}
