/** A replica with sites stops only after every front, in any namespace, has dropped it. */
import { deepEqual, equal, match, notEqual, ok } from "node:assert/strict";
import type { Step } from "../../core/plan/mod.ts";
import type { PluginModel } from "../../core/sim/mod.ts";
import { models } from "../support/plugins/model_plugins.ts";
import { withVisibleStops } from "../support/plugins/visible_stops.ts";
import {
  deploySites,
  parseRef,
  routedHosts,
  routesOn,
  siteFrontTemplate,
  siteTemplate,
} from "../support/simulation/site_cluster.ts";
import { WebCluster } from "../support/simulation/web_cluster.ts";

const site = "shop.example.org";
const fronts = ["alpha", "bravo"];
/** A step fails before this version starts, like the pull of a missing image. */
const brokenVersion = 13;

/** Starts a site behind two fronts that take two seconds to react, so that a replica that does not wait loses requests. */
async function started(template: string): Promise<WebCluster> {
  let delayMs = 0;
  const model: PluginModel = (request, host) =>
    models.process(request, async (name, input) => {
      const { step } = input as { step: Step };
      if (name === "write_file" && delayMs > 0) await web.cluster.clock.sleep(delayMs);
      const isBroken = name === "spawn" &&
        JSON.stringify(input).includes(`"VERSION":"${brokenVersion}"`);
      if (isBroken) {
        const key = `fetch ${step.item}`;
        await host("write_file", {
          step: { key, item: step.item, why: key },
          path: "/own/data/file/image",
          mode: "0644",
          text: "",
        });
        return await host(name, { ...input, step: { ...step, needs: [key] } });
      }
      return await withVisibleStops(request, host)(name, input);
    });
  const process: PluginModel = async (request, host) => {
    const response = await model(request, host);
    const pidOf = (id: string) =>
      [...web.servers().values()].find(({ unit }) => unit?.endsWith(id))?.pid;
    const items = response.items.map((each) =>
      request.verb === "observe" && pidOf(each.id)
        ? { ...each, attributes: { ...each.attributes, pid: pidOf(each.id)! } }
        : each
    );
    return { ...response, items };
  };
  const web: WebCluster = await WebCluster.started(3, undefined, { process });
  await deploySites(web, "edge/front", siteFrontTemplate(...fronts));
  await deploySites(web, "shop", template, 15_000);
  delayMs = 2_000;
  return web;
}

function watch(web: WebCluster, hosts = fronts): () => string[] {
  const lists = hosts.map((host) => web.watchRequests(() => routesOn(web, host)?.[site] ?? []));
  return () => lists.flat();
}

/** Scales the site to one replica. Returns the time until only one replica runs. */
async function scaleDownMs(web: WebCluster): Promise<number> {
  const { clock } = web.cluster;
  await web.run(web.handlers.services.deploy({ ref: parseRef("shop"), scale: { web: 1 } }));
  let ms = 0;
  for (; web.servers().size > 1 && ms < 60_000; ms += 100) await clock.advance(100);
  return ms;
}

Deno.test("a rolling update and a scale-down lose no request", async () => {
  const web = await started(siteTemplate([site], { replicas: 3 }));
  const lost = watch(web);
  const template = siteTemplate([site], { replicas: 3, version: 2, order: "stop-first" });
  const { plan } = await deploySites(web, "shop", template, 60_000);
  const texts = plan!.hosts.flatMap(({ steps }) => steps.map(({ why }) => why)).join("\n");
  match(texts, /once the front on alpha, the front on bravo no longer use it/);
  deepEqual([...web.servers().values()].map(({ env }) => env.VERSION), ["2", "2", "2"]);
  ok(await scaleDownMs(web) < 9_000, "no drain has timed out");
  deepEqual(lost(), []);
  await web.cluster.close();
});

Deno.test("the only replica stays listed until its successor is ready, also if a front is drained with it", async () => {
  const web = await started(siteTemplate([site], { hosts: ["bravo"] }));
  await deploySites(web, "shop", siteTemplate([site], { hosts: ["bravo", "charlie"] }));
  web.startMs = 5_000;
  const lost = watch(web, ["alpha"]);
  await web.run(web.handlers.hosts.change("bravo", { drained: true }));
  await web.cluster.clock.advance(40_000);
  deepEqual([web.hostsOfServers(), routedHosts(web)[site], lost()], [["charlie"], ["charlie"], []]);
  await web.cluster.close();
});

for (const operation of ["drain", "move"]) {
  Deno.test(`a ${operation} of the only replica loses no request if the new host gives it another port number`, async () => {
    const web = await started(siteTemplate([site], { hosts: ["bravo"] }));
    await deploySites(web, "neighbour", siteTemplate([], { hosts: ["charlie"] }));
    await deploySites(web, "shop", siteTemplate([site], { hosts: ["bravo", "charlie"] }));
    const portNumber = () => routesOn(web)![site][0].split(":")[1];
    const before = portNumber();
    web.startMs = 5_000;
    const lost = watch(web, ["alpha"]);
    await web.run<unknown>(
      operation === "drain"
        ? web.handlers.hosts.change("bravo", { drained: true })
        : web.handlers.services.move(parseRef("shop"), { instance: "web-0" }),
    );
    await web.cluster.clock.advance(40_000);
    notEqual(portNumber(), before);
    deepEqual([routedHosts(web)[site], lost()], [["charlie"], []]);
    await web.cluster.close();
  });
}

Deno.test("a start-first update of the only replica loses no request", async () => {
  const web = await started(siteTemplate([site]));
  web.startMs = 2_000;
  const lost = watch(web);
  await deploySites(web, "shop", siteTemplate([site], { version: 2 }), 60_000);
  deepEqual([[...web.servers().values()].map(({ env }) => env.VERSION), lost()], [["2"], []]);
  await web.cluster.close();
});

for (const rollback of [true, false]) {
  Deno.test(`a replica keeps its requests if its update fails before the restart (rollback: ${rollback})`, async () => {
    const web = await started(siteTemplate([site], { rollback }));
    const lost = watch(web);
    for (const { host: { machine: { disk } } } of web.cluster.hosts) {
      disk.makeDirectory("/own/data", 0o755, true);
      disk.writeNew("/own/data/file", new Uint8Array(), 0o644);
    }
    const broken = siteTemplate([site], { version: brokenVersion, order: "stop-first", rollback });
    const { generation } = await deploySites(web, "shop", broken, 0);
    match(JSON.stringify((await web.follow("shop", generation)).at(-1)?.problem), /fetch web-0/);
    await web.cluster.clock.advance(40_000);
    equal(
      (await web.run(web.handlers.why("shop", "default"))).phase,
      rollback ? "ready" : "failed",
    );

    web.startMs = 2_000;
    await deploySites(web, "shop", siteTemplate([site], { version: 2, rollback }), 40_000);
    deepEqual([[...web.servers().values()].map(({ env }) => env.VERSION), lost()], [["2"], []]);
    await web.cluster.close();
  });
}

Deno.test("an update that adds a site loses no request to that site", async () => {
  const web = await started(siteTemplate([], { replicas: 3 }));
  await deploySites(
    web,
    "shop",
    siteTemplate([site], { replicas: 3, version: 2, order: "stop-first" }),
    0,
  );
  while (fronts.some((host) => !routesOn(web, host)?.[site])) await web.cluster.clock.advance(100);
  const lost = watch(web);
  await web.cluster.clock.advance(60_000);
  deepEqual([routedHosts(web)[site].length, lost()], [3, []]);
  await web.cluster.close();
});

Deno.test("an update that removes a site restarts the replica only after the fronts have dropped the site", async () => {
  const web = await started(siteTemplate([site]));
  const [{ pid }] = web.servers().values();
  await deploySites(web, "shop", siteTemplate([], { version: 2 }), 0);
  let ms = 0;
  for (; [...web.servers().values()][0]?.pid === pid && ms < 60_000; ms += 100) {
    await web.cluster.clock.advance(100);
  }
  deepEqual(fronts.map((host) => routesOn(web, host)), [{}, {}]);
  ok(ms < 9_000, "the drain has not timed out");
  await web.cluster.close();
});

Deno.test("a stopped front does not delay a drain, and an unresponsive front delays it only until the timeout", async () => {
  const template = siteTemplate([site], { replicas: 2, hosts: ["alpha", "charlie"] });
  const web = await started(template);
  const { services } = web.handlers;
  await web.run(services.stop(parseRef("edge/front"), {}));
  ok(await scaleDownMs(web) < 1_000);
  await web.run(services.start(parseRef("edge/front"), {}));
  await deploySites(web, "shop", template, 15_000);
  equal(web.servers().size, 2);
  await web.cluster.killAgent("bravo");
  const ms = await scaleDownMs(web);
  ok(ms > 2_000 && ms < 15_000, `${ms} ms`);
  await web.cluster.close();
});
