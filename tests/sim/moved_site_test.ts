/** A release may move a site to another program without restarting that program. */
import { deepEqual, equal, match } from "node:assert/strict";
import { SimWorld } from "../laws/sim/sim_world.ts";

const site = "shop.example.org";

/** Only the program `deaf` does not listen on its port. */
function templateWithSiteOn(server: string): string {
  const nodes = ["first", "second", "deaf"].map((name) => `
    ${name}-http: { type: Port, properties: { sites: [ ${name === server ? site : ""} ] } }
    ${name}:
      type: Process
      properties:
        command: [ witness, ${name}, "0", ${name === "deaf" ? "deaf," : ""} "tcp:http={{PORT}}" ]
        auto_environment: true
      requirements: [ { port: ${name}-http } ]`);
  return `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.1" } ]
service_template:
  node_templates:${nodes.join("")}
`;
}

Deno.test("a release that moves a site to a closed port of an unchanged program is rolled back", () =>
  SimWorld.with(async (world) => {
    const deploy = async (server: string) => {
      await world.writeFolder("shop", { "service.yaml": templateWithSiteOn(server) });
      return await world.khutulun(["service", "deploy", "shop", "shop/service.yaml"]);
    };
    await world.writeFolder("front", world.front.files);
    await world.khutulun(["service", "deploy", "front", "front/service.yaml"]);
    for (const server of ["first", "second"]) {
      const { code, stderr } = await deploy(server);
      equal(code, 0, stderr);
    }
    const before = await world.witnesses();
    match((await deploy("deaf")).stderr, /AGENT_ROLLED_BACK[^]*"deaf-0" does not serve the site/);
    await world.sleep(5_000);
    deepEqual(await world.underLoad([site], () => world.sleep(1_000)), []);
    deepEqual(await world.witnesses(), before);
  }));
