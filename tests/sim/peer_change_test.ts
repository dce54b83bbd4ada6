/** The hosts' addresses may change while a pass applies firewall rules that name them. */
import { equal, match } from "node:assert/strict";
import { SimWorld } from "../laws/sim/sim_world.ts";

const template = `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
service_template:
  node_templates:
    http: { type: Port, properties: { open_to: [cluster] } }
    web:
      type: Process
      properties: { command: [witness, web, "0", "tcp:http={{PORT}}"], auto_environment: true }
      requirements: [{ port: http }]
  policies:
    - where: { type: Placement, targets: [web], properties: { hosts: [h1] } }
`;

Deno.test("a port becomes ready if a host joins while the port's rules are loaded", () =>
  SimWorld.with(async (world) => {
    const { cluster } = world;
    const subject = /systemctl.*start .*khutulun\.shop\.http/;
    cluster.of("h1").life.faults.add({ subject, times: 1, fault: { delayMs: 8_000 } });
    await world.writeFolder("shop", { "service.yaml": template });
    await world.khutulun(["service", "deploy", "shop", "shop/service.yaml", "--no-wait"]);
    cluster.names = [...cluster.names, "h4"];
    await cluster.add();
    await world.sleep(20_000);
    match((await world.khutulun(["service", "list"])).stdout, /shop +ready/);
    const { stdout } = await world.khutulun(["event", "list"]);
    equal(/failed/.test(stdout), false, stdout);
  }));
