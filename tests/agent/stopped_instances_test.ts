/** Deploys a service on three simulated hosts, for tests of manually stopped instances. */
import { deepEqual, equal, match, ok } from "node:assert/strict";
import {
  deployAndFollow,
  follow,
  helloRef,
  helloRequest,
} from "../support/simulation/simulated_service.ts";
import { TestCluster } from "../support/simulation/test_cluster.ts";
import type { HelloOptions } from "../support/fixtures/hello_graph.ts";

async function deployed(options: HelloOptions = {}) {
  const cluster = await TestCluster.started(3);
  const { clock } = cluster;
  await clock.run(deployAndFollow(cluster.agent("alpha"), options));
  const [home] = cluster.running("web");
  const [helper] = ["alpha", "bravo", "charlie"].filter((each) => each !== home);
  const { handlers } = cluster.agent(helper);
  const settled = async (answer: ReturnType<typeof handlers.services.stop>) => {
    const { generation, ...rest } = await clock.run(answer);
    return { ...rest, end: await clock.run(follow(handlers, generation)) };
  };
  const service = async () => (await clock.run(handlers.services.list()))[0];
  const why = (name: string) => clock.run(handlers.why(name, "default"));
  return { cluster, clock, home, helper, handlers, settled, service, why };
}

Deno.test("stop() keeps an instance stopped until it is started", async () => {
  const { cluster, clock, home, handlers, settled, service, why } = await deployed({
    content: "data",
    isAlone: true,
  });
  const stopped = await settled(handlers.services.stop(helloRef, { by: "admin:jane" }));
  deepEqual([stopped.end?.kind, cluster.running("web")], ["settled", []]);
  const { phase, ready, wanted, stopped: [told] = [] } = await service();
  deepEqual([phase, ready, wanted], ["stopped", 2, 3]);
  deepEqual([told.instance, told.by], ["web-0", "admin:jane"]);
  const [web] = (await clock.run(handlers.services.instances({}))).filter(({ id }) =>
    id === "web-0"
  );
  deepEqual([web.phase, web.host, web.why], ["stopped", home, "it was stopped by admin:jane"]);
  const { lines, fix } = await why("hello");
  match(lines.join("\n"), /web-0 was stopped by admin:jane/);
  match(fix!, /khutulun service start hello web-0$/);
  const status = await clock.run(handlers.cluster());
  equal(status.phase, "ready");
  match(status.notes.join("\n"), /"hello": web-0 is stopped on request by admin:jane/);

  equal((await clock.run(handlers.services.stop(helloRef, {}))).changed, false);
  await cluster.powerOff(home);
  await clock.advance(60_000);
  await cluster.boot(home);
  await clock.advance(60_000);
  deepEqual(cluster.running("web"), [], "a boot of its host");
  const request = helloRequest({ greeting: "hi", content: "data", isAlone: true });
  const { end, problems } = await settled(handlers.services.deploy(request));
  deepEqual([end?.kind, cluster.running("web")], ["settled", []], "a deploy");
  deepEqual(problems.map(({ code, what }) => [code, what]), [
    ["PLAN_STOPPED", "web-0 stays stopped"],
  ]);

  const started = await settled(handlers.services.start(helloRef, {}));
  deepEqual([started.end?.kind, cluster.running("web")], ["settled", [home]]);
  const now = await service();
  deepEqual([now.phase, now.stopped], ["ready", undefined]);
  equal((await clock.run(handlers.services.start(helloRef, {}))).changed, false);
  await cluster.close();
});

Deno.test("a new replica is created stopped only if all replicas of its node are stopped", async () => {
  const { cluster, handlers, settled } = await deployed();
  const scale = (web: number) =>
    settled(handlers.services.deploy({ ref: helloRef, scale: { web } }));
  await settled(handlers.services.stop(helloRef, { instances: ["web"], by: "admin:jane" }));
  const { end, plan, problems } = await scale(2);
  deepEqual([end?.kind, cluster.running("web")], ["settled", []]);
  equal(cluster.running("client").length, 1);
  deepEqual(problems.map(({ code, what, why }) => [code, what, why]), [
    ["PLAN_STOPPED", "web-0, web-1 stay stopped", "It was stopped by admin:jane"],
  ]);
  const { reasons } = plan!.service.changes.find(({ id }) => id === "web-1")!;
  match(reasons.join("; "), /it is created stopped/);

  await settled(handlers.services.start(helloRef, { instances: ["web-1"] }));
  await scale(3);
  equal(cluster.running("web").length, 2);
  await cluster.close();
});

Deno.test("a dependent of a stopped instance keeps running, but cannot be started until the instance is started", async () => {
  const { cluster, clock, handlers, settled, service, why } = await deployed();
  const [client] = cluster.running("client");
  await settled(handlers.services.stop(helloRef, { instances: ["web-0"] }));
  deepEqual([cluster.running("web"), cluster.running("client")], [[], [client]]);
  equal((await service()).phase, "ready");
  await settled(handlers.services.stop(helloRef, { instances: ["client-0"] }));
  const { end } = await settled(handlers.services.start(helloRef, { instances: ["client-0"] }));
  match(end!.message, /except instances that need a stopped instance: client-0/);
  deepEqual(cluster.running("client"), []);
  const { lines, fix } = await why("hello/client-0");
  match(lines.join("\n"), /client-0 is .*waits for web-0, which was stopped by a command on host/);
  match(fix!, /service start hello web-0/);
  await settled(handlers.services.start(helloRef, {}));
  await clock.advance(10_000);
  deepEqual([cluster.running("web").length, cluster.running("client").length], [1, 1]);
  await cluster.close();
});

Deno.test("stopped instances can be restarted by name, moved and deleted", async () => {
  const { cluster, clock, home, helper, handlers, settled, service } = await deployed({
    content: "data",
    isAlone: true,
  });
  await settled(handlers.services.stop(helloRef, {}));
  const refused = await clock.run(
    handlers.services.restart(helloRef, []).then(() => undefined, (error) => error.problem),
  );
  deepEqual([refused.code, refused.fix], [
    "AGENT_STOPPED",
    "Start them: khutulun service start hello",
  ]);
  await clock.run(handlers.services.move(helloRef, { instance: "web-0", to: helper }));
  await clock.advance(60_000);
  const { phase } = await service();
  const [web] = (await clock.run(handlers.services.instances({}))).filter(({ id }) =>
    id === "web-0"
  );
  deepEqual([phase, web.host, cluster.running("web")], ["stopped", helper, []]);
  await settled(handlers.services.restart(helloRef, ["web-0"]));
  deepEqual(cluster.running("web"), [helper]);
  ok(home !== helper);
  await settled(handlers.services.stop(helloRef, {}));
  await clock.run(handlers.services.deploy({ ref: helloRef, scale: { web: 2 } }));
  await clock.advance(20_000);
  deepEqual([cluster.running("web"), (await service()).stopped?.length], [[], 2]);
  const { generation } = await clock.run(handlers.services.delete(helloRef, {}));
  await clock.run(follow(handlers, generation));
  deepEqual(await clock.run(handlers.services.list()), []);
  await cluster.close();
});

Deno.test("a stopped instance without data stays stopped when its host dies", async () => {
  const { cluster, clock, home, handlers, settled, service } = await deployed({ isAlone: true });
  await settled(handlers.services.stop(helloRef, {}));
  await cluster.powerOff(home);
  await clock.advance(120_000);
  deepEqual([cluster.running("web"), (await service()).phase], [[], "stopped"]);
  await settled(handlers.services.start(helloRef, {}));
  equal(cluster.running("web").length, 1);
  await cluster.close();
});

Deno.test("stop() rejects instances that are unknown or cannot be stopped", async () => {
  const { cluster, clock, handlers } = await deployed();
  const refused = (instance: string) =>
    clock.run(
      handlers.services.stop(helloRef, { instances: [instance] })
        .then(() => undefined, (error) => error.problem),
    );
  deepEqual([(await refused("wbe-0")).code, (await refused("wbe-0")).fix], [
    "AGENT_INSTANCE_UNKNOWN",
    'Did you mean "web-0"?',
  ]);
  equal((await refused("site-0")).code, "AGENT_NOT_SUPPORTED");
  await cluster.close();
});
