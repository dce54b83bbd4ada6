import { deepEqual } from "node:assert/strict";
import { models } from "../support/plugins/model_plugins.ts";
import { SimulatedHost, uploadOf } from "../support/simulation/simulated_host.ts";
import { helloRef, helloRequest } from "../support/simulation/simulated_service.ts";
import type { ModelHost, PluginModel } from "../../core/sim/mod.ts";

const manifest = `
name: process
version: 0.2.0
contract: 2
realises: { nodes: ["org.khutulun:1.0::Process"] }
commands:
- change: [ unload, "*" ]
- spawn: [ "**" ]
- attach: [ tail, "**" ]
reads: [ "{runtime}/*.pid", "/proc/*/stat" ]
writes: [ "{data}/**", "{runtime}/*.pid", "{logs}/*.log" ]
`;

const image = "other:image:web";

/** A process plugin whose processes share one image, which is removed with the last process. */
const sharing: PluginModel = async (request, host) => {
  const owning = (name: "spawn", input: Parameters<ModelHost>[1]) => {
    if (name !== "spawn") return host(name, input as never);
    const { step } = input as { step: { owns?: string[] } };
    return host(name, { ...input, step: { ...step, owns: [...step.owns ?? [], image] } } as never);
  };
  const answers = await models.process(request, owning as ModelHost);
  for (const { id, owned } of request.verb === "remove" ? request.items : []) {
    if (!owned.includes(image)) continue;
    const step = { key: "unload web", item: id, why: "remove the image web", sole: image } as const;
    await host("exec", { step: { ...step, needs: [`end ${id}`] }, argv: ["unload", "web"] });
  }
  return answers;
};

Deno.test("an image is removed when the last item that uses it, in any service, is removed", async () => {
  const host = new SimulatedHost({}, { process: sharing });
  const unloaded: string[] = [];
  host.surroundings = {
    commands: {
      unload: ([, name]) => {
        unloaded.push(name);
        return {};
      },
    },
  };
  await host.seed();
  const life = await host.start();
  const { packages, services } = life.agent.handlers;
  const files = uploadOf({ "plugin.yaml": manifest, "plugin.wasm": "shares" });
  await host.clock.run(packages.register("plugin", files, { namespace: "common" }));
  const other = { ...helloRef, service: "other" };
  await host.clock.run(services.deploy(helloRequest()));
  await host.clock.run(services.deploy({ ...helloRequest({ isAlone: true }), ref: other }));
  await host.clock.advance(10_000);
  await host.clock.run(services.delete(other, {}));
  await host.clock.advance(10_000);
  deepEqual(unloaded, []);
  await host.clock.run(services.delete(helloRef, {}));
  await host.clock.advance(10_000);
  deepEqual([unloaded, (await host.clock.run(services.list())).length], [["web"], 0]);
  await life.stop();
});
