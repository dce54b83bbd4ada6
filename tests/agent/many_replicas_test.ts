import assert from "node:assert/strict";
import type { PluginModel } from "../../core/sim/mod.ts";
import { models } from "../support/plugins/model_plugins.ts";
import { SimulatedHost, uploadOf } from "../support/simulation/simulated_host.ts";
import { deleteHello, follow, helloRef } from "../support/simulation/simulated_service.ts";

const replicas = 300;
const types = (name: string) => [`org.khutulun:1.0::${name}`];

const template = JSON.stringify({
  format: 1,
  outputs: {},
  policies: [
    {
      name: "count",
      types: types("Redundancy"),
      properties: { min: 0, max: replicas },
      targets: ["web"],
    },
  ],
  vertexes: [{
    ...{ id: "web", name: "web", index: 0, count: 1, types: types("Process") },
    properties: { command: ["web"], environment: {} },
  }],
});

Deno.test("a plugin gets at most 256 items in a call, however many replicas a host has", async () => {
  let itemsMax = 0;
  const process: PluginModel = (request, host) => {
    itemsMax = Math.max(itemsMax, request.items.length);
    return models.process(request, host);
  };
  const host = await SimulatedHost.seeded({}, { process });
  const life = await host.start();
  const { handlers } = life.agent;
  const upload = uploadOf({ "service.yaml": template });
  const { generation, problems } = await host.clock.run(
    handlers.services.deploy({ ref: helloRef, template: { upload } }),
  );
  assert.deepEqual(problems, []);
  assert.equal((await host.clock.run(follow(handlers, generation)))?.kind, "settled");
  assert.equal(host.machine.running().length, replicas);
  assert.equal((await deleteHello(host, life)).end?.kind, "settled");
  assert.equal(host.machine.running().length, 0);
  assert.equal(itemsMax, 256);
  await life.stop();
});
