import { deepEqual, equal } from "node:assert/strict";
import { type Agent, toscaLanguage } from "../../core/agent/mod.ts";
import { SimulatedHost, uploadOf } from "../support/simulation/simulated_host.ts";
import { readTree } from "../tosca/files.ts";

const root = new URL("../..", import.meta.url).pathname;
const ref = { namespace: "default", service: "shop" };

/** A template whose node filter depends on a port number that is known only after the port is reserved. */
const template = (limit: number) =>
  `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:
  node_templates:
    http: { type: Port }
    web:
      type: Process
      properties: { command: [ web ] }
      requirements:
        - port: { node_filter: { $greater_than: [ { $get_attribute: [ SELF, TARGET, port ] }, ${limit} ] } }
`;

async function follow({ handlers }: Agent, generation: number): Promise<void> {
  const never = new AbortController().signal;
  for await (const _ of handlers.services.follow(ref, generation, never));
}

Deno.test("services.get() reports targets that violate a node filter once the filtered value is known", async () => {
  const files = await readTree(`${root}/profiles/org.khutulun/1.0`);
  const host = await SimulatedHost.seeded({}, {}, new Map([["org.khutulun:1.0", files]]));
  host.language = toscaLanguage();
  const { agent, stop } = await host.start();
  const { handlers } = agent;
  const seen: string[][] = [];
  for (const limit of [70_000, 1]) {
    const upload = uploadOf({ "shop.yaml": template(limit) });
    const answer = await host.clock.run(handlers.services.deploy({ ref, template: { upload } }));
    deepEqual(answer.problems.map(({ code, severity }) => [code, severity]), [
      ["TOSCA_FILTER_WAITS", "warning"],
    ]);
    await host.clock.run(follow(agent, answer.generation));
    const view = await host.clock.run(handlers.services.get(ref));
    seen.push(view.problems.map(({ code }) => code));
  }
  deepEqual(seen, [["AGENT_FILTER_NOT_TRUE"], []]);
  equal(host.machine.running().length, 1);
  await stop();
});
