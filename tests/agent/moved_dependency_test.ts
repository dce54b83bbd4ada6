/** Tests the start of a program whose dependency has moved away from the program's host. */
import { deepEqual, ok } from "node:assert/strict";
import { refOf, WebCluster } from "../support/simulation/web_cluster.ts";

const template = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:
  node_templates:
    http: { type: Port }
    web:
      type: Process
      properties:
        command: [ web ]
        environment: { PASSWORD: old, PORT: { $text: [ { $get_attribute: [ http, port ] } ] } }
      requirements: [ { port: http } ]
    client: { type: Process, properties: { command: [ client ] }, requirements: [ { connection: web } ] }
  policies:
    - well: { type: HealthCheck, targets: [ web ], properties: { command: [ probe ] } }
    - here: { type: Placement, targets: [ client ], properties: { hosts: [ alpha ] } }
`;

Deno.test("a client restarts without a health check of the instance that has left its host", async () => {
  const web = await WebCluster.started(2);
  const { cluster } = web;
  for (const { host, name } of cluster.hosts) {
    await cluster.stopAgent(name);
    const probe = () => ({ exit: web.hostsOfServers().includes(name) ? 0 : 1 });
    host.surroundings = { ...host.surroundings, commands: { probe } };
    await cluster.boot(name);
  }
  await cluster.clock.advance(15_000);
  const { machine } = cluster.of("alpha").host;
  const client = () => machine.running().find(({ argv }) => argv[0] === "client");
  const move = async (to: string): Promise<void> => {
    if (web.hostsOfServers()[0] === to) return;
    const moving = web.handlers.services.move(refOf("shop"), { instance: "web-0", to });
    await web.follow("shop", (await web.run(moving)).generation);
  };
  await web.deploy("shop", template);
  await move("alpha");
  await move("bravo");
  deepEqual(web.hostsOfServers(), ["bravo"]);
  machine.exit(client()!);
  await cluster.clock.advance(30_000);
  ok(client(), "the client runs again");
  await cluster.close();
});
