import assert from "node:assert/strict";
import { ProblemError } from "../../../base/mod.ts";
import { openStore } from "../../../store/mod.ts";
import { helloGraph } from "../../../../tests/support/fixtures/hello_graph.ts";
import { TestCluster } from "../../../../tests/support/simulation/test_cluster.ts";
import { helloRef, helloRequest } from "../../../../tests/support/simulation/simulated_service.ts";
import { SimulatedHost, uploadOf } from "../../../../tests/support/simulation/simulated_host.ts";
import { makeAgentOlder } from "../../../../tests/support/simulation/older_agent.ts";

async function codeOf(work: Promise<unknown>): Promise<string> {
  const error = await work.then(() => undefined, (error) => error);
  return error instanceof ProblemError ? error.problem.code : String(error);
}

const template = uploadOf({ "service.yaml": helloGraph(), "serve.sh": "#!/bin/sh\n" });
const where = { namespace: "default", name: "hello" };

Deno.test("a registered template can be deployed, and cannot be removed while a service uses it", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  const { handlers } = life.agent;
  const run = <T>(work: Promise<T>) => host.clock.run(work);
  assert.equal((await run(handlers.packages.register("template", template, where))).changed, true);
  assert.equal((await run(handlers.packages.register("template", template, where))).changed, false);
  await run(handlers.services.deploy({ ref: helloRef, template: { name: "hello" } }));
  const [view] = await run(handlers.packages.list("template", "default"));
  assert.deepEqual([view.name, view.usedBy], ["hello", ["hello"]]);
  const removal = () => codeOf(run(handlers.packages.remove("template", "hello", "default")));
  assert.equal(await removal(), "AGENT_PACKAGE_USED");
  await run(handlers.services.delete(helloRef, {}));
  await host.clock.advance(10_000);
  assert.equal(await removal(), "undefined");
  assert.equal(await removal(), "AGENT_PACKAGE_UNKNOWN");
  await life.stop();
});

function plugin(version: string, ...commands: string[]): string {
  const rules = commands.map((command) => `- change: [ ${command} ]\n`).join("");
  return `name: extra\nversion: ${version}\ncontract: 1\ncommands:\n${rules}`;
}

Deno.test("register() lists the permissions that a plugin has gained", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  const register = (manifest: string) => {
    const files = uploadOf({ "plugin.yaml": manifest, "plugin.wasm": "code" });
    return host.clock.run(
      life.agent.handlers.packages.register("plugin", files, { namespace: "common" }),
    );
  };
  const first = await register(plugin("1.0.0", "lvs"));
  assert.deepEqual([first.package.name, first.reach], ["extra", ["may run (change): lvs"]]);
  const second = await register(plugin("1.1.0", "lvs", "lvremove"));
  assert.deepEqual(second.reach, ["may run (change): lvremove"]);
  assert.equal(await codeOf(register("name: extra\n")), "PLUGIN_MANIFEST");
  const bare = uploadOf({ "plugin.yaml": plugin("1.0.0", "lvs") });
  const work = life.agent.handlers.packages.register("plugin", bare, { namespace: "common" });
  assert.equal(await codeOf(host.clock.run(work)), "AGENT_UPLOAD_INVALID");
  await life.stop();
});

Deno.test("register() warns if the first call of a plugin fails", async () => {
  const answers = () => ({ items: [] });
  const broken = () => Promise.reject(new Error("the moon is full"));
  for (const [model, why] of [[answers, undefined], [broken, /the moon is full/]] as const) {
    const host = await SimulatedHost.seeded({}, { extra: model });
    const life = await host.start();
    const files = uploadOf({ "plugin.yaml": plugin("1.0.0", "lvs"), "plugin.wasm": "code" });
    const { changed, problems } = await host.clock.run(
      life.agent.handlers.packages.register("plugin", files, { namespace: "common" }),
    );
    assert.equal(changed, true);
    assert.deepEqual(problems.map(({ severity }) => severity), why ? ["warning"] : []);
    if (why) assert.match(problems[0].why!, why);
    await life.stop();
  }
});

Deno.test("a host that supports only contract 1 blocks the registration of contract 2 plugins, and gets no instance that needs one", async () => {
  const cluster = await TestCluster.started(2);
  const { clock } = cluster;
  const { handlers } = cluster.agent("alpha");
  const files = uploadOf({
    "plugin.yaml": plugin("1.0.0", "lvs").replace("contract: 1", "contract: 2"),
    "plugin.wasm": "code",
  });
  const register = () =>
    clock.run(handlers.packages.register("plugin", files, { namespace: "common" }));
  makeAgentOlder(cluster, "bravo", "contracts");
  const refused = await register().then(() => undefined, (error) => error.problem);
  assert.equal(refused.code, "AGENT_HOST_OLDER");
  assert.match(refused.fix, /^Run khutulun install on host "bravo"/);
  await cluster.stopAgent("bravo");
  await cluster.boot("bravo");
  assert.equal((await register()).changed, true);
  makeAgentOlder(cluster, "bravo", "contracts");
  const there = {
    name: "there",
    types: ["org.khutulun:1.0::Placement"],
    properties: { hosts: ["bravo"] },
    targets: ["web"],
  };
  const types = ["org.khutulun:1.0::Delegation"];
  const using = { name: "using", types, properties: { plugin: "extra" }, targets: ["web"] };
  const request = helloRequest({ isAlone: true, policies: [there, using] });
  const { problems } = await clock.run(handlers.services.plan(request));
  assert.match(problems[0].why!, /agent is too old to use plugin "extra"/);
  assert.match(problems[0].fix!, /^Run khutulun install on host "bravo" with this version/);
  await cluster.close();
});

Deno.test("a service is pinned to a registered plugin only while it has nodes of the plugin's types", async () => {
  const extra = ({ items, verb }) => ({
    items: items.map(({ id }) => ({
      id,
      phase: verb === "remove" ? "absent" : "ready",
      owned: [],
    })),
  });
  const host = await SimulatedHost.seeded({}, { extra });
  const life = await host.start();
  const { packages, services } = life.agent.handlers;
  const deploy = async (...types: string[]) => {
    const graph = JSON.parse(helloGraph());
    graph.vertexes.push(...types.map((id) => ({ id, name: id, index: 0, count: 1, types: [id] })));
    const upload = uploadOf({ "service.yaml": JSON.stringify(graph), "serve.sh": "#!/bin/sh\n" });
    const answer = await host.clock.run(services.deploy({ ref: helloRef, template: { upload } }));
    assert.deepEqual(answer.problems.filter(({ severity }) => severity === "error"), []);
    await host.clock.advance(10_000);
    return answer.generation;
  };
  const users = async () =>
    (await host.clock.run(packages.list("plugin", "common"))).find(({ name }) => name === "extra")!
      .usedBy;
  const first = await deploy();
  const manifest = `${plugin("1.0.0", "lvs")}realises: { nodes: [thing] }\n`;
  const files = uploadOf({ "plugin.yaml": manifest, "plugin.wasm": "code" });
  await host.clock.run(packages.register("plugin", files, { namespace: "common" }));
  assert.deepEqual([await deploy(), await users()], [first, []]);
  await deploy("thing");
  assert.deepEqual(await users(), ["hello"]);
  await deploy();
  await deploy();
  await host.clock.run(packages.remove("plugin", "extra", "common"));
  await deploy();
  await life.stop();
});

Deno.test("scaling keeps a service's plugin version, and list() names the users of earlier versions", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  const { packages, services } = life.agent.handlers;
  const run = <T>(work: Promise<T>) => host.clock.run(work);
  const writer = { host: "test", boot: "test" };
  const store = await run(openStore({ ...host.ports().ports, writer, root: "/state" }));
  const pins = async () => (await run(store.asked(helloRef).newest()))!.spec.plugins;
  await run(services.deploy(helloRequest()));
  const before = await pins();
  const where = { namespace: "common", kind: "plugin", name: "process" } as const;
  const files = await run(store.packages.files({ ...where, digest: before.process }));
  const manifest = `${new TextDecoder().decode(files.get("plugin.yaml")!.bytes)}\n# changed\n`;
  const changed = { bytes: new TextEncoder().encode(manifest), executable: false };
  await run(store.packages.put(where, new Map([...files, ["plugin.yaml", changed]]), {}));
  const listed = await run(packages.list("plugin", "common"));
  const usedBy = listed.find(({ name }) => name === "process")!.usedBy;
  assert((await run(services.deploy({ ref: helloRef, scale: { web: 2 } }))).changed);
  assert.deepEqual([await pins(), usedBy], [before, ["hello"]]);
  await life.stop();
});
