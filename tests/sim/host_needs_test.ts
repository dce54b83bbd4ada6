/** Placement avoids the hosts that cannot provide a node's packages or secrets. */
import { deepEqual, equal, match } from "node:assert/strict";
import { type HostFacts, SimWorld } from "../laws/sim/sim_world.ts";
import { makeAgentOlder } from "../support/simulation/older_agent.ts";

function template(web: string, others = ""): string {
  return `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
service_template:
  node_templates:
    web: { type: Process, properties: { command: [witness, web, "0"] }, ${web} }
    ${others}
  policies:
    - copies: { type: Redundancy, targets: [web], properties: { min: 3, max: 3 } }
`;
}

async function plan(world: SimWorld, text: string) {
  await world.writeFolder("p", { "service.yaml": text, "setup.sh": "#!/bin/sh\n", pw: "sesame" });
  await world.khutulun("secret set pw --file p/pw".split(" "));
  return await world.khutulun("service plan shop p -o json".split(" "));
}

async function plannedHosts(world: SimWorld, text: string): Promise<string[]> {
  const { code, stdout, stderr } = await plan(world, text);
  equal(code, 0, stdout + stderr);
  return [...new Set<string>(JSON.parse(stdout).service.instances.map(({ host }) => host))].sort();
}

Deno.test("a node avoids the hosts for whose distribution its package has no name", async () => {
  const facts: HostFacts = {
    h2: { distribution: "fedora" },
    h3: { distribution: "ubuntu debian" },
  };
  const needing = (names: string): string =>
    template(
      "requirements: [{ package: tool }]",
      `tool: { type: Package, properties: { names: { ${names} } } }`,
    );
  await SimWorld.with(async (world) => {
    deepEqual(await plannedHosts(world, needing("debian: law-tool")), ["h1", "h3"]);
    const { stdout, stderr } = await plan(world, needing("suse: law-tool"));
    match(stdout + stderr, /add \\?"debian\\?" to the names of package \\?"tool/i);
  }, facts);
});

Deno.test("a node whose script has a secret avoids the hosts with an older agent", async () => {
  const scripted = template(`interfaces: { standard: { inputs: { PASSWORD: { $secret: pw } },
      operations: { configure: { primary: { type: Script, file: setup.sh } } } } }`);
  await SimWorld.with(async (world) => {
    makeAgentOlder(world.cluster, "h2", "ejects");
    await world.sleep(10_000);
    deepEqual(await plannedHosts(world, template("")), ["h1", "h2", "h3"]);
    deepEqual(await plannedHosts(world, scripted), ["h1", "h3"]);
    const pinned =
      "    - there: { type: Placement, targets: [web], properties: { hosts: [h2] } }\n";
    const { stdout, stderr } = await plan(world, scripted + pinned);
    match(stdout + stderr, /cannot give secrets to scripts[^]*khutulun install/);
  });
});
