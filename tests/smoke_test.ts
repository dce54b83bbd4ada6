/** End-to-end check of the bundle with one real agent. Needs only Deno and a POSIX shell, and no privileges. */
import assert from "node:assert/strict";
import { RealAgent } from "./support/system/real_agent.ts";

const server = `const [port, greeting] = Deno.args;
Deno.serve({ hostname: "127.0.0.1", port: Number(port) }, () => new Response(greeting));
`;

const template = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.0 } ]
service_template:
  inputs: { greeting: { type: string, default: hello } }
  node_templates:
    http: { type: Port }
    cache: { type: Directory, properties: { content: scratch } }
    web:
      type: Process
      properties:
        command:
        - ${JSON.stringify(Deno.execPath())}
        - run
        - --allow-net=127.0.0.1
        - { $get_artifact: [ SELF, server ] }
        - { $text: [ { $get_attribute: [ http, port ] } ] }
        - { $get_input: greeting }
        environment:
          DENO_DIR: { $get_attribute: [ cache, path ] }
          DENO_NO_UPDATE_CHECK: "1"
      artifacts: { server: { type: File, file: server.js } }
      requirements: [ { port: http }, { directory: cache } ]
  policies:
  - health: { type: HealthCheck, targets: [ web ], properties: { port: http, path: / } }
  outputs:
    port: { value: { $get_attribute: [ http, port ] } }
`;

Deno.test("a real agent deploys, changes and deletes a service", () =>
  RealAgent.withRunning(async (agent) => {
    await agent.write("smoke/server.js", server);
    await agent.must("service", "deploy", "smoke", await agent.write("smoke/smoke.yaml", template));
    const port = (await agent.must("service", "output", "smoke", "port")).trim();
    const page = async () => await (await fetch(`http://127.0.0.1:${port}/`)).text();
    assert.equal(await page(), "hello");

    await agent.must("service", "update", "smoke", "--input", "greeting=changed");
    assert.equal(await page(), "changed");
    assert.equal(agent.workloads().length, 1);
    assert.notDeepEqual(agent.serviceFiles(), []);

    await agent.must("service", "delete", "smoke");
    assert.deepEqual(await agent.ask("service", "list"), []);
    assert.deepEqual(agent.workloads(), []);
    assert.deepEqual(agent.serviceFiles(), []);
    assert.deepEqual(agent.state().filter((path) => /claims|service/.test(path)), []);
  }));
