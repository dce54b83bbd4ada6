import { deepEqual, equal } from "node:assert/strict";
import { helloGraph } from "../support/fixtures/hello_graph.ts";
import { models } from "../support/plugins/model_plugins.ts";
import { SimulatedHost, uploadOf } from "../support/simulation/simulated_host.ts";
import { pulled, pulling } from "../support/plugins/pulled_programs.ts";
import { follow, helloRef, helloRequest } from "../support/simulation/simulated_service.ts";
import type { JsonObject } from "../../core/base/mod.ts";
import type { PluginModel } from "../../core/sim/mod.ts";
import type { Agent } from "../../core/agent/agent.ts";
import type { DeployRequest } from "../../core/agent/mod.ts";

const manifest = `
name: boxes
version: 0.1.0
contract: 2
realises: { nodes: ["org.khutulun:1.0::Box", "org.khutulun:1.0::Crate"] }
commands:
- change: [ pull, "*" ]
- spawn: [ "**" ]
- attach: [ tail, "**" ]
reads: [ "{runtime}/*.pid", "/proc/*/stat", "/images/*" ]
writes: [ "{data}/**", "{runtime}/*.pid", "{logs}/*.log" ]
`;

function register({ handlers }: Agent) {
  const files = uploadOf({ "plugin.yaml": manifest, "plugin.wasm": "boxes" });
  return handlers.packages.register("plugin", files, { namespace: "common" });
}

function requestOf(type: string, properties: JsonObject = {}): DeployRequest {
  const text = helloGraph({ isAlone: true, properties }).replaceAll("::Process", `::${type}`);
  const template = { upload: uploadOf({ "service.yaml": text, "serve.sh": "#!/bin/sh\n" }) };
  return { ...helloRequest(), template };
}

Deno.test("if a node's type changes, the plugin that created the old instance removes it", async () => {
  const removed: string[] = [];
  const noting = (name: string): PluginModel => (request, host) => {
    for (const { id, owned } of request.verb === "remove" ? request.items : []) {
      if (owned.length > 0) removed.push(`${name} ${id}`);
    }
    return models.process(request, host);
  };
  const host = new SimulatedHost({}, { process: noting("process"), boxes: noting("boxes") });
  await host.seed();
  const life = await host.start();
  const { services } = life.agent.handlers;
  await host.clock.run(register(life.agent));
  const deploy = async (type: string) => {
    await host.clock.run(services.deploy(requestOf(type)));
    await host.clock.advance(20_000);
    const there = await host.clock.run(services.instances({}));
    return there.filter(({ id }) => id === "web-0").map(({ phase }) => phase);
  };
  deepEqual([await deploy("Process"), removed.splice(0)], [["ready"], []]);
  const { hosts: [{ steps, later }] } = await host.clock.run(services.plan(requestOf("Box")));
  deepEqual([steps[0].key, later.map(({ item }) => item), removed.splice(0).length], [
    "end web-0",
    ["web-0"],
    1,
  ]);
  deepEqual([await deploy("Box"), [...new Set(removed.splice(0))]], [["ready"], ["process web-0"]]);
  deepEqual([await deploy("Crate"), [...new Set(removed.splice(0))]], [["ready"], ["boxes web-0"]]);
  deepEqual([await deploy("Process"), [...new Set(removed.splice(0))]], [
    ["ready"],
    ["boxes web-0"],
  ]);
  deepEqual(host.machine.running().length, 1);
  await host.clock.run(services.delete(helloRef, {}));
  await host.clock.advance(10_000);
  deepEqual(host.machine.running(), []);
  await life.stop();
});

Deno.test("if a node's type changes, the old instance keeps running until the new type's image is pulled", async () => {
  for (const exit of [0, 125]) {
    const host = new SimulatedHost({}, { boxes: pulled });
    host.surroundings = { commands: { pull: pulling([], { exit, forMs: 60_000 }) } };
    await host.seed();
    const life = await host.start();
    const { services } = life.agent.handlers;
    await host.clock.run(register(life.agent));
    await host.clock.run(services.deploy(requestOf("Process")));
    await host.clock.advance(20_000);
    const before = host.machine.running();
    equal(before.length, 1);
    const { generation, problems } = await host.clock.run(
      services.deploy(requestOf("Box", { image: "box" })),
    );
    deepEqual(problems, []);
    const followed = follow(life.agent.handlers, generation);
    await host.clock.advance(50_000);
    deepEqual(host.machine.running(), before);
    await host.clock.advance(30_000);
    const isSame = host.machine.running()[0].pid === before[0].pid;
    deepEqual([host.machine.running().length, isSame], [1, exit !== 0]);
    const end = await host.clock.run(followed);
    equal(end?.kind, exit === 0 ? "settled" : "failed");
    await host.clock.advance(20_000);
    const [{ phase }] = await host.clock.run(services.list());
    equal(phase, "ready", "what failed is rolled back");
    deepEqual(host.machine.running().length, 1);
    await life.stop();
  }
});
