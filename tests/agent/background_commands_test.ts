import { deepEqual, equal, match, ok } from "node:assert/strict";
import { pulled, pulling } from "../support/plugins/pulled_programs.ts";
import { SimulatedHost, uploadOf } from "../support/simulation/simulated_host.ts";
import {
  deleteAndFollow,
  deployAndFollow,
  follow,
  helloRef,
  helloRequest,
  traces,
} from "../support/simulation/simulated_service.ts";
import { models } from "../support/plugins/model_plugins.ts";
import { TestCluster } from "../support/simulation/test_cluster.ts";
import { helloGraph } from "../support/fixtures/hello_graph.ts";
import type { PluginModel } from "../../core/sim/mod.ts";
import type { Agent } from "../../core/agent/agent.ts";

const manifest = `
name: process
version: 0.2.0
contract: 2
realises: { nodes: ["org.khutulun:1.0::Process"] }
commands:
- change: [ pull, "*" ]
- spawn: [ "**" ]
- attach: [ tail, "**" ]
reads: [ "{runtime}/*.pid", "/proc/*/stat", "/images/*" ]
writes: [ "{data}/**", "{runtime}/*.pid", "{logs}/*.log" ]
`;

function register({ handlers }: Agent) {
  const files = uploadOf({ "plugin.yaml": manifest, "plugin.wasm": "pulls" });
  return handlers.packages.register("plugin", files, { namespace: "common" });
}

async function pullingHost(
  work: Parameters<typeof pulling>[1] = {},
  overrides: Readonly<Record<string, PluginModel>> = {},
) {
  const host = new SimulatedHost({}, { process: pulled, ...overrides });
  const pulls: string[] = [];
  host.surroundings = { commands: { pull: (...call) => pulling(pulls, work)(...call) } };
  await host.seed();
  const life = await host.start();
  await host.clock.run(register(life.agent));
  return { host, life, pulls };
}

const web = { isAlone: true, properties: { image: "web" } };

Deno.test("a background command blocks only its dependents, and reports its progress", async () => {
  const { host, life, pulls } = await pullingHost();
  const { handlers } = life.agent;
  const said: string[] = [];
  const followed = (async () => {
    const { generation } = await handlers.services.deploy(helloRequest(web));
    const never = new AbortController().signal;
    for await (const each of handlers.services.follow(helloRef, generation, never)) {
      said.push(`${each.kind} ${each.message}`);
    }
  })();
  await host.clock.advance(30_000);
  const others = Array.from({ length: 5 }, (_, index) => `other-${index}`);
  for (const service of others) {
    const request = helloRequest({ isAlone: true, properties: { image: service } });
    await host.clock.run(
      handlers.services.deploy({ ...request, ref: { ...helloRef, service } }),
    );
  }
  await host.clock.advance(10_000);
  const quick = { ...helloRef, service: "quick" };
  await host.clock.run(
    handlers.services.deploy({ ...helloRequest({ isAlone: true }), ref: quick }),
  );
  await host.clock.advance(5_000);
  const phases = async () =>
    (await host.clock.run(handlers.services.list())).map(({ ref, phase }) => [ref.service, phase]);
  deepEqual(Object.fromEntries(await phases()).quick, "ready");
  await host.clock.advance(30_000);
  const why = await host.clock.run(handlers.why("hello/web-0", "default"));
  equal(why.phase, "pending");
  match(
    why.lines[0],
    /^web-0 is pending: in progress for 1m \d+s: pull the image web \(copy layer 1\)$/,
  );
  await host.clock.advance(90_000);
  await host.clock.run(followed);
  deepEqual(said.at(-1), "settled Everything is ready");
  deepEqual(said.filter((each) => each.includes("pull")), [
    "step pull the image web: copy layer 1",
    "step pull the image web: copy layer 2",
  ]);
  deepEqual(pulls, ["web", ...others]);
  const events = await host.clock.run(handlers.events({ ref: helloRef, limit: 100 }));
  deepEqual(events.filter(({ type }) => type === "underway").length, 1);
  await life.stop();
});

Deno.test("a background command keeps running when its service changes and when the agent restarts", async () => {
  const { host, life, pulls } = await pullingHost();
  const { handlers } = life.agent;
  await host.clock.run(handlers.services.deploy(helloRequest(web)));
  await host.clock.advance(90_000);
  const followed = deployAndFollow(life.agent, { ...web, greeting: "hi" });
  await host.clock.advance(65_000);
  equal((await host.clock.run(followed)).end?.kind, "settled");
  deepEqual(pulls, ["web"]);

  const other = { ...web, properties: { image: "other" } };
  await host.clock.run(handlers.services.deploy(helloRequest(other)));
  await host.clock.advance(60_000);
  const [running] = host.machine.running();
  const [view] = await host.clock.run(handlers.services.list());
  deepEqual([view.phase, running.argv[0]], ["working", "web"], "it serves meanwhile");
  await life.stop();
  deepEqual(host.files()["/images/other"], undefined);
  const next = await host.start();
  await host.clock.advance(20_000);
  const why = await host.clock.run(next.agent.handlers.why("hello/web-0", "default"));
  match(why.lines.join("\n"), /in progress for 1m \d+s: pull the image other/);
  await host.clock.advance(80_000);
  deepEqual(pulls, ["web", "other"]);
  deepEqual((await host.clock.run(next.agent.handlers.services.list()))[0].phase, "ready");
  await next.stop();
});

Deno.test("a restarted agent reports the failure of a command that a killed agent has started", async () => {
  const { host, life, pulls } = await pullingHost({ forMs: 60_000, exit: 125 });
  await host.clock.run(life.agent.handlers.services.deploy(helloRequest(web)));
  await host.clock.advance(20_000);
  life.faults.stop();
  const next = await host.start();
  const end = await host.clock.run(follow(next.agent.handlers, 1));
  match(end!.problem!.why!, /^"pull web" ended with exit code 125/);
  deepEqual(pulls, ["web"]);
  await next.stop();
});

Deno.test("a delete stops a background command started by an earlier agent process, and reports that it is waiting", async () => {
  const { host, life, pulls } = await pullingHost({ stopMs: 10_000 });
  await host.clock.run(life.agent.handlers.services.deploy(helloRequest(web)));
  await host.clock.advance(20_000);
  await life.stop();
  const next = await host.start();
  await host.clock.advance(5_000);
  const { services } = next.agent.handlers;
  const messages = await host.clock.run((async () => {
    const { generation } = await services.delete(helloRef, {});
    const never = new AbortController().signal;
    const all = await Array.fromAsync(services.follow(helloRef, generation, never));
    return all.map(({ message }) => message);
  })());
  match(messages.join("\n"), /for this step to end: pull the image web/);
  await host.clock.advance(200_000);
  deepEqual([pulls, host.files()["/images/web"]], [["web"], undefined]);
  equal(host.machine.background.size, 0);
  await next.stop();
});

Deno.test("replicas waiting in a rolling update do not cause the steps of a busy replica to be repeated", async () => {
  const { host, life, pulls } = await pullingHost();
  const policies = [{
    name: "copies",
    types: ["org.khutulun:1.0::Redundancy"],
    properties: { min: 3, max: 3 },
    targets: ["web"],
  }];
  host.machine.disk.makeDirectory("/images", 0o755, true);
  host.machine.disk.writeNew("/images/web", new Uint8Array(), 0o644);
  await host.clock.run(deployAndFollow(life.agent, { ...web, policies }));
  const updated = deployAndFollow(life.agent, { ...web, properties: { image: "other" }, policies });
  await host.clock.advance(30_000);
  const carriedOut = () =>
    life.logger.lines.filter(({ message }) => message.startsWith("Running a plan of")).length;
  const before = carriedOut();
  await host.clock.advance(60_000);
  const times = carriedOut() - before;
  ok(times <= 6, `${times} times in a minute`);
  await host.clock.advance(70_000);
  equal((await host.clock.run(updated)).end?.kind, "settled", "each has its turn soon after that");
  deepEqual(pulls, ["other"]);
  await life.stop();
});

Deno.test("a delete stops a background command before it removes any resources", async () => {
  const { host, life, pulls } = await pullingHost();
  await host.clock.run(life.agent.handlers.services.deploy(helloRequest(web)));
  await host.clock.advance(60_000);
  const { end } = await host.clock.run(deleteAndFollow(life.agent));
  equal(end?.kind, "settled");
  await host.clock.advance(200_000);
  const left = traces(host).filter((path) => path.includes("hello"));
  deepEqual([pulls, left], [["web"], []]);
  await life.stop();
});

Deno.test("a deploy reports why a background command failed, and the command is retried", async () => {
  const { host, life, pulls } = await pullingHost({ forMs: 60_000, exit: 125 });
  const { end } = await host.clock.run(deployAndFollow(life.agent, web));
  equal(end?.problem?.code, "AGENT_STEP_FAILED");
  match(end!.problem!.why!, /^"pull web" ended with exit code 125: no such image$/);
  await host.clock.advance(60_000);
  deepEqual(pulls, ["web", "web"]);
  const { handlers } = life.agent;
  await host.clock.run(follow(handlers, 1));
  await life.stop();
});

Deno.test("a background command that fails slowly is retried with exponential backoff", async () => {
  const { host, life, pulls } = await pullingHost({ forMs: 10_000, exit: 125 });
  await host.clock.run(life.agent.handlers.services.deploy(helloRequest(web)));
  await host.clock.advance(240_000);
  ok(pulls.length >= 4 && pulls.length <= 10, `${pulls.length} pulls in four minutes`);
  await life.stop();
});

Deno.test("a node removed from the template keeps running until its replacement's image is pulled, even if the pull keeps failing", async () => {
  for (const rollback of [false, true]) {
    const work = { forMs: 60_000, exit: 125 };
    const isOld = ({ pid }: { readonly pid: number }) => pid === before?.[0].pid;
    const { host, life, pulls } = await pullingHost(work, {
      tcp: async (request, ...rest) => {
        const { items } = await models.tcp(request, ...rest);
        const held = { phase: "failed", why: "another program holds it" } as const;
        const isHeld = host.machine.running().some(isOld) && request.verb !== "place" &&
          request.items.some(({ relations }) =>
            relations.some(({ other }) => other.id === "shop-0")
          );
        return { items: items.map((each) => isHeld ? { ...each, ...held } : each) };
      },
    });
    const { services } = life.agent.handlers;
    await host.clock.run(deployAndFollow(life.agent, { isAlone: true }));
    const before = host.machine.running();
    const text = helloGraph({ isAlone: true, properties: { image: "shop" } })
      .replace('"id":"web","name":"web"', '"id":"shop","name":"shop"');
    const template = { upload: uploadOf({ "service.yaml": text, "serve.sh": "#!/bin/sh\n" }) };
    const request = { ...helloRequest(), template, turns: { rollback } };
    const { hosts: [{ steps }] } = await host.clock.run(services.plan(request));
    const keys = steps.map(({ key }) => key).filter((key) => / (web|shop)(-0)?$/.test(key));
    deepEqual(keys.slice(0, 2), ["pull shop", "end web-0"]);
    equal(keys.at(-1), "start shop-0");
    await host.clock.run(services.deploy(request));
    await host.clock.advance(30_000);
    const there = await host.clock.run(services.instances({}));
    deepEqual(there.map(({ id, phase }) => `${id} ${phase}`), [
      "http-0 pending",
      "shop-0 pending",
      "site-0 ready",
      "web-0 removing",
    ]);
    const { lines: [why] } = await host.clock.run(
      life.agent.handlers.why("hello/web-0", "default"),
    );
    match(
      why,
      /^web-0 is not removed from host "\w+" yet: in progress for \d+s: pull the image shop/,
    );
    await host.clock.advance(270_000);
    deepEqual(host.machine.running(), before);
    if (!rollback) {
      ok(pulls.length > 1, "it is tried again");
      work.exit = 0;
      await host.clock.advance(240_000);
      const now = host.machine.running();
      deepEqual([now.length, now[0].pid === before[0].pid], [1, false]);
    }
    const [{ phase }] = await host.clock.run(services.list());
    equal(phase, "ready");
    await life.stop();
  }
});

Deno.test("a crashed program is restarted while another program's image cannot be pulled", async () => {
  const { host, life } = await pullingHost({ forMs: 60_000, exit: 125 });
  const { services } = life.agent.handlers;
  const deploy = async (other: string, properties = {}) => {
    const node = (name: string, command: string, more = {}) => ({
      ...{ id: name, name, index: 0, count: 1, types: ["org.khutulun:1.0::Process"] },
      properties: { command: [command], environment: {}, ...more },
    });
    const vertexes = [node("mail", "client"), node(other, "web", properties)];
    const text = JSON.stringify({ format: 1, policies: [], outputs: {}, vertexes });
    const template = { upload: uploadOf({ "service.yaml": text }) };
    await host.clock.run(services.deploy({ ...helloRequest(), template }));
    await host.clock.advance(20_000);
  };
  await deploy("web");
  await deploy("shop", { image: "shop" });
  const mail = () => host.machine.running().find(({ argv }) => argv[0] === "client");
  host.machine.exit(mail()!, 1);
  await host.clock.advance(20_000);
  ok(mail());
  equal(host.machine.running().length, 2, "what goes still runs");
  await life.stop();
});

Deno.test("a broken instance is not reported as failed while a background command is repairing it", async () => {
  const { host, life, pulls } = await pullingHost();
  const broken = { ...web, properties: { image: "web", restart: "never" } };
  host.machine.disk.makeDirectory("/images", 0o755, true);
  host.machine.disk.writeNew("/images/web", new Uint8Array(), 0o644);
  await host.clock.run(deployAndFollow(life.agent, broken));
  const [running] = host.machine.running();
  const mended = deployAndFollow(life.agent, { ...web, properties: { image: "other" } });
  host.machine.exit(running, 1);
  await host.clock.advance(160_000);
  equal((await host.clock.run(mended)).end?.kind, "settled");
  deepEqual(pulls, ["other"]);
  await life.stop();
});

Deno.test("other hosts wait for a background command and report its progress", async () => {
  const cluster = await TestCluster.started(2, { process: pulled });
  const pulls: string[] = [];
  const { host } = cluster.of("bravo");
  host.surroundings = { ...host.surroundings, commands: { pull: pulling(pulls, { lines: 600 }) } };
  await cluster.stopAgent("bravo");
  await cluster.boot("bravo");
  const { handlers } = cluster.agent("alpha");
  await cluster.clock.run(register(cluster.agent("alpha")));
  let writes = 0;
  for (const { life } of cluster.hosts) {
    const attempt = life!.faults.attempt.bind(life!.faults);
    life!.faults.attempt = (each) => {
      if (each.isEffect && /observed\/.*yaml$/.test(each.subject)) writes++;
      return attempt(each);
    };
  }
  const policies = [["web", "bravo"], ["client", "alpha"]].map(([node, name]) => ({
    name: `${node}-there`,
    types: ["org.khutulun:1.0::Placement"],
    properties: { hosts: [name] },
    targets: [node],
  }));
  const said = await cluster.clock.run((async () => {
    const request = helloRequest({ properties: { image: "web" }, policies });
    const { generation } = await handlers.services.deploy(request);
    const messages: string[] = [];
    const never = new AbortController().signal;
    for await (const each of handlers.services.follow(helloRef, generation, never)) {
      messages.push(each.message);
    }
    return messages;
  })());
  equal(said.at(-1), "Everything is ready");
  match(said.join("\n"), /web-0 on host "bravo": in progress for .*: pull the image web/);
  deepEqual([pulls, cluster.running("client")], [["web"], ["alpha"]]);
  ok(writes < 40, `${writes} writes of what was observed`);
  await cluster.close();
});
