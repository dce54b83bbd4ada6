/** Tests that programs with `auto_environment` follow their targets on a simulated host. */
import { deepEqual, equal, ok } from "node:assert/strict";
import { type DeployAnswer, toscaLanguage } from "../../core/agent/mod.ts";
import { readBuiltInProfiles } from "../../scripts/docs/reference/built_in_profiles.ts";
import { SimulatedHost, uploadOf } from "../support/simulation/simulated_host.ts";

const ref = { namespace: "default", service: "shop" };

const template = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.1" } ]
service_template:
  inputs:
    port: { type: integer, default: 20020 }
  node_templates:
    sql: { type: Port, properties: { port: { $get_input: port } } }
    db:
      type: Process
      properties: { auto_environment: true, command: [ web, db, "{{PORT}}" ] }
      requirements: [ { port: sql } ]
    http: { type: Port, properties: { from: 20000, to: 20009 } }
    web:
      type: Process
      properties: { auto_environment: true, command: [ web, app ], environment: { PGPORT: "{{DB_PORT}}" } }
      requirements: [ { port: http }, { connection: db } ]
    front:
      type: Process
      properties: { auto_environment: true, command: [ client, front ] }
      requirements: [ { connection: { node: web, relationship: Connections } } ]
`;

Deno.test("automatic variables are in the plan, and follow a changed port and new replicas", async () => {
  const host = await SimulatedHost.seeded({}, {}, readBuiltInProfiles());
  host.language = toscaLanguage();
  const { agent: { handlers }, stop } = await host.start();
  const deploy = async (request: object): Promise<DeployAnswer> => {
    const answer = await host.clock.run(handlers.services.deploy({ ref, ...request }));
    deepEqual(answer.problems.filter(({ severity }) => severity === "error"), []);
    await host.clock.advance(60_000);
    return answer;
  };
  const running = (name: string) => host.machine.running().filter(({ argv }) => argv[1] === name);

  const first = await deploy({ template: { upload: uploadOf({ "shop.yaml": template }) } });
  ok(JSON.stringify(first.plan!.hosts).includes('"DB_ENDPOINT":"10.0.0.1:20020"'));
  equal(running("db")[0].argv[2], "20020");
  const [web] = running("app");
  deepEqual([web.env.DB_HOST, web.env.PGPORT], ["10.0.0.1", "20020"]);
  const [front] = running("front");
  equal(front.env.WEB_ENDPOINTS, `10.0.0.1:${web.env.PORT}`);

  await deploy({ inputs: { port: 20021 } });
  deepEqual([running("db")[0].argv[2], running("app")[0].env.PGPORT], ["20021", "20021"]);
  equal(
    running("front")[0].pid,
    front.pid,
    "a program whose variables are unchanged keeps running",
  );

  await deploy({ scale: { web: 2 } });
  const endpoints = running("app").map(({ env }) => `10.0.0.1:${env.HTTP_PORT}`);
  equal(new Set(endpoints).size, 2);
  equal(running("front")[0].env.WEB_ENDPOINTS, endpoints.join());
  await stop();
});
