/** A connection to another service has the same guarantees as a connection within a service. */
import { deepEqual, equal, match, notDeepEqual } from "node:assert/strict";
import {
  appTemplate,
  clientTemplate,
  frontTemplate,
  refOf,
  WebCluster,
} from "../support/simulation/web_cluster.ts";

async function drain(web: WebCluster, host: string): Promise<void> {
  await web.run(web.handlers.hosts.change(host, { drained: true }));
  await web.cluster.clock.advance(30_000);
  deepEqual([...web.servers().values()].filter((each) => each.host === host), []);
}

/** Deploys one replica to a host other than the proxy's, and lets the replica take five seconds to start from then on. */
async function withSlowReplica(template: string): Promise<WebCluster> {
  const web = await WebCluster.started(3);
  await web.deploy("shop", template);
  if (web.hostsOfServers()[0] === "alpha") {
    const { generation } = await web.run(
      web.handlers.services.move(refOf("shop"), { instance: "web-0", to: "bravo" }),
    );
    await web.follow("shop", generation);
  }
  web.startMs = 5_000;
  return web;
}

Deno.test("a proxy in another service lists only healthy replicas on hosts that are up", async () => {
  const web = await WebCluster.started(3);
  await web.deploy("shop", appTemplate(3));
  await web.deploy("front", frontTemplate("shop"));
  const hosts = async (afterMs: number) => {
    await web.cluster.clock.advance(afterMs);
    return web.backends("front", "shop").map((each) => web.servers().get(each)?.host).sort();
  };
  deepEqual(await hosts(0), ["alpha", "bravo", "charlie"]);
  for (const host of ["alpha", "bravo"]) {
    web.unhealthyHosts.add(host);
    deepEqual(await hosts(4_000), ["alpha", "bravo", "charlie"].filter((each) => each !== host));
    web.unhealthyHosts.clear();
    equal((await hosts(3_000)).length, 2, "a replica returns only after it has stayed healthy");
    equal((await hosts(6_000)).length, 3);
  }
  await web.cluster.close();
});

Deno.test("a proxy follows a status whose notification was lost", async () => {
  for (const fault of ["partition", "lost notification"]) {
    const web = await WebCluster.started(2);
    const { clock } = web.cluster;
    await web.deploy("shop", appTemplate(2));
    await web.deploy("front", frontTemplate("shop"));
    await clock.advance(180_000);
    const hosts = () => web.backends("front", "shop").map((each) => web.servers().get(each)?.host);
    equal(hosts().length, 2);
    web.unhealthyHosts.add("bravo");
    if (fault === "partition") {
      const { address } = web.cluster.of("bravo");
      web.cluster.cut(address);
      await clock.advance(20_000);
      web.cluster.mend(address);
      await clock.advance(8_000);
    } else {
      web.cluster.agent("bravo").membership.hint = () => {};
      await clock.advance(65_000);
    }
    deepEqual(hosts(), ["alpha"], fault);
    await web.cluster.close();
  }
});

Deno.test("a replica is removed only after the proxy in another service has stopped using it", async () => {
  const web = await WebCluster.started(3);
  await web.deploy("shop", appTemplate(3));
  await web.deploy("front", frontTemplate("shop"));
  const lost = web.watchRequests(() => web.backends("front", "shop"));
  const scale = { ref: refOf("shop"), scale: { web: 1 } };
  const { generation, plan } = await web.run(web.handlers.services.deploy(scale));
  equal(
    plan!.hosts.flatMap(({ steps }) => steps).find(({ item }) => item === "web-1")?.why,
    "stop web-1 once front/proxy-0 no longer uses it",
  );
  const startMs = web.cluster.clock.monotonicMs();
  equal((await web.follow("shop", generation)).at(-1)?.kind, "settled");
  equal(web.cluster.clock.monotonicMs() - startMs < 8_000, true, "no drain has timed out");
  deepEqual([web.servers().size, lost], [1, []]);
  await web.cluster.close();
});

Deno.test("the only replica serves until its successor is ready, for a proxy in the same service", async () => {
  const web = await withSlowReplica(appTemplate(1, { hasProxy: true }));
  const lost = web.watchRequests(() => web.backends("shop", "web"));
  await drain(web, web.hostsOfServers()[0]);
  deepEqual(lost, []);
  await web.cluster.close();
});

Deno.test("the only replica serves until its successor is ready, for clients in other services", async () => {
  const web = await withSlowReplica(appTemplate(1));
  await web.deploy("front", frontTemplate("shop"));
  await web.deploy("report", clientTemplate("shop"));
  const lost = web.watchRequests(() => [
    ...web.backends("front", "shop"),
    ...web.cluster.of("alpha").host.machine.running().flatMap(({ env }) => env.APP ?? []),
  ]);
  await drain(web, web.hostsOfServers()[0]);
  deepEqual(lost, []);
  await web.cluster.close();
});

Deno.test("a service that is missing has no replicas, and does not freeze the proxy's file", async () => {
  const web = await WebCluster.started(1);
  await web.deploy("shop", appTemplate(1));
  equal((await web.deploy("front", frontTemplate("shop", "wiki"))).at(-1)?.kind, "settled");
  deepEqual(web.backends("front", "wiki"), []);
  await web.deploy("wiki", appTemplate(1));
  await web.deploy("report", clientTemplate("wiki"));
  await web.cluster.clock.advance(5_000);
  equal(web.backends("front", "wiki").length, 1);

  await web.run(web.handlers.services.delete(refOf("wiki"), { confirm: true }));
  await web.cluster.clock.advance(10_000);
  const before = web.backends("front", "shop");
  await web.deploy("shop", appTemplate(2));
  await web.cluster.clock.advance(5_000);
  notDeepEqual(web.backends("front", "shop"), before);
  deepEqual(web.backends("front", "wiki"), []);
  equal((await web.run(web.handlers.why("front", "default"))).phase, "ready");

  const { phase, lines } = await web.run(web.handlers.why("report", "default"));
  equal(phase, "degraded", "its variable names a replica that is gone");
  match(lines.at(-1)!, /configuration cannot be updated: .* "wiki": there is no such service$/);
  await web.deploy("wiki", appTemplate(1));
  await web.cluster.clock.advance(5_000);
  equal((await web.run(web.handlers.why("report", "default"))).phase, "ready");
  await web.cluster.close();
});

Deno.test("a resync does not reconcile a proxy while no status changes", async () => {
  const web = await WebCluster.started(2);
  await web.deploy("shop", appTemplate(2));
  await web.deploy("front", frontTemplate("shop"));
  await web.cluster.clock.advance(180_000);
  const { faults } = web.cluster.of("alpha").life!;
  const attempt = faults.attempt.bind(faults);
  let calls = 0;
  faults.attempt = (each) => {
    if (each.operation === "plugin") calls++;
    return attempt(each);
  };
  // Every tenth resync runs a pass, which is at least 300 s after the agent's start.
  await web.cluster.clock.advance(65_000);
  equal(calls, 0);
  await web.cluster.close();
});
