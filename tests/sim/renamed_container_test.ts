/** Tests a container whose node name and image both change. The plan treats this as one removal and one creation. */
import { deepEqual, equal } from "node:assert/strict";
import type { Agent } from "../../core/agent/mod.ts";
import { ContainerLifecycle } from "../support/simulation/container_lifecycle.ts";
import { IncludedPluginsHost } from "../support/simulation/included_plugins_host.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";
import { follow, helloRef as ref } from "../support/simulation/simulated_service.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;

/** Deploys a container with the given name and a fixed port. Returns the generation to follow. */
async function deploy({ handlers }: Agent, name: string): Promise<number> {
  const node = (id: string) => ({ id, name: id, index: 0, count: 1 });
  const port = { name: "port", index: 0, target: "http", capability: "reservable" };
  const vertexes = [{
    ...node(name),
    types: [type("Container")],
    properties: { image: `h1:5000/${name}:1` },
    edges: [{ ...port, types: [type("Reserves"), type("Dependency")] }],
  }, {
    ...node("http"),
    types: [type("Port")],
    metadata: { "khutulun.follows": "instance" },
    properties: { port: 80, protocol: "tcp" },
  }];
  const graph = JSON.stringify({ format: 1, policies: [], outputs: {}, vertexes });
  const template = { upload: uploadOf({ "service.yaml": graph }) };
  const answer = await handlers.services.deploy({ ref, template, turns: { rollback: false } });
  deepEqual(answer.problems.filter(({ severity }) => severity === "error"), []);
  return answer.generation;
}

Deno.test("after a container is renamed, the old container is stopped only once the new image is available", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const host = await seeded(() => ({ listens: ["tcp/80"] }));
    const container = new ContainerLifecycle(host, "pull");
    const units = () => host.machine.running().map(({ unit }) => unit);
    await container.runAgent(async (agent) => {
      const settled = async (generation: number) =>
        equal((await follow(agent.handlers, generation))?.kind, "settled");
      await settled(await deploy(agent, "web"));
      const before = host.machine.running();
      container.podman.isOffline = true;
      await deploy(agent, "shop");
      await host.clock.sleep(200_000);
      deepEqual(host.machine.running(), before);
      container.podman.isOffline = false;
      const generation = await deploy(agent, "shop");
      await host.clock.sleep(5_000);
      deepEqual(host.machine.running(), before);
      await settled(generation);
      deepEqual(units().map((unit) => /shop/.test(unit ?? "")), [true]);
    });
  });
});
