import assert from "node:assert/strict";
import { type Agent, toscaLanguage } from "../../core/agent/mod.ts";
import { SimulatedHost, uploadOf } from "../support/simulation/simulated_host.ts";
import { readTree } from "../tosca/files.ts";

const root = new URL("../..", import.meta.url).pathname;
const ref = { namespace: "default", service: "shop" };

const template = (count: string, policies = "") =>
  `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:
  node_templates:
    web: { type: Process, properties: { command: [ web ] }${count} }
${policies.replaceAll(/^/gm, "  ")}`;

async function follow({ handlers }: Agent, generation: number): Promise<void> {
  for await (const _ of handlers.services.follow(ref, generation, new AbortController().signal));
}

Deno.test("scaling a node with a fixed count fails with a suggested template change that works as written", async () => {
  const files = await readTree(`${root}/profiles/org.khutulun/1.0`);
  const host = await SimulatedHost.seeded({}, {}, new Map([["org.khutulun:1.0", files]]));
  host.language = toscaLanguage();
  const { agent, stop } = await host.start();
  const deploy = async (text: string) => {
    const upload = uploadOf({ "shop.yaml": text });
    return await host.clock.run(agent.handlers.services.deploy({ ref, template: { upload } }));
  };
  const scale = (web: number) =>
    host.clock.run(agent.handlers.services.deploy({ ref, scale: { web } }));
  const settled = async (generation: number) => {
    await host.clock.run(follow(agent, generation));
    return host.machine.running().length;
  };
  assert.equal(await settled((await deploy(template(", count: 2"))).generation), 2);
  const [refused] = (await scale(3)).problems;
  assert.equal(refused.code, "PLAN_SCALE");
  assert.match(refused.why ?? "", /"count" of "web" is 2/);
  const lines = refused.fix!.split("\n").slice(1, -1).join("\n");
  const again = await deploy(template("", lines));
  assert.deepEqual(again.problems, []);
  assert.equal(await settled(again.generation), 3);
  assert.equal(await settled((await scale(4)).generation), 4);
  await stop();
});
