/** Tests template values that are known only at run time, with a real agent and the built-in plugins. */
import { equal, match } from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { RealAgent } from "../../support/system/real_agent.ts";

const template = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.0 } ]
service_template:
  node_templates:
    http: { type: Port }
    web:
      type: Process
      properties:
        command: [ sh, -c, 'echo "port $0"; exec sleep 1000', { $text: [ { $get_attribute: [ http, port ] } ] } ]
        environment: { PORT: { $text: [ { $get_attribute: [ http, port ] } ] } }
        working_directory: /usr
      requirements: [ { port: http } ]
    watcher:
      type: Process
      properties:
        command: [ sh, -c, 'echo "pid $0"; exec sleep 1000', { $text: [ { $get_attribute: [ web, pid ] } ] } ]
  policies:
    - well:
        type: HealthCheck
        targets: [ web ]
        properties:
          command: [ sh, -c, 'test "$PORT" && test "$PORT $(pwd)" = "$0 /usr"', { $text: [ { $get_attribute: [ http, port ] } ] } ]
          start: 5 s
`;

Deno.test("a command can use a reserved port or another process's pid, and a health check runs in its process's environment", async () => {
  await RealAgent.withRunning(async (agent) => {
    const file = await agent.write("service.yaml", template);
    const plan = await agent.run(["service", "plan", "shop", file]);
    equal(plan.code, 0, plan.stderr);
    match(plan.stdout, /ExecStart=sh -c .* [0-9]{5}\n/);
    match(plan.stdout, /watcher-0: property "command" waits for pid of web\n/);
    const { code, stderr } = await agent.run(["service", "deploy", "shop", file]);
    equal(code, 0, stderr);
    const instances: { id: string; claims: string[]; attributes: { pid: number } }[] = await agent
      .ask("instance", "list");
    const of = (id: string) => instances.find((each) => each.id === id)!;
    let log = "";
    await eventually(async () => {
      log = await agent.must("service", "logs", "shop");
      return /port \d/.test(log) && /pid \d/.test(log);
    });
    match(log, new RegExp(`port ${of("http-0").claims[0].replace("tcp/", "")}\n`));
    match(log, new RegExp(`pid ${of("web-0").attributes.pid}\n`));
  });
});
