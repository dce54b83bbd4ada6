import { deepEqual, match } from "node:assert/strict";
import { models } from "../support/plugins/model_plugins.ts";
import { SimulatedHost, uploadOf } from "../support/simulation/simulated_host.ts";
import { deleteAndFollow, deployAndFollow } from "../support/simulation/simulated_service.ts";
import type { PluginModel } from "../../core/sim/mod.ts";

const manifest = `
name: process
version: 0.2.0
contract: 2
realises: { nodes: ["org.khutulun:1.0::Process"] }
commands:
- spawn: [ "**" ]
- attach: [ tail, "**" ]
reads: [ "{runtime}/*.pid", "/proc/*/stat" ]
writes: [ "{data}/**", "{runtime}/*.pid", "{logs}/*.log", "{kept}/{name}/*" ]
`;

/** A process plugin that records each created process in a file in shared storage. */
const noting: PluginModel = async (request, host) => {
  const unnoted: string[] = [];
  for (const { name, id } of request.verb === "reconcile" ? request.items : []) {
    const path = `${request.host.paths.kept}/${name}/made`;
    if (!(await host("read_file", { path })).exists) unnoted.push(`${id} ${path}`);
  }
  const answers = await models.process(request, host);
  for (const [id, path] of unnoted.map((each) => each.split(" "))) {
    const step = { key: `note ${id}`, item: id, why: `note that ${id} is made` };
    await host("write_file", { step, path, mode: "0600", text: "yes" });
  }
  return answers;
};

Deno.test("an item's files in shared storage are deleted when the item is removed from its service", async () => {
  const host = await SimulatedHost.seeded({}, { process: noting });
  const life = await host.start();
  const files = uploadOf({ "plugin.yaml": manifest, "plugin.wasm": "notes" });
  const { packages } = life.agent.handlers;
  await host.clock.run(packages.register("plugin", files, { namespace: "common" }));
  const kept = () =>
    Object.keys(host.files()).filter((path) => path.includes("/kept/"))
      .map((path) => path.split("/").slice(-2).join("/"));
  await host.clock.run(deployAndFollow(life.agent));
  deepEqual(kept(), ["khutulun.hello.client-0/made", "khutulun.hello.web-0/made"]);
  match(Object.keys(host.files()).find((path) => path.includes("/kept/"))!, /^\/state\//);
  await host.clock.run(deployAndFollow(life.agent, { isAlone: true }));
  await host.clock.advance(10_000);
  deepEqual(kept(), ["khutulun.hello.web-0/made"]);
  await host.clock.run(deleteAndFollow(life.agent));
  deepEqual(kept(), []);
  await life.stop();
});
